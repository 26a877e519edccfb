package history

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// FactsOfRequest returns the personal data in a request from the site for registrants. The request
// must have one of the contact's addresses. The result is empty unless the look is for that
// contact.
func FactsOfRequest(r *registry.PortalRequest, contact registry.ContactID, look Look) []Fact {
	if look.contact != contact.Key() {
		return nil
	}
	facts := []Fact{{"email", r.Address}, {"language", r.Language}, {"reason_for_refusal", r.Reason}}
	if r.Currency != "" {
		facts = append(facts, Fact{"price", registry.FormatMoney(r.PriceMinor, r.Currency)})
	}
	if h := r.Holder; h != nil {
		p := &h.Postal
		address := slices.DeleteFunc(slices.Concat(p.Street, []string{p.City, p.StateProvince, p.PostalCode, p.CountryCode}),
			func(line string) bool { return line == "" })
		facts = append(facts, Fact{"kind", string(h.Kind)}, Fact{"name", p.Name}, Fact{"organisation", p.Organization},
			Fact{"address", strings.Join(address, ", ")}, Fact{"voice", h.Voice.Number}, Fact{"identity", h.Identity.String()})
		if h.Terms != nil {
			facts = append(facts, Fact{"accepted_terms", h.Terms.String()})
		}
	}
	return slices.DeleteFunc(facts, func(f Fact) bool { return f.Value == "" })
}
