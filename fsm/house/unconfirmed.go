package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// maxMailboxContacts bounds the contacts with one e-mail address among which EachUnconfirmedLike looks. An agency
// may give its address to all its customers.
const maxMailboxContacts = 100_000

// EachUnconfirmedLike calls fn for the other contacts of the house registrar that would be the same customer as c if
// staff confirmed their e-mail address, until fn returns false. It leaves out an address that staff have found wrong.
func EachUnconfirmedLike(tx *store.ReadTx, c *registry.Contact, fn func(*registry.Contact) bool) {
	house, found := tx.HouseRegistrar()
	if !found || c.Sponsor != house.ID || c.MailAddress() == "" || c.MailAddress() == registry.ErasedEmail {
		return
	}
	seen := 0
	tx.EachContactWithAddress(tx.AddressKey(c), func(other *registry.Contact) bool {
		seen++
		isUnconfirmed := other.Sponsor == house.ID && other.HasUnconfirmedEmail && !core.HasWrongEmail(tx, other)
		if other.ROID != c.ROID && isUnconfirmed && shareName(c.Postal, other.Postal...) && !fn(other) {
			return false
		}
		return seen < maxMailboxContacts
	})
}
