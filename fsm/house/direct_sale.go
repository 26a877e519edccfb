package house

import (
	"cmp"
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
		switch p, found := ctx.Tx().PaymentRequest(reference); { // the one before may have changed it
		case !found:
		case p.CustomerNumber == 0:
			hasSold = checkWithOwnMoney(ctx, p) || hasSold
		case !p.CheckAt.After(ctx.Now()):
			hasSold = settle(ctx, reference) || hasSold
		}
	}
	ctx.EndStep()
	return hasSold || hasRequestToCheck(ctx.Read())
}

// checkSoon writes a request, and has the next tick settle its account before anything else falls due.
func checkSoon(ctx *core.Context, p *registry.PaymentRequest) {
	p.CheckAt = ctx.Now()
	ctx.StopClock()
	ctx.Tx().PutPaymentRequest(p)
}

// settle buys what the account of a request pays for, and then brings its requests up to date. If
// that is too much for one tick, the request stays due. It reports whether it has sold anything.
func settle(ctx *core.Context, reference string) (hasSold bool) {
	for !ctx.HasWorked(ctx.Share(ctx.Bound(tickSalesLimit))) {
		p, _ := ctx.Tx().PaymentRequest(reference)
		requests := requestsOfAccount(ctx.Read(), p)
		s := spendWithDates(ctx, requests)
		ctx.AddWork(len(s.lines))
		isReady := func(l *line) bool { return l.isBought && !isSaleDelayed(ctx, l.request, l.PaymentItem) }
		at := slices.IndexFunc(s.lines, isReady)
		if at < 0 {
			updateRequests(ctx, s, requests)
			break
		}
		ready := slices.DeleteFunc(s.of[s.lines[at].request.Reference], func(l *line) bool { return !isReady(l) })
		if rival := earlierRival(ctx, ready); rival != nil {
			ready = []*line{rival}
		}
		hasSold = sellAll(ctx, ready[0].request, ready) || hasSold
	}
	return hasSold
}

// spendWithDates is spend once the dates have had their effect on the requests: the bank's day on the
// price of a deleted name, and its expiry on a name that credit covers.
func spendWithDates(ctx *core.Context, requests []*registry.PaymentRequest) *spending {
	tx := ctx.Read()
	s := spend(tx, requests)
	if repriced := repriceTimely(tx, s); len(repriced) > 0 {
		for _, l := range repriced {
			ctx.Tx().PutPaymentRequest(l.request)
		}
		s = spend(tx, requests)
	}
	hasMarked := false
	for _, p := range requests {
		if s.coversExpired(tx, p) {
			for _, l := range s.of[p.Reference] {
				l.Want = registry.WantPaid
			}
			ctx.Tx().PutPaymentRequest(p)
			hasMarked = true
		}
	}
	if hasMarked {
		return spend(tx, requests)
	}
	return s
}

// coversExpired reports whether credit covers a whole request, of which a name has expired and is not yet bought.
func (s *spending) coversExpired(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	hasExpired := func(l *line) bool {
		return l.Operation == registry.OperationRenew && !l.ExpiresAt.After(tx.Now()) && !l.isBought && l.Refusal == 0
	}
	return tx.FeatureLevel() >= registry.LevelCreditAtExpiry &&
		slices.ContainsFunc(s.of[p.Reference], hasExpired) && s.standing(tx, p).IsCovered()
}

// spendAtExpiry has the next tick renew an expired name whose holder is asked for nothing.
func spendAtExpiry(ctx *core.Context, d *registry.Domain) {
	if d == nil || d.ExpiryGraceEndsAt.IsZero() || !ctx.Has(registry.LevelCreditAtExpiry) {
		return
	}
	tx := ctx.Read()
	p := standingRequest(ctx, d)
	if p != nil && tx.MoneyOf(p).Credit.IsPositive() && spendingFor(tx, p).coversExpired(tx, p) {
		checkSoon(ctx, p)
	}
}

// restoreIfPaid has the next tick restore a name whose money is older than its request, or than
// registry.LevelPaidNameReturns.
func restoreIfPaid(ctx *core.Context, d *registry.Domain) {
	if d == nil || d.Phase != registry.PhaseRedemption || !ctx.Has(registry.LevelPaidNameReturns) {
		return
	}
	tx := ctx.Read()
	p := standingRequest(ctx, d)
	if p == nil || !tx.MoneyOf(p).Credit.IsPositive() {
		return
	}
	s := spendingFor(tx, p)
	isBought := slices.ContainsFunc(s.of[p.Reference], func(l *line) bool { return l.isBought })
	if isBought || len(repriceTimely(tx, s)) > 0 {
		stored, _ := tx.PaymentRequest(p.Reference) // repriceTimely has changed p
		checkSoon(ctx, stored)
	}
}

// sellAll buys lines of one request from its customer's account, and puts them on one invoice. A renewal
// or restore that the rules refuse stays open, and is tried again when its name changes.
func sellAll(ctx *core.Context, p *registry.PaymentRequest, lines []*line) (hasSold bool) {
	if !p.AwaitsInvoice() && !p.Has(registry.ItemInReview) {
		p.Tax = registry.Tax{}
	}
	var spent money.Amount
	for _, l := range lines {
		if sell(ctx, p, l.PaymentItem) {
			spent, hasSold = spent.Plus(l.price()), true
		} else if l.Operation == registry.OperationCreate {
			l.State = registry.ItemVoid
		}
	}
	post(ctx, p, store.LedgerCustomerSale, store.CreditAccount, spent.Neg())
	syncApplication(ctx, p, isToBePaidBack(ctx.Read(), p))
	invoiceRequest(ctx, p)
	checkSoon(ctx, p)
	return hasSold
}

