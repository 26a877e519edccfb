package fsm

import (
	"slices"
	"time"

	"cadastre/policy"
	"cadastre/registry"
	"cadastre/store"
)

// From registry.LevelPausedPeriods on, a period does not run while its owner cannot act: during a
// freeze, and under a lock.

// timeToRenew is how long a name can be renewed whose term ended while that could not be done. After
// a shorter freeze or lock it is as long as that lasted.
const timeToRenew = 7 * day

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// frozenTimes returns when the TLD was frozen since the given time, in order and without overlaps. A
// freeze that lasts counts until now.
func (r *applier) frozenTimes(tld registry.DomainName, since time.Time) []store.Freeze {
	var times []store.Freeze
	for _, f := range r.tx.Freezes() {
		if f.Until.IsZero() {
			f.Until = r.now
		}
		f.From = later(f.From, since)
		switch last := len(times) - 1; {
		case f.TLD != "" && f.TLD != tld, !f.Until.After(f.From):
		case last >= 0 && !f.From.After(times[last].Until):
			times[last].Until = later(times[last].Until, f.Until)
		default:
			times = append(times, f)
		}
	}
	return times
}

// postponed returns the end of a period that did not run during the freezes.
func postponed(end time.Time, freezes []store.Freeze) time.Time {
	for _, f := range freezes {
		if end.After(f.From) {
			end = end.Add(f.Until.Sub(f.From))
		}
	}
	return end
}

// withFrozenTime gives the periods of a domain the time back for which it was frozen. That is done
// when the domain is next looked at, since a TLD has too many names to change at the thaw.
func (r *applier) withFrozenTime(d *registry.Domain) *registry.Domain {
	freezes := r.frozenTimes(d.TLD, later(d.PeriodsAsOf, d.CreatedAt))
	if len(freezes) == 0 {
		return d
	}
	next, isChanged := *d, false
	postpone := func(end *time.Time) {
		moved := postponed(*end, freezes)
		isChanged, *end = isChanged || !moved.Equal(*end), moved
	}
	next.PeriodsAsOf = r.now
	if d.Transfer.IsPending() {
		transfer := *d.Transfer
		next.Transfer = &transfer
		postpone(&transfer.ActAt)
	}
	if d.Pending != nil {
		pending := *d.Pending
		next.Pending = &pending
		postpone(&pending.EndsAt)
	}
	if !d.ExpiryWaits {
		postpone(&next.ExpiryGraceEndsAt)
	}
	if d.PausedAt.IsZero() { // otherwise resume gives these the time back
		if d.Phase == registry.PhaseRedemption || d.Phase == registry.PhasePendingRestore {
			postpone(&next.PhaseEndsAt)
		}
		next.Graces = slices.Clone(d.Graces)
		for i := range next.Graces {
			postpone(&next.Graces[i].EndsAt)
		}
	}
	if isChanged {
		r.putDomain(d, &next)
	}
	return &next
}

// thawedAt returns when what fell due at the given time could be done: at the end of its freeze.
func (r *applier) thawedAt(tld registry.DomainName, due time.Time) time.Time {
	if freezes := r.frozenTimes(tld, due); len(freezes) > 0 && freezes[0].From.Equal(due) {
		return freezes[0].Until
	}
	return due
}

// renewableUntil returns when a term that ends during a freeze, or right after it, counts as ended.
func (r *applier) renewableUntil(tld registry.DomainName, expiry time.Time) time.Time {
	until := expiry
	for _, f := range r.frozenTimes(tld, time.Time{}) {
		if f.From.Before(until) {
			until = later(until, f.Until.Add(min(f.Until.Sub(f.From), timeToRenew)))
		}
	}
	return until
}

// isLockedByCase reports whether an open case locks the domain.
func (r *applier) isLockedByCase(d *registry.Domain) bool {
	return d.IsLockInForce() && slices.ContainsFunc(r.tx.CasesOf(d.Name), func(file *store.CaseFile) bool { return file.Locks })
}

