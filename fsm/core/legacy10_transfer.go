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
