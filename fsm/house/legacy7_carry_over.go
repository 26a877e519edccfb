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

func beginCarryOver(ctx *core.Context, formerLevel uint32) {
	if formerLevel < registry.LevelCustomers && ctx.Has(registry.LevelCustomers) {
		if len(ctx.Tx().PaymentRequests(store.RequestsToCheck, 1)) > 0 {
			ctx.Tx().PutTask(store.TaskCarryOver, "", "")
			ctx.StopClock()
		}
		lookForDueNames(ctx)
	}
}

func continueCarryOver(ctx *core.Context) (endsTick bool) {
	cursor, found := ctx.Tx().Task(store.TaskCarryOver, "")
	if !found {
		return false
	}
	references := func(after string, _ int, fn func(string, string) bool) {
		ctx.Tx().EachReferenceAfter(after, func(reference string) bool { return fn(reference, reference) })
	}
	core.Walk(ctx, store.TaskCarryOver, store.Task{Cursor: cursor}, ctx.Share(ctx.Bound(carryOverStep)), references, func(reference string) bool {
		p, _ := ctx.Tx().PaymentRequest(reference)
		switch c, hasContact := ctx.Tx().Contact(p.Contact); {
		case p.CustomerNumber != 0:
		case hasContact && c.ROID == p.Customer:
			carryOverContact(ctx, c.ROID, customerOf(ctx, c))
		case p.Customer != "":
			carryOverContact(ctx, p.Customer, ctx.Tx().AddCustomer())
		default:
			application, _ := ctx.Tx().PortalRequest(p.Application)
			carryOver(ctx, p, customerOfApplicant(ctx, application), false)
		}
		return true
	})
	ctx.EndStep()
	return true
}

// carryOverContact gives a contact's requests to its customer. One that may be a former person's gets
// a customer of its own, without a contact, so that its money waits for staff.
func carryOverContact(ctx *core.Context, contact registry.ROID, customer uint64) {
	tx := ctx.Read()
	requests := tx.PaymentRequestsIf(store.RequestsOf(contact), math.MaxInt, func(p *registry.PaymentRequest) bool { return p.CustomerNumber == 0 })
	if slices.Reverse(requests); len(requests) > 0 {
		carryOverChanges(ctx, requests[0])
	}
	isCovered := make([]bool, len(requests))
	for i, p := range requests {
		standing := StandingOf(tx, p)
		isCovered[i], p.AskedMinor = standing.IsCovered(), standing.Due.Minor()
	}
	for i, p := range requests {
		if IsOfFormerPerson(tx, p) || p.BalanceMinor() != 0 && wasLastPaidByFormerPerson(tx, p) {
			carryOver(ctx, p, ctx.Tx().AddCustomer(), false)
		} else {
			carryOver(ctx, p, customer, isCovered[i])
		}
	}
}

// carryOverChanges records whether the name or the address of a contact has changed since its first request.
// What is older than a change of both was a former person's.
func carryOverChanges(ctx *core.Context, first *registry.PaymentRequest) {
	tx := ctx.Tx()
	c, found := tx.Contact(first.Contact)
	if !found || c.ROID != first.Customer {
		return
	}
	link, seen := tx.CustomerLink(c.ID), 0
	tx.VersionsBack(c.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		if seen++; v.Deleted {
			return false
		}
		hasNewName, hasNewAddress := link.HasNewName || !shareName(v.Contact().Postal, c.Postal...), link.HasNewAddress || tx.AddressKey(v.Contact()) != tx.AddressKey(c)
		if hasNewName && hasNewAddress {
			return false
		}
		link.HasNewName, link.HasNewAddress = hasNewName, hasNewAddress
		return !v.At.Before(first.CreatedAt) && seen < core.MaxLaterVersions
	})
	tx.PutCustomerLink(link)
}

func carryOver(ctx *core.Context, p *registry.PaymentRequest, customer uint64, isCovered bool) {
	had := store.CustomerMoney{Credit: money.Of(p.SpendableMinor()), Refund: money.Of(p.RefundMinor)}
	if p.Customer == "" {
		p.AskedMinor = StandingOf(ctx.Read(), p).Due.Minor()
	}
	want := registry.WantUnknown
	switch {
	case isCovered:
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
	p.CustomerNumber, p.AskedAt = customer, p.CreatedAt
	p.PaidMinor, p.MovedMinor, p.CreditedMinor, p.RefundMinor = 0, 0, 0, 0
	if had != (store.CustomerMoney{}) {
		book(ctx, p, store.LedgerCustomerMove, had)
	}
	if p.Has(registry.ItemOpen) && had.Credit.IsPositive() {
		checkSoon(ctx, p)
		return
	}
	ctx.Tx().PutPaymentRequest(p)
}
