package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// freezeMemoryYears is how long a freeze is remembered: longer than any period that it extends.
const freezeMemoryYears = 2

// recentFreezes returns those that are remembered below registry.LevelKeptFreezes.
func (r *Context) recentFreezes() []store.Freeze {
	hasEnded := func(f store.Freeze) bool { return !f.Until.IsZero() }
	// Names that another freeze has stopped ever since have yet to get their time back for an old one.
	isOwed := r.Has(registry.LevelOwedFreezes) && slices.ContainsFunc(r.tx.Freezes(), func(f store.Freeze) bool { return !hasEnded(f) })
	return slices.DeleteFunc(r.tx.Freezes(), func(f store.Freeze) bool {
		return !isOwed && hasEnded(f) && policy.AddYears(f.Until, freezeMemoryYears).Before(r.now)
	})
}
