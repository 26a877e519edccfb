package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// checkWithOwnMoney is settle for a request without a customer's number.
func checkWithOwnMoney(ctx *core.Context, p *registry.PaymentRequest) (hasSold bool) {
	ctx.AddWork(len(p.Items))
	return !restorePaidInTime(ctx, p) && checkRequest(ctx, p) // with more to restore, it stays due
}

// checkRequest sells what is paid, closes what can no longer be bought, and tells the customer what
// became of a payment. It reports whether it has sold anything.
func checkRequest(ctx *core.Context, p *registry.PaymentRequest) (hasSold bool) {
	wasOpen, isCovered := p.Has(registry.ItemOpen), StandingOf(ctx.Read(), p).IsCovered()
	hasLapsed := !isCovered && !p.EndsAt.IsZero() && !p.EndsAt.After(ctx.Now())
	for n := range p.Items {
		switch item := &p.Items[n]; {
		case item.State != registry.ItemOpen:
		case hasLapsed || !isForSale(ctx.Read(), p, item):
			item.State = registry.ItemVoid
		case isCovered && !isSaleDelayed(ctx, p, item) && !givesWay(ctx, p, item):
			hasSold = sellFromRequest(ctx, p, item) || hasSold
		}
	}
	if lacking := money.Of(p.SpendableMinor()).Neg(); lacking.IsPositive() && (hasSold || !IsOfFormerPerson(ctx.Read(), p)) {
		moveMoney(ctx, p, lacking, creditFor(ctx.Read(), p))
	}
	syncApplication(ctx, p, p.BalanceMinor() > 0)
	invoiceRequest(ctx, p)
	settleDebts(ctx, p)
	isOpen, isPaid := p.Has(registry.ItemOpen), p.HasNewPayment
	if wasOpen || isPaid {
		p.KeepUntil = core.Later(p.KeepUntil, ctx.Now().AddDate(requestMemoryYears, 0, 0))
	}
	p.HasNewPayment = isPaid && isOpen && isCovered
	if p.CheckAt = nextCheck(ctx, p, isCovered); !p.CheckAt.After(ctx.Now()) {
		ctx.Tx().DeletePaymentRequest(p.Reference)
		return hasSold
	}
	ctx.Tx().PutPaymentRequest(p)
	switch {
	case isOpen && isPaid && !isCovered:
		tellCustomer(ctx, p, registry.NoticePayment, p.Reference, commandPlace(ctx))
	case p.BalanceMinor() < 0 && ctx.Now().Before(DebtDueAt(ctx.Read(), p)) && !IsOfFormerPerson(ctx.Read(), p):
		tellCustomer(ctx, p, registry.NoticePayment, p.Reference, commandPlace(ctx))
	case !isOpen && p.SpendableMinor() > 0:
		if isUsed := offerCredit(ctx, p); !isUsed && (isPaid || wasOpen) {
			tellCustomer(ctx, p, registry.NoticeCredit, p.Reference, commandPlace(ctx))
			offerRestores(ctx, p)
		}
	}
	return hasSold
}

// nextCheck returns when a request needs another look. One for which that is not in the future is done with.
func nextCheck(ctx *core.Context, p *registry.PaymentRequest, isCovered bool) time.Time {
	switch isOpen := p.Has(registry.ItemOpen); {
	case isOpen && isCovered:
		return ctx.Now().Add(saleRetryInterval)
	case isOpen && !p.EndsAt.IsZero():
		return core.Earlier(p.EndsAt, ctx.Now().Add(requestCheckInterval))
	case isOpen, p.BalanceMinor() != 0, p.Has(registry.ItemInReview), p.AwaitsInvoice():
		return ctx.Now().Add(requestCheckInterval)
	default:
		return p.KeepUntil
	}
}

// offerRestores tells a customer who has paid too late what the deleted names cost now.
func offerRestores(ctx *core.Context, p *registry.PaymentRequest) {
	for _, item := range p.Items {
		d, found := ctx.Tx().Domain(item.Name)
		isDeleted := found && item.Refusal == 0 && d.ROID == item.ROID && d.Phase == registry.PhaseRedemption
		if isDeleted && !slices.ContainsFunc(RequestsOfName(ctx.Read(), d), hasOwnMoney) {
			remindContact(ctx, d.Name)
		}
	}
}

// givesWay reports whether an item is left to another request for its name: one that has its own money while p
// needs credit, or that has it for the same at a lower price. A restore also leaves a new payment the time to order that.
func givesWay(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	needsCredit := !hasOwnMoney(p)
	isNew := func(source *registry.PaymentRequest) bool { return source.HasNewPayment }
	if needsCredit && item.Operation == registry.OperationRestore && slices.ContainsFunc(creditFor(ctx.Read(), p), isNew) {
		return true
	}
	return slices.ContainsFunc(ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxPastRequests), func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && hasOwnMoney(other) && slices.ContainsFunc(other.Items, func(i registry.PaymentItem) bool {
			return i.ROID == item.ROID && isForSale(ctx.Read(), other, &i) && (needsCredit || i.Years == item.Years && money.Of(i.GrossMinor).Less(money.Of(item.GrossMinor)))
		})
	})
}

// sellFromRequest makes an item void that the rules refuse, and has the other requests for a sold name checked.
func sellFromRequest(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	if !sell(ctx, p, item) {
		item.State = registry.ItemVoid
		return false
	}
	for _, other := range ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName) {
		if other.Reference != p.Reference && other.CheckAt.After(ctx.Now()) {
			ctx.AddWork(len(other.Items))
			checkSoon(ctx, other)
		}
	}
	if d, _ := ctx.Tx().Domain(item.Name); item.Operation == registry.OperationRestore && !d.ExpiresAt.After(ctx.Now()) {
		remindContact(ctx, d.Name)
	}
	return true
}

// askToPay writes a request and has it mailed. If the customer's credit covers it, the next tick sells it instead.
func askToPay(ctx *core.Context, p *registry.PaymentRequest, occasion string) {
	if p.CheckAt.IsZero() {
		p.CheckAt = ctx.Now().Add(requestCheckInterval)
	}
	if StandingOf(ctx.Read(), p).IsCovered() {
		checkSoon(ctx, p)
		return
	}
	ctx.Tx().PutPaymentRequest(p)
	tellCustomer(ctx, p, registry.NoticePayment, p.Reference, occasion+"/"+ctx.Now().UTC().Format(time.DateOnly))
}

// remindContact asks the registrant to pay for a name, if she can.
func remindContact(ctx *core.Context, name registry.DomainName) {
	d, item := payableItem(ctx.Read(), name)
	if d == nil {
		return
	}
	p := standingRequest(ctx, d)
	if p == nil {
		for _, earlier := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxRequestsOfName) {
			ctx.AddWork(len(earlier.Items))
			checkSoon(ctx, earlier) // what was paid on one that is over becomes credit
		}
		p, _ = requestFor(ctx, d, withOtherDueNames(ctx, d, item))
		p.EndsAt = time.Time{}
	}
	ctx.AddWork(reminderWork + len(p.Items))
	askToPay(ctx, p, "reminder")
}

// askWithPartPayments gives a request that was just asked for what has been paid on others for its
// names, if that is enough: now it is known which names it was for.
func askWithPartPayments(ctx *core.Context, p *registry.PaymentRequest) {
	var sharing []store.RequestList
	for _, item := range p.Items {
		sharing = append(sharing, store.RequestsFor(item.ROID))
	}
	if sources, isEnough := partPaymentsFor(ctx, p, sharing...); isEnough {
		cover(ctx, p, sources)
	}
	askToPay(ctx, p, "asked")
}
