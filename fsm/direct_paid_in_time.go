package fsm

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// timelyRestore gathers the names that were deleted while their money was at the bank already.
type timelyRestore struct {
	*applier
	// paid has the new payment. It is the first of the sources.
	paid    *registry.PaymentRequest
	sources []*registry.PaymentRequest
	items   []registry.PaymentItem
	// usedMinor is the part of the sources' money that no further name can have.
	usedMinor int64
}

// restorePaidInTime orders, for the price of their renewal, the restore of the names that a new
// payment on p would have kept if it had been booked at once. The names of p come first.
func (r *applier) restorePaidInTime(p *registry.PaymentRequest) {
	if !p.HasNewPayment {
		return
	}
	standing := StandingOf(&r.tx.ReadTx, p)
	if len(standing.Items) == len(p.Items) && standing.PriceMinor == p.SpendableMinor() {
		return // it pays for just what was asked
	}
	awaitsItsTurn := func(other *registry.PaymentRequest) bool { return other.HasNewPayment }
	others := slices.DeleteFunc(r.unspentFor(p, store.PartPaidOf(p.Customer)), awaitsItsTurn)
	t := &timelyRestore{applier: r, paid: p, sources: append([]*registry.PaymentRequest{p}, others...)}
	var meant int64 // for the names of p, which may be for more years than a restore brings
	for _, asked := range p.Items {
		if t.add(&asked) {
			meant = registry.Sum(meant, asked.GrossMinor, -asked.FeeMinor)
		}
	}
	if t.usedMinor = registry.Most(t.usedMinor, meant); standing.IsCovered() {
		t.usedMinor = registry.Sum(t.usedMinor, standing.PriceMinor)
	}
	t.addOtherNames()
	if len(t.items) > 0 {
		first, _ := r.tx.Domain(t.items[0].Name) // add has found it
		restore, _ := r.requestFor(first, t.items)
		if restore.Reference == p.Reference { // a restore costs nothing in this TLD
			restore = p
		}
		sources := slices.DeleteFunc(t.sources, func(source *registry.PaymentRequest) bool { return source.Reference == restore.Reference })
		r.moveMoney(restore, registry.Sum(restore.SumMinor(registry.ItemOpen), -restore.SpendableMinor()), sources)
		r.checkSoon(restore)
	}
}

// addOtherNames tries the names whose restore the customer is asked to pay, in the order of their expiry.
func (t *timelyRestore) addOtherNames() {
	if IsOfFormerPerson(&t.tx.ReadTx, t.paid) {
		return
	}
	for _, open := range t.tx.PaymentRequests(store.OpenRequestsOf(t.paid.Customer), maxPastRequests) {
		for _, asked := range open.Items {
			if asked.Operation == registry.OperationRestore && registry.IsLess(t.usedMinor, spendableOf(t.sources)) {
				t.add(&asked)
			}
		}
	}
}

// add takes the name of an item if expiry has deleted it and enough money had come in time. It reports whether it did.
func (t *timelyRestore) add(asked *registry.PaymentItem) bool {
	tx := &t.tx.ReadTx
	d, found := tx.Domain(asked.Name)
	if !found || d.Phase != registry.PhaseRedemption || asked.ROID != d.ROID || !asked.ExpiresAt.Equal(d.ExpiresAt) || len(t.items) == MaxRequestItems {
		return false
	}
	t.extraWork++
	deadline := missedDeadline(tx, d)
	item, err := OwnRenewalItem(tx, d, 0)
	if err != nil || !isForSale(tx, t.paid, &item) || timelyMinor(tx, deadline, t.paid) <= 0 || t.isOrdered(d) {
		return false
	}
	item.GrossMinor, item.FeeMinor = t.priceAt(deadline, d, &item), 0
	used := registry.Sum(t.usedMinor, item.GrossMinor)
	if registry.IsMore(used, timelyMinor(tx, deadline, t.sources...)) {
		return false
	}
	t.items, t.usedMinor = append(t.items, item), used
	return true
}

// isOrdered reports whether the name's restore has its money already.
func (t *timelyRestore) isOrdered(d *registry.Domain) bool {
	return slices.ContainsFunc(t.items, func(i registry.PaymentItem) bool { return i.ROID == d.ROID }) ||
		slices.ContainsFunc(RequestsOfName(&t.tx.ReadTx, d), func(p *registry.PaymentRequest) bool {
			return !registry.IsLess(p.SpendableMinor(), p.SumMinor(registry.ItemOpen))
		})
}

// priceAt returns what the years of a restore cost at the deadline: the price on the paid request,
// or else the lowest of today's and those that the customer was asked for.
func (t *timelyRestore) priceAt(deadline time.Time, d *registry.Domain, restore *registry.PaymentItem) int64 {
	held := func(p *registry.PaymentRequest, i *registry.PaymentItem) bool {
		return i.Operation == registry.OperationRenew && i.Years == restore.Years && (p.EndsAt.IsZero() || p.EndsAt.After(deadline))
	}
	for _, asked := range t.paid.Items {
		if asked.ROID == d.ROID && asked.ExpiresAt.Equal(d.ExpiresAt) && held(t.paid, &asked) {
			return asked.GrossMinor
		}
	}
	price := registry.Sum(restore.GrossMinor, -restore.FeeMinor)
	t.eachItemOfTerm(d, func(p *registry.PaymentRequest, asked *registry.PaymentItem) {
		if held(p, asked) {
			price = registry.Least(price, asked.GrossMinor)
		}
	})
	return price
}

// timelyMinor returns the unspent money of the requests that the bank had by the day of a deadline.
// What was entered first counts as spent first, and what went back counts as late money.
func timelyMinor(tx *store.ReadTx, deadline time.Time, requests ...*registry.PaymentRequest) (timely int64) {
	calendar := tx.Calendar()
	for _, p := range requests {
		unspent, returned := max(0, p.SpendableMinor()), int64(0)
		timely = registry.Sum(timely, unspent)
		for _, row := range slices.Backward(tx.RequestPayments(p.Reference)) {
			_, isReversed := tx.ReversalOf(row.Number)
			switch minor := paidIn(row); {
			case isReversed || row.Undoes != 0:
			case minor < 0:
				returned = registry.Sum(returned, -minor)
			case cmp.Or(row.BookedOn, calendar.Day(row.At)).After(calendar.Day(deadline)):
				late := registry.Least(unspent, max(0, registry.Sum(minor, -returned)))
				timely, unspent, returned = registry.Sum(timely, -late), registry.Sum(unspent, -late), max(0, registry.Sum(returned, -minor))
			default:
				unspent = max(0, registry.Sum(unspent, -minor))
			}
		}
	}
	return timely
}
