package visible

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/history"
	"cadastre/query/invoice"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The selections of payment requests.
const (
	// RequestsOpen selects requests that can still buy something, or have a debt.
	RequestsOpen = "open"
	// RequestsOverdue selects unpaid requests that have an expired name or a debt.
	RequestsOverdue = "overdue"
	// RequestsWithCredit selects requests that have money that has bought nothing, or that lack
	// money because a payment was taken back.
	RequestsWithCredit = "credit"
	// RequestsHeld selects requests with a name that waits for staff.
	RequestsHeld = "held"
)

// RequestFilter selects payment requests: all those of a contact or a customer, or else those that Show names.
type RequestFilter struct {
	Contact  registry.ContactID
	Customer uint64
	// Show is RequestsOpen if it is empty.
	Show string
	// After is the cursor of the last request of the page before.
	After string
	// Keeps, if set, must be true for a request too.
	Keeps func(*registry.PaymentRequest) bool
}

// PaymentRequests yields requests with their cursors. Only staff of all TLDs see any.
func (v *View) PaymentRequests(f RequestFilter) (iter.Seq2[string, *registry.PaymentRequest], error) {
	list := store.OpenRequests
	switch c, found := v.tx.Contact(f.Contact); {
	case !slices.Contains([]string{"", RequestsOpen, RequestsOverdue, RequestsWithCredit, RequestsHeld}, f.Show), f.Contact != "" && f.Show != "":
		return nil, &registry.Error{
			Code: registry.CodeParameterSyntax, Field: "show", Value: f.Show, Reason: "choose open, overdue, held or credit, or else a contact",
		}
	case f.Show == RequestsWithCredit:
		list = store.RequestsWithMoney
	case f.Show == RequestsHeld:
		list = store.HeldRequests
	case f.Customer != 0:
		list = store.RequestsOfCustomer(f.Customer)
	case found && v.seesAllTLDs():
		list = store.RequestsOf(c.ROID)
	case f.Contact != "":
		return nil, errNotFound("contact", string(f.Contact), "there is no such contact")
	}
	hasExpired := func(i registry.PaymentItem) bool {
		return i.State == registry.ItemOpen && i.ROID != "" && !i.ExpiresAt.After(v.tx.Now())
	}
	return func(yield func(string, *registry.PaymentRequest) bool) {
		v.tx.PaymentRequestsAfter(list, f.After, func(cursor string, p *registry.PaymentRequest) bool {
			isDebt := p.ShowsDebt || (p.DebtMinor > 0 && !p.Has(registry.ItemOpen)) || (p.CustomerNumber == 0 && p.BalanceMinor() < 0)
			switch {
			case !v.seesAllTLDs() || v.viewer.ctx.Err() != nil || (f.Show == RequestsOverdue && !isDebt && !slices.ContainsFunc(p.Items, hasExpired)):
				return false
			case f.Keeps != nil && !f.Keeps(p), list == store.HeldRequests && len(house.WaitsOf(v.tx, p)) == 0:
				return true
			case list != store.OpenRequests || isDebt:
				return yield(cursor, p)
			case f.Show != RequestsOverdue:
				return !house.HasItemForSale(v.tx, p) || yield(cursor, p)
			}
			s := house.StandingOf(v.tx, p)
			return s.IsCovered() || !slices.ContainsFunc(s.Items, hasExpired) || yield(cursor, p)
		})
	}, nil
}

// PaymentRequest returns the request with a reference as people type it.
func (v *View) PaymentRequest(reference string) (*invoice.PaymentRequest, error) {
	p, found := v.tx.PaymentRequest(invoice.TypedPayer(reference))
	if !found || !v.seesAllTLDs() {
		return nil, errNotFound("reference", reference, "there is no such payment request; see: cadastre billing requests")
	}
	return new(invoice.RequestOf(v.tx, p)), nil
}

// ChoiceOf returns the due names among which the customer of a request can choose.
func (v *View) ChoiceOf(reference string) (*invoice.NameChoice, error) {
	if p, found := v.tx.PaymentRequest(invoice.TypedPayer(reference)); found && v.seesAllTLDs() {
		if choice := invoice.ChoiceOf(v.tx, p); choice != nil {
			return choice, nil
		}
	}
	return nil, errNotFound("reference", reference, "there is no such payment request with names that are due")
}

// OrderOfChoice returns the order for the ticked names of a choice.
func (v *View) OrderOfChoice(choice *invoice.NameChoice, ticked []string) *fsmpb.BillingRequest {
	return invoice.OrderOfChoice(v.tx, choice.Offered(), ticked)
}

// Invoice is like invoice.Read, but also gives a direct customer's document to staff who act on
// customers, after recording that in the disclosure log.
func (v *View) Invoice(id registry.RegistrarID, number string) (*invoice.InvoiceDocument, error) {
	i, err := invoice.Find(v.tx, id, number)
	if err != nil || i.Direct == nil || !v.seesAllTLDs() {
		return invoice.Read(v.tx, id, number)
	}
	if !v.ActsOnCustomers() {
		return nil, &registry.Error{
			Code: registry.CodeAuthorization, Field: "invoice", Value: number,
			Reason: "the document has a direct customer's name and address, which needs the support or the finance role",
		}
	}
	reader := v.Reader()
	if i.Direct.Contact != "" {
		reader.Purpose = "invoice " + i.Number
		if err := reader.Record(v.viewer.ctx, registry.KindContact, history.KeyOfLook(v.tx, i.Direct.Contact, i.Direct.Customer), registry.ViaStatus); err != nil {
			return nil, err
		}
	}
	return invoice.DocumentOf(v.tx, i)
}

