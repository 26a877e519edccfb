package core

import (
	"time"

	"cadastre/registry"
)

// leaveWeekAtLevel10 is leaveWeekAfterFailure below registry.LevelWeekToRenew. Only the first
// transfer that fails after the name's last day leaves a week.
func (r *Context) leaveWeekAtLevel10(old, next *registry.Domain, at time.Time) bool {
	tld, found := r.tx.TLD(old.TLD)
	if !found || !r.Has(registry.LevelWeekAfterTransfer) || old.WeekGivenFor.Equal(old.ExpiresAt) {
		return false
	}
	expiry := ExpiryOf(&r.tx.ReadTx, tld, old)
	if expiry.Action == ExpiryRenews || (!old.ExpiryWaits && expiry.At.After(at)) {
		return false
	}
	next.ExpiryGraceEndsAt = at.Add(timeToRenew)
	next.WeekGivenFor = old.ExpiresAt
	return true
}

// hasInheritedLastDay reports whether an expired name is about to be deleted on a day that it has brought from
// its former registrar, in a move below registry.LevelWeekToRenew. Such a day leaves less than a week, or
// keeps the name from renewing. A later move has also set PeriodsAsOf.
func (r *Context) hasInheritedLastDay(tld *registry.TLD, d *registry.Domain) bool {
	wasMovedExpired := d.TransferredAt.After(d.ExpiresAt) && !d.TransferredAt.After(d.ExpiryGraceEndsAt)
	if !wasMovedExpired || !r.Has(registry.LevelWeekToRenew) {
		return false
	}
	untold := *d
	untold.ExpiryGraceEndsAt = time.Time{}
	wouldRenew := d.PeriodsAsOf.Before(d.TransferredAt) && ExpiryOf(&r.tx.ReadTx, tld, &untold).Action == ExpiryRenews
	return wouldRenew || d.ExpiryGraceEndsAt.Before(d.TransferredAt.Add(timeToRenew))
}

// completeOlderMove decides the expiry of a name as if it came to its registrar now.
func (r *Context) completeOlderMove(d *registry.Domain) {
	next := *d
	mustTellLastDay := r.decideExpiryAgain(&next, r.now)
	r.putDomain(d, &next)
	if mustTellLastDay {
		r.tellOfLastDay(&next)
	}
}
