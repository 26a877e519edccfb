package portal

import (
	"cmp"
	"slices"

	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/idn"
)

// maxNamesOfCustomer bounds the names that stand beside a customer's details.
const maxNamesOfCustomer = 20

// viewCustomer calls read, in a read transaction, with the customer of the contact in the URL path.
func (v *visit) viewCustomer(read func(mailbox.View, *mailbox.Customer) error) error {
	return v.viewMailbox(func(m mailbox.View) error { return read(m, m.CustomerOf(v.contact)) })
}

// namesUsing returns the first names that use the contacts, as people read them.
func (v *visit) namesUsing(m mailbox.View, contacts ...*registry.Contact) (names []string) {
	for _, c := range contacts {
		for _, name := range m.NamesUsing(c, maxNamesOfCustomer+1) {
			names = append(names, idn.Display(string(name)))
		}
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxNamesOfCustomer {
		return append(names[:maxNamesOfCustomer], v.text("site.more"))
	}
	return names
}

// labelOf returns the label of the customer who has the contact. It returns "" if the mailbox has
// only one customer, or if the contact is not one of its own.
func (v *visit) labelOf(m mailbox.View, id registry.ContactID) string {
	if v.labels == nil {
		v.labels = map[string]string{}
		v.hasSeveralCustomers = m.HasSeveralCustomers()
	}
	if label, isKnown := v.labels[id.Key()]; isKnown || !v.hasSeveralCustomers {
		return label
	}
	if who := m.CustomerWithContact(id); who != nil {
		for _, c := range who.Contacts {
			v.labels[c.ID.Key()] = who.Label()
		}
	}
	return v.labels[id.Key()]
}

// holderLine returns the line of a list that names a holder, or nothing for an empty label.
func (v *visit) holderLine(label string) []string {
	if label == "" {
		return nil
	}
	return []string{v.text("names.holder", "holder", label)}
}

// titleOf returns a customer's label, or their e-mail address if they have none.
func titleOf(who *mailbox.Customer) string { return cmp.Or(who.Label(), who.Main.MailAddress()) }

// hasSameDetails reports whether two contacts have the same postal address and telephone number.
func hasSameDetails(a, b *registry.Contact) bool {
	return mailbox.IsSameAddress(mailbox.PostalOf(a), mailbox.PostalOf(b)) && a.Voice.Number == b.Voice.Number
}

// detailsLines returns a contact's postal address and telephone number.
func (v *visit) detailsLines(c *registry.Contact) (lines []string) {
	postal := mailbox.PostalOf(c)
	postal.Name, postal.Organization = "", ""
	for _, f := range v.personFacts(&postal, c.Voice, "") {
		lines = append(lines, f.Values...)
	}
	return lines
}
