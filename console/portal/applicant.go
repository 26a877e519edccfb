package portal

import (
	"cmp"
	"maps"
	"net/url"
	"slices"

	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

// maxHoldersOffered bounds the links to other holders above an application, since an agency's mailbox has many.
const maxHoldersOffered = 5

// applicationSections lists the visitor's applications that wait for a payment or for staff, if there are any.
func (v *visit) applicationSections(m mailbox.View) []section {
	s := section{Title: v.text("apply.list")}
	own := m.Payments()
	for _, r := range m.Applications() {
		listed := item{Title: idn.Display(string(r.Name)), Lines: v.holderLine(mailbox.LabelOf(r.Holder.Postal))}
		listed.Lines = append(listed.Lines, v.term(r.Years, money.Of(r.PriceMinor), r.Currency), v.text("apply.not_reserved"))
		if p, isBilled := own.Request(r.Payment); isBilled {
			b := own.Bill(p)
			listed.URL = pathTo("payments", p.Reference)
			listed.Warning = v.stateTexts(p, b)[0]
			if b.Due.IsPositive() {
				listed.Links = []link{{Text: v.text("payments.pay", "amount", v.price(b.Due, p.Currency)), URL: listed.URL, IsMain: true}}
			}
		} else {
			listed.Warning = v.text("apply.waits", "reference", r.ID, "date", v.date(r.EndsAt))
			if how := m.Policy(r.Name).PortalPayment; how != "" {
				listed.Lines = append(listed.Lines, how)
			}
			listed.Form = v.withdrawalForm(m, r)
		}
		s.Items = append(s.Items, listed)
	}
	if s.Items == nil {
		return nil
	}
	return []section{s}
}

// withdrawalForm returns the button that withdraws a waiting application, or nil if it is too late for that.
func (v *visit) withdrawalForm(m mailbox.View, r *registry.PortalRequest) *form {
	if !m.CanWithdraw(r) {
		return nil
	}
	return &form{Action: "/names", Button: v.text("apply.withdraw"), IsHarmful: true, Fields: []field{hidden("withdraw", r.ID)}}
}

func withdrawApplication(v *visit) error { return v.withdraw(v.value("withdraw")) }

// holderForm is a form for a new holder, which the details of a known customer can fill.
type holderForm struct {
	// query leads back to the form.
	query url.Values
	// choiceText is the key of the text for a link that chooses a customer.
	choiceText string
	// giver is the contact that gives the name away, if there is one. Its customer is not proposed.
	giver registry.ContactID
}

// proposeHolder fills the page's form with the details of a customer at the visitor's mailbox: the
// one in the parameter "holder", or else the first that holds a name. It adds links that choose another holder.
func (v *visit) proposeHolder(p *page, f holderForm) error {
	if v.session == nil {
		return nil
	}
	return v.viewMailbox(func(m mailbox.View) error {
		customers, err := m.Customers(v.ctx, m.IsEditable, customersOfPage)
		var proposed *mailbox.Customer
		var others []link
		choice := func(text, holder string) link {
			f.query.Set("holder", holder)
			return link{Text: text, URL: v.r.URL.EscapedPath() + "?" + f.query.Encode()}
		}
		isGiver := func(c *registry.Contact) bool { return c.ID.Key() == f.giver.Key() }
		for _, c := range customers {
			switch id := string(c.Main.ID); {
			case len(m.TLDsHeld(c)) == 0 || slices.ContainsFunc(c.Contacts, isGiver):
			case proposed == nil && cmp.Or(v.value("holder"), id) == id:
				proposed = c
			case len(others) < maxHoldersOffered:
				others = append(others, choice(v.text(f.choiceText, "holder", titleOf(c)), id))
			}
		}
		values := map[string]string{"email": m.Address()}
		about := section{Links: others}
		if proposed != nil {
			maps.Copy(values, v.entriesOf(proposed.Main))
			about.Text = []string{v.text("apply.proposed", "holder", titleOf(proposed))}
			about.Links = append(others, choice(v.text("apply.other_holder"), "-"))
		}
		fields := p.Sections[0].Form.Fields
		for i := range fields {
			fields[i].Value = cmp.Or(values[fields[i].Name], fields[i].Value)
		}
		if about.Links != nil {
			p.Sections = slices.Insert(p.Sections, 0, about)
		}
		return err
	})
}

// entriesOf returns what somebody would enter into holderFields to describe the contact.
func (v *visit) entriesOf(c *registry.Contact) map[string]string {
	postal := mailbox.PostalOf(c)
	entries := map[string]string{
		"kind": string(c.Kind), "person": postal.Name, "org": postal.Organization,
		"id_type": c.Identity.Type, "id_country": c.Identity.Country, "id_number": c.Identity.Number,
	}
	if c.Kind == "" && postal.Organization != "" {
		entries["kind"] = string(registry.ContactOrganisation)
	}
	for _, f := range v.addressFields(c, nil) {
		entries[f.Name] = f.Value
	}
	if third := entries["street3"]; third != "" { // a new holder's form has two lines
		entries["street2"] += ", " + third
	}
	return entries
}
