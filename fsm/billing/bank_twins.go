package billing

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// handDays is how far the day of a payment that staff booked by hand may be from the bank's: a
	// transfer that is announced before a long weekend arrives within that time.
	handDays = 5
	// maxZoneDays is by how many days the dates in two time zones can differ.
	maxZoneDays = 2
	// maxTwinRows bounds the ledger rows that are named to staff. One is enough to hold a payment back.
	maxTwinRows = 8
	// maxHandRows bounds the rows of one payer and amount that a bank payment is compared with. The
	// next one counts as a twin, so that a person compares the rest.
	maxHandRows = 200
)

// Twins finds what may be the same transfer as a bank payment: in other files, where it can have
// another id, reference and form, and among the payments that staff booked by hand.
type Twins struct {
	tx   *store.ReadTx
	days map[bankDay][]*store.BankPayment
	// isStrict is false before registry.LevelPaymentIdentity.
	isStrict bool
}

type bankDay struct {
	currency        string
	day, writtenDay int64
}

// NewTwins returns a finder that is good until the state changes.
func NewTwins(tx *store.ReadTx) *Twins {
	return &Twins{tx: tx, days: map[bankDay][]*store.BankPayment{}, isStrict: tx.FeatureLevel() >= registry.LevelPaymentIdentity}
}

// sameDay returns the imported payments of p's day and currency.
func (t *Twins) sameDay(p *store.BankPayment) []*store.BankPayment {
	day := bankDay{p.Currency, p.Day.Unix(), p.WrittenDay.Unix()}
	if _, isRead := t.days[day]; !isRead {
		t.days[day] = nil
		for offset := -maxZoneDays; offset <= maxZoneDays; offset++ {
			others := t.tx.BankPaymentsOn(p.Currency, p.Day.AddDate(0, 0, offset))
			t.days[day] = append(t.days[day], slices.DeleteFunc(others, func(other *store.BankPayment) bool { return !shareDay(p, other) })...)
		}
	}
	return t.days[day]
}

// shareDay reports whether two payments are in one currency and of one day, in the registry's time zone or in the bank's.
func shareDay(a, b *store.BankPayment) bool {
	isOn := func(day time.Time) bool { return day.Equal(b.Day) || day.Equal(b.WrittenDay) }
	return a.Currency == b.Currency && (isOn(a.Day) || !a.WrittenDay.IsZero() && isOn(a.WrittenDay))
}

// areAlike reports whether two payments of one day may be the same, or one a part of the other.
func (t *Twins) areAlike(a, b *store.BankPayment) bool {
	if a.Request != "" && b.Request != "" && a.Request != b.Request { // many customers pay the same price
		return false
	}
	return a.Amount == b.Amount || t.isStrict && (isPartOfBatch(a, b) || isPartOfBatch(b, a))
}

// isPartOfBatch also knows a part that was stored without the sum of its batch, by its reference.
func isPartOfBatch(part, whole *store.BankPayment) bool {
	position, hasPrefix := strings.CutPrefix(part.Reference, whole.Reference)
	return whole.Batch.IsZero() && (part.Batch == whole.Amount || hasPrefix && strings.HasPrefix(position, "/"))
}

func bankReferences(p *store.BankPayment) []string {
	return append([]string{p.Reference}, p.OtherReferences...)
}

// byHand returns the rows in which staff have booked the payment's amount, or that of its batch, to
// the registrar. Only the newest are returned. One that is reversed counts too, since the bank may
// have returned that payment, and its reversal then holds the return back.
func (t *Twins) byHand(p *store.BankPayment, id registry.RegistrarID) (rows []uint64) {
	from, reversalsFrom := p.Day.AddDate(0, 0, -handDays), p.Day.AddDate(0, 0, -returnDays)
	for _, amount := range []money.Amount{p.Amount, p.Batch} {
		read := 0
		t.tx.HandPaymentsBack(id, p.Currency, amount, func(row *store.LedgerRow) bool {
			if row.At.Before(reversalsFrom) {
				return false
			}
			if read++; read > maxHandRows {
				rows = append(rows, row.Number)
				return false
			}
			if row.Kind == store.LedgerReversal || hasReference(bankReferences(p), row.Reference) || !row.At.Before(from) && mayBeOfDay(row, p.Day) {
				rows = append(rows, row.Number)
			}
			return len(rows) < maxTwinRows
		})
	}
	return rows
}

