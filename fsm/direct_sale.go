package fsm

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// tickSalesLimit bounds the items of payment requests that one tick looks at. A sale with its invoice is several
	// times the work of an expiry. A request is never divided, so the last one may go beyond the limit.
	tickSalesLimit = 50
	// saleRetryInterval is how often a paid item is tried that a freeze or a transfer holds up.
	saleRetryInterval = 10 * time.Minute
	// requestCheckInterval is how often an unpaid request is cleared of what can no longer be bought.
	requestCheckInterval = 30 * day
)

// paidSale is the item of a payment request that the house registrar is ordering.
type paidSale struct {
	reference string
	years     uint32
	// netMinor is the whole price without tax, and feeMinor the part of it for a restore itself.
	netMinor, feeMinor int64
}

// price is policy.Price, unless a direct customer has paid another price for the sale.
func (r *applier) price(tld *registry.TLD, sale policy.Sale) policy.Quote {
	quote := policy.Price(r.tx, tld, sale)
	switch {
	case r.sale == nil:
	case sale.Operation == registry.OperationRestore:
		quote.Minor = r.sale.feeMinor
	default:
		quote.Minor = registry.Sum(r.sale.netMinor, -r.sale.feeMinor)
	}
	return quote
}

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
func (t *ticking) runSales() {
	var due []string
	t.tx.EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		if p.CheckAt.After(t.now) {
			return false
		}
		due = append(due, p.Reference)
		return len(due) < t.share(t.bound(tickSalesLimit))
	})
	if len(due) == 0 {
		return
	}
	hasSold := false
	for _, reference := range due {
		if t.extraWork >= t.share(t.bound(tickSalesLimit)) {
			break
		}
		p, _ := t.tx.PaymentRequest(reference) // the one before may have taken its credit
		t.extraWork += len(p.Items)
		if t.restorePaidInTime(p) {
			continue // it stays due
		}
		hasSold = t.checkRequest(p) || hasSold
	}
	t.extraWork, t.hasRequestToCheck = 0, false
	if hasSold || hasRequestToCheck(&t.tx.ReadTx) {
		t.isOver, t.more = true, true
	}
}

// checkRequest sells what is paid, closes what can no longer be bought, and tells the customer what
// became of a payment. It reports whether it has sold anything.
func (r *applier) checkRequest(p *registry.PaymentRequest) (hasSold bool) {
	wasOpen, isCovered := p.Has(registry.ItemOpen), StandingOf(&r.tx.ReadTx, p).IsCovered()
	hasLapsed := !isCovered && !p.EndsAt.IsZero() && !p.EndsAt.After(r.now)
	for n := range p.Items {
		switch item := &p.Items[n]; {
		case item.State != registry.ItemOpen:
		case hasLapsed || !isForSale(&r.tx.ReadTx, p, item):
			item.State = registry.ItemVoid
		case isCovered && !r.isSaleHeldUp(p, item):
			hasSold = r.sell(p, item) || hasSold
		}
	}
	if lacking := -p.SpendableMinor(); lacking > 0 && (hasSold || !IsOfFormerPerson(&r.tx.ReadTx, p)) {
		r.moveMoney(p, lacking, creditFor(&r.tx.ReadTx, p))
	}
	r.followApplication(p)
	r.invoiceRequest(p)
	r.settleDebts(p)
	isOpen, isPaid := p.Has(registry.ItemOpen), p.HasNewPayment
	if wasOpen || isPaid {
		p.KeepUntil = later(p.KeepUntil, r.now.AddDate(requestMemoryYears, 0, 0))
	}
	p.HasNewPayment = isPaid && isOpen && isCovered
	if p.CheckAt = r.nextCheck(p, isCovered); !p.CheckAt.After(r.now) {
		r.tx.DeletePaymentRequest(p.Reference)
		return hasSold
	}
	r.tx.PutPaymentRequest(p)
	switch {
	case isOpen && isPaid && !isCovered:
		r.tellCustomer(p, registry.NoticePayment, p.Reference, r.commandPlace())
	case p.BalanceMinor() < 0 && r.now.Before(DebtDueAt(&r.tx.ReadTx, p)) && !IsOfFormerPerson(&r.tx.ReadTx, p):
		r.tellCustomer(p, registry.NoticePayment, p.Reference, r.commandPlace())
	case !isOpen && p.SpendableMinor() > 0 && !r.offerCredit(p) && (isPaid || wasOpen):
		r.tellCustomer(p, registry.NoticeCredit, p.Reference, r.commandPlace())
		r.offerRestores(p)
	}
	return hasSold
}

