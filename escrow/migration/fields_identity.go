package migration

import (
	"cmp"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// setIdentity takes the kind of a contact and its identity number. No finding repeats the number.
func (r *record) setIdentity(field, value string) bool {
	switch field {
	case "kind":
		kind, found := spelled(strings.Replace(strings.ToLower(value), "organization", "organisation", 1), registry.ContactPerson, registry.ContactOrganisation)
		if r.Contact.Kind = string(kind); !found {
			r.fail(field, "…", "person or organisation") // the columns may be swapped
		}
	case "identity":
		n, err := registry.ParseIdentityNumber(value)
		if r.Contact.Identity = (&fsmpb.IdentityNumber{Type: n.Type, Country: n.Country, Number: n.Number}); err != nil {
			r.problem = cmp.Or(r.problem, err.Error())
		}
	default:
		return false
	}
	return true
}
