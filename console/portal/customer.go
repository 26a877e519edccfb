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

// titleOf returns what a contact is called on the site.
func titleOf(c *registry.Contact) string {
	p := postalOf(c)
	if p.Name != "" && p.Organization != "" {
		return p.Name + ", " + p.Organization
	}
	return cmp.Or(p.Name, p.Organization, c.MailAddress())
}

// hasSameDetails reports whether two contacts have the same postal address and telephone number.
func hasSameDetails(a, b *registry.Contact) bool {
	return isSameAddress(postalOf(a), postalOf(b)) && a.Voice.Number == b.Voice.Number
}

func isSameAddress(a, b registry.PostalInfo) bool {
	return slices.Equal(a.Street, b.Street) && a.City == b.City && a.StateProvince == b.StateProvince && a.PostalCode == b.PostalCode &&
		a.CountryCode == b.CountryCode
}
