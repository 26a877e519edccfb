package core

import "cadastre/registry"

// requireListBound refuses an update after which a list of an object would have more than limit
// entries. A list that was already longer can be changed, but cannot grow.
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
