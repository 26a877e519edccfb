package person

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// Corrected returns another of a person's contacts with the new values wherever it has the old ones.
// A postal address is one value, so that no street ends up in another town.
func Corrected(tx *store.ReadTx, other, old, wanted *registry.Contact) *registry.Contact {
	next := *other
	if wanted.Email != old.Email && tx.AddressKeyOf(other.Email) == tx.AddressKeyOf(old.Email) {
		next.Email = wanted.Email
	}
	if other.Voice.Number == old.Voice.Number {
		next.Voice.Number = wanted.Voice.Number
	}
	next.Postal = slices.Clone(other.Postal)
	for at, form := range other.Postal {
		n := max(0, slices.IndexFunc(old.Postal, func(p registry.PostalInfo) bool { return p.Type == form.Type }))
		if n < len(old.Postal) {
			next.Postal[at] = correctedForm(form, old.Postal[n], wanted.Postal[n])
		}
	}
	return &next
}

func correctedForm(form, old, wanted registry.PostalInfo) registry.PostalInfo {
	address := func(p registry.PostalInfo) []string {
		return append([]string{p.City, p.StateProvince, p.PostalCode, p.CountryCode}, p.Street...)
	}
	name := func(have, old, wanted string) string {
		if wanted != old && registry.FoldName(have) == registry.FoldName(old) {
			return wanted
		}
		return have
	}
	next := form
	if slices.Equal(address(form), address(old)) {
		next = wanted
	}
	next.Type = form.Type
	next.Name = name(form.Name, old.Name, wanted.Name)
	next.Organization = name(form.Organization, old.Organization, wanted.Organization)
	return next
}
