package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
)

// unaskedNames sorts a customer's names that need a request by their registrant, since a request goes to one contact.
type unaskedNames []*namesOfRegistrant

type namesOfRegistrant struct {
	first *registry.Domain
	items []registry.PaymentItem
}

func (u *unaskedNames) add(ctx *core.Context, d *registry.Domain, item registry.PaymentItem) {
	for _, group := range *u {
		if group.first.Registrant.Key() == d.Registrant.Key() || !ctx.Has(registry.LevelRequestOfRegistrant) {
			group.items = append(group.items, item)
			return
		}
	}
	*u = append(*u, &namesOfRegistrant{first: d, items: []registry.PaymentItem{item}})
}
