package core

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// requireNoVariants refuses the transfer of a name with variants below registry.LevelVariantSets.
func (r *Context) requireNoVariants(tld *registry.TLD, d *registry.Domain) error {
	if others := policy.VariantsOf(r.tx, tld, d.Name, d.IDN); len(others) > 0 {
		return Refuse(registry.CodeNotTransferable, "name", string(d.Name), "variants of a name have one registrar: %s is registered too", others[0].Name)
	}
	return nil
}
