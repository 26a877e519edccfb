package invoice

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The ledger and the recorded balances are in the order in which payments were entered. A
// bookkeeper needs each payment in the month in which the bank booked it, so exports and totals
// move the payments that were entered in a later month.

// eachLatePayment calls fn for the payments that were entered in a later month than the one they
// count in. It visits those that count in the closed month or earlier, and were entered from the
// start of that month on. No such payment is added once the closing has begun.
func eachLatePayment(tx *store.ReadTx, closed *store.ClosedMonth, fn func(*store.LedgerRow)) {
	tx.AccountRowsAfter(store.AccountBank, closed.AfterRow, func(row *store.LedgerRow) bool {
		if row.CountsIn != 0 && row.CountsIn <= closed.Month {
			fn(row)
		}
		return !row.At.After(closed.ClosedAt)
	})
}

// eachAccount calls fn for the accounts of a closed month, with their payments by booking day, until
// it returns false.
func eachAccount(tx *store.ReadTx, closed *store.ClosedMonth, fn func(*store.AccountMonth) bool) {
	opening := map[account]money.Amount{}
	closing := map[account]money.Amount{}
	eachLatePayment(tx, closed, func(row *store.LedgerRow) {
		line, _ := tx.LineOf(row, closed.Month)
		k := account{line.Registrar, line.Currency}
		if row.CountsIn < closed.Month {
			opening[k] = opening[k].Minus(line.Sum)
		}
		if row.Number > closed.LastRow {
			closing[k] = closing[k].Minus(line.Sum)
		}
	})
	tx.EachAccountMonth(closed.Month, func(a *store.AccountMonth) bool {
		k := account{a.Registrar, a.Currency}
		a.Opening, a.Closing, a.Payments = a.Opening.Plus(opening[k]), a.Closing.Plus(closing[k]), a.Payments.Plus(closing[k]).Minus(opening[k])
		return fn(a)
	})
}

// countsAt returns the time of a row in the export of its month. For a payment that was entered
// after its booking day, this is the start of that day, or the start of the month if the day is in
// an earlier month.
func countsAt(calendar registry.Calendar, row *store.LedgerRow, month registry.Month) time.Time {
	switch {
	case row.BookedOn.IsZero() || !row.BookedOn.Before(calendar.Day(row.At)):
		return row.At
	case row.BookedOn.Before(month.Begin()):
		return calendar.Begin(month)
	default:
		return calendar.DayBegin(row.BookedOn)
	}
}
