package core

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// doDue does up to limit things that are due and returns how many, and whether it stopped before
// all was done. It looks for the earliest anew after each: what one brings about may itself be due
// before the next.
func (r *Context) doDue(limit int) (done int, more bool, err error) {
	goal := r.tx.ClockGoal()
	hold, _ := r.tx.PeriodHold()
	endsHold := hold.EndsBy(goal)
	if endsHold { // a manual clock stops there, and the next tick ends the hold
		goal = hold.Until
	}
	for done < limit {
		if r.isClockStopped && goal.After(r.now) {
			return done, true, nil
		}
		due := r.tx.NextDue(goal)
		if look := r.noticesDue(goal, due); look != nil {
			done += 1 + r.giveNotices(look)
			continue
		}
		if len(due) == 0 {
			r.passTo(goal)
			return done, endsHold || r.hasPrecedingWork(), nil
		}
		if r.HasVersion(r.dueROID(due[0])) {
			return done, true, nil
		}
		r.passTo(due[0].At)
		step := r.domainDue
		switch {
		case due[0].Contact != "":
			step = r.contactDue
		case due[0].Maintenance != "":
			step = r.maintenanceDue
		case due[0].AddGrace.TLD != "":
			step = r.settleAddGrace
		}
		if err := step(due[0]); err != nil {
			return done, false, err
		}
		done += 1 + r.extraWork
		r.extraWork = 0
		if r.isDeferred {
			return done, true, nil
		}
	}
	return done, true, nil
}

// passTo moves registry time on, if it is a manual clock on its way: all that happens then is
// dated as it would be if the clock had not jumped.
func (r *Context) passTo(at time.Time) {
	if !at.After(r.now) {
		return
	}
	r.now = at
	r.tx.SetNow(at)
	r.tx.SetCauseTime(at)
}

// HasVersion reports whether this tick made a version of the object already, so that the next
// change has to wait for the next tick: history keeps one version of each for a command.
func (r *Context) HasVersion(roid registry.ROID) bool {
	return r.tx.IsChanged(roid)
}

// dueROID returns the object that something is due for.
func (r *Context) dueROID(due store.Due) registry.ROID {
	switch {
	case due.Contact != "":
		if contact, found := r.tx.Contact(due.Contact); found {
			return contact.ROID
		}
	case due.AddGrace.TLD != "":
	case due.Maintenance != "":
		if m, found := r.tx.Maintenance(due.Maintenance); found {
			return m.ROID
		}
	default:
		if domain, found := r.tx.Domain(due.Domain); found {
			return domain.ROID
		}
	}
	return ""
}
