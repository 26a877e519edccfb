package house

import (
	"math"
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// When registry.LevelCustomers begins, the money on requests goes to accounts. The requests of one
// contact go together. Until its turn has come, a request takes payments as before, and nothing is sold.

// carryOverStep bounds the requests at which one tick looks.
const carryOverStep = 200

// beginCarryOver starts to move the money to accounts, if the feature level has just reached registry.LevelCustomers.
func beginCarryOver(ctx *core.Context, formerLevel uint32) {
	if formerLevel < registry.LevelCustomers && ctx.Has(registry.LevelCustomers) {
		if len(ctx.Tx().PaymentRequests(store.RequestsToCheck, 1)) > 0 {
			ctx.Tx().PutTask(store.TaskCarryOver, "", "")
			ctx.StopClock()
		}
		lookForDueNames(ctx)
	}
}

// continueCarryOver gives the next batch of requests their customers. It ends the tick for as long as the task exists.
func continueCarryOver(ctx *core.Context) (endsTick bool) {
	cursor, found := ctx.Tx().Task(store.TaskCarryOver, "")
	if !found {
		return false
	}
	references := func(after string, _ int, fn func(string, string) bool) {
		ctx.Tx().EachReferenceAfter(after, func(reference string) bool { return fn(reference, reference) })
	}
	most := ctx.Share(ctx.Bound(carryOverStep))
	core.Walk(ctx, store.TaskCarryOver, store.Task{Cursor: cursor}, most, references, func(reference string) bool {
		p, _ := ctx.Tx().PaymentRequest(reference)
		c, hasContact := ctx.Tx().Contact(p.Contact)
		switch {
		case p.CustomerNumber != 0: // the request has its customer already
		case hasContact && c.ROID == p.Customer:
			carryOverContact(ctx, c.ROID, customerOf(ctx, c))
		case p.Customer != "": // the contact was deleted
			carryOverContact(ctx, p.Customer, ctx.Tx().AddCustomer())
		default:
			application, _ := ctx.Tx().PortalRequest(p.Application)
			carryOver(ctx, p, carriedTo{customer: customerOfApplicant(ctx, application)})
		}
		return true
	})
	ctx.EndStep()
	return true
}

// carryOverContact gives a contact's requests to its customer. A request that may be a former person's gets a
// customer of its own, without a contact, so that the request's money waits for staff.
func carryOverContact(ctx *core.Context, contact registry.ROID, customer uint64) {
	tx := ctx.Read()
	lacksCustomer := func(p *registry.PaymentRequest) bool { return p.CustomerNumber == 0 }
	requests := tx.PaymentRequestsIf(store.RequestsOf(contact), math.MaxInt, lacksCustomer)
	slices.Reverse(requests) // the oldest comes first now
	if len(requests) > 0 {
		carryOverChanges(ctx, requests[0])
	}
	// All requests are judged before any money moves.
	isCovered := make([]bool, len(requests))
	for i, p := range requests {
		standing := StandingOf(tx, p)
		isCovered[i] = standing.IsCovered()
		p.AskedMinor = standing.Due.Minor()
	}
	for i, p := range requests {
		mayBeFormer := IsOfFormerPerson(tx, p) || (p.BalanceMinor() != 0 && wasLastPaidByFormerPerson(tx, p))
		if mayBeFormer {
			carryOver(ctx, p, carriedTo{customer: ctx.Tx().AddCustomer()})
		} else {
			carryOver(ctx, p, carriedTo{customer: customer, isCovered: isCovered[i]})
		}
	}
}

// carryOverChanges records whether the name or the address of a contact has changed since its first request.
// A version in which both differ was a former person's, so the search ends there.
func carryOverChanges(ctx *core.Context, first *registry.PaymentRequest) {
	tx := ctx.Tx()
	c, found := tx.Contact(first.Contact)
	if !found || c.ROID != first.Customer {
		return
	}
	link := tx.CustomerLink(c.ID)
	seen := 0
	tx.VersionsBack(c.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		seen++
		if v.Deleted {
			return false
		}
		hasNewName := link.HasNewName || !shareName(v.Contact().Postal, c.Postal...)
		hasNewAddress := link.HasNewAddress || tx.AddressKey(v.Contact()) != tx.AddressKey(c)
		if hasNewName && hasNewAddress {
			return false
		}
		link.HasNewName = hasNewName
		link.HasNewAddress = hasNewAddress
		return !v.At.Before(first.CreatedAt) && seen < core.MaxLaterVersions
	})
	tx.PutCustomerLink(link)
}

// carriedTo says who gets a request, and whether the request's open items count as paid.
type carriedTo struct {
	customer  uint64
	isCovered bool
}

// carryOver gives a request to a customer, moves the request's money to the customer's account, and writes the request.
func carryOver(ctx *core.Context, p *registry.PaymentRequest, to carriedTo) {
	had := store.CustomerMoney{Credit: money.Of(p.SpendableMinor()), Refund: money.Of(p.RefundMinor)}
	if p.Customer == "" {
		p.AskedMinor = StandingOf(ctx.Read(), p).Due.Minor()
	}
	want := registry.WantUnknown
	switch {
	case to.isCovered:
		want = registry.WantPaid
	case had.Credit.IsPositive():
		want = registry.WantQuoted
	case p.Application != "" || !p.EndsAt.IsZero():
		want = registry.WantOrdered
	}
	for n := range p.Items {
		if p.Items[n].State == registry.ItemOpen {
			p.Items[n].Want = want
		}
	}
	p.CustomerNumber = to.customer
	p.AskedAt = p.CreatedAt
	p.PaidMinor = 0
	p.MovedMinor = 0
	p.CreditedMinor = 0
	p.RefundMinor = 0
	if had != (store.CustomerMoney{}) {
		book(ctx, p, store.LedgerCustomerMove, had)
	}
	if p.Has(registry.ItemOpen) && had.Credit.IsPositive() {
		checkSoon(ctx, p)
		return
	}
	ctx.Tx().PutPaymentRequest(p)
}
