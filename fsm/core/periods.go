package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// From registry.LevelPausedPeriods on, a period does not run while the registrar cannot act: during
// a freeze, and under a lock. A hold (period_hold.go) and an outage (outage.go) count as freezes
// here. standstill.go says when a period stands still, and this file extends the period by that
// time.

// timeToRenew is how long a name can still be renewed after a transfer, or if its term ended
// during a freeze or under a lock. After a freeze that was shorter than this, the name gets only the
// length of the freeze.
const timeToRenew = registry.TimeToRenew

func Later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func Earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// FrozenTimes returns when the TLD was frozen since the given time, until now.
func (r *Context) FrozenTimes(tld registry.DomainName, since time.Time) []store.Freeze {
	return r.tx.FrozenTimes(tld, since, r.now)
}

// WithStoppedTime returns the domain with its periods extended by the time for which a freeze or a
// lock has stopped them so far, and writes it if that changes them. Every command that depends on
// these periods loads the domain through this function.
func (r *Context) WithStoppedTime(d *registry.Domain) *registry.Domain {
	freezes := r.tx.StoppedTimes(d, r.now)
	isPaused := !d.PausedAt.IsZero()
	if len(freezes) == 0 && !isPaused {
		return d
	}
	next := *d
	isChanged := false
	if len(freezes) > 0 {
		next.PeriodsAsOf = r.now
		isChanged = postponeRequests(&next, freezes)
		isChanged = postponeDeadline(&next, freezes) || isChanged
	}
	if isPaused { // the pause includes any freeze in the meantime
		freezes = []store.Freeze{{From: d.PausedAt, Until: r.now}}
		next.PausedAt = r.now
	}
	if r.postponePeriods(&next, freezes) || isChanged {
		r.putDomain(d, &next)
	}
	return &next
}

// postponeRequests extends the time to answer a transfer or to review a request, and reports
// whether it changed anything.
func postponeRequests(d *registry.Domain, stops []store.Freeze) (isChanged bool) {
	if d.Transfer.IsPending() {
		transfer := *d.Transfer
		d.Transfer, isChanged = &transfer, postpone(&transfer.ActAt, stops)
	}
	if d.Pending != nil {
		pending := *d.Pending
		d.Pending, isChanged = &pending, postpone(&pending.EndsAt, stops) || isChanged
	}
	return isChanged
}

// postponePeriods extends the grace periods and the phase of a deletion, and reports whether any of
// them was running during one of the stops.
func (r *Context) postponePeriods(d *registry.Domain, stops []store.Freeze) bool {
	isChanged := postpone(&d.PhaseEndsAt, stops)
	if tld, found := r.tx.TLD(d.TLD); found && isChanged && d.Phase == registry.PhasePendingDelete && d.PausedAt.IsZero() {
		d.PhaseEndsAt = policy.PurgeAt(tld, d.PhaseEndsAt)
	}
	if !d.ExpiryWaits {
		isChanged = postpone(&d.ExpiryGraceEndsAt, stops) || isChanged
	}
	d.Graces = slices.Clone(d.Graces)
	for i := range d.Graces {
		isChanged = postpone(&d.Graces[i].EndsAt, stops) || isChanged
	}
	return isChanged
}

// postpone extends the end of a period by the stops, and reports whether the period was running
// during one of them.
func postpone(end *time.Time, stops []store.Freeze) bool {
	before := *end
	*end = store.Postpone(before, stops)
	return !end.Equal(before)
}

// isPurgeDecided reports whether a purge fell due outside any freeze, or staff ordered it. Such a
// purge goes on even in a frozen TLD.
func (r *Context) isPurgeDecided(d *registry.Domain) bool {
	end := d.PhaseEndsAt
	return d.Phase == registry.PhasePendingDelete && !postpone(&end, r.tx.StoppedTimes(d, r.now))
}

// stoppedTimeStep limits the domains that one tick examines after a freeze. stoppedTimeWrites
// limits the domains that it changes.
const stoppedTimeStep, stoppedTimeWrites = 1000, 100

// continueStoppedTime writes the extended periods into the next batch of domains after a freeze, so
// that EPP, RDAP and deposits show them.
func (r *Context) continueStoppedTime() {
	written := 0
	continueWalk(r, store.TaskStoppedTime, r.Bound(stoppedTimeStep), r.allDomains, func(d *registry.Domain) bool {
		if written == r.Bound(stoppedTimeWrites) || r.HasVersion(d.ROID) {
			return false
		}
		if d.PausedAt.IsZero() && !r.StandsStill(AllPeriods, d) && r.HasVersion(r.WithStoppedTime(d).ROID) {
			written++
		}
		return true
	})
}

// RenewableUntil returns when a term that ends during a freeze, or right after it, counts as ended.
func (r *Context) RenewableUntil(tld registry.DomainName, expiry time.Time) time.Time {
	until := expiry
	for _, f := range r.FrozenTimes(tld, time.Time{}) {
		if f.From.Before(until) {
			until = Later(until, f.Until.Add(min(f.Until.Sub(f.From), timeToRenew)))
		}
	}
	return until
}

// pauseOrResume pauses or resumes the periods in the new version of a domain, depending on its
// locks.
func (r *Context) pauseOrResume(old, next *registry.Domain) {
	if old != nil && old.Phase != next.Phase && !r.isMirroring {
		next.PausedAt = time.Time{} // the period is a new one
	}
	switch pauses := r.StandsStill(gracePeriods, next); {
	case pauses && next.PausedAt.IsZero():
		next.PausedAt = r.now
	case !pauses && !next.PausedAt.IsZero():
		r.resume(next)
	}
}

// resume ends the pause of a domain's periods. A name whose term ended during the pause can be
// renewed for timeToRenew.
func (r *Context) resume(d *registry.Domain) {
	pause := []store.Freeze{{From: d.PausedAt, Until: r.now}}
	d.PausedAt = time.Time{}
	r.postponePeriods(d, pause)
	if tld, found := r.tx.TLD(d.TLD); found && d.Phase == registry.PhasePendingDelete {
		d.PhaseEndsAt = policy.PurgeAt(tld, Later(d.PhaseEndsAt, r.now))
	}
	isOverdue := !d.ExpiryGraceEndsAt.IsZero() && !d.ExpiryGraceEndsAt.After(r.now) // and no tick has seen it yet
	if (d.ExpiryWaits || isOverdue) && !d.Transfer.IsPending() {
		d.ExpiryGraceEndsAt = r.now.Add(timeToRenew)
		d.ExpiryWaits = false
		r.tellOfLastDay(d)
	}
}

// postponesContact postpones the pending transfer of a contact while a domain in a frozen TLD uses
// the contact, and extends it by the time in which the contact's registrar could not answer. It
// reports whether it postponed the transfer.
func (r *Context) postponesContact(c *registry.Contact, due store.Due) bool {
	if r.tx.HoldsPeriods() || ContactsMirroringTLD(&r.tx.ReadTx, c) != "" || r.requireUnfrozen(&reach{links: []registry.ObjectLink{contactLink(c)}}) != nil {
		r.tx.Park(due)
		return true
	}
	transfer, freezes := *c.Transfer, r.frozenTimesOfContact(c, c.Transfer.RequestedAt)
	transfer.ActAt = store.Postpone(policy.AddDays(transfer.RequestedAt, policy.DefaultTransferPendingDays), freezes)
	if len(freezes) == 0 || !transfer.ActAt.After(due.At) {
		return false
	}
	next := *c
	next.Transfer = &transfer
	r.PutContact(c, &next)
	return true
}
