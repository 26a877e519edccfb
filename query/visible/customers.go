package visible

import (
	"cmp"
	"iter"
	"reflect"
	"slices"
	"strings"

	"cadastre/query/history"
	"cadastre/query/invoice"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/store"
)

// Who is the name of a direct customer. Only View.Names gives it, after recording the look. The
// zero value is nobody, or somebody whom the viewer may not see.
type Who struct {
	name  string
	sight history.Sight
}

// SeesCustomers reports whether the viewer gets the names of direct customers.
func (v *View) SeesCustomers() bool { return v.seesNames() }

// Matches reports whether the name passes a filter. The caller must then record the look with
// View.Names, even if it does not show the name.
func (w Who) Matches(filter func(texts ...string) bool) bool { return w.name != "" && filter(w.name) }

// Names records that the viewer sees the names, and returns them. It has "" for each zero value.
func (v *View) Names(all []Who, purpose string) ([]string, error) {
	names := make([]string, len(all))
	var sights []history.Sight
	for i, who := range all {
		names[i] = who.name
		if who.name != "" {
			who.sight.Purpose = cmp.Or(who.sight.Purpose, purpose)
			sights = append(sights, who.sight)
		}
	}
	if len(sights) == 0 {
		return names, nil
	}
	if err := v.Reader().RecordAll(v.viewer.ctx, v.tx, sights); err != nil {
		return nil, err
	}
	return names, nil
}

func (v *View) whoIsContact(id registry.ContactID, roid registry.ROID, name string) Who {
	return Who{name, history.Sight{Kind: registry.KindContact, Key: history.KeyOfLook(v.tx, id, roid)}}
}

// WhoHas returns the name and the town of a contact, which may be nil.
func (v *View) WhoHas(c *registry.Contact) Who {
	if !v.seesNames() || c == nil || len(c.Postal) == 0 {
		return Who{}
	}
	return v.whoIsContact(c.ID, c.ROID, mailbox.LabelOf(mailbox.PostalOf(c)))
}

// mainContactOf returns the contact that gives the customer of c their label.
func (v *View) mainContactOf(c *registry.Contact) *registry.Contact {
	if v.mainContacts == nil {
		v.mainContacts = map[registry.ROID]*registry.Contact{}
	}
	if v.mainContacts[c.ROID] == nil {
		who := mailbox.CustomerOf(v.tx, c)
		for _, other := range who.Contacts {
			v.mainContacts[other.ROID] = who.Main
		}
	}
	return v.mainContacts[c.ROID]
}

// WhoPays returns to whom a payment request went.
func (v *View) WhoPays(reference string) Who {
	p, found := v.tx.PaymentRequest(reference)
	if !found || !v.seesNames() {
		return Who{}
	}
	if c, found := v.tx.Contact(p.Contact); found && c.ROID == p.Customer && !v.tx.HasLostItsContact(p) {
		return v.WhoHas(v.mainContactOf(c))
	}
	if a, found := v.tx.PortalRequest(p.Application); found && a.Holder != nil {
		return Who{mailbox.LabelOf(a.Holder.Postal), history.Sight{Kind: registry.KindDomain, Key: string(a.Name), Purpose: history.PurposeOfRequest(a.ID)}}
	}
	return v.WhoHas(v.contactWhenAsked(p))
}

// WhoBought returns the buyer on a direct customer's invoice.
func (v *View) WhoBought(i *store.Invoice) Who {
	if i.Direct == nil || i.Direct.Contact == "" || !v.seesNames() {
		return Who{}
	}
	return v.whoIsContact(i.Direct.Contact, i.Direct.Customer, i.Direct.Buyer.Name)
}

// CustomerNumbers yields the numbers of the direct customers below a number, the newest first. It
// leaves out those who were joined with another. Only staff of all TLDs see any.
func (v *View) CustomerNumbers(before uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		if v.seesAllTLDs() {
			v.tx.CustomersBefore(before, func(c store.DirectCustomer) bool { return c.JoinedInto != 0 || yield(c.Number) })
		}
	}
}

// CustomersOf returns the customers that have the number, hold one of the names, or have one of the contacts.
func (v *View) CustomersOf(number uint64, names []registry.DomainName, contacts []registry.ContactID) map[uint64]bool {
	if !v.seesAllTLDs() {
		return nil
	}
	found := map[uint64]bool{}
	if c, err := v.Customer(number, ""); err == nil {
		found[c.Number] = true
	}
	for _, name := range names {
		if d, exists := v.tx.Domain(name); exists {
			found[v.tx.CustomerOf(d.Registrant)] = true
		}
	}
	for _, id := range contacts {
		found[v.tx.CustomerOf(id)] = true
	}
	delete(found, 0)
	return found
}

// CustomerOfDocument returns the customer whose invoice has the text as its number, or whose payment
// request has it as its reference. It returns 0 if there is none.
func (v *View) CustomerOfDocument(text string) uint64 {
	i, found := v.tx.InvoiceAt(registry.InvoiceSequence(text))
	if found && i.Direct != nil && strings.EqualFold(i.Number, text) {
		return v.CustomerOfRequest(i.Direct.Request)
	}
	return v.CustomerOfRequest(invoice.TypedPayer(text))
}

