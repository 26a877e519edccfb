package core

import (
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// After a restore or a recovery, periods stand still from the time of the restored state until
// registrars have had time to repeat the changes that were lost. periods.go treats that time like
// a freeze.

const (
	// RestoreHoldHours is how long a restore holds periods: long enough to span a weekend.
	RestoreHoldHours = 72
	// MaxHoldHours keeps a typing error from stopping all renewals for more than 30 days.
	MaxHoldHours = 30 * 24
	// minOutage is the gap between two ticks, which normally come every few seconds, from which the
	// registry counts as having been down.
	minOutage = 5 * time.Minute
	// PeriodsResumed is the subject in the audit log of the change that ends a hold. The subject of
	// one that begins or moves a hold is the time of its end.
	PeriodsResumed = "periods"
)

func (k *Checker) periodsHold(c *fsmpb.PeriodsHold) {
	k.TimeInRange("from", c.GetFromMs())
	k.Require(c.GetFromMs() > 0, "from", "", "give the time of the restored state")
	k.Require(c.GetHours() > 0 && c.GetHours() <= MaxHoldHours, "hours", fmt.Sprint(c.GetHours()), "a hold lasts 1 to %d hours", MaxHoldHours)
}

// holdPeriods begins the hold. A state that was saved during an earlier hold keeps its beginning,
// and any longer time that an operator had given.
func (r *Context) holdPeriods(c *fsmpb.PeriodsHold) {
	hold, isHeld := r.tx.PeriodHold()
	if !isHeld {
		hold.From = Earlier(time.UnixMilli(c.GetFromMs()).UTC(), r.now)
		r.recordFreeze(store.Freeze{From: hold.From, IsRestore: true})
	}
	r.holdUntil(hold, Later(hold.Until, r.now.Add(time.Duration(c.GetHours())*time.Hour)))
}

func (k *Checker) periodsResume(c *fsmpb.PeriodsResume) {
	k.Require(c.GetInHours() <= MaxHoldHours, "in_hours", fmt.Sprint(c.GetInHours()),
		"give at most %d hours; the hold can be extended again later", MaxHoldHours)
	k.Require(k.Reason != "", "reason", "", "give a reason; it is recorded in the history")
}

// periodsResume ends the hold, or sets when it ends.
func (r *Context) periodsResume(c *fsmpb.PeriodsResume) (*fsmpb.Result, error) {
	hold, isHeld := r.tx.PeriodHold()
	if !isHeld {
		return nil, Refuse(registry.CodeStatusProhibits, "periods", "", "no restore holds the periods; to stop them, see: cadastre freeze --help")
	}
	if c.GetInHours() > 0 {
		return r.holdUntil(hold, r.now.Add(time.Duration(c.GetInHours())*time.Hour)), nil
	}
	r.endPeriodHold()
	return OK(), nil
}

func (r *Context) holdUntil(hold store.PeriodHold, until time.Time) *fsmpb.Result {
	hold.Until, hold.RunningAt = until, r.now
	r.tx.PutPeriodHold(hold)
	r.tx.RecordEffect(until.Format(time.RFC3339))
	result := OK()
	result.ExpiresAtMs = until.UnixMilli()
	return result
}

func (r *Context) endPeriodHold() {
	r.tx.DeletePeriodHold()
	r.tx.RecordEffect(PeriodsResumed)
	r.endFreeze(func(f store.Freeze) bool { return f.IsRestore })
}

// endPeriodHoldIfOver ends the hold when its time is up, and reports whether it did. Time in which the
// registry did not run does not count: the node may be started days after the restore, and registry
// time makes up the age of an old backup only when the clock is confirmed.
func (r *Context) endPeriodHoldIfOver() (hasEnded bool) {
	hold, isHeld := r.tx.PeriodHold()
	if !isHeld {
		return false
	}
	if r.tx.ClockMode() == registry.ClockSystem { // the leap of a manual clock is no outage
		if gap := r.now.Sub(hold.RunningAt); gap >= minOutage {
			hold.Until = hold.Until.Add(gap)
		}
		hold.RunningAt = r.now
		r.tx.PutPeriodHold(hold)
	}
	if r.tx.IsFrozen("") {
		r.restartPeriodHold()
		return false
	}
	if hold.Until.After(r.now) {
		return false
	}
	r.endPeriodHold()
	return true
}

// restartPeriodHold gives a hold its whole time again. While the registry is frozen, nobody can
// repeat a change.
func (r *Context) restartPeriodHold() {
	if hold, isHeld := r.tx.PeriodHold(); isHeld {
		hold.Until = Later(hold.Until, r.now.Add(RestoreHoldHours*time.Hour))
		r.tx.PutPeriodHold(hold)
	}
}
