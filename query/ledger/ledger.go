// Package ledger adds up the ledger in a node's memory, so that a page about an account reads a
// bounded number of rows however many there are. The ledger only grows, so each row is read once,
// and a file keeps the sums for the next start. Nothing here is replicated state: every node comes
// to the same sums by itself.
//
// The report of a year (year.go) needs none of these sums: it reads the rows and the names' histories.
//
// Start with ledger.go.
package ledger

import (
	"slices"
	"sync"
	"time"

	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// rowsPerMark is the number of an account's rows from one mark to the next, and so the largest
	// number of rows read to find the balance at any row. A million rows take 96 KB of marks.
	rowsPerMark = 256
	// RetainedDays is the number of days that an account keeps in Days: its latest days with
	// entries.
	RetainedDays = 92
)

// Sum is a number of entries and the total by which they changed the balance.
type Sum struct {
	Count  int64
	Amount money.Amount
}

// Month is a month of an account. Its rows are those after the number After, up to Last.
type Month struct {
	report.Month
	After, Last      uint64
	Opening, Closing money.Amount
	// ByKind is indexed by store.LedgerKind.
	ByKind []Sum
}

// Day is a day with entries. Spent leaves out what was paid in or out.
type Day struct {
	Begin                   time.Time
	Opening, Closing, Spent money.Amount
}

// mark is a checkpoint: the balance of an account after the row with the number. Reading can start
// at a mark instead of the first row.
type mark struct {
	number  uint64
	balance money.Amount
	// kinds has a bit for each store.LedgerKind that occurs among the rows since the previous mark.
	kinds uint64
}

type accountKey struct {
	name     store.Account
	currency string
}

// Account is a registrar's account as of its row Last.
type Account struct {
	accountKey
	Last    uint64
	Balance money.Amount
	Months  []Month
	Days    []Day
	marks   []mark
	rows    int
	kinds   uint64 // the kinds of the rows since the last mark, as in mark.kinds
}

// Ledger holds the accounts of all registrars. The zero value has read nothing.
type Ledger struct {
	// File, if it is set before the first use, keeps the sums from one start to the next.
	File string

	mu   sync.Mutex // guards what follows
	last uint64
	// unsaved counts the rows that were read since File was written. lastRow is the last row that
	// was read.
	unsaved  uint64
	lastRow  store.LedgerRow
	accounts map[accountKey]*Account
	// transfers holds the pending transfers, by the number of the row that reserved the price.
	transfers map[uint64]transfer
	revenue   map[revenueKey]money.Amount
	// renewed counts the terms that were extended, by the month in which they would have ended.
	renewed map[termKey]int64
	// registered counts the registrations, by the month in which they were charged.
	registered map[termKey]int64
}

type transfer struct {
	name   registry.DomainName
	losing registry.RegistrarID
}

// ReadOn adds up to limit new rows of the ledger to the sums, and reports whether it has reached
// the end of the ledger.
func (b *Ledger) ReadOn(tx *store.ReadTx, limit int) (isComplete bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.accounts == nil {
		b.accounts = map[accountKey]*Account{}
		b.transfers = map[uint64]transfer{}
		b.revenue = map[revenueKey]money.Amount{}
		b.renewed = map[termKey]int64{}
		b.registered = map[termKey]int64{}
		b.load(tx)
	}
	calendar := tx.Calendar() // the calendar never changes for an existing row
	tx.LedgerAfter(b.last, func(row *store.LedgerRow) bool {
		if limit--; limit < 0 {
			return false
		}
		// countTransfer and addRevenue read the state, so they come before b.last is advanced. If a
		// read fails, the row must not count as read, or the file would lack it for ever.
		b.countTransfer(tx, row)
		month := calendar.MonthOf(row.At)
		b.addRevenue(tx, row, month)
		b.last, b.lastRow, b.unsaved = row.Number, *row, b.unsaved+1
		for _, name := range [...]store.Account{row.From, row.To} {
			if _, isRegistrar := name.Registrar(); !isRegistrar {
				continue
			}
			key := accountKey{name, row.Currency}
			if b.accounts[key] == nil {
				b.accounts[key] = &Account{accountKey: key}
			}
			b.accounts[key].add(row, month)
		}
		return true
	})
	return limit >= 0
}

func (b *Ledger) countTransfer(tx *store.ReadTx, row *store.LedgerRow) {
	delete(b.transfers, row.Undoes)
	if row.Kind != store.LedgerReserve {
		return
	}
	if d, found := tx.Domain(registry.DomainName(row.Object)); found && d.Transfer.IsPending() && d.Transfer.ReservedRow == row.Number {
		b.transfers[row.Number] = transfer{d.Name, d.Transfer.Losing}
	}
}

// TransfersRequestedFrom returns the names whose transfer other registrars have requested from this
// one, in no order. It is a hint for pages that cannot scan: the ledger does not show a request
// that came with an import, or that has followed its domain in the move of a registrar.
func (b *Ledger) TransfersRequestedFrom(id registry.RegistrarID) (names []registry.DomainName) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, t := range b.transfers {
		if t.losing == id {
			names = append(names, t.name)
		}
	}
	return names
}

// Account returns a copy of the registrar's account. Use it with views of the state that are opened
// after this call.
func (b *Ledger) Account(r *registry.Registrar) *Account {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := Account{accountKey: accountKey{store.RegistrarAccount(r.ID), r.Currency}}
	if stored := b.accounts[a.accountKey]; stored != nil {
		a = *stored // marks and past months never change
		a.Months, a.Days = slices.Clone(a.Months), slices.Clone(a.Days)
		open := &a.Months[len(a.Months)-1]
		open.ByKind = slices.Clone(open.ByKind)
	}
	return &a
}

func (a *Account) change(row *store.LedgerRow) money.Amount {
	if row.From == a.name {
		return row.Amount.Neg()
	}
	return row.Amount
}

func (a *Account) add(row *store.LedgerRow, in registry.Month) {
	if day := row.At.Truncate(24 * time.Hour); len(a.Days) == 0 || day.After(a.Days[len(a.Days)-1].Begin) {
		a.Days = append(a.Days[max(0, len(a.Days)+1-RetainedDays):], Day{Begin: day, Opening: a.Balance})
	}
	if len(a.Months) == 0 || in > a.Months[len(a.Months)-1].Month {
		a.Months = append(a.Months, Month{Month: in, After: a.Last, Opening: a.Balance})
	}
	change := a.change(row)
	day := &a.Days[len(a.Days)-1]
	month := &a.Months[len(a.Months)-1]
	a.Last, a.Balance = row.Number, a.Balance.Plus(change)
	day.Closing, month.Closing, month.Last = a.Balance, a.Balance, a.Last
	if !row.IsPayment() {
		day.Spent = day.Spent.Minus(change)
	}
	for len(month.ByKind) <= int(row.Kind) {
		month.ByKind = append(month.ByKind, Sum{})
	}
	month.ByKind[row.Kind].Count++
	month.ByKind[row.Kind].Amount = month.ByKind[row.Kind].Amount.Plus(change)
	a.kinds |= 1 << row.Kind
	if a.rows++; a.rows%rowsPerMark == 0 {
		a.marks = append(a.marks, mark{a.Last, a.Balance, a.kinds})
		a.kinds = 0
	}
}
