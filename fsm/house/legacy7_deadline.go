package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxRefusedSales is how often a paid renewal is tried before the name is given up, since the cause of a refusal may pass.
const maxRefusedSales = 7

// keepByRequests is keepBilledName below registry.LevelCustomers. It judges by the unspent money on the
// holder's requests and the lowest price that is open to the holder.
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

// eachItemOfTerm calls fn for each item, open or not, by which the holder was lately asked to pay the name's next term.
func eachItemOfTerm(ctx *core.Context, d *registry.Domain, fn func(*registry.PaymentRequest, *registry.PaymentItem)) {
	holder, _ := ctx.Tx().Contact(d.Registrant) // a billed name has a holder
	for _, p := range ctx.Tx().PaymentRequests(store.PastRequestsFor(d.ROID), maxPastRequests) {
		ctx.AddWork(1)
		for _, item := range p.Items {
			if p.Customer == holder.ROID && item.ROID == d.ROID && item.ExpiresAt.Equal(d.ExpiresAt) {
				fn(p, &item)
			}
		}
	}
}

// paidRequest returns a request that can pay for a name at its deadline, or nil if there is none. The request is
// either an open request that is covered, or a request for this name alone. In the second case, sources are the
// requests whose unspent money will pay for it.
func paidRequest(
	ctx *core.Context, d *registry.Domain, open []*registry.PaymentRequest,
) (_ *registry.PaymentRequest, sources []*registry.PaymentRequest) {
	cheapest, err := OwnRenewalItem(ctx.Read(), d, 0)
	if len(open) > 0 { // staff may have offered what the customer cannot order on the site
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

// askForChangedName asks for the payment of a due name as soon as the name has a new holder, is restored, or may
// be renewed again.
func askForChangedName(ctx *core.Context, old, next *registry.Domain) {
	if !ctx.Has(registry.LevelDirectSales) || old == nil || next == nil || next.Phase != registry.PhaseNone {
		return
	}
	isRestored := old.Phase != registry.PhaseNone
	hasNewHolder := old.Registrant != next.Registrant
	isBarLifted := RenewalBar(old) != "" && RenewalBar(next) == ""
	if !isRestored && !hasNewHolder && !isBarLifted {
		return
	}
	if isRestored {
		withdrawRestores(ctx, next)
	}
	tld, found := ctx.Tx().TLD(next.TLD)
	if !found || !tld.Policy.DirectEnabled || isQuietChange(ctx) || !ctx.Tx().HasContact(next.Registrant) {
		return
	}
	if hasReachedFirstNotice(ctx, tld, next) {
		remindContact(ctx, next.Name)
	}
}

// checkRequestsOfName has the next tick check the requests for a name that is gone, so that part payments become credit.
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
