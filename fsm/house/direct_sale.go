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
	// times the work of an expiry. A request is never divided, so the last request may exceed the limit.
	tickSalesLimit = 50
	// saleRetryInterval is how often the sale of a paid item is tried again while a freeze or a transfer holds it up.
	saleRetryInterval = 10 * time.Minute
	// lapseCheckDelay is how long the mail about a lower amount may take after a name is deleted.
	lapseCheckDelay = time.Hour
	// requestCheckInterval is how often an unpaid request is cleared of what can no longer be bought.
	requestCheckInterval = 30 * core.Day
)

// requestToCheck returns the first request whose check is due, or nil if there is none.
func requestToCheck(tx *store.ReadTx) *registry.PaymentRequest {
	if first := tx.PaymentRequests(store.RequestsToCheck, 1); len(first) > 0 && !first[0].CheckAt.After(tx.Now()) {
		return first[0]
	}
	return nil
}

func hasRequestToCheck(tx *store.ReadTx) bool { return requestToCheck(tx) != nil }

// runSales checks a batch of payment requests. It ends the tick if it has changed names, because a command makes
// only one version of a name. It also ends the tick if requests are left for later, because no name may expire
// before all payments are used.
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
		p, found := ctx.Tx().PaymentRequest(reference) // an earlier request of the batch may have changed it
		if !found {
			continue
		}
		switch {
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

// checkWithOthers writes a request, and has its account settled within lapseCheckDelay. Settling reads all requests
// of the account, so it is done once for names that lapse together.
func checkWithOthers(ctx *core.Context, p *registry.PaymentRequest) {
	p.CheckAt = core.Earlier(p.CheckAt, ctx.Now().Add(lapseCheckDelay))
	ctx.Tx().PutPaymentRequest(p)
}

// settle buys what the account of a request pays for, and then brings the account's requests up to date. If the
// work is too much for one tick, the request stays due. settle reports whether it has sold anything.
func settle(ctx *core.Context, reference string) (hasSold bool) {
	for !ctx.HasWorked(ctx.Share(ctx.Bound(tickSalesLimit))) {
		p, _ := ctx.Tx().PaymentRequest(reference)
		requests := requestsOfAccount(ctx.Read(), p)
		s := spendWithDates(ctx, requests)
		ctx.AddWork(len(s.lines))
		isReady := func(l *line) bool { return l.isBought && !isSaleDelayed(ctx, l.request, l.PaymentItem) }
		at := slices.IndexFunc(s.lines, isReady)
		if at < 0 && s.reviewChoices(ctx) {
			continue
		}
		if at < 0 {
			updateRequests(ctx, s, requests)
			break
		}
		// Each round sells the ready lines of one request, which then share an invoice.
		ofRequest := s.of[s.lines[at].request.Reference]
		ready := slices.DeleteFunc(ofRequest, func(l *line) bool { return !isReady(l) })
		if rival := earlierRival(ctx, ready); rival != nil {
			ready = []*line{rival}
		}
		hasSold = sellAll(ctx, ready[0].request, ready) || hasSold
	}
	return hasSold
}

// spendWithDates is like spend, but first lets timely money lower the prices of restores, and writes those requests.
func spendWithDates(ctx *core.Context, requests []*registry.PaymentRequest) *spending {
	tx := ctx.Read()
	s := spend(tx, requests)
	repriced := repricePaidAsAsked(tx, s)
	repriced = append(repriced, repriceTimely(tx, s)...)
	if len(repriced) > 0 {
		for _, l := range repriced {
			ctx.Tx().PutPaymentRequest(l.request)
		}
		s = spend(tx, requests)
	}
	if s.markExpired(ctx, requests) {
		return spend(tx, requests)
	}
	return s
}

// spendAtExpiry has the next tick renew an expired name if the holder's credit covers its request. The name may be nil.
func spendAtExpiry(ctx *core.Context, d *registry.Domain) {
	if d == nil || d.ExpiryGraceEndsAt.IsZero() || !ctx.Has(registry.LevelCreditAtExpiry) {
		return
	}
	tx := ctx.Read()
	p := standingRequest(ctx, d)
	if p == nil || !tx.MoneyOf(p).Credit.IsPositive() {
		return
	}
	if !spend(tx, []*registry.PaymentRequest{p}).standing(tx, p).IsCovered() { // other requests can only take money away
		return
	}
	s := spendingFor(tx, p)
	if (s.buysAnyOf(p) && ctx.Has(registry.LevelPaidIsBought)) || s.coversExpired(tx, p) {
		checkSoon(ctx, p)
	}
}

// sellAll buys lines of one request from its customer's account, and puts them on one invoice. A renewal
// or restore that the rules refuse stays open, and is tried again when its name changes.
func sellAll(ctx *core.Context, p *registry.PaymentRequest, lines []*line) (hasSold bool) {
	if !hasUnfinishedSale(p) {
		p.Tax = registry.Tax{} // so that sell takes today's tax
	}
	var spent money.Amount
	for _, l := range lines {
		if sell(ctx, p, l.PaymentItem) {
			spent = spent.Plus(l.price())
			hasSold = true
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

// isToBePaidBack reports whether a request's customer has money that they cannot spend: a refund, or the credit
// of a customer without any contact.
func isToBePaidBack(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	has := tx.MoneyOf(p)
	if has.Refund.IsPositive() {
		return true
	}
	return has.Credit.IsPositive() && len(tx.CustomerLinks(p.CustomerNumber, 1)) == 0
}

// isSaleDelayed reports whether a paid item has to wait for an obstacle that ends without the customer's help.
func isSaleDelayed(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, _ := ctx.Tx().Registrar(p.Registrar) // isForSale has found it
	d, isRegistered := ctx.Tx().Domain(item.Name)
	if house.State != registry.RegistrarActive || ctx.Tx().IsFrozen(item.Name.Parent()) {
		return true
	}
	isNameBusy := isRegistered && (d.Transfer.IsPending() || ctx.HasVersion(d.ROID))
	return isNameBusy || awaitsRivalsPayment(ctx.Read(), p, item)
}

// sell has the house registrar order an item at the price that was paid, under all rules for registrars. It
// reports whether the rules allowed the order. If they did not, the name is unchanged and the item records the refusal.
func sell(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	if p.Tax.Category == "" {
		p.Tax = retailTax(ctx.Read(), p.Registrar)
	}
	// The tax is rounded once for the whole invoice. So the item's net price is the net total of the invoice with
	// the item, less the net prices of the items that were sold before.
	unit := ctx.Unit(p.Currency)
	gross := money.Of(item.GrossMinor)
	var netBefore money.Amount
	for _, sold := range p.Items {
		if sold.AwaitsInvoice() {
			gross = gross.Plus(money.Of(sold.GrossMinor))
			netBefore = netBefore.Plus(money.Of(sold.NetMinor))
		}
	}
	net := gross.WithoutTax(p.Tax, unit).Minus(netBefore)
	paid := &core.Paid{Reference: p.Reference, Years: item.Years, Net: net}
	if item.Operation == registry.OperationRestore {
		netOfYears := money.Of(item.GrossMinor).Minus(money.Of(item.FeeMinor)).WithoutTax(p.Tax, unit)
		paid.Fee = net.Minus(netOfYears).AtLeastZero()
	}

	// The history gives the request's reference as the reason for the order.
	cause := ctx.Tx().Cause()
	ordered := cause
	ordered.Reason = p.Reference
	ctx.Tx().SetCause(ordered)
	err := ctx.Tx().Try(func() error { return orderItem(ctx, p, item, paid) })
	ctx.Tx().SetCause(cause)
	if err != nil {
		item.Refusal = registry.Code(core.Refusal(err).GetCode())
		isRestore := item.Operation == registry.OperationRestore && ctx.Has(registry.LevelPaidNameReturns)
		isRenewal := item.Operation == registry.OperationRenew && ctx.Has(registry.LevelPaidIsBought)
		if isRestore || isRenewal {
			item.RefusedAt = cmp.Or(item.RefusedAt, ctx.Now())
			item.Want = registry.WantPaid // the item keeps its money, even if that was spare credit
		}
		return false
	}
	d, _ := ctx.Tx().Domain(item.Name)
	item.NetMinor = net.Minor()
	item.State = registry.ItemDone
	if core.IsUngranted(d) {
		item.State = registry.ItemInReview
	}
	beginTerm(ctx, item)
	return true
}

// beginTerm records the start of the term of a registration that has just been granted, since the invoice may be
// issued on a later day.
func beginTerm(ctx *core.Context, item *registry.PaymentItem) {
	if item.Operation == registry.OperationCreate && item.State == registry.ItemDone && ctx.Has(registry.LevelRegistrationTerm) {
		item.ExpiresAt = ctx.Now()
	}
}

// orderItem has the house registrar register, renew or restore the name of an item.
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
	switch item.Operation {
	case registry.OperationCreate:
		_, err := register(ctx, registration{name: item.Name, holder: p.Contact, years: item.Years, paid: paid})
		return err
	case registry.OperationRenew:
		return orderRenewal(ctx, item, paid)
	default:
		return orderRestore(ctx, p, item, paid)
	}
}

// orderRenewal has the acting registrar renew the name of an item.
func orderRenewal(ctx *core.Context, item *registry.PaymentItem, paid *core.Paid) error {
	renew := &fsmpb.DomainRenew{
		Name:              string(item.Name),
		CurrentExpiryDate: item.ExpiresAt.Format(time.DateOnly),
		PeriodYears:       item.Years,
		Fee:               &fsmpb.Fee{AmountMinor: paid.Net.Minor()},
	}
	_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRenew{DomainRenew: renew}}, paid)
	return err
}

// orderRestore has the acting registrar request the restore of an item's name, and send the report at once.
func orderRestore(ctx *core.Context, p *registry.PaymentRequest, item *registry.PaymentItem, paid *core.Paid) error {
	deleted, _ := ctx.Tx().Domain(item.Name)
	if status := RenewalBar(deleted); status != "" && item.Years > 0 && ctx.Has(registry.LevelPaidNameReturns) {
		return errBarred(deleted, status)
	}
	name := string(item.Name)
	request := &fsmpb.DomainRestoreRequest{Name: name, Fee: &fsmpb.Fee{AmountMinor: paid.Net.Minor()}}
	_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreRequest{DomainRestoreRequest: request}}, paid)
	if err != nil {
		return err
	}
	// The registry reports to itself, so the name and the reference are all that the report needs to say.
	deletedAt := core.Earlier(core.Later(deleted.UpdatedAt, deleted.CreatedAt), ctx.Now())
	report := &fsmpb.DomainRestoreReport{
		Name:         name,
		PreData:      name,
		PostData:     name,
		Reason:       p.Reference,
		Statements:   []string{p.Reference, p.Reference},
		DeletedAtMs:  deletedAt.UnixMilli(),
		RestoredAtMs: ctx.Now().UnixMilli(),
	}
	_, err = ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreReport{DomainRestoreReport: report}}, paid)
	return err
}

