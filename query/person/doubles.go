package person

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// maxNamesakesRead bounds the contacts of one name and registrar that Doubles compares.
const maxNamesakesRead = 200

// Doubles returns up to maxListedStrangers other contacts that have the name of a contact together
// with its postal or e-mail address. Somebody who has dealt with two registrars has such contacts,
// and no transfer connects them.
func Doubles(tx *store.ReadTx, c *registry.Contact) (doubles []*registry.Contact) {
	person := &Person{}
	person.Add(c)
	for _, registrar := range tx.Registrars() {
		for _, postal := range c.Postal {
			read := 0
			tx.EachContactNamed(store.NamesSponsoredBy(registrar.ID), registry.FoldName(postal.Name)+"\x00", "", func(_ string, id registry.ContactID) bool {
				other, found := tx.Contact(id)
				isListed := slices.ContainsFunc(doubles, func(d *registry.Contact) bool { return d.ID.Key() == id.Key() })
				if found && !isListed && other.ROID != c.ROID && person.isSurely(other, &Person{}) {
					doubles = append(doubles, other)
				}
				read++
				return read < maxNamesakesRead && len(doubles) < maxListedStrangers
			})
			if len(doubles) == maxListedStrangers {
				return doubles
			}
		}
	}
	return doubles
}

// Housemates returns the other contacts of a contact's registrar that have its e-mail address
// together with its street or its telephone number. Such a contact may be the same person under
// another spelling of the name. The contact itself need not be stored yet.
func Housemates(tx *store.ReadTx, c *registry.Contact) (found []*registry.Contact) {
	person := &Person{}
	person.Add(c)
	isShared := func(t trait) bool { return (t.kind == street || t.kind == telephone) && person.known[t] }
	read := 0
	tx.EachContactWithAddress(tx.AddressKey(c), func(other *registry.Contact) bool {
		if other.Sponsor == c.Sponsor && other.ROID != c.ROID && slices.ContainsFunc(traitsOf(other), isShared) {
			found = append(found, other)
		}
		read++
		return read < MaxAtOldMailbox
	})
	return found
}
