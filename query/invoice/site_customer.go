package invoice

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

// SiteCustomer is the view that somebody who is logged in to the site for registrants has of their
// own payments.
type SiteCustomer struct {
	tx      *store.ReadTx
	address registry.AddressKey
}

// CustomerAt returns the view of the customer who is logged in with the e-mail address.
func CustomerAt(tx *store.ReadTx, address registry.AddressKey) SiteCustomer {
	return SiteCustomer{tx, address}
}

// actsFor reports whether the customer's address may act for the contact: the contact belongs to
// the house registrar and has this e-mail address, which is neither unconfirmed nor known to be
// wrong.
func (v SiteCustomer) actsFor(c *registry.Contact) bool {
	house, found := v.tx.HouseRegistrar()
	return found && c.Sponsor == house.ID && !c.HasUnconfirmedEmail && !core.HasWrongEmail(v.tx, c) && v.tx.AddressKey(c) == v.address
}

// Request returns the payment request with the reference. It returns nil and false unless the
// request exists and is the customer's.
func (v SiteCustomer) Request(reference string) (*registry.PaymentRequest, bool) {
	if p, found := v.tx.PaymentRequest(reference); found {
		if c, found := v.tx.Contact(p.Contact); found && c.ROID == p.Customer && v.actsFor(c) && !v.isOfFormerPerson(p) {
			return p, true
		}
		if application, found := v.tx.PortalRequest(p.Application); found && v.isApplicantOf(application) {
			return p, true
		}
	}
	return nil, false
}

// isApplicantOf reports whether the customer has confirmed the application, and it has not become a name. From then
// on its payment request is that of a contact.
func (v SiteCustomer) isApplicantOf(application *registry.PortalRequest) bool {
	p, found := v.tx.PaymentRequest(application.Payment)
	isConfirmed := found && p.Application == application.ID && application.State != registry.RequestUnconfirmed
	return isConfirmed && p.Customer == "" && v.tx.AddressKeyOf(application.Address) == v.address
}

// RequestsOfApplications returns the payment requests of the customer's applications that have not become names.
func (v SiteCustomer) RequestsOfApplications() (all []*registry.PaymentRequest) {
	for _, application := range v.tx.PortalRequestsOf(v.address) {
		if p, found := v.tx.PaymentRequest(application.Payment); found && v.isApplicantOf(application) {
			all = append(all, p)
		}
	}
	return all
}

// Requests returns up to limit requests of one of the customer's contacts, the newest first.
func (v SiteCustomer) Requests(c *registry.Contact, limit int) []*registry.PaymentRequest {
	if !v.actsFor(c) {
		return nil
	}
	return slices.DeleteFunc(v.tx.PaymentRequests(store.RequestsOf(c.ROID), limit), v.isOfFormerPerson)
}

func (v SiteCustomer) isOfFormerPerson(p *registry.PaymentRequest) bool {
	return !house.IsOfItsContact(v.tx, p)
}

// RequestsOfName returns the open requests for a name that the customer holds.
func (v SiteCustomer) RequestsOfName(d *registry.Domain) []*registry.PaymentRequest {
	return house.RequestsOfName(v.tx, d)
}

// Renewal returns what the customer has to buy to keep a name.
func (v SiteCustomer) Renewal(d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	return house.OwnRenewalItem(v.tx, d, years)
}

// MayRenew reports whether the customer holds the name, and can order its renewal or its restore.
func (v SiteCustomer) MayRenew(d *registry.Domain) bool {
	tld, _ := v.tx.TLD(d.TLD) // a name has its TLD
	_, err := v.Renewal(d, tld.Policy.MinPeriodYears)
	return err == nil && house.RightsOn(v.tx, d, v.address).IsHolder
}

// Bill returns what one of the customer's requests asks for.
func (v SiteCustomer) Bill(p *registry.PaymentRequest) *Bill { return BillOf(v.tx, p) }

// CanCancel reports whether one of the customer's requests is an order that they can cancel.
func (v SiteCustomer) CanCancel(p *registry.PaymentRequest) bool { return house.CanCancel(v.tx, p) }

// UnpaidOrderBeside returns the order that the customer is to pay instead of one of their requests, or nil.
func (v SiteCustomer) UnpaidOrderBeside(p *registry.PaymentRequest, b *Bill) *registry.PaymentRequest {
	return UnpaidOrderBeside(v.tx, p, b)
}

// Invoices returns the invoices and credit notes of one of the customer's requests.
func (v SiteCustomer) Invoices(p *registry.PaymentRequest) []*store.Invoice {
	return v.tx.RequestInvoices(p.Reference)
}

// Document returns the request's invoice or credit note with the number or, if number is empty, the
// unpaid request itself as a document. It returns nil if there is no such document.
func (v SiteCustomer) Document(p *registry.PaymentRequest, number string) (*InvoiceDocument, error) {
	if b := v.Bill(p); number == "" && b.Due.IsPositive() {
		return b.Document(v.tx, p), nil
	}
	for _, i := range v.Invoices(p) {
		if i.Number == number && !i.IsRecovered {
			return DocumentOf(v.tx, i)
		}
	}
	return nil, nil
}

// KeptUntil returns the time until which the invoices of the contact's newest limit requests keep
// the data of their buyer. It returns the zero time if no invoice keeps such data.
func (v SiteCustomer) KeptUntil(c *registry.Contact, limit int) (until time.Time) {
	for _, p := range v.tx.PaymentRequests(store.RequestsOf(c.ROID), limit) {
		for _, i := range v.Invoices(p) {
			if i.Direct.Customer != "" && i.Direct.KeepUntil.After(until) && !v.isOfFormerPerson(p) {
				until = i.Direct.KeepUntil
			}
		}
	}
	return until
}

// Choices returns the due names of one of the customer's contacts.
func (v SiteCustomer) Choices(c *registry.Contact) (choices []*NameChoice) {
	if !v.actsFor(c) {
		return nil
	}
	for _, choice := range ChoicesOf(v.tx, c) {
		if choice = v.limitToSite(choice); choice != nil {
			choices = append(choices, choice)
		}
	}
	return choices
}

// ChoiceOf returns the choice that has the names of one of the customer's requests, or nil.
func (v SiteCustomer) ChoiceOf(p *registry.PaymentRequest) *NameChoice {
	return v.limitToSite(ChoiceOf(v.tx, p))
}

// limitToSite removes from a choice the names of TLDs without the site. It returns nil if no name is left.
func (v SiteCustomer) limitToSite(choice *NameChoice) *NameChoice {
	if choice == nil {
		return nil
	}
	choice.Names = slices.DeleteFunc(choice.Names, func(name DueName) bool { return !house.IsOnPortal(v.tx, name.Name) })
	if len(choice.Names) == 0 {
		return nil
	}
	return choice
}

// OrderOfChoice returns the order for the ticked ones among the names that the customer was offered.
func (v SiteCustomer) OrderOfChoice(offered, ticked []string) *fsmpb.BillingRequest {
	return OrderOfChoice(v.tx, offered, ticked)
}