// syncApplication keeps an application in step with its payment request, once the request has no open item. An
// approved application gives the request its contact. An application that was paid in vain waits for staff, so
// that the applicant's address is kept until the money is paid back.
func syncApplication(ctx *core.Context, p *registry.PaymentRequest, hasMoney bool) {
	application, found := ctx.Tx().PortalRequest(p.Application)
	if !found || application.Payment != p.Reference || p.Has(registry.ItemOpen) {
		return
	}
	awaitsRefund := application.State == registry.RequestRefundDue
	switch {
	case application.State == registry.RequestApproved:
		if c, found := ctx.Tx().Contact(application.Contact); found && p.Customer == "" {
			p.Contact = c.ID
			p.Customer = c.ROID
		}
	case hasMoney && !awaitsRefund:
		next := *application
		next.State = registry.RequestRefundDue
		next.Holder = nil
		next.EndsAt = time.Time{}
		ctx.Tx().PutPortalRequest(application, &next)
	case !hasMoney && awaitsRefund:
		next := *application
		next.State = registry.RequestLapsed
		next.Holder = nil
		next.EndsAt = ctx.Tx().LeaderNow().Add(registry.RequestMemory)
		ctx.Tx().PutPortalRequest(application, &next)
	case application.State == registry.RequestWaiting:
		endPortalRequest(ctx, application, registry.RequestLapsed, application.Contact)
	}
}

