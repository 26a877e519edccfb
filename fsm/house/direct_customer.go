package house

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// Which customer a contact belongs to is decided when the contact is written, and stored.

const (
	// maxContactsCompared bounds the contacts of one address among which a customer's is looked for.
	maxContactsCompared = 1000
	// maxJoined bounds the requests, and the contacts, that joining two customers rewrites.
	maxJoined = 2000
)

// customerOf returns the customer of a contact. One that has none yet becomes a customer by itself.
func customerOf(ctx *core.Context, c *registry.Contact) uint64 {
	number := ctx.Tx().CustomerOf(c.ID)
	if number == 0 {
		number = ctx.Tx().AddCustomer()
		ctx.Tx().PutCustomerLink(store.CustomerLink{Contact: c.ID, Customer: number})
		carryOverContact(ctx, c.ROID, number)
	}
	return number
}

// customerAt returns the customer who has both this confirmed address and this name, or else a new one. The
// address alone shows nothing, since agencies give theirs to many holders.
func customerAt(ctx *core.Context, address string, names []registry.PostalInfo, except registry.ContactID) uint64 {
	tx, key := ctx.Read(), ctx.Tx().AddressKeyOf(address)
	for _, application := range tx.PortalRequestsOf(key) {
		p, found := tx.PaymentRequest(application.Payment)
		if found && p.CustomerNumber != 0 && application.WaitsForPayment() && shareName(names, application.Holder.Postal) {
			return p.CustomerNumber
		}
	}
	var same *registry.Contact
	house, hasHouse := tx.HouseRegistrar()
	seen := 0
	tx.EachContactWithAddress(key, func(c *registry.Contact) bool {
		if seen++; hasHouse && c.ID != except && core.ActsFor(c, house.ID) && !core.HasWrongEmail(tx, c) && shareName(names, c.Postal...) {
			same = c
		}
		return same == nil && seen < maxContactsCompared
	})
	if same == nil {
		return ctx.Tx().AddCustomer()
	}
	return customerOf(ctx, same)
}

// customerOfApplicant takes nil for an application that is erased.
func customerOfApplicant(ctx *core.Context, application *registry.PortalRequest) uint64 {
	if application == nil || application.Holder == nil {
		return ctx.Tx().AddCustomer()
	}
	return customerAt(ctx, application.Address, []registry.PostalInfo{application.Holder.Postal}, "")
}

// shareName compares the person and the organisation, without regard to case and spacing.
func shareName(these []registry.PostalInfo, those ...registry.PostalInfo) bool {
	plain := func(p registry.PostalInfo) string {
		return unicode15.Lower(strings.ReplaceAll(p.Name+"\x00"+p.Organization, " ", ""))
	}
	return slices.ContainsFunc(these, func(a registry.PostalInfo) bool {
		return slices.ContainsFunc(those, func(b registry.PostalInfo) bool { return plain(a) == plain(b) })
	})
}

// linkContact gives a new contact of the house registrar its customer, and a new customer to a
// contact of which both the name and the address have changed, at once or in turn.
func linkContact(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Tx()
	switch house, hasHouse := tx.HouseRegistrar(); {
	case !ctx.Has(registry.LevelCustomers):
	case next == nil:
		closeRequestsOf(ctx, old)
		tx.PutCustomerLink(store.CustomerLink{Contact: old.ID})
	case old != nil:
		followChanges(ctx, old, next)
	case !hasHouse || next.Sponsor != house.ID:
	case ctx.Party() == core.ByImport || next.HasUnconfirmedEmail:
		customerOf(ctx, next)
	default:
		tx.PutCustomerLink(store.CustomerLink{Contact: next.ID, Customer: customerAt(ctx, next.MailAddress(), next.Postal, next.ID)})
	}
}

func followChanges(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Tx()
	was := tx.CustomerLink(next.ID)
	if was.Customer == 0 {
		return
	}
	link := was
	link.HasNewName = was.HasNewName || !shareName(old.Postal, next.Postal...)
	link.HasNewAddress = was.HasNewAddress || tx.AddressKey(old) != tx.AddressKey(next)
	if link.HasNewName && link.HasNewAddress {
		link = store.CustomerLink{Contact: next.ID, Customer: tx.AddCustomer()}
		closeRequestsOf(ctx, next)
		lookForDueNames(ctx)
	}
	if link != was {
		tx.PutCustomerLink(link)
	}
}

// closeRequestsOf has the next tick close the requests to a contact that leaves its customer.
func closeRequestsOf(ctx *core.Context, c *registry.Contact) {
	for _, p := range ctx.Tx().PaymentRequests(store.OpenRequestsOfCustomer(ctx.Tx().CustomerOf(c.ID)), maxPastRequests) {
		checkSoon(ctx, p) // which looks at all requests of its account
	}
}

// customerJoin gives all that one customer has to another.
func customerJoin(ctx *core.Context, c *fsmpb.CustomerJoin) (*fsmpb.Result, error) {
	tx, from, into := ctx.Tx(), c.GetFrom(), c.GetInto()
	for _, number := range []uint64{from, into} {
		if customer, found := tx.Customer(number); !found {
			return nil, core.Refuse(registry.CodeObjectDoesNotExist, "customer", fmt.Sprint(number), "there is no such customer; see: cadastre billing customer --contact ID")
		} else if customer.JoinedInto != 0 {
			return nil, core.Refuse(registry.CodeStatusProhibits, "customer", fmt.Sprint(number), "she is customer %d by now; give that number", customer.JoinedInto)
		}
	}
	requests, links := tx.PaymentRequests(store.RequestsOfCustomer(from), maxJoined+1), tx.CustomerLinks(from, maxJoined+1)
	if max(len(requests), len(links)) > maxJoined {
		return nil, core.Refuse(registry.CodeDataPolicy, "customer", fmt.Sprint(from), "she has more than %d requests or contacts; join the other customer into her instead", maxJoined)
	}
	for _, link := range links {
		link.Customer = into
		tx.PutCustomerLink(link)
	}
	for _, p := range requests {
		had, hasMoney := tx.MoneyOf(p), p.ShowsAccount
		if hasMoney {
			book(ctx, p, store.LedgerCustomerMove, store.CustomerMoney{Credit: had.Credit.Neg(), Refund: had.Refund.Neg()})
		}
		if p.CustomerNumber = into; hasMoney {
			book(ctx, p, store.LedgerCustomerMove, had)
		}
		if hasMoney || p.Has(registry.ItemOpen) {
			checkSoon(ctx, p)
		} else {
			tx.PutPaymentRequest(p)
		}
	}
	tx.PutCustomer(store.DirectCustomer{Number: from, JoinedInto: into})
	return core.OK(), nil
}

func checkCustomerJoin(k *core.Checker, c *fsmpb.CustomerJoin) {
	k.Require(c.GetFrom() != 0 && c.GetInto() != 0 && c.GetFrom() != c.GetInto(), "customer", fmt.Sprint(c.GetFrom()), "give the numbers of two different customers")
}

// IsOfItsContact reports whether whoever is behind the contact of a request now may learn of it.
func IsOfItsContact(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	if p.CustomerNumber == 0 {
		return !IsOfFormerPerson(tx, p)
	}
	return !tx.HasLostItsContact(p)
}

func targetOfJoin(c *fsmpb.CustomerJoin) string {
	if c.GetFrom() == 0 {
		return ""
	}
	return fmt.Sprint("customer ", c.GetFrom())
}

// versionOfJoin never changes, since a customer's number is never given to another.
func versionOfJoin(*store.ReadTx, core.Command) string { return "customers" }
