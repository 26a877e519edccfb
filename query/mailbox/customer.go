package mailbox

import (
	"cmp"
	"context"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/contactcopy"
	"cadastre/registry"
	"cadastre/store"
)

// maxContacts and maxNamesRead bound what is read of one customer. Both are far above what a person has.
const maxContacts, maxNamesRead = 1000, 5000

// Customer is one person or organisation. The register may have several contacts for them, as when
// they have spelled their street in two ways. A contact of another registrar is a customer by itself.
type Customer struct {
	// Contacts are in the order of their ids.
	Contacts []*registry.Contact
	// Main is the contact whose details are shown: the one that was written last, if possible among
	// those that the site can change.
	Main *registry.Contact
}

// newCustomer returns the customer who has the contacts, of which there is at least one.
func newCustomer(tx *store.ReadTx, contacts []*registry.Contact) *Customer {
	who := &Customer{Contacts: contacts, Main: contacts[0]}
	if len(contacts) == 1 {
		return who
	}
	slices.SortFunc(contacts, func(a, b *registry.Contact) int { return cmp.Compare(a.ID.Key(), b.ID.Key()) })
	candidates := who.Those(View{tx: tx}.IsChangeable)
	if len(candidates) == 0 {
		candidates = contacts
	}
	who.Main = slices.MaxFunc(candidates, func(a, b *registry.Contact) int {
		return core.Later(a.CreatedAt, a.UpdatedAt).Compare(core.Later(b.CreatedAt, b.UpdatedAt))
	})
	return who
}

// contactsOf returns the contacts of the direct customer with the number. No customer has the number 0.
func contactsOf(tx *store.ReadTx, number uint64) (contacts []*registry.Contact) {
	if number == 0 {
		return nil
	}
	for _, link := range tx.CustomerLinks(number, maxContacts) {
		if c, found := tx.Contact(link.Contact); found {
			contacts = append(contacts, c)
		}
	}
	return contacts
}

// CustomerWithNumber returns a direct customer as staff see them. It returns nil if they have no contact.
func CustomerWithNumber(tx *store.ReadTx, number uint64) *Customer {
	contacts := contactsOf(tx, number)
	if contacts == nil {
		return nil
	}
	return newCustomer(tx, contacts)
}

// CustomerOf returns the customer of a contact as staff see them, with their contacts at all mailboxes.
func CustomerOf(tx *store.ReadTx, own *registry.Contact) *Customer {
	return gatherCustomer(tx, own, func(*registry.Contact) bool { return true })
}

// CustomerOf returns the customer of one of the address's contacts. It leaves out their contacts at
// other mailboxes, which the address may not see.
func (m View) CustomerOf(own *registry.Contact) *Customer {
	desk, hasDesk := m.tx.HouseRegistrar()
	if !hasDesk || !core.ActsFor(own, desk.ID) {
		return newCustomer(m.tx, []*registry.Contact{own})
	}
	return gatherCustomer(m.tx, own, func(c *registry.Contact) bool { return core.ActsFor(c, desk.ID) && m.has(c) })
}

// gatherCustomer returns the customer who has own, with those of their other contacts that pass
// isWanted. A namesake with another identity number shares the account, but is somebody else.
func gatherCustomer(tx *store.ReadTx, own *registry.Contact, isWanted func(*registry.Contact) bool) *Customer {
	contacts := []*registry.Contact{own}
	for _, c := range contactsOf(tx, tx.CustomerOf(own.ID)) {
		if c.ROID != own.ROID && c.Sponsor == own.Sponsor && !core.AreOtherPeople(c.Identity, own.Identity) && isWanted(c) {
			contacts = append(contacts, c)
		}
	}
	return newCustomer(tx, contacts)
}

// has reports whether the contact is one of the address's, and the site serves it.
func (m View) has(c *registry.Contact) bool {
	return m.tx.AddressKey(c) == m.address && house.PortalServes(m.tx, c)
}

