package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxOpenRequestsRead bounds the open requests of a customer whose names one payment is tried on, which takes some
// tens of milliseconds. paidRequest restores the names of any further requests at the end of their redemption period.
const maxOpenRequestsRead = 1000

// timelyRestore gathers the names that were deleted while their money was at the bank already.
type timelyRestore struct {
	ctx *core.Context
	// paid is the request with the new payment. It is the first of the sources, whose money pays for the items.
	paid    *registry.PaymentRequest
	sources []*registry.PaymentRequest
	items   []registry.PaymentItem
	// used is the part of the sources' money that no further name can have.
	used money.Amount
	// hasMore is set if the money is enough for a name for which there is no room among the items.
	hasMore bool
}

// restorePaidInTime orders the restore of the names that a new payment on p would have kept if it had been booked
// at once. Each restore costs what the renewal did, and the names of p come first. The function reports whether
// there are more such names than fit into one request, so that p needs another turn.
//
// For example, two names with renewals of 12.10 each are deleted on 30 January 2027, and staff book 24.20 on
// 2 February. If the bank had the payment on 30 January, both names return. If it had the payment a day later, neither does.
func restorePaidInTime(ctx *core.Context, p *registry.PaymentRequest) (hasMore bool) {
	if !p.HasNewPayment {
		return false
	}
	standing := StandingOf(ctx.Read(), p)
	if len(standing.Items) == len(p.Items) && standing.Price == money.Of(p.SpendableMinor()) {
		return false // the money pays for exactly what was asked
	}
	// Another request with a new payment gets its own turn, and so is no source.
	others := slices.DeleteFunc(unspentFor(ctx, p, store.PartPaidOf(p.Customer)), hasNewPayment)
	t := &timelyRestore{ctx: ctx, paid: p, sources: append([]*registry.PaymentRequest{p}, others...)}
	// The money that was meant for the names of p stays with them, even if p had more years than a restore brings.
	var meant money.Amount
	for _, asked := range p.Items {
		if t.add(&asked) {
			meant = meant.Plus(money.Of(asked.GrossMinor)).Minus(money.Of(asked.FeeMinor))
		}
	}
	t.used = money.Max(t.used, meant)
	for _, item := range standing.Items {
		if standing.IsCovered() && !t.hasName(item.ROID) {
			t.used = t.used.Plus(money.Of(item.GrossMinor))
		}
	}
	t.addOtherNames()
	if len(t.items) == 0 {
		return false
	}
	first, _ := ctx.Tx().Domain(t.items[0].Name) // add has found it
	restore, _ := requestFor(ctx, first, t.items)
	if restore.Reference == p.Reference { // a restore costs nothing in this TLD
		restore = p
	}
	before := money.Of(p.SpendableMinor())
	sources := slices.DeleteFunc(t.sources, hasReference(restore.Reference))
	cover(ctx, restore, sources)
	checkSoon(ctx, restore)
	// Another turn follows only if this turn has used money of p, so the turns end even if all sales are refused.
	return t.hasMore && money.Of(p.SpendableMinor()).Less(before)
}

// addOtherNames tries the names whose restore the customer is asked to pay, in the order of their expiry.
func (t *timelyRestore) addOtherNames() {
	if hasFormerMoney(t.ctx.Read(), t.paid) {
		return
	}
	read := 0
	unspent := spendableOf(t.sources)
	hasRoom := func() bool { return !t.hasMore && t.used.Less(unspent) }
	t.ctx.Tx().EachPaymentRequest(store.OpenRequestsOf(t.paid.Customer), func(open *registry.PaymentRequest) bool {
		for _, asked := range open.Items {
			if asked.Operation == registry.OperationRestore && hasRoom() {
				t.add(&asked)
			}
		}
		read++
		return hasRoom() && read < maxOpenRequestsRead
	})
}

// add gathers the name of an item if expiry has deleted the name and enough money had come in time. It reports
// whether it has gathered the name.
func (t *timelyRestore) add(asked *registry.PaymentItem) bool {
	tx := t.ctx.Read()
	d, found := tx.Domain(asked.Name)
	if !found || d.Phase != registry.PhaseRedemption || asked.ROID != d.ROID || !asked.ExpiresAt.Equal(d.ExpiresAt) {
		return false
	}
	t.ctx.AddWork(1)
	deadline := core.MissedDeadline(tx, d)
	item, err := OwnRenewalItem(tx, d, 0)
	if err != nil || !isForSale(tx, t.paid, &item) || !timelyAmount(tx, deadline, t.paid).IsPositive() || t.isOrdered(d) {
		return false
	}
	item.GrossMinor = priceAt(t.ctx, deadline, d, &item, t.paid).Minor()
	item.FeeMinor = 0
	used := t.used.Plus(money.Of(item.GrossMinor))
	if used.Greater(timelyAmount(tx, deadline, t.sources...)) {
		return false
	}
	if len(t.items) == MaxRequestItems {
		t.hasMore = true
		return false
	}
	t.items = append(t.items, item)
	t.used = used
	return true
}

