package mailbox

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Correction is a change that staff make to a customer's details, in the console or with
// --correction. Each value in which Wanted differs from Old goes to all of the customer's contacts.
type Correction struct {
	// Old is the contact that staff have changed, and Wanted is its new version. Both have the same
	// forms of the postal address.
	Old, Wanted *registry.Contact
}

// HasNewName reports whether the name, the kind or the identity number changes.
func (c Correction) HasNewName() bool { return !core.KeepsName(c.Old, c.Wanted) }

// HasNewMailbox reports whether the e-mail address changes by more than its spelling.
func (c Correction) HasNewMailbox(tx *store.ReadTx) bool {
	return tx.AddressKeyOf(c.Wanted.Email) != tx.AddressKeyOf(c.Old.Email)
}

// MayBeSomebodyElse reports whether the new details may be those of a buyer. Such a change goes to
// no other contact unless staff choose it.
func (c Correction) MayBeSomebodyElse(tx *store.ReadTx) bool {
	return c.HasNewName() && c.HasNewMailbox(tx)
}

// OtherContacts returns the customer's contacts beside Old. It leaves out namesakes, who have an
// identity number that is neither the old nor the new one. If Old has no number and the others have several,
// nobody knows which of them is meant, so it leaves out all that have one.
func (c Correction) OtherContacts(tx *store.ReadTx) []*registry.Contact {
	others := CustomerOf(tx, c.Old).Those(func(other *registry.Contact) bool { return other.ROID != c.Old.ROID })
	return slices.DeleteFunc(slices.Clone(others), func(other *registry.Contact) bool {
		if key := other.Identity.Key(); key == c.Old.Identity.Key() || key == c.Wanted.Identity.Key() {
			return false
		}
		isSomebodyElse := func(third *registry.Contact) bool { return core.AreOtherPeople(other.Identity, third.Identity) }
		return isSomebodyElse(c.Wanted) || slices.ContainsFunc(others, isSomebodyElse)
	})
}

// Apply returns a copy of another contact with the new values.
func (c Correction) Apply(other *registry.Contact) *registry.Contact {
	next := *other
	carryOver(&next.Email, c.Old.Email, c.Wanted.Email)
	carryOver(&next.Voice, c.Old.Voice, c.Wanted.Voice)
	carryOver(&next.Kind, c.Old.Kind, c.Wanted.Kind)
	carryOver(&next.Identity, c.Old.Identity, c.Wanted.Identity)
	next.Postal = slices.Clone(other.Postal)
	for at, form := range other.Postal {
		// A form whose type Old lacks follows the one that it has.
		n := max(0, slices.IndexFunc(c.Old.Postal, func(p registry.PostalInfo) bool { return p.Type == form.Type }))
		if n < len(c.Old.Postal) {
			carryOverPostal(&next.Postal[at], c.Old.Postal[n], c.Wanted.Postal[n])
		}
	}
	return &next
}

// carryOver sets a value to wanted, if that differs from old.
func carryOver[T comparable](value *T, old, wanted T) {
	if wanted != old {
		*value = wanted
	}
}

// carryOverPostal treats the address as one value, so that no street ends up in another town.
func carryOverPostal(form *registry.PostalInfo, old, wanted registry.PostalInfo) {
	carryOver(&form.Name, old.Name, wanted.Name)
	carryOver(&form.Organization, old.Organization, wanted.Organization)
	if !IsSameAddress(old, wanted) {
		wanted.Type, wanted.Name, wanted.Organization = form.Type, form.Name, form.Organization
		*form = wanted
	}
}

// IsSameAddress reports whether two forms have the same postal address, whatever their names are.
func IsSameAddress(a, b registry.PostalInfo) bool {
	return slices.Equal(a.Street, b.Street) && a.City == b.City && a.StateProvince == b.StateProvince &&
		a.PostalCode == b.PostalCode && a.CountryCode == b.CountryCode
}