// endReviewOfSale records the result of the review of a registration that a customer has paid for. The price of a
// refused registration is set aside to be paid back.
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
	at := slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool {
		return i.State == registry.ItemInReview && i.Name == d.Name
	})
	if at < 0 {
		return
	}
	item := &p.Items[at]
	if isGranted {
		item.State = registry.ItemDone
	} else {
		item.State = registry.ItemVoid
		item.NetMinor = 0
		if p.CustomerNumber == 0 {
			p.RefundMinor = max(0, p.BalanceMinor())
		} else {
			addRefund(ctx, p, money.Of(item.GrossMinor))
		}
	}
	beginTerm(ctx, item)
	checkSoon(ctx, p)
}

// requireNothingPaidFor refuses to remove a TLD while its freeze holds up a sale that a direct customer has paid
// for, because the TLD's last deposit lacks that sale.
func requireNothingPaidFor(ctx *core.Context, tld *registry.TLD) error {
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsWithMoney, core.MaxAffected) {
		if paid := paidRequestIn(ctx.Read(), tld, p); paid != nil {
			return core.Refuse(registry.CodeAssociationForbids, "tld", string(tld.Name),
				"the payment request %s is paid and not carried out: end the freeze until it is, then write a new deposit",
				paid.Reference)
		}
	}
	return nil
}

// paidRequestIn returns the first request for which the money behind p buys a name of the TLD, or nil.
func paidRequestIn(tx *store.ReadTx, tld *registry.TLD, p *registry.PaymentRequest) *registry.PaymentRequest {
	isInside := func(item registry.PaymentItem) bool { return item.Name.Parent() == tld.Name }
	if p.CustomerNumber == 0 {
		if standing := StandingOf(tx, p); standing.IsCovered() && slices.ContainsFunc(standing.Items, isInside) {
			return p
		}
		return nil
	}
	for _, l := range spendingFor(tx, p).lines {
		if l.isBought && isInside(*l.PaymentItem) {
			return l.request
		}
	}
	return nil
}
