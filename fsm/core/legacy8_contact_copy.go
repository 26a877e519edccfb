package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// maxEqualContacts limits how many contacts with the same name findEqualContact examines.
const maxEqualContacts = 50

// findEqualContact returns any contact of the registrar that can stand for a copy of the given one,
// "" if there is none. It serves below registry.LevelSeparateCopies.
func (r *Context) findEqualContact(c *registry.Contact, sponsor registry.RegistrarID) registry.ContactID {
	names := c.SearchNames()
	if len(names) == 0 {
		return ""
	}
	var equal registry.ContactID
	examined := 0
	among := store.NamesSponsoredBy(sponsor)
	r.tx.EachContactNamed(among, names[0].Name+"\x00", "", func(_ string, id registry.ContactID) bool {
		examined++
		if other, found := r.tx.Contact(id); found && r.isAsGoodAsCopy(c, other) {
			equal = other.ID
		}
		return equal == "" && examined < r.Bound(maxEqualContacts)
	})
	return equal
}
