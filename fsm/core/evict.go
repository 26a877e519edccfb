package core

import (
	"slices"

	"cadastre/registry"
)

// When a list of things that operators issue or announce is full, entries that are over are evicted
// from it. The record of what a grant has disclosed is kept.

// dropCancelledMaintenance evicts the maintenance that was cancelled first, and reports whether
// there was one. Without this, a maintenance that was announced for a wrong year would keep its
// place in the list until that year.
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
