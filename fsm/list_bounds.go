package fsm

import "cadastre/registry"

// requireListBound reports whether a list of an object may have so many entries after an update.
// One that was longer before can be changed, but does not grow.
func (r *applier) requireListBound(field string, before, after, limit int) error {
	if after <= max(before, limit) || !r.has(registry.LevelListBounds) {
		return nil
	}
	return refuse(registry.CodeParameterPolicy, field, "", "there would be %d of them, at most %d are allowed: remove those that are no longer needed", after, limit)
}

// bound returns a bound on the objects that one command or tick looks at or changes. Tests lower it
// with Machine.MaxBound.
func (r *applier) bound(usual int) int { return r.tx.Bound(usual) }