// shouldPause reports whether the periods of a domain stand still. Under a registry lock, which lasts
// for years, a name still expires, but it is not lost. A purge that has fallen due goes on.
func (r *applier) shouldPause(d *registry.Domain) bool {
	switch {
	case !r.has(registry.LevelPausedPeriods) || !d.IsLockInForce():
		return false
	case d.Phase == registry.PhasePendingDelete:
		return !d.PausedAt.IsZero() || d.PhaseEndsAt.After(r.now)
	default:
		return d.Phase != registry.PhaseNone || r.isLockedByCase(d)
	}
}

// pauseOrResume stops the periods of the new version of a domain, or lets them go on, as its locks say.
func (r *applier) pauseOrResume(old, next *registry.Domain) {
	if old != nil && old.Phase != next.Phase {
		next.PausedAt = time.Time{} // the period is a new one
	}
	if next.Phase == registry.PhasePendingDelete && next.IsLockInForce() && old != nil && !old.IsLockInForce() && r.tx.IsFrozen(next.TLD) {
		next.PausedAt = r.now // even if its purge is overdue: the freeze has kept that from beginning
	}
	switch pauses := r.shouldPause(next); {
	case pauses && next.PausedAt.IsZero():
		next.PausedAt = r.now
	case !pauses && !next.PausedAt.IsZero():
		r.resume(next)
	}
}

func (r *applier) resume(d *registry.Domain) {
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return
	}
	pause := []store.Freeze{{From: d.PausedAt, Until: r.now}}
	atLeast := r.now.Add(min(r.now.Sub(d.PausedAt), timeToRenew))
	d.PausedAt = time.Time{}
	if d.Phase != registry.PhaseNone {
		d.PhaseEndsAt = later(postponed(d.PhaseEndsAt, pause), atLeast)
	}
	if d.Phase == registry.PhasePendingDelete {
		d.PhaseEndsAt = policy.PurgeAt(tld, d.PhaseEndsAt)
	}
	if d.ExpiryWaits && !d.Transfer.IsPending() {
		d.ExpiryGraceEndsAt, d.ExpiryWaits = atLeast, false
	}
	d.Graces = slices.Clone(d.Graces)
	for i, g := range d.Graces { // one that began under the lock has its full length left, and no more
		d.Graces[i].EndsAt = later(g.EndsAt, earlier(postponed(g.EndsAt, pause), policy.AddDays(r.now, graceDays(tld, g.Kind))))
	}
}

// lockedNamesStep bounds the domains at which one tick looks after the level was raised.
const lockedNamesStep = 1000

// carryOnLockedNames adds the indexes of registry.LevelGate for further names, and pauses those that
// were locked before it.
func (r *applier) carryOnLockedNames() {
	cursor, found := r.tx.Task(store.TaskLockedNames, "")
	if !found {
		return
	}
	var domains []*registry.Domain
	r.tx.EachDomainAfter(cursor, func(d *registry.Domain) bool {
		domains = append(domains, d)
		return len(domains) < lockedNamesStep
	})
	for _, d := range domains {
		if r.shouldPause(d) && d.PausedAt.IsZero() {
			if r.hasVersion(d.ROID) { // the next tick goes on with this one
				r.tx.PutTask(store.TaskLockedNames, "", cursor)
				return
			}
			d = r.withFrozenTime(d)
			next := *d
			r.putDomain(d, &next)
		}
		r.tx.AddGateIndexes(d)
		cursor = string(d.Name)
	}
	if len(domains) < lockedNamesStep {
		r.tx.EndTask(store.TaskLockedNames, "")
		return
	}
	r.tx.PutTask(store.TaskLockedNames, "", cursor)
}

// postponesContact puts off the transfer of a contact while it reaches into a frozen TLD, and for the
// time in which its registrar could not answer. It reports whether it did.
func (r *applier) postponesContact(c *registry.Contact, due store.Due) bool {
	if r.requireUnfrozen(&reach{links: []registry.ObjectLink{contactLink(c)}}) != nil {
		r.tx.Park(due)
		return true
	}
	transfer, freezes := *c.Transfer, r.frozenTimes("", c.Transfer.RequestedAt)
	transfer.ActAt = postponed(policy.AddDays(transfer.RequestedAt, policy.DefaultTransferPendingDays), freezes)
	if len(freezes) == 0 || !transfer.ActAt.After(due.At) {
		return false
	}
	next := *c
	next.Transfer = &transfer
	r.putContact(c, &next)
	return true
}