func (t *timelyRestore) hasName(domain registry.ROID) bool {
	return slices.ContainsFunc(t.items, func(i registry.PaymentItem) bool { return i.ROID == domain })
}

// isOrdered reports whether the restore of a name is gathered already, or is on a request that has its own money.
// The newly paid request does not count if it charges the fee, since timely money is to spare the customer that fee.
func (t *timelyRestore) isOrdered(d *registry.Domain) bool {
	if t.hasName(d.ROID) {
		return true
	}
	hasFee := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && i.FeeMinor > 0 }
	return slices.ContainsFunc(RequestsOfName(t.ctx.Read(), d), func(p *registry.PaymentRequest) bool {
		isNewlyPaidWithFee := p.Reference == t.paid.Reference && slices.ContainsFunc(p.Items, hasFee)
		return hasOwnMoney(p) && !isNewlyPaidWithFee
	})
}

// priceAt returns what the years of a restore cost at the missed deadline. That is their price on the paid request.
// If the paid request does not have them, it is the lowest of today's price and the prices that the customer was asked.
func priceAt(
	ctx *core.Context, deadline time.Time, d *registry.Domain, restore *registry.PaymentItem, paid *registry.PaymentRequest,
) money.Amount {
	heldAtDeadline := func(p *registry.PaymentRequest, i *registry.PaymentItem) bool {
		wasOpen := p.EndsAt.IsZero() || p.EndsAt.After(deadline)
		return wasOpen && i.Operation == registry.OperationRenew && i.Years == restore.Years
	}
	for _, asked := range paid.Items {
		if asked.ROID == d.ROID && asked.ExpiresAt.Equal(d.ExpiresAt) && heldAtDeadline(paid, &asked) {
			return money.Of(asked.GrossMinor)
		}
	}
	price := money.Of(restore.GrossMinor).Minus(money.Of(restore.FeeMinor))
	eachItemOfTerm(ctx, d, func(p *registry.PaymentRequest, asked *registry.PaymentItem) {
		if heldAtDeadline(p, asked) {
			price = money.Min(price, money.Of(asked.GrossMinor))
		}
	})
	return price
}

// withoutFeeIfTimely returns the restore of a name at the price of its renewal, if the customer has enough unspent
// money that came before expiry deleted the name. Otherwise it returns the item as it is.
//
// For example, a name is deleted on 30 January 2027, and a status forbids its restore when staff book 12.10 on
// 2 February. The status is then lifted. If the bank had the payment on 20 January, the name returns at the end of
// its redemption period. If the bank had it on 2 February, the name is lost.
func withoutFeeIfTimely(ctx *core.Context, d *registry.Domain, item registry.PaymentItem) registry.PaymentItem {
	deadline := core.MissedDeadline(ctx.Read(), d)
	if deadline.IsZero() {
		return item
	}
	holder, _ := ctx.Tx().Contact(d.Registrant) // a billed name has a holder
	unpaid := &registry.PaymentRequest{Customer: holder.ROID, Currency: currencyOf(ctx, d)}
	price := priceAt(ctx, deadline, d, &item, unpaid)
	sources := unspentFor(ctx, unpaid, store.RequestsFor(d.ROID), store.PartPaidOf(holder.ROID))
	if !price.Greater(timelyAmount(ctx.Read(), deadline, sources...)) {
		item.GrossMinor = price.Minor()
		item.FeeMinor = 0
	}
	return item
}

// timelyAmount returns the unspent money of the requests that the bank had by the day of a deadline. The money that
// was booked first counts as spent first, and money that was paid back counts as late money.
//
// For example, the deadline was 30 January 2027. Staff book 6.00 of 20 January, 9.00 of 2 February, a repayment of
// 9.00, and 6.10 of 20 January. The repayment cancels the late payment, so all the unspent 12.10 are timely.
func timelyAmount(tx *store.ReadTx, deadline time.Time, requests ...*registry.PaymentRequest) (timely money.Amount) {
	calendar := tx.Calendar()
	for _, p := range requests {
		// All unspent money counts at first. The late payments are then taken off, the newest first.
		unspent := money.Of(p.SpendableMinor()).AtLeastZero()
		timely = timely.Plus(unspent)
		var returned money.Amount
		for _, row := range slices.Backward(tx.RequestPayments(p.Reference)) {
			_, isReversed := tx.ReversalOf(row.Number)
			if isReversed || row.Undoes != 0 {
				continue
			}
			amount := billing.PaidIn(row)
			switch {
			case amount.IsNegative():
				returned = returned.Minus(amount)
			case cmp.Or(row.BookedOn, calendar.Day(row.At)).After(calendar.Day(deadline)):
				late := money.Min(unspent, amount.Minus(returned).AtLeastZero())
				timely = timely.Minus(late)
				unspent = unspent.Minus(late)
				returned = returned.Minus(amount).AtLeastZero()
			default:
				unspent = unspent.Minus(amount).AtLeastZero()
			}
		}
	}
	return timely
}
