package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// unaskedNames groups a customer's names that need a request by their registrant, since a request goes to one contact.
type unaskedNames []*namesOfRegistrant

type namesOfRegistrant struct {
	first *registry.Domain
	items []registry.PaymentItem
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
