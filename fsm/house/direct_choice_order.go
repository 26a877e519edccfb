package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// This file has what an order does to the names that await a choice, and to an earlier choice.

// WithAskedPrice returns a renewal at the price of the name's standing request, if that is lower. So a price that has
// risen meanwhile does not make a choice dearer than the request. open has the open requests for the name.
func WithAskedPrice(item registry.PaymentItem, open []*registry.PaymentRequest) registry.PaymentItem {
	standing := firstStanding(open)
	if standing == nil || item.Operation != registry.OperationRenew {
		return item
	}
	if asked := itemFor(standing, item.Name); asked.Years == item.Years && asked.WaivedMinor == 0 {
		item.GrossMinor = money.Min(money.Of(item.GrossMinor), money.Of(asked.GrossMinor)).Minor()
	}
	return item
}

// noteChosen records that the customer or staff have asked for an item that may have awaited a choice.
func noteChosen(item *registry.PaymentItem) {
	if awaitsChoice(item) {
		item.ChoiceAwaitedAt = time.Time{}
		item.Want = registry.WantOrdered // a payment that quoted several names has not said more
	}
}

// answerChoice is called before names of a registrant are ordered, and reports whether any of the offered names awaits a choice.
// The customer gets warningTime to pay the order, since the last day for its names may be long past.
func answerChoice(ctx *core.Context, registrant registry.ContactID, ordered, leftOut []string) (isAnswer bool) {
	for n, name := range slices.Concat(ordered, leftOut) {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found || d.Registrant.Key() != registrant.Key() {
			continue
		}
		standing := standingRequest(ctx, d)
		if standing == nil || !awaitsChoice(itemFor(standing, d.Name)) {
			continue
		}
		isAnswer = true
		if n < len(ordered) {
			standing.AskedAt = ctx.Now()
			ctx.Tx().PutPaymentRequest(standing)
		}
	}
	return isAnswer
}

// payWithHeldMoney counts a request as paid if the money that awaits a choice covers it. The caller writes the request.
func payWithHeldMoney(tx *store.ReadTx, p *registry.PaymentRequest) {
	s := spendingFor(tx, p)
	lines := s.of[p.Reference]
	if s.freeFor(lines).Less(priceOf(lines)) {
		return
	}
	for _, l := range lines {
		l.Want = registry.WantPaid
	}
}

// dropEarlierChoice ends the unpaid orders for the names that a new choice p leaves out. Nothing records that they
// were left out, so they stay on their standing requests and get their reminders.
func dropEarlierChoice(ctx *core.Context, p *registry.PaymentRequest, leftOut []string) {
	isToSameContact := func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && other.Customer == p.Customer && shareAccount(other, p)
	}
	for _, name := range leftOut {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found {
			continue
		}
		for _, other := range ctx.Tx().PaymentRequestsIf(store.RequestsFor(d.ROID), maxPastRequests, isToSameContact) {
			item := itemFor(other, d.Name)
			switch {
			case isOrder(other) && canWithdraw(*item):
				withdraw(item, registry.ItemReplaced)
				rememberRequest(ctx, other)
			case !isOrder(other) && item.Want == registry.WantOrdered:
				item.Want = registry.WantUnknown
			default:
				continue
			}
			checkSoon(ctx, other)
		}
	}
}
