package mailbox

import (
	"cmp"
	"context"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/contactcopy"
	"cadastre/registry"
)

// maxContacts and maxNamesRead bound what is read of one customer. Both are far above what a person has.
const maxContacts, maxNamesRead = 1000, 5000

// Customer is one person or organisation at the mailbox. The register may have several contacts for them, as when
// they have spelled their street in two ways. A contact of another registrar is a customer by itself.
type Customer struct {
	// Contacts are in the order of their ids.
	Contacts []*registry.Contact
	// Main is the contact whose details are shown: the one that was written last, if possible among those that
	// the site can change.
	Main *registry.Contact
}

// Those returns the customer's contacts that pass the test.
func (who *Customer) Those(test func(*registry.Contact) bool) []*registry.Contact {
	return slices.DeleteFunc(slices.Clone(who.Contacts), func(c *registry.Contact) bool { return !test(c) })
}

// CustomerOf returns the customer of one of the address's contacts.
func (m View) CustomerOf(own *registry.Contact) *Customer {
	who := &Customer{Contacts: []*registry.Contact{own}}
	if desk, found := m.tx.HouseRegistrar(); found && core.ActsFor(own, desk.ID) && m.tx.CustomerOf(own.ID) != 0 {
		for _, link := range m.tx.CustomerLinks(m.tx.CustomerOf(own.ID), maxContacts) {
			c, found := m.tx.Contact(link.Contact)
			if !found || c.ROID == own.ROID || core.AreOtherPeople(c.Identity, own.Identity) {
				continue
			}
			if core.ActsFor(c, desk.ID) && m.tx.AddressKey(c) == m.address && house.PortalServes(m.tx, c) {
				who.Contacts = append(who.Contacts, c)
			}
		}
	}
	slices.SortFunc(who.Contacts, func(a, b *registry.Contact) int { return cmp.Compare(a.ID.Key(), b.ID.Key()) })
	candidates := who.Those(m.IsChangeable)
	if len(candidates) == 0 {
		candidates = who.Contacts
	}
	who.Main = slices.MaxFunc(candidates, func(a, b *registry.Contact) int {
		return core.Later(a.CreatedAt, a.UpdatedAt).Compare(core.Later(b.CreatedAt, b.UpdatedAt))
	})
	return who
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
