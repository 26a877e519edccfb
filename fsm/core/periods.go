package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// From registry.LevelPausedPeriods on, a period does not run while its owner cannot act: during a
// freeze, and under a lock. A hold (period_hold.go) and an outage (outage.go) count as freezes here.
// standstill.go says when a period stands still, and this file gives it the time back.

// timeToRenew is how long a name can be renewed whose term ended during a freeze or under a lock.
// After a shorter freeze it is as long as that lasted.
const timeToRenew = 7 * Day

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

// WithStoppedTime gives the periods of a domain the time back for which a freeze or a lock has
// stopped them so far. Every command that decides by those periods loads the domain through it.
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
	if isPaused { // which covers any freeze meanwhile
		freezes = []store.Freeze{{From: d.PausedAt, Until: r.now}}
		next.PausedAt = r.now
	}
	if r.postponePeriods(&next, freezes) || isChanged {
		r.putDomain(d, &next)
	}
	return &next
}

// postponeRequests extends the time to answer a transfer or to review a request, and reports
// whether there was any.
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

// postponePeriods extends the grace periods and the phase of a deletion, and reports whether any
// ran.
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

// postpone moves the end of a period, and reports whether that ran during one of the stops.
func postpone(end *time.Time, stops []store.Freeze) bool {
	before := *end
	*end = store.Postpone(before, stops)
	return !end.Equal(before)
}

// isPurgeDecided reports whether the time of a purge came outside any freeze, or staff ordered it.
// It then goes on in a frozen TLD.
func (r *Context) isPurgeDecided(d *registry.Domain) bool {
	end := d.PhaseEndsAt
	return d.Phase == registry.PhasePendingDelete && !postpone(&end, r.tx.StoppedTimes(d, r.now))
}

// stoppedTimeStep bounds the domains at which one tick looks after a freeze, and stoppedTimeWrites
// those that it changes.
const stoppedTimeStep, stoppedTimeWrites = 1000, 100

// continueStoppedTime writes the extended periods into further domains after a freeze, so that EPP,
// RDAP and deposits show them.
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

// pauseOrResume stops the periods of the new version of a domain, or lets them go on, as its locks
// say.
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

// resume lets the periods go on. A name whose term ended meanwhile can be renewed for some days.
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
		r.tellOfExpiry(d)
	}
}

// postponesContact puts off the transfer of a contact while it reaches into a frozen TLD, and for
// the time in which its registrar could not answer. It reports whether it did.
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
