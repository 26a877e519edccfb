package core

import (
	"time"

	"cadastre/registry"
)

// A name is not lost because its registrar cannot renew it: because it is suspended, disabled, under
// test or not accredited. When the time to renew or restore the name ends, it is kept from day to day.
// Once the registrar can act again, or another one has the name, it gets a week. All other periods run.

// keepForRegistrar is called when time would delete a name or end its redemption period. It reports
// whether it has moved that deadline instead.
func (r *Context) keepForRegistrar(d *registry.Domain) (isKept bool) {
	if r.tx.AwaitsRegistrar(d) {
		r.tx.BeginRegistrarWait(d)
		r.MoveDeadline(d, r.now.Add(Day))
		return true
	}
	until := r.tx.WeekAfterReturn(d)
	if !until.After(r.now) {
		return false
	}
	r.tx.EndRegistrarWait(d)
	r.MoveDeadline(d, until)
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

// leaveWeekToRestore gives the new registrar of a deleted name a week, if the former one could not restore it.
func (r *Context) leaveWeekToRestore(old, next *registry.Domain, at time.Time) {
	if old.Phase == registry.PhaseRedemption && r.tx.AwaitsRegistrar(old) {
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

// MayAwaitRegistrar reports whether a name is in a state in which it can wait: expired, or in its
// redemption period.
func MayAwaitRegistrar(d *registry.Domain) bool {
	return d.Phase == registry.PhaseRedemption || (d.Phase == registry.PhaseNone && countsAsExpired(d))
}
