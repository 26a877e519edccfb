package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// tickSalesLimit bounds the items of payment requests that one tick looks at. A sale with its invoice is several
	// times the work of an expiry. A request is never divided, so the last one may go beyond the limit.
	tickSalesLimit = 50
	// saleRetryInterval is how often a paid item is tried that a freeze or a transfer holds up.
	saleRetryInterval = 10 * time.Minute
	// requestCheckInterval is how often an unpaid request is cleared of what can no longer be bought.
	requestCheckInterval = 30 * core.Day
)

// requestToCheck returns the first request whose time has come, nil if there is none.
func requestToCheck(tx *store.ReadTx) *registry.PaymentRequest {
	if first := tx.PaymentRequests(store.RequestsToCheck, 1); len(first) > 0 && !first[0].CheckAt.After(tx.Now()) {
		return first[0]
	}
	return nil
}

func hasRequestToCheck(tx *store.ReadTx) bool { return requestToCheck(tx) != nil }

// runSales acts on a batch of payment requests. If that changes names or leaves some for later, it ends
// the tick: nothing may expire before all payments are used, and a command makes one version of a name.
func runSales(ctx *core.Context) (endsTick bool) {
	var due []string
	ctx.Tx().EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		if p.CheckAt.After(ctx.Now()) {
			return false
		}
		due = append(due, p.Reference)
		return len(due) < ctx.Share(ctx.Bound(tickSalesLimit))
	})
	if len(due) == 0 {
		return false
	}
	hasSold := false
	for _, reference := range due {
		if ctx.HasWorked(ctx.Share(ctx.Bound(tickSalesLimit))) {
			break
		}
		p, _ := ctx.Tx().PaymentRequest(reference) // the one before may have taken its credit
		ctx.AddWork(len(p.Items))
		if restorePaidInTime(ctx, p) {
			continue // it stays due
		}
		hasSold = checkRequest(ctx, p) || hasSold
	}
	ctx.EndStep()
	return hasSold || hasRequestToCheck(ctx.Read())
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
		case isCovered && !isSaleDelayed(ctx, p, item):
			hasSold = sell(ctx, p, item) || hasSold
		}
	}
	if lacking := money.Of(p.SpendableMinor()).Neg(); lacking.IsPositive() && (hasSold || !IsOfFormerPerson(ctx.Read(), p)) {
		moveMoney(ctx, p, lacking, creditFor(ctx.Read(), p))
	}
	syncApplication(ctx, p)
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
			remindCustomer(ctx, d.Name)
		}
	}
}

// isSaleDelayed reports whether a paid item has to wait for something that ends without the customer.
func isSaleDelayed(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, _ := ctx.Tx().Registrar(p.Registrar) // isForSale has found it
	d, isRegistered := ctx.Tx().Domain(item.Name)
	return house.State != registry.RegistrarActive || ctx.Tx().IsFrozen(item.Name.Parent()) ||
		isRegistered && (d.Transfer.IsPending() || ctx.HasVersion(d.ROID) || givesWay(ctx, p, item))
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

// sell has the house registrar order an item at the price that was paid, under all rules for
// registrars. It reports whether they allowed it; if not, the item is void and nothing else has changed.
func sell(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	if p.Tax.Category == "" {
		p.Tax = retailTax(ctx.Read(), p.Registrar)
	}
	// The tax is rounded once for the whole invoice.
	unit, gross, net := ctx.Unit(p.Currency), money.Of(item.GrossMinor), money.Amount{}
	for _, sold := range p.Items {
		if sold.AwaitsInvoice() {
			gross, net = gross.Plus(money.Of(sold.GrossMinor)), net.Plus(money.Of(sold.NetMinor))
		}
	}
	net = gross.WithoutTax(p.Tax, unit).Minus(net)
	paid := &core.Paid{Reference: p.Reference, Years: item.Years, Net: net}
	if item.Operation == registry.OperationRestore {
		paid.Fee = net.Minus(money.Of(item.GrossMinor).Minus(money.Of(item.FeeMinor)).WithoutTax(p.Tax, unit)).AtLeastZero()
	}
	cause := ctx.Tx().Cause()
	ordered := cause
	ordered.Reason = p.Reference
	ctx.Tx().SetCause(ordered)
	err := ctx.Tx().Try(func() error { return orderItem(ctx, p, item, paid) })
	ctx.Tx().SetCause(cause)
	if err != nil {
		item.State, item.Refusal = registry.ItemVoid, registry.Code(core.Refusal(err).GetCode())
		return false
	}
	d, _ := ctx.Tx().Domain(item.Name)
	if item.State, item.NetMinor = registry.ItemDone, net.Minor(); core.IsUngranted(d) {
		item.State = registry.ItemInReview
	}
	for _, other := range ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName) {
		if other.Reference != p.Reference && other.CheckAt.After(ctx.Now()) {
			ctx.AddWork(len(other.Items))
			checkSoon(ctx, other)
		}
	}
	if item.Operation == registry.OperationRestore && !d.ExpiresAt.After(ctx.Now()) {
		remindCustomer(ctx, d.Name)
	}
	return true
}