// nextCheck returns when a request needs another look. One for which that is not in the future is done with.
func (r *applier) nextCheck(p *registry.PaymentRequest, isCovered bool) time.Time {
	switch isOpen := p.Has(registry.ItemOpen); {
	case isOpen && isCovered:
		return r.now.Add(saleRetryInterval)
	case isOpen && !p.EndsAt.IsZero():
		return earlier(p.EndsAt, r.now.Add(requestCheckInterval))
	case isOpen, p.BalanceMinor() != 0, p.Has(registry.ItemInReview), p.AwaitsInvoice():
		return r.now.Add(requestCheckInterval)
	default:
		return p.KeepUntil
	}
}

// offerRestores tells a customer who has paid too late what the deleted names cost now.
func (r *applier) offerRestores(p *registry.PaymentRequest) {
	for _, item := range p.Items {
		d, found := r.tx.Domain(item.Name)
		isDeleted := found && item.Refusal == 0 && d.ROID == item.ROID && d.Phase == registry.PhaseRedemption
		if isDeleted && !slices.ContainsFunc(RequestsOfName(&r.tx.ReadTx, d), hasOwnMoney) {
			r.remindCustomer(d.Name)
		}
	}
}

// isSaleHeldUp reports whether a paid item has to wait for something that ends without the customer.
func (r *applier) isSaleHeldUp(p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, _ := r.tx.Registrar(p.Registrar) // isForSale has found it
	d, isRegistered := r.tx.Domain(item.Name)
	return house.State != registry.RegistrarActive || r.tx.IsFrozen(item.Name.Parent()) ||
		isRegistered && (d.Transfer.IsPending() || r.hasVersion(d.ROID) || r.givesWay(p, item))
}

// givesWay reports whether an item is left to another request for its name: one that has its own money while p
// needs credit, or that has it for the same at a lower price. A restore also leaves a new payment the time to order that.
func (r *applier) givesWay(p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	needsCredit := !hasOwnMoney(p)
	isNew := func(source *registry.PaymentRequest) bool { return source.HasNewPayment }
	if needsCredit && item.Operation == registry.OperationRestore && slices.ContainsFunc(creditFor(&r.tx.ReadTx, p), isNew) {
		return true
	}
	return slices.ContainsFunc(r.tx.PaymentRequests(store.RequestsFor(item.ROID), maxPastRequests), func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && hasOwnMoney(other) && slices.ContainsFunc(other.Items, func(i registry.PaymentItem) bool {
			return i.ROID == item.ROID && isForSale(&r.tx.ReadTx, other, &i) && (needsCredit || i.Years == item.Years && registry.IsLess(i.GrossMinor, item.GrossMinor))
		})
	})
}

// sell has the house registrar order an item at the price that was paid, under all rules for
// registrars. It reports whether they allowed it; if not, the item is void and nothing else has changed.
func (r *applier) sell(p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	if p.Tax.Category == "" {
		p.Tax = retailTax(&r.tx.ReadTx, p.Registrar)
	}
	// The tax is rounded once for the whole invoice.
	unit, gross, net := r.unit(p.Currency), item.GrossMinor, int64(0)
	for _, sold := range p.Items {
		if sold.AwaitsInvoice() {
			gross, net = registry.Sum(gross, sold.GrossMinor), registry.Sum(net, sold.NetMinor)
		}
	}
	net = registry.Sum(p.Tax.NetOf(gross, unit), -net)
	r.sale = &paidSale{reference: p.Reference, years: item.Years, netMinor: net}
	if item.Operation == registry.OperationRestore {
		r.sale.feeMinor = max(0, registry.Sum(net, -p.Tax.NetOf(registry.Sum(item.GrossMinor, -item.FeeMinor), unit)))
	}
	cause := r.tx.Cause()
	ordered := cause
	ordered.Reason = p.Reference
	r.tx.SetCause(ordered)
	err := r.tx.Try(func() error { return r.orderItem(p, item) })
	r.tx.SetCause(cause)
	if r.sale = nil; err != nil {
		item.State, item.Refusal = registry.ItemVoid, registry.Code(refusal(err).GetCode())
		return false
	}
	d, _ := r.tx.Domain(item.Name)
	if item.State, item.NetMinor = registry.ItemDone, net; isUngranted(d) {
		item.State = registry.ItemInReview
	}
	for _, other := range r.tx.PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName) {
		if other.Reference != p.Reference && other.CheckAt.After(r.now) {
			r.extraWork += len(other.Items)
			r.checkSoon(other)
		}
	}
	if item.Operation == registry.OperationRestore && !d.ExpiresAt.After(r.now) {
		r.remindCustomer(d.Name)
	}
	return true
}