// DescribeRequest adds the payments and invoices to a request that PaymentRequests has yielded.
func (v *View) DescribeRequest(p *registry.PaymentRequest) invoice.PaymentRequest {
	return invoice.RequestOf(v.tx, p)
}

// RequestInvoices returns the invoices and credit notes of a request that PaymentRequests has
// yielded, without their buyer.
func (v *View) RequestInvoices(p *registry.PaymentRequest) []*store.Invoice {
	all := v.tx.RequestInvoices(p.Reference)
	for _, i := range all {
		i.Direct.Buyer = registry.Party{}
	}
	return all
}

// RetailRenewal returns what a direct customer has to buy to keep a name.
func (v *View) RetailRenewal(name registry.DomainName, years uint32) (item registry.PaymentItem, currency string, err error) {
	d, found := v.tx.Domain(name)
	if !found || !v.isStaff() || (!v.seesAllTLDs() && !slices.Contains(v.person.TLDs, d.TLD)) {
		return item, "", &registry.Error{Code: registry.CodeParameterPolicy, Field: "names", Value: string(name), Reason: "the name is not registered"}
	}
	tld, _ := v.tx.TLD(d.TLD) // a name has its TLD
	item, err = house.RenewalItem(v.tx, d, years)
	return item, tld.Policy.Currency, err
}

// CustomerNames returns up to limit names that use the contact.
func (v *View) CustomerNames(id registry.ContactID, limit int) (names []*registry.Domain, err error) {
	if !v.seesAllTLDs() || !v.tx.HasContact(id) {
		return nil, errNotFound("contact", string(id), "there is no such contact")
	}
	for _, name := range v.tx.ContactUsers(id, limit) {
		if d, found := v.tx.Domain(name); found {
			names = append(names, d)
		}
	}
	return names, nil
}

// States returns the states of a domain that CustomerNames has returned, with times in the time
// zone.
func (v *View) States(d *registry.Domain, zone *time.Location) []namestate.State {
	return namestate.InZone(v.tx, d, zone)
}

// CustomerMail returns up to limit recent notices to the contact.
func (v *View) CustomerMail(id registry.ContactID, limit int) (notices []*registry.Notice) {
	if v.seesAllTLDs() {
		v.tx.EachNoticeOf(registry.ContactRecipient(id), func(n *registry.Notice) bool {
			notices = append(notices, n)
			return len(notices) < limit
		})
	}
	slices.SortStableFunc(notices, func(a, b *registry.Notice) int { return b.At.Compare(a.At) })
	return notices
}

// Customer returns the direct customer with a number or, if that is 0, the one of a contact.
func (v *View) Customer(number uint64, contact registry.ContactID) (*invoice.Customer, error) {
	c, found := invoice.CustomerOf(v.tx, cmp.Or(number, v.tx.CustomerOf(contact)))
	if !found || !v.seesAllTLDs() {
		return nil, errNotFound("customer", cmp.Or(string(contact), fmt.Sprint(number)), "there is no such direct customer")
	}
	return c, nil
}

// CustomerOfName returns the number of the customer who is billed for a name, and the name's open
// payment request. Each is zero if there is none.
func (v *View) CustomerOfName(d *registry.Domain) (number uint64, open *invoice.PaymentRequest) {
	if tld, found := v.tx.TLD(d.TLD); !found || !v.seesAllTLDs() || !core.IsBilledDirectly(v.tx, tld, d) {
		return 0, nil
	}
	if p := house.OpenRequestOf(v.tx, d); p != nil {
		open = new(invoice.RequestOf(v.tx, p))
	}
	return v.tx.CustomerOf(d.Registrant), open
}

// RetailRegistration returns what a direct customer pays for a free name, and reports whether the
// name's TLD bills direct customers.
func (v *View) RetailRegistration(name registry.DomainName, years uint32) (price money.Amount, isBilled bool) {
	tld, found := v.tx.TLDOf(name)
	seller, hasHouse := v.tx.HouseRegistrar()
	if !found || !hasHouse || !v.isStaff() || !core.BillsCustomers(v.tx, tld) {
		return price, false
	}
	return house.ApplicantPrice(v.tx, tld, seller.ID, name, cmp.Or(years, tld.Policy.MinPeriodYears)), true
}

// NamesWithoutHolder returns up to limit names that wait for staff because nobody can be asked to pay for them.
func (v *View) NamesWithoutHolder(limit int) []*registry.Domain {
	if !v.seesAllTLDs() {
		return nil
	}
	return house.NamesWithoutHolder(v.tx, limit)
}

// CountStranded counts, up to limit, the customers who have money and no contact.
func (v *View) CountStranded(limit int) int {
	if !v.seesAllTLDs() {
		return 0
	}
	return len(v.tx.PaymentRequestsIf(store.RequestsWithMoney, limit, func(p *registry.PaymentRequest) bool { return invoice.IsStranded(v.tx, p) }))
}

// IsClosed reports whether the books of a month are closed.
func (v *View) IsClosed(month registry.Month) bool { return month <= v.tx.Books().Closed }

// InvoicesOf returns all invoices and credit notes of a month. Only staff of all TLDs see any.
func (v *View) InvoicesOf(month registry.Month) ([]invoice.Invoice, error) {
	if !v.seesAllTLDs() {
		return nil, nil
	}
	return invoice.List(v.tx, &invoice.Request{Month: month})
}
