package core

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// countDeparture records why a domain leaves its zone, if it does. Either version may be nil.
func (r *Context) countDeparture(old, next *registry.Domain) {
	if old == nil || !old.IsDelegated() || (next != nil && next.IsDelegated()) || !r.Has(registry.LevelDepartures) {
		return
	}
	guard := r.tx.ZoneGuard(old.TLD)
	if guard.Limit == registry.HeldForRemoval {
		return
	}
	guard.Departures = policy.AddDepartures(guard.Departures, registry.Departures{
		Day: policy.Midnight(r.now), Cause: policy.DepartureCause(old, next, r.now),
		Names: 1, Example: old.Name, Delegations: guard.Delegations,
	})
	r.tx.PutZoneGuard(old.TLD, &guard)
}