func (r *applier) orderItem(p *registry.PaymentRequest, item *registry.PaymentItem) error {
	if item.Operation == registry.OperationCreate {
		application, _ := r.tx.PortalRequest(p.Application) // isForSale has found it
		contact, _, err := r.registerApplied(application, registry.Agent{})
		if err == nil {
			r.endPortalRequest(application, registry.RequestApproved, contact)
		}
		return err
	}
	house, _ := r.tx.Registrar(p.Registrar)
	defer r.actForHouse(house, registry.Agent{})()
	name, fee := string(item.Name), &fsmpb.Fee{AmountMinor: r.sale.netMinor}
	if item.Operation == registry.OperationRenew {
		_, err := r.order(&fsmpb.Command{Body: &fsmpb.Command_DomainRenew{DomainRenew: &fsmpb.DomainRenew{
			Name: name, CurrentExpiryDate: item.ExpiresAt.Format(time.DateOnly), PeriodYears: item.Years, Fee: fee,
		}}})
		return err
	}
	deleted, _ := r.tx.Domain(item.Name)
	if _, err := r.order(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreRequest{DomainRestoreRequest: &fsmpb.DomainRestoreRequest{Name: name, Fee: fee}}}); err != nil {
		return err
	}
	// The registry reports to itself, so the reference says it all.
	_, err := r.order(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreReport{DomainRestoreReport: &fsmpb.DomainRestoreReport{
		Name: name, PreData: name, PostData: name, Reason: p.Reference, Statements: []string{p.Reference, p.Reference},
		DeletedAtMs: earlier(later(deleted.UpdatedAt, deleted.CreatedAt), r.now).UnixMilli(), RestoredAtMs: r.now.UnixMilli(),
	}}})
	return err
}

// followApplication keeps an application and its request in step. An approved one gives the request
// its customer. One that was paid in vain waits for staff, so that the applicant's address is kept until the money is back.
func (r *applier) followApplication(p *registry.PaymentRequest) {
	application, found := r.tx.PortalRequest(p.Application)
	if !found || application.Payment != p.Reference || p.Has(registry.ItemOpen) {
		return
	}
	switch state, hasMoney := application.State, p.BalanceMinor() > 0; {
	case state == registry.RequestApproved:
		if c, found := r.tx.Contact(application.Contact); found && p.Customer == "" {
			p.Contact, p.Customer = c.ID, c.ROID
		}
	case hasMoney != (state == registry.RequestRefundDue):
		next := *application
		next.State, next.Holder, next.EndsAt = registry.RequestRefundDue, nil, time.Time{}
		if !hasMoney {
			next.State, next.EndsAt = registry.RequestLapsed, r.tx.LeaderNow().Add(registry.RequestMemory)
		}
		r.tx.PutPortalRequest(application, &next)
	case state == registry.RequestWaiting:
		r.endPortalRequest(application, registry.RequestLapsed, application.Contact)
	}
}

// endReviewOfSale records what became of a registration that a customer has paid for.
func (r *applier) endReviewOfSale(d *registry.Domain, isGranted bool) {
	if !r.has(registry.LevelDirectSales) || d.Pending.Need != registry.NeedCreate {
		return
	}
	row, found := r.tx.LedgerRow(d.Pending.ReservedRow)
	if !found {
		return
	}
	p, found := r.tx.PaymentRequest(row.Request)
	if !found {
		return
	}
	if at := slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool { return i.State == registry.ItemInReview }); at >= 0 {
		if p.Items[at].State = registry.ItemDone; !isGranted {
			p.Items[at].State, p.Items[at].NetMinor = registry.ItemVoid, 0
			p.RefundMinor = max(0, p.BalanceMinor())
		}
		r.checkSoon(p)
	}
}
