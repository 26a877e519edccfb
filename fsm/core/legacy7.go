package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// freezeMemoryYears is how long a freeze is remembered: longer than any period that it extends.
const freezeMemoryYears = 2

// recentFreezes returns the freezes that are remembered below registry.LevelKeptFreezes.
func (r *Context) recentFreezes() []store.Freeze {
	hasEnded := func(f store.Freeze) bool { return !f.Until.IsZero() }
	// While a freeze is in force, old freezes are kept: names that have been stopped ever since
	// have yet to get their time back for them.
	isOwed := r.Has(registry.LevelOwedFreezes) && slices.ContainsFunc(r.tx.Freezes(), func(f store.Freeze) bool { return !hasEnded(f) })
	return slices.DeleteFunc(r.tx.Freezes(), func(f store.Freeze) bool {
		return !isOwed && hasEnded(f) && policy.AddYears(f.Until, freezeMemoryYears).Before(r.now)
	})
}

// withOutageAtLevel7 moves the end of a hold by the time in which the registry did not run.
func (r *Context) withOutageAtLevel7(hold store.PeriodHold) store.PeriodHold {
	if r.tx.ClockMode() == registry.ClockSystem {
		if gap := r.now.Sub(hold.RunningAt); gap >= minOutage {
			hold.Until = hold.Until.Add(gap)
		}
		hold.RunningAt = r.now
		r.tx.PutPeriodHold(hold)
	}
	return hold
}

// expectRemoval tells the zone guard that a delegation leaves the zone on purpose, so that it does
// not count as a mistaken removal. It does nothing from registry.LevelWithheldRemovals on.
func (r *Context) expectRemoval(tld registry.DomainName) {
	if !r.Has(registry.LevelWithheldRemovals) {
		guard := r.tx.ZoneGuard(tld)
		guard.Expected++
		r.tx.PutZoneGuard(tld, &guard)
	}
}
