package person

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// MaxAtOldMailbox is far above the contacts of one customer. With three names of 100 characters each, they
	// fill half of an EPP answer.
	MaxAtOldMailbox = 1000
	// namesOfContactShown are enough to recognise a contact by.
	namesOfContactShown = 3
)

// AtOldMailbox returns the other contacts through which the mailbox of a house registrar's contact still
// acts once that contact has the given e-mail address. It stops at MaxAtOldMailbox.
func AtOldMailbox(tx *store.ReadTx, old *registry.Contact, email string) (others []*registry.Contact) {
	if tx.AddressKeyOf(email) == tx.AddressKeyOf(old.Email) {
		return nil
	}
	tx.EachContactWithAddress(tx.AddressKey(old), func(other *registry.Contact) bool {
		if other.ROID != old.ROID && core.ActsFor(other, old.Sponsor) {
			others = append(others, other)
		}
		return len(others) < MaxAtOldMailbox
	})
	return others
}

// WithNames returns the id of a contact with the first names that use it.
func WithNames(tx *store.ReadTx, id registry.ContactID) string {
	var names []string
	for _, name := range tx.ContactUsers(id, namesOfContactShown+1) {
		names = append(names, string(name))
	}
	if len(names) == 0 {
		return string(id) + " (used by no name)"
	}
	if len(names) > namesOfContactShown {
		names[namesOfContactShown] = "and more"
	}
	return string(id) + " (" + strings.Join(names, ", ") + ")"
}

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
