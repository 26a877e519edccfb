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
	if hasMore := restorePaidInTime(ctx, p); hasMore {
		return false // the request stays due, and gets another turn
	}
	return checkRequest(ctx, p)
}

// checkRequest sells what is paid, closes what can no longer be bought, and tells the customer what
// became of a payment. It reports whether it has sold anything.
func checkRequest(ctx *core.Context, p *registry.PaymentRequest) (hasSold bool) {
	wasOpen := p.Has(registry.ItemOpen)
	isCovered := StandingOf(ctx.Read(), p).IsCovered()
	hasLapsed := !isCovered && !p.EndsAt.IsZero() && !p.EndsAt.After(ctx.Now())
	for n := range p.Items {
		item := &p.Items[n]
		if item.State != registry.ItemOpen {
			continue
		}
		switch {
		case hasLapsed || !isForSale(ctx.Read(), p, item):
			item.State = registry.ItemVoid
		case isCovered && !isSaleDelayed(ctx, p, item) && !givesWay(ctx, p, item):
			hasSold = sellFromRequest(ctx, p, item) || hasSold
		}
	}
	lacking := money.Of(p.SpendableMinor()).Neg()
	if lacking.IsPositive() && (hasSold || !IsOfFormerPerson(ctx.Read(), p)) {
		moveMoney(ctx, p, lacking, creditFor(ctx.Read(), p))
	}
	syncApplication(ctx, p, p.BalanceMinor() > 0)
	invoiceRequest(ctx, p)
	settleDebts(ctx, p)

	isOpen := p.Has(registry.ItemOpen)
	isPaid := p.HasNewPayment
	if wasOpen || isPaid {
		rememberRequest(ctx, p)
	}
	p.HasNewPayment = isPaid && isOpen && isCovered
	p.CheckAt = nextCheck(ctx, p, isCovered)
	if !p.CheckAt.After(ctx.Now()) {
		ctx.Tx().DeletePaymentRequest(p.Reference)
		return hasSold
	}
	ctx.Tx().PutPaymentRequest(p)

	switch {
	case isOpen && isPaid && !isCovered: // the payment was too small
		tellToPay(ctx, p, commandPlace(ctx))
	case p.BalanceMinor() < 0 && ctx.Now().Before(DebtDueAt(ctx.Read(), p)) && !IsOfFormerPerson(ctx.Read(), p):
		tellToPay(ctx, p, commandPlace(ctx))
	case !isOpen && p.SpendableMinor() > 0:
		isUsed := offerCredit(ctx, p)
		if !isUsed && (isPaid || wasOpen) {
			tellOfCredit(ctx, p)
			offerRestores(ctx, p)
		}
	}
	return hasSold
}

// nextCheck returns when a request needs another check. If that time is not in the future, the request can be deleted.
func nextCheck(ctx *core.Context, p *registry.PaymentRequest, isCovered bool) time.Time {
	isOpen := p.Has(registry.ItemOpen)
	switch {
	case isOpen && isCovered:
		return ctx.Now().Add(saleRetryInterval)
	case isOpen && !p.EndsAt.IsZero():
		return core.Earlier(p.EndsAt, ctx.Now().Add(requestCheckInterval))
	case isOpen, p.BalanceMinor() != 0, hasUnfinishedSale(p):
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

// givesWay reports whether an item is left to another request for the same name. The other request must have its own
// money, and either p needs credit or the other request sells the same years for less. A restore that needs credit
// also waits while a new payment may still order the restore without its fee.
func givesWay(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	needsCredit := !hasOwnMoney(p)
	isRestore := item.Operation == registry.OperationRestore
	if needsCredit && isRestore && slices.ContainsFunc(creditFor(ctx.Read(), p), hasNewPayment) {
		return true
	}
	for _, other := range ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxPastRequests) {
		if other.Reference == p.Reference || !hasOwnMoney(other) {
			continue
		}
		for _, i := range other.Items {
			if i.ROID != item.ROID || !isForSale(ctx.Read(), other, &i) {
				continue
			}
			isCheaper := i.Years == item.Years && money.Of(i.GrossMinor).Less(money.Of(item.GrossMinor))
			if needsCredit || isCheaper {
				return true
			}
		}
	}
	return false
}

// sellFromRequest sells an item, and has the next tick check the other requests for the same name. If the rules
// refuse the sale, it voids the item and returns false.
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
	d, _ := ctx.Tx().Domain(item.Name)
	if item.Operation == registry.OperationRestore && !d.ExpiresAt.After(ctx.Now()) {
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
	tellToPay(ctx, p, today(ctx, occasion))
}

// remindContact asks the registrant to pay for a name, if the name can be paid for.
func remindContact(ctx *core.Context, name registry.DomainName) {
	d, item := payableItem(ctx.Read(), name)
	if d == nil {
		return
	}
	p := standingRequest(ctx, d)
	if p == nil {
		for _, earlier := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxRequestsOfName) {
			ctx.AddWork(len(earlier.Items))
			checkSoon(ctx, earlier) // what was paid on a request that is over becomes credit
		}
		p, _ = requestFor(ctx, d, withOtherDueNames(ctx, d, item))
		p.EndsAt = time.Time{}
	}
	ctx.AddWork(reminderWork + len(p.Items))
	askToPay(ctx, p, "reminder")
}

// askWithPartPayments is askToPay for a request that was just ordered. The order shows which names the customer's
// part payments were for. So the request first takes the money from the other requests for its names, if that is enough.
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