// isToBePaidBack reports whether a request's customer has money that she cannot spend.
func isToBePaidBack(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	has := tx.MoneyOf(p)
	return has.Refund.IsPositive() || has.Credit.IsPositive() && len(tx.CustomerLinks(p.CustomerNumber, 1)) == 0
}

// isSaleDelayed reports whether a paid item has to wait for something that ends without the customer.
func isSaleDelayed(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, _ := ctx.Tx().Registrar(p.Registrar) // isForSale has found it
	d, isRegistered := ctx.Tx().Domain(item.Name)
	return house.State != registry.RegistrarActive || ctx.Tx().IsFrozen(item.Name.Parent()) ||
		isRegistered && (d.Transfer.IsPending() || ctx.HasVersion(d.ROID)) || awaitsRivalsPayment(ctx.Read(), p, item)
}

// sell has the house registrar order an item at the price that was paid, under all rules for
// registrars. It reports whether they allowed it; if not, nothing has changed but its Refusal.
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
		item.Refusal = registry.Code(core.Refusal(err).GetCode())
		if item.Operation == registry.OperationRestore && ctx.Has(registry.LevelPaidNameReturns) {
			item.RefusedAt = cmp.Or(item.RefusedAt, ctx.Now())
			item.Want = registry.WantPaid // also if spare money has paid it
		}
		return false
	}
	d, _ := ctx.Tx().Domain(item.Name)
	if item.State, item.NetMinor = registry.ItemDone, net.Minor(); core.IsUngranted(d) {
		item.State = registry.ItemInReview
	}
	beginTerm(ctx, item)
	return true
}

// beginTerm gives a registration that has just been granted the start of its term. Its invoice may be issued later.
func beginTerm(ctx *core.Context, item *registry.PaymentItem) {
	if item.Operation == registry.OperationCreate && item.State == registry.ItemDone && ctx.Has(registry.LevelRegistrationTerm) {
		item.ExpiresAt = ctx.Now()
	}
}

func orderItem(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem, paid *core.Paid) error {
	if p.Application != "" {
		application, _ := ctx.Tx().PortalRequest(p.Application) // isForSale has found it
		contact, _, err := registerApplied(ctx, application, registry.Agent{}, paid)
		if err == nil {
			endPortalRequest(ctx, application, registry.RequestApproved, contact)
		}
		return err
	}
	house, _ := ctx.Tx().Registrar(p.Registrar)
	defer ctx.ActForHouse(house, registry.Agent{})()
	if item.Operation == registry.OperationCreate {
		_, err := registerFor(ctx, p.Contact, item.Name, item.Years, "", paid)
		return err
	}
	name, fee := string(item.Name), &fsmpb.Fee{AmountMinor: paid.Net.Minor()}
	if item.Operation == registry.OperationRenew {
		_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRenew{DomainRenew: &fsmpb.DomainRenew{
			Name: name, CurrentExpiryDate: item.ExpiresAt.Format(time.DateOnly), PeriodYears: item.Years, Fee: fee,
		}}}, paid)
		return err
	}
	deleted, _ := ctx.Tx().Domain(item.Name)
	if status := RenewalBar(deleted); status != "" && item.Years > 0 && ctx.Has(registry.LevelPaidNameReturns) {
		return errBarred(deleted, status)
	}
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
// its contact. One that was paid in vain waits for staff, so that the applicant's address is kept until the money is back.
func syncApplication(ctx *core.Context, p *registry.PaymentRequest, hasMoney bool) {
	application, found := ctx.Tx().PortalRequest(p.Application)
	if !found || application.Payment != p.Reference || p.Has(registry.ItemOpen) {
		return
	}
	switch state := application.State; {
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
	if at := slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool { return i.State == registry.ItemInReview && i.Name == d.Name }); at >= 0 {
		if p.Items[at].State = registry.ItemDone; !isGranted {
			p.Items[at].State, p.Items[at].NetMinor = registry.ItemVoid, 0
			if p.CustomerNumber == 0 {
				p.RefundMinor = max(0, p.BalanceMinor())
			} else {
				addRefund(ctx, p, money.Of(p.Items[at].GrossMinor))
			}
		}
		beginTerm(ctx, &p.Items[at])
		checkSoon(ctx, p)
	}
}

// requireNothingPaidFor refuses while the freeze holds up a sale to a direct customer, which the deposit lacks.
func requireNothingPaidFor(ctx *core.Context, tld *registry.TLD) error {
	isInside := func(item registry.PaymentItem) bool { return item.Name.Parent() == tld.Name }
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsWithMoney, core.MaxAffected) {
		var paid []*line
		if p.CustomerNumber != 0 {
			paid = slices.DeleteFunc(spendingFor(ctx.Read(), p).lines, func(l *line) bool { return !l.isBought || !isInside(*l.PaymentItem) })
		} else if s := StandingOf(ctx.Read(), p); s.IsCovered() && slices.ContainsFunc(s.Items, isInside) {
			paid = []*line{{request: p}}
		}
		if len(paid) > 0 {
			return core.Refuse(registry.CodeAssociationForbids, "tld", string(tld.Name),
				"the payment request %s is paid and not carried out: end the freeze until it is, then write a new deposit", paid[0].request.Reference)
		}
	}
	return nil
}
