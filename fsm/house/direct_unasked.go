package house

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// earlyPaymentDays is how long before its expiry a name is renewed by a payment with an old
// reference. An earlier payment is more likely a repetition of the last payment, and stays credit.
const earlyPaymentDays = 183

// unaskedNames groups a customer's names that need a request by their registrant, since a request goes to one contact.
type unaskedNames []*namesOfRegistrant

type namesOfRegistrant struct {
	first *registry.Domain
	items []registry.PaymentItem
}

// visit calls fn with the open request for a name. A name that has none and expires soon is kept for offerAll.
func (u *unaskedNames) visit(ctx *core.Context, d *registry.Domain, fn func(*registry.PaymentRequest, registry.DomainName)) {
	if open := OpenRequestOf(ctx.Read(), d); open != nil {
		fn(open, d.Name)
		return
	}
	if next, isPayable := earlyItem(ctx.Read(), d, ctx.Now()); isPayable {
		u.add(ctx, d, next)
	}
}

// earlyItem returns what a payment with an old reference buys for a name without a request, if the name expires soon.
func earlyItem(tx *store.ReadTx, d *registry.Domain, now time.Time) (registry.PaymentItem, bool) {
	payable, next := payableItem(tx, d.Name)
	return next, payable != nil && payable.ExpiresAt.Before(policy.AddDays(now, earlyPaymentDays))
}

// offerAll makes the requests, and calls fn for each of their names.
func (u *unaskedNames) offerAll(ctx *core.Context, fn func(*registry.PaymentRequest, registry.DomainName)) {
	for _, group := range *u {
		p := offer(ctx, group.first, group.items)
		for _, item := range p.Items {
			fn(p, item.Name)
		}
	}
}

// add puts the item for a name into the group of the name's registrant. Below registry.LevelRequestOfRegistrant
// there is only one group.
func (u *unaskedNames) add(ctx *core.Context, d *registry.Domain, item registry.PaymentItem) {
	for _, group := range *u {
		if group.first.Registrant.Key() == d.Registrant.Key() || !ctx.Has(registry.LevelRequestOfRegistrant) {
			group.items = append(group.items, item)
			return
		}
	}
	*u = append(*u, &namesOfRegistrant{first: d, items: []registry.PaymentItem{item}})
}

// keepAskedPrices lowers the price of each renewal to what another contact of the same customer was asked for it,
// since the customer's payment may be under way. The items are for names of d's registrant.
func keepAskedPrices(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) {
	customer := ctx.Tx().CustomerOf(d.Registrant)
	for n := range items {
		item := &items[n]
		if item.Operation != registry.OperationRenew || !ctx.Has(registry.LevelRequestOfRegistrant) {
			continue
		}
		for _, p := range ctx.Tx().PaymentRequests(store.PastRequestsFor(item.ROID), maxPastRequests) {
			asked := itemFor(p, item.Name)
			isToOtherContact := p.CustomerNumber == customer && p.Contact.Key() != d.Registrant.Key()
			isSame := asked.Operation == item.Operation && asked.Years == item.Years && asked.ExpiresAt.Equal(item.ExpiresAt)
			if isToOtherContact && isSame && p.EndsAt.IsZero() && p.Currency == currencyOf(ctx, d) {
				item.GrossMinor = money.Min(money.Of(item.GrossMinor), money.Of(asked.GrossMinor)).Minor()
			}
		}
	}
}
