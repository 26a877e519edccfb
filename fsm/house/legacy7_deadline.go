package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxRefusedSales is how often a paid renewal is refused before the name is given up. The cause may pass.
const maxRefusedSales = 7

// keepByRequests is keepBilledName below registry.LevelCustomers. It judges by the unspent money on the
// holder's requests and the lowest price that is open to her.
func keepByRequests(ctx *core.Context, tld *registry.TLD, d *registry.Domain) (keep func()) {
	open := RequestsOfName(ctx.Read(), d)
	if p, sources := paidRequest(ctx, d, open); p != nil {
		return func() {
			cover(ctx, p, sources)
			ctx.MoveDeadline(d, ctx.Now().Add(core.Day))
			checkSoon(ctx, p)
		}
	}
	if d.Phase != registry.PhaseNone {
		return nil
	}
	if len(open) > 0 && isNoLongerBilled(ctx.Read(), tld, d) {
		return func() { ctx.AutoRenew(tld, d, ctx.Now()) }
	}
	if _, err := pricedItem(ctx.Read(), d, 0); err != nil {
		return nil
	}
	askedAt := ctx.Now()
	if len(open) > 0 {
		askedAt = open[0].CreatedAt
	}
	if askedAt.Add(warningTime).After(ctx.Now()) {
		eachItemOfTerm(ctx, d, func(p *registry.PaymentRequest, _ *registry.PaymentItem) {
			askedAt = core.Earlier(askedAt, p.CreatedAt)
		})
	}
	if !askedAt.Add(warningTime).After(ctx.Now()) {
		return nil
	}
	return func() {
		ctx.MoveDeadline(d, askedAt.Add(warningTime))
		remindContact(ctx, d.Name)
	}
}

// eachItemOfTerm calls fn for what the holder was lately asked to pay for the name's next term, whatever became of it.
func eachItemOfTerm(ctx *core.Context, d *registry.Domain, fn func(*registry.PaymentRequest, *registry.PaymentItem)) {
	holder, _ := ctx.Tx().Contact(d.Registrant) // a billed name has one
	for _, p := range ctx.Tx().PaymentRequests(store.PastRequestsFor(d.ROID), maxPastRequests) {
		ctx.AddWork(1)
		for _, item := range p.Items {
			if p.Customer == holder.ROID && item.ROID == d.ROID && item.ExpiresAt.Equal(d.ExpiresAt) {
				fn(p, &item)
			}
		}
	}
}

// paidRequest returns a covered request for a name at its deadline, nil if there can be none. That is one
// of its open requests, or else one for this name alone, to be paid with the unspent money of the sources.
func paidRequest(ctx *core.Context, d *registry.Domain, open []*registry.PaymentRequest) (_ *registry.PaymentRequest, sources []*registry.PaymentRequest) {
	cheapest, err := OwnRenewalItem(ctx.Read(), d, 0)
	if len(open) > 0 { // staff may have offered what she cannot buy by herself
		cheapest, err = RenewalItem(ctx.Read(), d, 0)
	}
	for _, p := range open {
		ctx.AddWork(len(p.Items))
		standing := StandingOf(ctx.Read(), p)
		if standing.IsCovered() {
			return p, nil
		}
		for _, item := range standing.Items {
			if item.ROID == d.ROID && money.Of(item.GrossMinor).Less(money.Of(cheapest.GrossMinor)) {
				cheapest = item
			}
		}
	}
	if err != nil {
		return nil, nil
	}
	cheapest = withoutFeeIfTimely(ctx, d, cheapest)
	refusals := 0
	eachItemOfTerm(ctx, d, func(_ *registry.PaymentRequest, item *registry.PaymentItem) {
		if item.Refusal != 0 && item.Operation == cheapest.Operation {
			refusals++
		}
	})
	p, _ := requestFor(ctx, d, []registry.PaymentItem{cheapest})
	if refusals >= maxRefusedSales {
		return nil, nil
	}
	sources, isEnough := partPaymentsFor(ctx, p, store.RequestsFor(d.ROID), store.PartPaidOf(p.Customer))
	if !isEnough {
		return nil, nil
	}
	return p, sources
}

// askForChangedName asks for a name that is due as soon as it has a new holder, is back, or may be renewed again.
func askForChangedName(ctx *core.Context, old, next *registry.Domain) {
	if !ctx.Has(registry.LevelDirectSales) || old == nil || next == nil || next.Phase != registry.PhaseNone {
		return
	}
	if old.Phase != registry.PhaseNone {
		withdrawRestores(ctx, next)
	} else if old.Registrant == next.Registrant && (RenewalBar(old) == "" || RenewalBar(next) != "") {
		return
	}
	tld, found := ctx.Tx().TLD(next.TLD)
	if !found || !tld.Policy.DirectEnabled || ctx.Party() == core.ByImport || ctx.Tx().Cause().SecretCase != "" || !ctx.Tx().HasContact(next.Registrant) {
		return
	}
	if !next.ExpiresAt.After(policy.AddDays(ctx.Now(), tld.Policy.ExpiryNoticeDays[0])) {
		remindContact(ctx, next.Name)
	}
}

// checkRequestsOfName makes credit of what was paid in part for a name that is gone.
func checkRequestsOfName(ctx *core.Context, d *registry.Domain) {
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxRequestsOfName) {
		checkSoon(ctx, p)
	}
}

// askOnOccasion is onDomainChanged below registry.LevelCustomers.
func askOnOccasion(ctx *core.Context, old, next *registry.Domain, on core.Occasion) {
	switch on {
	case core.OnPaidRestore: // sellFromRequest does what is needed
	case core.OnTLDRemoval:
		checkRequestsOfName(ctx, old)
	default:
		askForChangedName(ctx, old, next)
	}
}
