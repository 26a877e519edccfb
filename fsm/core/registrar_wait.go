package core

import (
	"cmp"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// A name is not lost because its registrar cannot renew it: because it is suspended, disabled, under
// test or not accredited. When the time to renew or restore the name ends, or the time for its restore
// report, the name is marked as waiting. Nothing then happens to it, and it gets no new versions.
// Once the registrar can act again, or another one has the name, it gets a week. All other periods run.

// wakeStep bounds the waiting names that one tick looks at.
const wakeStep = 200

// keepForRegistrar is called when time would delete a name, end its redemption period or end the time for
// its restore report. It reports whether it has kept the name instead.
func (r *Context) keepForRegistrar(d *registry.Domain) (isKept bool) {
	if r.tx.AwaitsRegistrar(d) {
		r.tx.BeginRegistrarWait(d)
		r.beginWaiting(d)
		return true
	}
	until := r.tx.WeekAfterReturn(d)
	if !until.After(r.now) {
		return false
	}
	r.tx.EndRegistrarWait(d)
	r.MoveDeadline(d, until)
	if d.Phase == registry.PhasePendingRestore { // there is no message about the time for a report
		return true
	}
	message := registry.PollMessage{Kind: registry.PollExpired, ExpiresAt: d.ExpiresAt, ActAt: until}
	if d.Phase == registry.PhaseRedemption {
		if MissedDeadline(&r.tx.ReadTx, d).IsZero() { // the message would say that the name has expired
			return true
		}
		message.Kind = registry.PollRedemption
	}
	kept, _ := r.tx.Domain(d.Name)
	r.notifyDomain(d.Sponsor, kept, message)
	return true
}

// beginWaiting keeps a name until continueWaking finds that its registrar can act.
func (r *Context) beginWaiting(d *registry.Domain) {
	if !r.Has(registry.LevelWaitsUnchanged) {
		r.MoveDeadline(d, r.now.Add(Day))
		return
	}
	next := *d
	next.WaitsForRegistrar = true
	if d.Phase == registry.PhaseNone { // without a grace period, nothing says yet that it has expired
		next.ExpiryGraceEndsAt = cmp.Or(d.ExpiryGraceEndsAt, r.now)
	}
	r.putDomain(d, &next)
}

// continueWaking makes the deadlines of the next waiting names due again, if their registrar can act by now.
func (r *Context) continueWaking() {
	task, found := r.tx.FirstTask(store.TaskWakeWaits)
	if !found {
		return
	}
	list := func(after string, _ int, fn func(string, registry.DomainName) bool) {
		r.tx.EachWaitingName(registry.RegistrarID(task.Subject), after, fn)
	}
	Walk(r, store.TaskWakeWaits, task, r.Bound(wakeStep), list, func(name registry.DomainName) (isDone bool) {
		d, found := r.tx.Domain(name)
		if !found || !d.WaitsForRegistrar || r.tx.AwaitsRegistrar(d) {
			return true
		}
		if r.HasVersion(d.ROID) {
			return false
		}
		d = r.WithStoppedTime(d) // so that a freeze during the wait is not added to the new deadline
		next := *d
		next.WaitsForRegistrar = false
		if d.PausedAt.IsZero() { // a lock would add its whole length to a later deadline
			setDeadline(&next, r.now)
		}
		r.putDomain(d, &next)
		return true
	})
}

// clearEndedMarks is called for each new version of a name. A name stops waiting when it gets another
// registrar, phase or deadline. If it still has to wait, its next deadline finds that.
func clearEndedMarks(old, next *registry.Domain) {
	if old == nil || next == nil {
		return
	}
	hasSameDeadline := next.PhaseEndsAt.Equal(old.PhaseEndsAt) && next.ExpiryGraceEndsAt.Equal(old.ExpiryGraceEndsAt)
	if old.WaitsForRegistrar && (next.Sponsor != old.Sponsor || next.Phase != old.Phase || !hasSameDeadline) {
		next.WaitsForRegistrar = false
	}
	if next.Phase == registry.PhaseNone {
		next.IsDeletedByStaff = false
	}
}

// leaveWeekToRestore gives the new registrar of a deleted name a week, if the former one could not restore it.
func (r *Context) leaveWeekToRestore(old, next *registry.Domain, at time.Time) {
	hasWaited := r.tx.AwaitsRegistrar(old) || old.WaitsForRegistrar
	if old.Phase != registry.PhaseNone && hasWaited {
		next.PhaseEndsAt = Later(next.PhaseEndsAt, at.Add(timeToRenew))
	}
}

// endRegistrarWait removes the note of a waiting name that is renewed, restored, deleted or moved.
// Either version may be nil.
func (r *Context) endRegistrarWait(old, next *registry.Domain) {
	if old == nil || !MayAwaitRegistrar(old) || !r.Has(registry.LevelAwaitsRegistrar) {
		return
	}
	if next == nil || next.Sponsor != old.Sponsor || next.Phase != old.Phase || !MayAwaitRegistrar(next) {
		r.tx.EndRegistrarWait(old)
	}
}

// MayAwaitRegistrar reports whether a name is in a state in which it can wait: expired, in its
// redemption period, or being restored.
func MayAwaitRegistrar(d *registry.Domain) bool {
	if d.Phase == registry.PhaseNone {
		return countsAsExpired(d)
	}
	return d.Phase != registry.PhasePendingDelete
}
