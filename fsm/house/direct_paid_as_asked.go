package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Whoever has paid in time what a request asked for owes no restore fee for its names, whatever has become of the
// credit that the amount counted on. The price of the renewal stays due.
//
// For example, a credit of 5.00 lowers a request to 7.10, which the bank has on 20 January. Staff book them on
// 20 February, when the name is deleted and the credit has bought something else. The restore costs 12.10, of which
// 5.00 are due. Had the credit gone more than warningTime before 20 January, 7.10 would have been only a part payment.

// noteLeastAsked records in the open renewals of a request that it asks for an amount. The caller writes the request.
func noteLeastAsked(ctx *core.Context, p *registry.PaymentRequest, due money.Amount) {
	if !due.IsPositive() || !ctx.Has(registry.LevelPaidAsAsked) {
		return
	}
	for n := range p.Items {
		item := &p.Items[n]
		if item.State == registry.ItemOpen && item.Operation == registry.OperationRenew {
			item.LeastAskedMinor = money.Min(due, cmp.Or(money.Of(item.LeastAskedMinor), due)).Minor()
		}
	}
}

// creditCountedOn returns the most credit that a payment of the given day can have counted on. That is the most that
// the account of a request has had since warningTime before that day.
func creditCountedOn(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) money.Amount {
	credit := tx.MoneyOf(p).Credit
	most := credit.AtLeastZero()
	for _, row := range creditRowsSince(tx, p, day.Add(-warningTime)) {
		if row.To == store.CreditAccount(p.CustomerNumber) {
			credit = credit.Minus(row.Amount)
		} else {
			credit = credit.Plus(row.Amount)
		}
		most = money.Max(most, credit)
	}
	return most
}

// leastAskedWith returns the least that a request can have asked for while an item was open and the customer had no
// more than the given credit. It returns zero if that is not known.
func leastAskedWith(p *registry.PaymentRequest, item *registry.PaymentItem, credit money.Amount) money.Amount {
	least := money.Of(item.LeastAskedMinor)
	var price money.Amount
	for _, other := range p.Items {
		otherLeast := money.Of(other.LeastAskedMinor)
		wasAskedTogether := otherLeast.IsPositive() && !least.Less(otherLeast)
		if wasAskedTogether && other.State != registry.ItemDone {
			price = price.Plus(money.Of(other.GrossMinor))
		}
	}
	return money.Max(least, price.Minus(credit))
}

// leastPriceOn returns the least money that the customer can have expected to pay for an item on the given day.
func leastPriceOn(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem, day time.Time) money.Amount {
	price := money.Of(item.GrossMinor)
	return money.Min(price, cmp.Or(leastAskedWith(p, item, creditCountedOn(tx, p, day)), price))
}

// notePaidAsAsked records the bank's day in the renewals whose requests a payment pays. The lines are those that the
// payment is for, and a restore stands for the renewal that it replaces. The money counts for only one request.
func notePaidAsAsked(ctx *core.Context, lines []*line, amount money.Amount, day time.Time) {
	if len(lines) == 0 || !ctx.Has(registry.LevelPaidAsAsked) {
		return
	}
	credit := creditCountedOn(ctx.Read(), lines[0].request, day)
	isPaid := map[string]bool{}
	for _, l := range lines {
		references := []string{l.request.Reference}
		if l.Operation == registry.OperationRestore {
			references = nil
			for _, p := range missedRequests(ctx.Read(), l) {
				references = append(references, p.Reference)
			}
		}
		for _, reference := range references {
			p, _ := ctx.Tx().PaymentRequest(reference) // it has just been read or written
			if isPaid[reference] {
				break
			}
			if asked := leastAskedWith(p, itemFor(p, l.Name), credit); isPaidWith(asked, amount) {
				markPaidOn(p, amount, credit, day)
				ctx.Tx().PutPaymentRequest(p)
				isPaid[reference] = true
				amount = amount.Minus(asked)
				break
			}
		}
	}
}

func isPaidWith(asked, amount money.Amount) bool { return asked.IsPositive() && !amount.Less(asked) }

// markPaidOn records the day in the unsold renewals that a request had while it asked for no more than the amount.
func markPaidOn(p *registry.PaymentRequest, amount, credit money.Amount, day time.Time) {
	for n := range p.Items {
		if item := &p.Items[n]; item.State != registry.ItemDone && isPaidWith(leastAskedWith(p, item, credit), amount) {
			item.PaidOn = core.Earlier(cmp.Or(item.PaidOn, day), day)
		}
	}
}

// wasPaidAsAsked reports whether a line is a restore whose renewal was paid as asked by the day of the deletion.
func wasPaidAsAsked(tx *store.ReadTx, l *line) bool {
	if l.Operation != registry.OperationRestore || tx.FeatureLevel() < registry.LevelPaidAsAsked {
		return false
	}
	return slices.ContainsFunc(missedRenewals(tx, l), func(item *registry.PaymentItem) bool {
		return !item.PaidOn.IsZero() && !wasDeletedBefore(tx, l, item.PaidOn)
	})
}

// repricePaidAsAsked lowers the price of each such restore to that of its renewal. It changes the lines and returns
// the changed lines, but writes nothing.
func repricePaidAsAsked(tx *store.ReadTx, s *spending) (repriced []*line) {
	for _, l := range s.lines {
		if l.FeeMinor == 0 || awaitsChoice(l.PaymentItem) || !wasPaidAsAsked(tx, l) {
			continue
		}
		d, _ := tx.Domain(l.Name) // a line's name exists, since the line is for sale
		price, years := askedForRenewal(tx, l)
		free := tx.MoneyOf(l.request).Credit.Minus(s.keptForOthers(l)) // a name that the payment was assigned to comes first
		l.Want = max(l.Want, registry.WantQuoted)
		s.spareFee(l, money.Min(price, l.price()), years, core.MissedDeadline(tx, d), free)
		repriced = append(repriced, l)
	}
	return repriced
}
