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

// maxOpenRequestsRead bounds the open requests of a customer whose names one payment is tried on, which takes
// some tens of milliseconds. paidRequest restores any further ones at the end of their redemption period.
const maxOpenRequestsRead = 1000

// timelyRestore gathers the names that were deleted while their money was at the bank already.
type timelyRestore struct {
	ctx *core.Context
	// paid has the new payment. It is the first of the sources.
	paid    *registry.PaymentRequest
	sources []*registry.PaymentRequest
	items   []registry.PaymentItem
	// used is the part of the sources' money that no further name can have.
	used money.Amount
	// hasMore is set if the money is enough for a name for which there is no room among the items.
	hasMore bool
}

// restorePaidInTime orders, for the price of their renewal, the restore of the names that a new
// payment on p would have kept if it had been booked at once. The names of p come first. It reports
// whether there are more than fit into one request, so that p needs another turn.
func restorePaidInTime(ctx *core.Context, p *registry.PaymentRequest) (hasMore bool) {
	if !p.HasNewPayment {
		return false
	}
	standing := StandingOf(ctx.Read(), p)
	if len(standing.Items) == len(p.Items) && standing.Price == money.Of(p.SpendableMinor()) {
		return false // it pays for just what was asked
	}
	awaitsItsTurn := func(other *registry.PaymentRequest) bool { return other.HasNewPayment }
	others := slices.DeleteFunc(unspentFor(ctx, p, store.PartPaidOf(p.Customer)), awaitsItsTurn)
	t := &timelyRestore{ctx: ctx, paid: p, sources: append([]*registry.PaymentRequest{p}, others...)}
	var meant money.Amount // for the names of p, which may be for more years than a restore brings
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
	sources := slices.DeleteFunc(t.sources, func(source *registry.PaymentRequest) bool { return source.Reference == restore.Reference })
	cover(ctx, restore, sources)
	checkSoon(ctx, restore)
	return t.hasMore && money.Of(p.SpendableMinor()).Less(before) // the turns end even if all sales are refused
}

// addOtherNames tries the names whose restore the customer is asked to pay, in the order of their expiry.
func (t *timelyRestore) addOtherNames() {
	if hasFormerMoney(t.ctx.Read(), t.paid) {
		return
	}
	read, unspent := 0, spendableOf(t.sources)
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

// add takes the name of an item if expiry has deleted it and enough money had come in time. It reports whether it did.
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
	item.GrossMinor, item.FeeMinor = priceAt(t.ctx, deadline, d, &item, t.paid).Minor(), 0
	used := t.used.Plus(money.Of(item.GrossMinor))
	if used.Greater(timelyAmount(tx, deadline, t.sources...)) {
		return false
	}
	if len(t.items) == MaxRequestItems {
		t.hasMore = true
		return false
	}
	t.items, t.used = append(t.items, item), used
	return true
}

func (t *timelyRestore) hasName(domain registry.ROID) bool {
	return slices.ContainsFunc(t.items, func(i registry.PaymentItem) bool { return i.ROID == domain })
}

// isOrdered reports whether the name's restore has its money already, other than the new payment for the full price.
func (t *timelyRestore) isOrdered(d *registry.Domain) bool {
	hasFee := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && i.FeeMinor > 0 }
	return t.hasName(d.ROID) || slices.ContainsFunc(RequestsOfName(t.ctx.Read(), d), func(p *registry.PaymentRequest) bool {
		return hasOwnMoney(p) && (p.Reference != t.paid.Reference || !slices.ContainsFunc(p.Items, hasFee))
	})
}

// priceAt returns what the years of a restore cost at the deadline: the price on the paid request,
// or else the lowest of today's and those that the customer was asked for.
func priceAt(ctx *core.Context, deadline time.Time, d *registry.Domain, restore *registry.PaymentItem, paid *registry.PaymentRequest) money.Amount {
	held := func(p *registry.PaymentRequest, i *registry.PaymentItem) bool {
		return i.Operation == registry.OperationRenew && i.Years == restore.Years && (p.EndsAt.IsZero() || p.EndsAt.After(deadline))
	}
	for _, asked := range paid.Items {
		if asked.ROID == d.ROID && asked.ExpiresAt.Equal(d.ExpiresAt) && held(paid, &asked) {
			return money.Of(asked.GrossMinor)
		}
	}
	price := money.Of(restore.GrossMinor).Minus(money.Of(restore.FeeMinor))
	eachItemOfTerm(ctx, d, func(p *registry.PaymentRequest, asked *registry.PaymentItem) {
		if held(p, asked) {
			price = money.Min(price, money.Of(asked.GrossMinor))
		}
	})
	return price
}

// withoutFeeIfTimely returns the restore of a name for the price of its renewal if the customer has that much
// unspent money which came before expiry deleted it. Otherwise it returns the item as it is.
func withoutFeeIfTimely(ctx *core.Context, d *registry.Domain, item registry.PaymentItem) registry.PaymentItem {
	deadline := core.MissedDeadline(ctx.Read(), d)
	if deadline.IsZero() {
		return item
	}
	holder, _ := ctx.Tx().Contact(d.Registrant) // a billed name has one
	unpaid := &registry.PaymentRequest{Customer: holder.ROID, Currency: currencyOf(ctx, d)}
	price := priceAt(ctx, deadline, d, &item, unpaid)
	if !price.Greater(timelyAmount(ctx.Read(), deadline, unspentFor(ctx, unpaid, store.RequestsFor(d.ROID), store.PartPaidOf(holder.ROID))...)) {
		item.GrossMinor, item.FeeMinor = price.Minor(), 0
	}
	return item
}

// timelyAmount returns the unspent money of the requests that the bank had by the day of a deadline.
// What was entered first counts as spent first, and what went back counts as late money.
func timelyAmount(tx *store.ReadTx, deadline time.Time, requests ...*registry.PaymentRequest) (timely money.Amount) {
	calendar := tx.Calendar()
	for _, p := range requests {
		unspent, returned := money.Of(p.SpendableMinor()).AtLeastZero(), money.Amount{}
		timely = timely.Plus(unspent)
		for _, row := range slices.Backward(tx.RequestPayments(p.Reference)) {
			_, isReversed := tx.ReversalOf(row.Number)
			switch amount := billing.PaidIn(row); {
			case isReversed || row.Undoes != 0:
			case amount.IsNegative():
				returned = returned.Minus(amount)
			case cmp.Or(row.BookedOn, calendar.Day(row.At)).After(calendar.Day(deadline)):
				late := money.Min(unspent, amount.Minus(returned).AtLeastZero())
				timely, unspent, returned = timely.Minus(late), unspent.Minus(late), returned.Minus(amount).AtLeastZero()
			default:
				unspent = unspent.Minus(amount).AtLeastZero()
			}
		}
	}
	return timely
}
