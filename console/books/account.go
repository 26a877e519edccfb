package books

import (
	"slices"
	"sort"
	"time"

	"cadastre/report"
	"cadastre/store"
)

// paceDays is over how many days spending is averaged.
const paceDays = 30

// Month returns any month, also one without entries.
func (a *Account) Month(month report.Month) Month {
	for _, m := range slices.Backward(a.Months) {
		if m.Month == month {
			return m
		}
		if m.Month < month {
			return Month{Month: month, After: m.Last, Last: m.Last, OpeningMinor: m.ClosingMinor, ClosingMinor: m.ClosingMinor}
		}
	}
	return Month{Month: month}
}

// ClosingMinor returns the balance at the end of one of the last KeptDays days.
func (a *Account) ClosingMinor(day time.Time) int64 {
	for _, d := range a.Days {
		if d.Begin.After(day) {
			return d.OpeningMinor
		}
	}
	return a.BalanceMinor
}

// PaceMinor returns what is spent a day, of a younger account since its first entry.
func (a *Account) PaceMinor(now time.Time) int64 {
	if len(a.Days) == 0 {
		return 0
	}
	today := now.Truncate(24 * time.Hour)
	days, spent := min(paceDays, max(0, int(today.Sub(a.Days[0].Begin).Hours()/24))+1), int64(0)
	for _, d := range a.Days {
		if d.Begin.After(today.AddDate(0, 0, -days)) {
			spent += d.SpentMinor
		}
	}
	return spent / int64(days)
}

// After calls fn for the entries after the row of the number, oldest first, until it returns false.
func (a *Account) After(tx *store.ReadTx, number uint64, fn func(*report.Entry) bool) {
	var from mark
	if next := a.markAfter(number); next > 0 {
		from = a.marks[next-1]
	}
	tx.AccountRowsAfter(a.name, from.number, func(row *store.LedgerRow) bool {
		if row.Number > a.Last || row.Currency != a.currency {
			return row.Number <= a.Last
		}
		from.balanceMinor += a.changeMinor(row)
		return row.Number <= number || fn(&report.Entry{LedgerRow: row, ChangeMinor: a.changeMinor(row), BalanceMinor: from.balanceMinor})
	})
}

// Before calls fn for the entries before the row of the number, newest first, until it returns false.
func (a *Account) Before(tx *store.ReadTx, number uint64, fn func(*report.Entry) bool) {
	from := mark{a.Last, a.BalanceMinor}
	if next := a.markAfter(number); next < len(a.marks) {
		from = a.marks[next]
	}
	tx.AccountRowsBefore(a.name, from.number+1, func(row *store.LedgerRow) bool {
		if row.Currency != a.currency {
			return true
		}
		entry := &report.Entry{LedgerRow: row, ChangeMinor: a.changeMinor(row), BalanceMinor: from.balanceMinor}
		from.balanceMinor -= entry.ChangeMinor
		return row.Number >= number || fn(entry)
	})
}

func (a *Account) markAfter(number uint64) int {
	return sort.Search(len(a.marks), func(i int) bool { return a.marks[i].number > number })
}
