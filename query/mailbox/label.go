package mailbox

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// Label returns what the customer is called on the site and in the console, such as "Bakery Lund,
// Ann Lund, Bern". It is empty if the main contact has neither a name nor a town.
func (who *Customer) Label() string { return LabelOf(PostalOf(who.Main)) }

// LabelOf returns the label of somebody with these details, such as an applicant, who has no contact yet.
func LabelOf(p registry.PostalInfo) string {
	parts := slices.DeleteFunc([]string{p.Organization, p.Name, p.City}, func(part string) bool { return part == "" })
	return strings.Join(slices.Compact(parts), ", ")
}

// PostalOf returns the form of a contact's name and address that is shown: the local one, or else
// the only one.
func PostalOf(c *registry.Contact) (shown registry.PostalInfo) {
	for _, p := range c.Postal {
		shown = p
		if p.Type == "loc" {
			break
		}
	}
	return shown
}

// HasSeveralCustomers reports whether labels tell the address's customers and applicants apart.
// Somebody who merely has contacts at two registrars has one label, and counts once.
func (m View) HasSeveralCustomers() bool {
	labels := map[string]bool{}
	for _, application := range m.Applications() {
		labels[LabelOf(application.Holder.Postal)] = true
	}
	isSeen := map[registry.ROID]bool{}
	read := 0
	m.tx.EachContactWithAddress(m.address, func(c *registry.Contact) bool {
		if !isSeen[c.ROID] && m.has(c) {
			who := m.CustomerOf(c)
			labels[who.Label()] = true
			for _, other := range who.Contacts {
				isSeen[other.ROID] = true
			}
		}
		read++
		return len(labels) < 2 && read < maxContacts
	})
	return len(labels) > 1 || read == maxContacts
}
