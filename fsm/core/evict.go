package core

import (
	"slices"

	"cadastre/registry"
)

// Full lists of what operators give out and announce let go of what is over. What was shown by a
// grant stays on record.

// dropCancelledMaintenance forgets the maintenance that was cancelled first, and reports whether
// there was one: one that was announced for a wrong year would keep its place until then.
func (r *Context) dropCancelledMaintenance() bool {
	if !r.Has(registry.LevelEviction) {
		return false
	}
	cancelled := slices.DeleteFunc(r.tx.Maintenances(), func(m *registry.Maintenance) bool { return !m.Cancelled })
	if len(cancelled) == 0 {
		return false
	}
	r.tx.RetireMaintenance(slices.MinFunc(cancelled, func(a, b *registry.Maintenance) int { return a.UpdatedAt.Compare(b.UpdatedAt) }))
	return true
}
