package person

import (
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
