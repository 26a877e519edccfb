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
// 5.00 are due.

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

// leastPrice returns the least money that the customer can have been told would pay for an item.
func leastPrice(item *registry.PaymentItem) money.Amount {
	price := money.Of(item.GrossMinor)
	return money.Min(price, cmp.Or(money.Of(item.LeastAskedMinor), price))
}

// notePaidAsAsked records the bank's day in the renewals whose requests a payment pays. The lines are those that the
// payment is for, and a restore stands for the renewal that it replaces. The money counts for only one request.
func notePaidAsAsked(ctx *core.Context, lines []*line, amount money.Amount, day time.Time) {
	if !ctx.Has(registry.LevelPaidAsAsked) {
		return
	}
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
			if item := itemFor(p, l.Name); hasAskedAtMost(item, amount) {
				markPaidOn(p, amount, day)
				ctx.Tx().PutPaymentRequest(p)
				isPaid[reference] = true
				amount = amount.Minus(money.Of(item.LeastAskedMinor))
				break
			}
		}
	}
}

func hasAskedAtMost(item *registry.PaymentItem, amount money.Amount) bool {
	asked := money.Of(item.LeastAskedMinor)
	return asked.IsPositive() && !amount.Less(asked)
}

// markPaidOn records the day in the unsold renewals that a request had while it asked for no more than the amount.
func markPaidOn(p *registry.PaymentRequest, amount money.Amount, day time.Time) {
	for n := range p.Items {
		if item := &p.Items[n]; item.State != registry.ItemDone && hasAskedAtMost(item, amount) {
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
		if l.FeeMinor == 0 || !wasPaidAsAsked(tx, l) {
			continue
		}
		d, _ := tx.Domain(l.Name) // a line's name exists, since the line is for sale
		price, years := askedForRenewal(tx, l)
		free := tx.MoneyOf(l.request).Credit.Minus(s.keptForOthers(l)) // a name that the payment was assigned to comes first
		l.Want = max(l.Want, registry.WantQuoted)
		l.spareFee(money.Min(price, l.price()), years, core.MissedDeadline(tx, d), free)
		repriced = append(repriced, l)
	}
	return repriced
}