// CustomerWithContact is CustomerOf for any id. It returns nil unless the contact is one of the address's.
func (m View) CustomerWithContact(id registry.ContactID) *Customer {
	c, found := m.tx.Contact(id)
	if !found || !m.has(c) {
		return nil
	}
	return m.CustomerOf(c)
}

// Those returns the customer's contacts that pass the test.
func (who *Customer) Those(test func(*registry.Contact) bool) []*registry.Contact {
	return slices.DeleteFunc(slices.Clone(who.Contacts), func(c *registry.Contact) bool { return !test(c) })
}

// Group divides the customer's contacts into groups of the same details. The first group begins with Main.
func (who *Customer) Group(haveSameDetails func(a, b *registry.Contact) bool) [][]*registry.Contact {
	groups := [][]*registry.Contact{{who.Main}}
	for _, c := range who.Those(func(c *registry.Contact) bool { return c != who.Main }) {
		at := slices.IndexFunc(groups, func(group []*registry.Contact) bool { return haveSameDetails(group[0], c) })
		if at < 0 {
			groups = append(groups, []*registry.Contact{c})
		} else {
			groups[at] = append(groups[at], c)
		}
	}
	return groups
}

// Customers returns up to limit customers whose first contact passes isWanted, in the order of those contacts. Any
// registrar can create contacts with the address, so only the end of ctx bounds how many are skipped.
func (m View) Customers(ctx context.Context, isWanted func(*registry.Contact) bool, limit int) (all []*Customer, err error) {
	isSeen := map[registry.ROID]bool{}
	m.tx.EachContactWithAddress(m.address, func(c *registry.Contact) bool {
		if !isSeen[c.ROID] && isWanted(c) && house.PortalServes(m.tx, c) {
			who := m.CustomerOf(c)
			for _, other := range who.Contacts {
				isSeen[other.ROID] = true
			}
			if isWanted(who.Contacts[0]) {
				all = append(all, who)
			}
		}
		return len(all) < limit && ctx.Err() == nil
	})
	return all, ctx.Err()
}

// TLDsHeld returns the TLDs in which the customer holds a name.
func (m View) TLDsHeld(who *Customer) (held []*registry.TLD) {
	left := maxNamesRead
	all := len(m.tx.TLDs())
	for _, c := range who.Contacts {
		m.tx.EachContactUser(c.ID, "", func(name registry.DomainName) bool {
			left--
			if d, found := m.tx.Domain(name); found && d.Registrant.Key() == c.ID.Key() {
				if tld, found := m.tx.TLD(d.TLD); found && !slices.ContainsFunc(held, func(t *registry.TLD) bool { return t.Name == d.TLD }) {
					held = append(held, tld)
				}
			}
			return left > 0 && len(held) < all
		})
	}
	return held
}

// NamesUsing returns the names on the site among the first limit names that use the contact.
func (m View) NamesUsing(c *registry.Contact, limit int) []registry.DomainName {
	return slices.DeleteFunc(m.tx.ContactUsers(c.ID, limit), func(name registry.DomainName) bool { return !house.IsOnPortal(m.tx, name) })
}

// IsEditable reports whether the contact can be edited on the site. It must belong to the house registrar, must
// not have an unconfirmed e-mail address, and must have exactly one form of its postal address.
func (m View) IsEditable(c *registry.Contact) bool {
	sponsor, found := m.tx.Registrar(c.Sponsor)
	return found && sponsor.House && !c.HasUnconfirmedEmail && len(c.Postal) == 1
}

// IsChangeable reports whether the contact is editable, and neither it nor a name that uses it is locked.
func (m View) IsChangeable(c *registry.Contact) bool {
	_, isLocked := m.tx.LockedUser(registry.ObjectLink{Kind: registry.KindContact, ID: c.ID.Key()})
	return m.IsEditable(c) && !isLocked && !c.Statuses.Has(registry.StatusClientUpdateProhibited, registry.StatusServerUpdateProhibited)
}

// Copy returns what the address may get of the data of one of its contacts.
func (m View) Copy(c *registry.Contact) *contactcopy.Own { return contactcopy.MakeOwn(m.tx, c) }