func orderItem(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem, paid *core.Paid) error {
	if item.Operation == registry.OperationCreate {
		application, _ := ctx.Tx().PortalRequest(p.Application) // isForSale has found it
		contact, _, err := registerApplied(ctx, application, registry.Agent{}, paid)
		if err == nil {
			endPortalRequest(ctx, application, registry.RequestApproved, contact)
		}
		return err
	}
	house, _ := ctx.Tx().Registrar(p.Registrar)
	defer ctx.ActForHouse(house, registry.Agent{})()
	name, fee := string(item.Name), &fsmpb.Fee{AmountMinor: paid.Net.Minor()}
	if item.Operation == registry.OperationRenew {
		_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRenew{DomainRenew: &fsmpb.DomainRenew{
			Name: name, CurrentExpiryDate: item.ExpiresAt.Format(time.DateOnly), PeriodYears: item.Years, Fee: fee,
		}}}, paid)
		return err
	}
	deleted, _ := ctx.Tx().Domain(item.Name)
	if _, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreRequest{DomainRestoreRequest: &fsmpb.DomainRestoreRequest{Name: name, Fee: fee}}}, paid); err != nil {
		return err
	}
	// The registry reports to itself, so the reference says it all.
	_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreReport{DomainRestoreReport: &fsmpb.DomainRestoreReport{
		Name: name, PreData: name, PostData: name, Reason: p.Reference, Statements: []string{p.Reference, p.Reference},
		DeletedAtMs: core.Earlier(core.Later(deleted.UpdatedAt, deleted.CreatedAt), ctx.Now()).UnixMilli(), RestoredAtMs: ctx.Now().UnixMilli(),
	}}}, paid)
	return err
}

// syncApplication keeps an application and its request in step. An approved one gives the request
// its customer. One that was paid in vain waits for staff, so that the applicant's address is kept until the money is back.
func syncApplication(ctx *core.Context, p *registry.PaymentRequest) {
	application, found := ctx.Tx().PortalRequest(p.Application)
	if !found || application.Payment != p.Reference || p.Has(registry.ItemOpen) {
		return
	}
	switch state, hasMoney := application.State, p.BalanceMinor() > 0; {
	case state == registry.RequestApproved:
		if c, found := ctx.Tx().Contact(application.Contact); found && p.Customer == "" {
			p.Contact, p.Customer = c.ID, c.ROID
		}
	case hasMoney != (state == registry.RequestRefundDue):
		next := *application
		next.State, next.Holder, next.EndsAt = registry.RequestRefundDue, nil, time.Time{}
		if !hasMoney {
			next.State, next.EndsAt = registry.RequestLapsed, ctx.Tx().LeaderNow().Add(registry.RequestMemory)
		}
		ctx.Tx().PutPortalRequest(application, &next)
	case state == registry.RequestWaiting:
		endPortalRequest(ctx, application, registry.RequestLapsed, application.Contact)
	}
}

// endReviewOfSale records what became of a registration that a customer has paid for.
func endReviewOfSale(ctx *core.Context, d *registry.Domain, isGranted bool) {
	if !ctx.Has(registry.LevelDirectSales) || d.Pending.Need != registry.NeedCreate {
		return
	}
	row, found := ctx.Tx().LedgerRow(d.Pending.ReservedRow)
	if !found {
		return
	}
	p, found := ctx.Tx().PaymentRequest(row.Request)
	if !found {
		return
	}
	if at := slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool { return i.State == registry.ItemInReview }); at >= 0 {
		if p.Items[at].State = registry.ItemDone; !isGranted {
			p.Items[at].State, p.Items[at].NetMinor = registry.ItemVoid, 0
			p.RefundMinor = max(0, p.BalanceMinor())
		}
		checkSoon(ctx, p)
	}
}

// requireNothingPaidFor refuses while the freeze holds up a sale to a direct customer, which the deposit lacks.
func requireNothingPaidFor(ctx *core.Context, tld *registry.TLD) error {
	isInside := func(item registry.PaymentItem) bool { return item.Name.Parent() == tld.Name }
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsWithMoney, core.MaxAffected) {
		if s := StandingOf(ctx.Read(), p); s.IsCovered() && slices.ContainsFunc(s.Items, isInside) {
			return core.Refuse(registry.CodeAssociationForbids, "tld", string(tld.Name),
				"the payment request %s is paid and not carried out: end the freeze until it is, then write a new deposit", p.Reference)
		}
	}
	return nil
}
