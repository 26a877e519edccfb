package portal

import (
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
)

// tellOfVariants adds a paragraph to the section that lists the variants which move together with
// the name when it gets another holder or registrar.
func (v *visit) tellOfVariants(state policy.Names, s *section, name registry.DomainName) {
	if d, found := state.Domain(name); found {
		s.Text = append(s.Text, v.variantsText(policy.VariantsOfSameHolder(state, d))...)
	}
}

// variantsText returns that paragraph, or nil if there are no variants.
func (v *visit) variantsText(variants []*registry.Domain) []string {
	var names []string
	for _, variant := range variants {
		names = append(names, idn.Display(string(variant.Name)))
	}
	if names == nil {
		return nil
	}
	return []string{v.text("handover.variants", "names", strings.Join(names, ", "))}
}
