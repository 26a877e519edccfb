package fsm

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// requireNoVariants says whether the domain can go to another registrar: together with its
// variants it stays with one.
func (r *applier) requireNoVariants(tld *registry.TLD, d *registry.Domain) error {
	if others := policy.VariantsOf(r.tx, tld, d.Name, d.IDN); len(others) > 0 {
		return refuse(registry.CodeNotTransferable, "name", string(d.Name), "variants of a name have one registrar: %s is registered too", others[0].Name)
	}
	return nil
}

// checkIDNChange says whether the tables of a TLD can be replaced.
func (r *applier) checkIDNChange(old, next *registry.TLD) error {
	switch {
	case r.tx.HasIDNs(old.Name):
		return policy.CheckIDNChange(old, next, "registered")
	case r.tx.HasAppliedIDNs(old.Name):
		return policy.CheckIDNChange(old, next, "applied for")
	default:
		return nil
	}
}