// mayBeOfDay reports whether a payment that staff booked may be one of that day at the bank.
func mayBeOfDay(row *store.LedgerRow, day time.Time) bool {
	return row.BookedOn.IsZero() || row.BookedOn.Sub(day).Abs() <= handDays*24*time.Hour
}

// PaidIn returns what a row of a payment brought to the registrar. That is negative if it took money away.
func PaidIn(row *store.LedgerRow) money.Amount {
	if row.To == store.AccountBank {
		return row.Amount.Neg()
	}
	return row.Amount
}

// parts returns the first rows that may be a dismissed payment or its parts: those that staff
// booked by hand, to any registrar, in the days after they dismissed it.
func (t *Twins) parts(p *store.BankPayment) (rows []uint64) {
	if p.State != store.BankDismissed || p.DismissedAt.IsZero() {
		return nil
	}
	t.tx.AccountRowsAfter(store.AccountBank, p.DismissedAfter, func(row *store.LedgerRow) bool {
		if row.At.After(p.DismissedAt.AddDate(0, 0, handDays)) {
			return false
		}
		id := row.Payer()
		amount := PaidIn(row)
		isPart := row.Kind == store.LedgerDeposit && amount.IsBetween(money.Min(money.Amount{}, p.Amount), p.Amount.AtLeastZero())
		if isPart && mayBeOfDay(row, p.Day) && t.tx.IsHandPayment(id, p.Currency, amount, row.Number) && t.stands(row.Number) {
			rows = append(rows, row.Number)
		}
		return len(rows) < maxTwinRows
	})
	return rows
}

func (t *Twins) stands(row uint64) bool {
	_, isReversed := t.tx.ReversalOf(row)
	return !isReversed
}

// BookedRows returns, in order, the newest ledger rows that may already be a payment that waits or
// was dismissed, if it is for that registrar.
func (t *Twins) BookedRows(p *store.BankPayment, id registry.RegistrarID) []uint64 {
	if !t.isStrict || p.State == store.BankBooked {
		return nil
	}
	rows := append(t.byHand(p, id), t.parts(p)...)
	var sameBatch []uint64
	for _, other := range t.sameDay(p) {
		later := p
		if other.Number > p.Number {
			later = other
		}
		isTwin := other.Number != p.Number && later.Doubt == store.DoubtDuplicate && t.areAlike(p, other) // or else one statement had both
		switch {
		case isTwin && other.Row == 0:
			rows = append(rows, t.parts(other)...)
		case other.Row == 0:
		case isTwin && (other.PaidFor() == id || t.stands(other.Row)): // one that the bank returned is not paid again
			rows = append(rows, other.Row)
		case !p.Batch.IsZero() && other.Batch == p.Batch:
			sameBatch = append(sameBatch, other.Row)
		}
	}
	for _, reference := range bankReferences(p) {
		number, isBooked := t.tx.BookedReference(reference)
		if !isBooked || slices.Contains(sameBatch, number) || !t.stands(number) {
			continue
		}
		// A returned payment may have the reference of the original, and goes the other way.
		if row, found := t.tx.LedgerRow(number); found && row.IsPayment() && (row.From == store.AccountBank) == (p.Amount.IsPositive()) {
			rows = append(rows, number)
		}
	}
	return newestRows(rows)
}

// newestRows returns the last maxTwinRows of the rows, in order and each once.
func newestRows(rows []uint64) []uint64 {
	slices.Sort(rows)
	rows = slices.Compact(rows)
	return rows[max(0, len(rows)-maxTwinRows):]
}

// LedgerRowsText names rows in a message.
func LedgerRowsText(rows []uint64) string {
	numbers := strings.ReplaceAll(strings.Trim(fmt.Sprint(rows), "[]"), " ", " or ")
	return "ledger row " + numbers
}

// requireNoTwin judges a payment again when it is assigned. A person who has compared it with the
// ledger names the newest row that looks like it, so that a later one stops the assignment again.
func requireNoTwin(ctx *core.Context, p *store.BankPayment, id registry.RegistrarID, differsFrom uint64) error {
	rows := NewTwins(ctx.Read()).BookedRows(p, id)
	if len(rows) == 0 || rows[len(rows)-1] == differsFrom {
		return nil
	}
	return core.Refuse(registry.CodeObjectExists, "payment", fmt.Sprint(p.Number),
		"it may be booked already, as %s; if so, dismiss it; if it is another payment, assign it with --differs-from %d", LedgerRowsText(rows), rows[len(rows)-1])
}
