package house

import (
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// warningTime is how long a holder has had a request, at least, before her name is deleted. A transfer arrives within it.
	warningTime = 7 * core.Day
	// maxPastRequests bounds the newest requests for a name among which closed ones are looked for.
	maxPastRequests = 50
	// maxRefusedSales is how often a paid renewal is refused before the name is given up. The cause may pass.
	maxRefusedSales = 7
)

// keepBilledName is asked before time deletes a name or ends its redemption period. It returns what keeps one that the
// customer's money covers, or whose holder was not asked in time, and nil for any other. It judges by her
// unspent money and the lowest price that is open to her, and relies on nothing that was done when she paid.
func keepBilledName(ctx *core.Context, tld *registry.TLD, d *registry.Domain) (keep func()) {
	if !ctx.Has(registry.LevelDirectSales) {
		return nil
	}
	if house, found := ctx.Tx().HouseRegistrar(); !found || house.ID != d.Sponsor {
		return nil
	}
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
	if len(open) > 0 && core.RenewsItself(ctx.Read(), tld, d) { // billing was switched off after it had expired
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
		remindCustomer(ctx, d.Name)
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

// missedDeadline returns by when a name had to be paid that expiry has deleted. It is zero for any other name.
func missedDeadline(tx *store.ReadTx, d *registry.Domain) (deadline time.Time) {
	var deletion *store.Version
	seen := 0
	tx.VersionsBack(d.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		before := v.Domain()
		if seen++; before.Phase != registry.PhaseNone {
			deletion = v
			return seen < core.MaxLaterVersions
		}
		if deletion == nil || deletion.ActorKind != uint32(fsmpb.ActorKind_ACTOR_KIND_SYSTEM) || core.IsUngranted(before) {
			return false
		}
		hadPassed := func(at time.Time) bool { return !at.IsZero() && !at.After(deletion.Domain().UpdatedAt) }
		isUnverified := before.Verification != nil && hadPassed(before.Verification.DeleteAt)
		if end := cmp.Or(before.ExpiryGraceEndsAt, before.ExpiresAt); hadPassed(end) && !isUnverified {
			deadline = end
		}
		return false
	})
	return deadline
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
		remindCustomer(ctx, next.Name)
	}
}

// withdrawRestores keeps the requests for one deletion from undoing the next.
func withdrawRestores(ctx *core.Context, d *registry.Domain) {
	isRestore := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && i.Operation == registry.OperationRestore }
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxPastRequests) {
		if at := slices.IndexFunc(p.Items, isRestore); at >= 0 {
			p.Items[at].State, p.KeepUntil = registry.ItemVoid, core.Later(p.KeepUntil, ctx.Now().AddDate(requestMemoryYears, 0, 0))
			checkSoon(ctx, p)
		}
	}
}

// checkRequestsOfName makes credit of what was paid in part for a name that is gone.
func checkRequestsOfName(ctx *core.Context, d *registry.Domain) {
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxRequestsOfName) {
		checkSoon(ctx, p)
	}
}
