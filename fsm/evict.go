package fsm

import (
	"slices"
	"time"

	"cadastre/registry"
)

// Full lists of what operators give out and announce let go of what is over. What was shown by a
// grant stays on record.

// droppedGrants is the number of grants evicted at once, so that a full list is seldom scanned.
const droppedGrants = 100

// dropOldGrants forgets the grants that ended or were revoked first, and reports whether there were
// any.
func (r *applier) dropOldGrants() bool {
	if !r.has(registry.LevelEviction) {
		return false
	}
	ended := func(g *registry.DisclosureGrant) time.Time {
		if g.RevokedAt.IsZero() {
			return g.ExpiresAt
		}
		return g.RevokedAt
	}
	old := slices.DeleteFunc(r.tx.DisclosureGrants(), func(g *registry.DisclosureGrant) bool { return g.InForce(r.now) })
	slices.SortStableFunc(old, func(a, b *registry.DisclosureGrant) int { return ended(a).Compare(ended(b)) })
	for _, g := range old[:min(len(old), droppedGrants)] {
		r.tx.DeleteDisclosureGrant(g)
	}
	return len(old) > 0
}

// dropCancelledMaintenance forgets the maintenance that was cancelled first, and reports whether
// there was one: one that was announced for a wrong year would keep its place until then.
func (r *applier) dropCancelledMaintenance() bool {
	if !r.has(registry.LevelEviction) {
		return false
	}
	cancelled := slices.DeleteFunc(r.tx.Maintenances(), func(m *registry.Maintenance) bool { return !m.Cancelled })
	if len(cancelled) == 0 {
		return false
	}
	r.tx.RetireMaintenance(slices.MinFunc(cancelled, func(a, b *registry.Maintenance) int { return a.UpdatedAt.Compare(b.UpdatedAt) }))
	return true
}
