package portal

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// maxNamesOfCustomer bounds the names that stand beside a customer's details.
const maxNamesOfCustomer = 20

// customer is one person or organisation at the visitor's mailbox. The register may have several contacts for them,
// as when they have spelled their street in two ways. A contact of another registrar is a customer by itself.
type customer struct {
	contacts []*registry.Contact
	// main is the contact whose details are shown: the one that was written last, if possible among those that
	// the site can change.
	main *registry.Contact
}

// customerOf returns the customer of one of the visitor's contacts, with the contacts in the order of their ids.
func customerOf(tx *store.ReadTx, own *registry.Contact) *customer {
	who := &customer{contacts: []*registry.Contact{own}}
	if desk, found := tx.HouseRegistrar(); found && core.ActsFor(own, desk.ID) && tx.CustomerOf(own.ID) != 0 {
		for _, link := range tx.CustomerLinks(tx.CustomerOf(own.ID), maxContactsOfRegistrar) {
			c, found := tx.Contact(link.Contact)
			if found && c.ROID != own.ROID && core.ActsFor(c, desk.ID) && tx.AddressKey(c) == tx.AddressKey(own) && house.PortalServes(tx, c) {
				who.contacts = append(who.contacts, c)
			}
		}
	}
	slices.SortFunc(who.contacts, func(a, b *registry.Contact) int { return cmp.Compare(a.ID.Key(), b.ID.Key()) })
	candidates := who.those(func(c *registry.Contact) bool { return isChangeable(tx, c) })
	if len(candidates) == 0 {
		candidates = who.contacts
	}
	who.main = slices.MaxFunc(candidates, func(a, b *registry.Contact) int { return writtenAt(a).Compare(writtenAt(b)) })
	return who
}

// customers returns up to limit customers at the visitor's mailbox whose first contact passes isWanted, in the
// order of those contacts.
func (v *visit) customers(tx *store.ReadTx, isWanted func(*registry.Contact) bool, limit int) (all []*customer, err error) {
	isSeen := map[registry.ROID]bool{}
	isNew := func(c *registry.Contact) bool { return !isSeen[c.ROID] && isWanted(c) }
	err = eachContactOf(v.ctx, tx, v.session.Address(), isNew, func(c *registry.Contact) bool {
		who := customerOf(tx, c)
		for _, other := range who.contacts {
			isSeen[other.ROID] = true
		}
		if isWanted(who.contacts[0]) {
			all = append(all, who)
		}
		return len(all) < limit
	})
	return all, err
}

func writtenAt(c *registry.Contact) time.Time { return core.Later(c.CreatedAt, c.UpdatedAt) }

// viewCustomer calls read, in a read transaction, with the customer of the contact in the URL path.
func (v *visit) viewCustomer(read func(*store.ReadTx, *customer) error) error {
	return v.view(func(tx *store.ReadTx) error { return read(tx, customerOf(tx, v.contact)) })
}

// those returns the customer's contacts that pass the test.
func (who *customer) those(test func(*registry.Contact) bool) []*registry.Contact {
	return slices.DeleteFunc(slices.Clone(who.contacts), func(c *registry.Contact) bool { return !test(c) })
}

// eachHeldName calls fn for the names of which the customer is the holder, among the first maxNamesLookedAt that use
// their contacts, until it returns false.
func (who *customer) eachHeldName(tx *store.ReadTx, fn func(*registry.Domain) bool) {
	left := maxNamesLookedAt
	for _, c := range who.contacts {
		tx.EachContactUser(c.ID, "", func(name registry.DomainName) bool {
			left--
			if d, found := tx.Domain(name); left >= 0 && found && d.Registrant.Key() == c.ID.Key() && !fn(d) {
				left = 0
			}
			return left > 0
		})
	}
}

func (who *customer) holdsName(tx *store.ReadTx) (holds bool) {
	who.eachHeldName(tx, func(*registry.Domain) bool {
		holds = true
		return false
	})
	return holds
}

// namesUsing returns the first names that use the contacts, as people read them.
func (v *visit) namesUsing(tx *store.ReadTx, contacts ...*registry.Contact) (names []string) {
	for _, c := range contacts {
		for _, name := range tx.ContactUsers(c.ID, maxNamesOfCustomer+1) {
			if house.IsOnPortal(tx, name) {
				names = append(names, idn.Display(string(name)))
			}
		}
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxNamesOfCustomer {
		return append(names[:maxNamesOfCustomer], v.text("site.more"))
	}
	return names
}

// titleOf returns what a contact is called on the site.
func titleOf(c *registry.Contact) string {
	p := postalOf(c)
	if p.Name != "" && p.Organization != "" {
		return p.Name + ", " + p.Organization
	}
	return cmp.Or(p.Name, p.Organization, c.MailAddress())
}

// isEditable reports whether the visitor can edit the contact on the site. The contact must belong
// to the house registrar, must not have an unconfirmed e-mail address, and must have exactly one
// form of its postal address.
func isEditable(tx *store.ReadTx, c *registry.Contact) bool {
	sponsor, found := tx.Registrar(c.Sponsor)
	return found && sponsor.House && !c.HasUnconfirmedEmail && len(c.Postal) == 1
}

// isChangeable reports whether the contact is editable, and neither it nor a name that uses it is locked.
func isChangeable(tx *store.ReadTx, c *registry.Contact) bool {
	_, isLocked := tx.LockedUser(registry.ObjectLink{Kind: registry.KindContact, ID: c.ID.Key()})
	return isEditable(tx, c) && !isLocked && !c.Statuses.Has(registry.StatusClientUpdateProhibited, registry.StatusServerUpdateProhibited)
}

// hasSameDetails reports whether two contacts have the same postal address and telephone number.
func hasSameDetails(a, b *registry.Contact) bool {
	return isSameAddress(postalOf(a), postalOf(b)) && a.Voice.Number == b.Voice.Number
}

func isSameAddress(a, b registry.PostalInfo) bool {
	return slices.Equal(a.Street, b.Street) && a.City == b.City && a.StateProvince == b.StateProvince && a.PostalCode == b.PostalCode &&
		a.CountryCode == b.CountryCode
}
