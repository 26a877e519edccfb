package migration

import (
	"strings"
	"unicode"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxKindCodeBytes is the greatest length of a code for a contact's kind, such as "1". A value this
// short cannot be an identity number, so a finding may quote it.
const maxKindCodeBytes = 2

// setIdentity stores the kind of a contact or its identity number. No finding quotes the number.
func (r *record) setIdentity(field, value string) bool {
	switch field {
	case "kind":
		kind, found := spelled(strings.Replace(strings.ToLower(value), "organization", "organisation", 1), registry.ContactPerson, registry.ContactOrganisation)
		r.Contact.Kind = string(kind)
		if !found {
			// hidden, since it may be an identity number from a swapped column
			if strings.ContainsFunc(value, unicode.IsDigit) && len(value) > maxKindCodeBytes {
				value = "…"
			}
			r.fail(field, value, "person or organisation; for tables the map can translate it, under [values.kind]")
		}
	case "identity":
		n, err := registry.ParseIdentityNumber(value)
		r.Contact.Identity = (&fsmpb.IdentityNumber{Type: n.Type, Country: n.Country, Number: n.Number})
		if err != nil {
			advice := `translate a word for "none" to "", under [values.identity]`
			if !strings.Contains(value, ":") && strings.ContainsFunc(value, unicode.IsDigit) {
				advice = "give an identity_type under [defaults], which holds for contacts in the default country"
			}
			r.addProblem(err.Error() + "; for tables the map can " + advice)
		}
	default:
		return false
	}
	return true
}