// MainContact returns the contact that has a customer's details, and that a further name gets. It
// returns "" if they have no contact.
func (v *View) MainContact(number uint64) registry.ContactID {
	who := mailbox.CustomerWithNumber(v.tx, number)
	if who == nil || !v.seesAllTLDs() {
		return ""
	}
	return who.Main.ID
}

// SampleOfCustomer returns in order some of a customer's domains: up to limit for each of as many contacts.
func (v *View) SampleOfCustomer(number uint64, limit int) (names []registry.DomainName) {
	if !v.seesAllTLDs() {
		return nil
	}
	for _, l := range v.tx.CustomerLinks(number, limit) {
		names = append(names, v.tx.ContactUsers(l.Contact, limit)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// IsFullyCredited reports whether a credit note can give back nothing more of an invoice.
func (v *View) IsFullyCredited(i *store.Invoice) bool { return !v.tx.Returnable(i).IsPositive() }

// IsTwinOf returns what reports whether a contact is c, or the same customer's with the same details.
func (v *View) IsTwinOf(c *registry.Contact) func(*registry.Contact) bool {
	number := v.tx.CustomerOf(c.ID)
	return func(other *registry.Contact) bool {
		isEqual := other.Email == c.Email && reflect.DeepEqual(other.Postal, c.Postal)
		return other.ROID == c.ROID || (number != 0 && isEqual && v.tx.CustomerOf(other.ID) == number)
	}
}

// WhoIsCustomer returns a customer's label or, if they have no contact, the name
// on their latest payment request.
func (v *View) WhoIsCustomer(number uint64) Who {
	if who := mailbox.CustomerWithNumber(v.tx, number); who != nil {
		return v.WhoHas(who.Main)
	}
	if latest := v.tx.PaymentRequests(store.RequestsOfCustomer(number), 1); len(latest) > 0 {
		return v.WhoPays(latest[0].Reference)
	}
	return Who{}
}

// Bill returns what a payment request asks for, and how to pay it.
func (v *View) Bill(reference string) (*invoice.Bill, bool) {
	p, found := v.tx.PaymentRequest(reference)
	if !found || !v.seesAllTLDs() {
		return nil, false
	}
	return invoice.BillOf(v.tx, p), true
}

// BillDocument returns an unpaid request as the customer gets it, after recording the look.
func (v *View) BillDocument(reference string) (*invoice.InvoiceDocument, error) {
	b, found := v.Bill(reference)
	if !found || !b.Due.IsPositive() {
		return nil, errNotFound("reference", reference, "no unpaid request has this reference")
	}
	if !v.seesNames() {
		return nil, &registry.Error{
			Code:   registry.CodeAuthorization,
			Reason: "the request has the customer's address, which needs the support or the finance role, and a cluster that can record the look",
		}
	}
	p, _ := v.tx.PaymentRequest(reference) // Bill has found it
	if _, err := v.Names([]Who{v.WhoPays(reference)}, "payment request "+reference); err != nil {
		return nil, err
	}
	return b.Document(v.tx, p), nil
}

// CustomerOfRequest returns the number of the customer whose account pays a request, 0 if there is none.
func (v *View) CustomerOfRequest(reference string) uint64 {
	if p, found := v.tx.PaymentRequest(reference); found && v.seesAllTLDs() {
		return p.CustomerNumber
	}
	return 0
}

// IsRefundOwed reports whether the customer of a payment request is still to be paid money back.
func (v *View) IsRefundOwed(reference string) bool {
	p, found := v.tx.PaymentRequest(reference)
	if !found || !v.seesAllTLDs() {
		return false
	}
	for _, account := range v.tx.PaymentRequests(store.RequestsWithMoneyOf(p.CustomerNumber), maxRequestsRead) {
		if account.Currency == p.Currency && v.tx.MoneyOf(account).Refund.IsPositive() {
			return true
		}
	}
	return false
}

// CustomersAsked returns the customers with an open payment request that is for the name, or that
// went to an applicant whose name, address or e-mail address passes the filter. An applicant has no
// contact before paying, so no search of contacts finds them. The caller must record the look, as
// after Who.Matches.
func (v *View) CustomersAsked(name registry.DomainName, filter func(texts ...string) bool) (numbers []uint64) {
	if !v.seesAllTLDs() {
		return nil
	}
	isApplicant := func(p *registry.PaymentRequest) bool {
		if p.Contact != "" || !v.seesNames() {
			return false
		}
		a, found := v.tx.PortalRequest(p.Application)
		if !found || a.Holder == nil {
			return false
		}
		postal := a.Holder.Postal
		return filter(append([]string{a.Address, postal.Name, postal.Organization, postal.City, postal.PostalCode}, postal.Street...)...)
	}
	v.tx.EachRequestByReference(store.OpenRequests, func(p *registry.PaymentRequest) bool {
		hasName := slices.ContainsFunc(p.Items, func(i registry.PaymentItem) bool { return name != "" && i.Name == name })
		if p.CustomerNumber != 0 && (hasName || isApplicant(p)) {
			numbers = append(numbers, p.CustomerNumber)
		}
		return v.viewer.ctx.Err() == nil
	})
	slices.Sort(numbers)
	return slices.Compact(numbers)
}
