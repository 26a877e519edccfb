package person

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// MaxAtOldMailbox limits the result of AtOldMailbox. It is far above the number of contacts of
	// one customer. That many contacts, with three names of 100 characters each, fill half of an
	// EPP answer.
	MaxAtOldMailbox = 1000
	// namesOfContactShown is the number of names that WithNames lists, which is enough to recognise
	// a contact.
	namesOfContactShown = 3
)

// AtOldMailbox is for changing the e-mail address of old, a contact of the house registrar, to
// email. It returns the other contacts for which the old address can still act after the change, at
// most MaxAtOldMailbox.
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

// WithNames returns the id of a contact, followed in parentheses by the first domain names that use
// it.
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

// Corrected carries the correction from old to wanted over to other, another contact of the same
// person. It returns a copy of other with the new values wherever other has the old ones. A postal
// address counts as one value, so that no street ends up in another town.
func Corrected(tx *store.ReadTx, other, old, wanted *registry.Contact) *registry.Contact {
	next := *other
	if core.AreOtherPeople(other.Identity, old.Identity) { // namesakes at one mailbox share an account, but not their details
		return &next
	}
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
