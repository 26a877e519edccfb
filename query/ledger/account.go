package ledger

import (
	"slices"
	"sort"
	"time"

	"cadastre/query/report"
	"cadastre/registry/money"
	"cadastre/store"
)

// spendingWindowDays is over how many days spending is averaged.
const spendingWindowDays = 30

// Month returns the account's sums for a month, even for a month without entries.
func (a *Account) Month(month report.Month) Month {
	for _, m := range slices.Backward(a.Months) {
		if m.Month == month {
			return m
		}
		if m.Month < month {
			return Month{Month: month, After: m.Last, Last: m.Last, Opening: m.Closing, Closing: m.Closing}
		}
	}
	return Month{Month: month}
}

// Closing returns the balance at the end of one of the last RetainedDays days.
func (a *Account) Closing(day time.Time) money.Amount {
	for _, d := range a.Days {
		if d.Begin.After(day) {
			return d.Opening
		}
	}
	return a.Balance
}

// DailySpend returns the average spending per day over the last spendingWindowDays days or, for a
// younger account, since its first entry.
func (a *Account) DailySpend(now time.Time) money.Amount {
	if len(a.Days) == 0 {
		return money.Amount{}
	}
	today := now.Truncate(24 * time.Hour)
	days := min(spendingWindowDays, max(0, int(today.Sub(a.Days[0].Begin).Hours()/24))+1)
	spent := money.Amount{}
	for _, d := range a.Days {
		if d.Begin.After(today.AddDate(0, 0, -days)) {
			spent = spent.Plus(d.Spent)
		}
	}
	return money.Of(spent.Hundredths() / int64(days))
}

// After calls fn for the entries after the row with the given number, oldest first, until fn
// returns false.
func (a *Account) After(tx *store.ReadTx, number uint64, fn func(*report.Entry) bool) {
	var from mark
	if next := a.markAfter(number); next > 0 {
		from = a.marks[next-1]
	}
	tx.AccountRowsAfter(a.name, from.number, func(row *store.LedgerRow) bool {
		if row.Number > a.Last || row.Currency != a.currency {
			return row.Number <= a.Last
		}
		from.balance = from.balance.Plus(a.change(row))
		return row.Number <= number || fn(&report.Entry{LedgerRow: row, Change: a.change(row), Balance: from.balance})
	})
}

// Before calls fn for the entries before the row with the given number, newest first, until fn
// returns false. If kind is not 0, it skips each stretch between two marks that has no row of that
// kind. fn still gets the rows of other kinds in the remaining stretches.
func (a *Account) Before(tx *store.ReadTx, number uint64, kind store.LedgerKind, fn func(*report.Entry) bool) {
	for i, goOn := a.markAfter(number), true; i >= 0 && goOn; i-- {
		from := mark{a.Last, a.Balance, a.kinds}
		end := uint64(0)
		if i < len(a.marks) {
			from = a.marks[i]
		}
		if i > 0 {
			end = a.marks[i-1].number
		}
		if kind != 0 && from.kinds&(1<<kind) == 0 {
			continue
		}
		tx.AccountRowsBefore(a.name, from.number+1, func(row *store.LedgerRow) bool {
			if row.Number <= end || row.Currency != a.currency {
				return row.Number > end
			}
			entry := &report.Entry{LedgerRow: row, Change: a.change(row), Balance: from.balance}
			from.balance = from.balance.Minus(entry.Change)
			goOn = row.Number >= number || fn(entry)
			return goOn
		})
	}
}

func (a *Account) markAfter(number uint64) int {
	return sort.Search(len(a.marks), func(i int) bool { return a.marks[i].number > number })
}
