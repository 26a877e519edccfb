package visible

import (
	"slices"
	"strings"

	"cadastre/query/history"
	"cadastre/query/mailbox"
	"cadastre/registry"
)

// CustomerDetails are the details that some of a direct customer's contacts share.
type CustomerDetails struct {
	// Contacts have these details. There is at least one.
	Contacts []registry.ContactID
	// Label, Name and Address are shown to all who can read them on an invoice.
	Label, Name, Address string
	// IsOpen is set if the viewer has given a reason for opening the first contact. Otherwise Email
	// and Telephone are empty.
	IsOpen           bool
	Email, Telephone string
}

// DetailsOfCustomer returns a customer's different details, after recording the look. Those of the
// main contact come first. There are none unless the viewer SeesCustomers, and isAll is false if
// some were left out.
func (v *View) DetailsOfCustomer(number uint64, purpose string) (details []CustomerDetails, isAll bool, err error) {
	who := mailbox.CustomerWithNumber(v.tx, number)
	if who == nil || !v.seesNames() {
		return nil, true, nil
	}
	groups := who.Group(haveSameDetails)
	for _, group := range groups[:min(len(groups), maxNamesShown)] {
		if err := v.recordLook(registry.KindContact, history.KeyOfLook(v.tx, group[0].ID, group[0].ROID), purpose); err != nil {
			return nil, false, err
		}
		details = append(details, v.describeGroup(group))
	}
	return details, len(details) == len(groups), nil
}

func haveSameDetails(a, b *registry.Contact) bool {
	p, q := mailbox.PostalOf(a), mailbox.PostalOf(b)
	return mailbox.LabelOf(p) == mailbox.LabelOf(q) && mailbox.IsSameAddress(p, q) && a.MailAddress() == b.MailAddress() && a.Voice == b.Voice
}

func (v *View) describeGroup(group []*registry.Contact) CustomerDetails {
	c := group[0]
	p := mailbox.PostalOf(c)
	town := strings.TrimSpace(p.PostalCode + " " + p.City)
	d := CustomerDetails{
		Label:   mailbox.LabelOf(p),
		Name:    joinFilled(p.Organization, p.Name),
		Address: joinFilled(append(slices.Clone(p.Street), town, p.StateProvince, p.CountryCode)...),
		IsOpen:  v.person.Has(registry.SupportRole) && history.RecentLook(v.tx, v.person.Name, c).Opens(c),
	}
	if d.IsOpen {
		d.Email, d.Telephone = c.MailAddress(), c.Voice.Number
	}
	for _, member := range group {
		d.Contacts = append(d.Contacts, member.ID)
	}
	return d
}

func joinFilled(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}
