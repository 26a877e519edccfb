package core

import "cadastre/registry"

// requireListBound reports whether a list of an object may have so many entries after an update.
// One that was longer before can be changed, but does not grow.
func (r *Context) requireListBound(field string, before, after, limit int) error {
	if after <= max(before, limit) || !r.Has(registry.LevelListBounds) {
		return nil
	}
	return Refuse(registry.CodeParameterPolicy, field, "",
		"there would be %d of them, at most %d are allowed: remove those that are no longer needed", after, limit)
}

// Bound returns a bound on the objects that one command or tick looks at or changes. Tests lower it
// with Machine.MaxBound.
func (r *Context) Bound(usual int) int { return r.tx.Bound(usual) }
