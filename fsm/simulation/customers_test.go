package simulation_test

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// separateContacts sees that a name which takes its contacts to another registrar has as many there,
// and that its copies are new.
func (b *books) separateContacts(e *event) {
	if e.tx.FeatureLevel() < registry.LevelSeparateCopies || e.does != "domain_transfer_approve" {
		return
	}
	count := func(d *registry.Domain) int {
		return len(slices.Compact(slices.Sorted(slices.Values(contactKeysOf(d)))))
	}
	for _, t := range e.touched {
		if t.old != nil && t.next != nil && len(t.next.Contacts) > 0 {
			b.require(e, count(t.next) == count(t.old), control, "a transfer has merged contacts of %s", t.next.Name)
		}
		if t.old == nil || t.next == nil || e.tx.FeatureLevel() < registry.LevelCopyForEachName {
			continue
		}
		for _, link := range t.next.Contacts {
			isOld := e.was.contact(link.ID) != nil && link.ID.Key() != t.next.Registrant.Key()
			b.require(e, !isOld || namesContact(t.old, link.ID), control, "a transfer has given %s another name's contact", t.next.Name)
		}
	}
}

// followCustomers sees that a correction keeps the customer, and that no role outlasts a change of customer.
func (b *books) followCustomers(e *event) {
	before := b.controls.customers
	b.controls.customers = map[registry.ROID]uint64{}
	for _, c := range e.is.contacts.rows {
		b.controls.customers[c.ROID] = e.tx.CustomerOf(c.ID)
	}
	update := e.executed.GetContactUpdate()
	c := e.is.contact(registry.ContactID(update.GetId()))
	if c == nil || !e.is.isHouse(c.Sponsor) || e.tx.FeatureLevel() < registry.LevelWholeHandover {
		return
	}
	was, found := e.tx.Customer(before[c.ROID])
	if !found || was.JoinedInto != 0 || was.Number == e.tx.CustomerOf(c.ID) {
		return
	}
	b.require(e, !update.GetIsCorrection(), control, "a correction has made %s another customer", c.ID)
	if _, goesOn := e.tx.FirstTask(store.TaskFormerRoles); goesOn {
		return
	}
	isOther := func(link registry.DomainContact) bool { return link.ID.Key() != c.ID.Key() }
	for _, d := range e.is.domains.rows {
		if d.Sponsor == c.Sponsor && d.Registrant.Key() == c.ID.Key() {
			b.require(e, !slices.ContainsFunc(d.Contacts, isOther), control, "%s keeps a former contact", d.Name)
		}
	}
}
