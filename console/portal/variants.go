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
	var names []string
	if d, found := state.Domain(name); found {
		for _, variant := range policy.VariantsOfSameHolder(state, d) {
			names = append(names, idn.Display(string(variant.Name)))
		}
	}
	if len(names) > 0 {
		s.Text = append(s.Text, v.text("handover.variants", "names", strings.Join(names, ", ")))
	}
}
