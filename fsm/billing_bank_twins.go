package fsm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// handDays is how far the day of a payment that staff booked by hand may be from the bank's: a
	// transfer that is announced before a long weekend arrives within that time.
	handDays = 5
	// maxTwinRows bounds the ledger rows that are named to staff. One is enough to hold a payment back.
	maxTwinRows = 8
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
	currency string
	day      int64
}

// NewTwins returns a finder that is good until the state changes.
func NewTwins(tx *store.ReadTx) *Twins {
	return &Twins{tx: tx, days: map[bankDay][]*store.BankPayment{}, isStrict: tx.FeatureLevel() >= registry.LevelPaymentIdentity}
}

// sameDay returns the imported payments of p's day and currency.
func (t *Twins) sameDay(p *store.BankPayment) []*store.BankPayment {
	day := bankDay{p.Currency, p.Day.Unix()}
	if _, isRead := t.days[day]; !isRead {
		t.days[day] = t.tx.BankPaymentsOn(p.Currency, p.Day)
	}
	return t.days[day]
}

// areAlike reports whether two payments of one day may be the same, or one a part of the other.
func (t *Twins) areAlike(a, b *store.BankPayment) bool {
	return a.AmountMinor == b.AmountMinor || t.isStrict && (isPartOfBatch(a, b) || isPartOfBatch(b, a))
}

// isPartOfBatch also knows a part that was stored without the sum of its batch, by its reference.
func isPartOfBatch(part, whole *store.BankPayment) bool {
	position, hasPrefix := strings.CutPrefix(part.Reference, whole.Reference)
	return whole.BatchMinor == 0 && (part.BatchMinor == whole.AmountMinor || hasPrefix && strings.HasPrefix(position, "/"))
}

func bankReferences(p *store.BankPayment) []string {
	return append([]string{p.Reference}, p.OtherReferences...)
}

// byHand returns the rows in which staff have booked the payment's amount, or that of its batch, to
// the registrar. Only the newest are returned, and none that is reversed.
func (t *Twins) byHand(p *store.BankPayment, id registry.RegistrarID) (rows []uint64) {
	from := p.Day.AddDate(0, 0, -handDays)
	for _, minor := range []int64{p.AmountMinor, p.BatchMinor} {
		t.tx.HandPaymentsBack(id, p.Currency, minor, func(row *store.LedgerRow) bool {
			if row.At.Before(from) {
				return false
			}
			isNear := row.BookedOn.IsZero() || row.BookedOn.Sub(p.Day).Abs() <= handDays*24*time.Hour
			if isNear && t.stands(row.Number) {
				rows = append(rows, row.Number)
			}
			return len(rows) < maxTwinRows
		})
	}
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
	rows := t.byHand(p, id)
	var sameBatch []uint64
	for _, other := range t.sameDay(p) {
		later := p
		if other.Number > p.Number {
			later = other
		}
		switch {
		case other.Row == 0:
		case later.Doubt == store.DoubtDuplicate && t.areAlike(p, other): // or else one file had both
			rows = append(rows, other.Row)
		case p.BatchMinor != 0 && other.BatchMinor == p.BatchMinor:
			sameBatch = append(sameBatch, other.Row)
		}
	}
	for _, reference := range bankReferences(p) {
		number, isBooked := t.tx.BookedReference(reference)
		if !isBooked || slices.Contains(sameBatch, number) {
			continue
		}
		// A returned payment may have the reference of the original, and goes the other way.
		if row, found := t.tx.LedgerRow(number); found && row.IsPayment() && (row.From == store.AccountBank) == (p.AmountMinor > 0) {
			rows = append(rows, number)
		}
	}
	slices.Sort(rows)
	var standing []uint64
	for _, row := range slices.Backward(slices.Compact(rows)) {
		if len(standing) < maxTwinRows && t.stands(row) {
			standing = slices.Insert(standing, 0, row)
		}
	}
	return standing
}

// LedgerRowsText names rows in a message.
func LedgerRowsText(rows []uint64) string {
	numbers := strings.ReplaceAll(strings.Trim(fmt.Sprint(rows), "[]"), " ", " or ")
	return "ledger row " + numbers
}

// requireNoTwin judges a payment again when it is assigned. A person who has compared it with the
// ledger names the newest row that looks like it, so that a later one stops the assignment again.
func (r *applier) requireNoTwin(p *store.BankPayment, id registry.RegistrarID, differsFrom uint64) error {
	rows := NewTwins(&r.tx.ReadTx).BookedRows(p, id)
	if len(rows) == 0 || rows[len(rows)-1] == differsFrom {
		return nil
	}
	return refuse(registry.CodeObjectExists, "payment", fmt.Sprint(p.Number),
		"it may be booked already, as %s; if so, dismiss it; if it is another payment, assign it with --differs-from %d", LedgerRowsText(rows), rows[len(rows)-1])
}

// bookByHand is bookPayment for a payment that comes from no statement. With the bank's day, it is
// refused if a statement has brought it, under whichever reference.
func (r *applier) bookByHand(registrar *registry.Registrar, currency string, amountMinor int64, reference, text string, day time.Time) (uint64, error) {
	account, found := registrar.Account(currency)
	if !found || amountMinor == 0 || !r.has(registry.LevelPaymentIdentity) {
		return r.bookPayment(registrar, currency, amountMinor, reference, text, day)
	}
	twins := NewTwins(&r.tx.ReadTx)
	for _, p := range r.tx.BankPaymentsOn(account.Currency, day) {
		if p.Row != 0 && p.Registrar == registrar.ID && (p.AmountMinor == amountMinor || p.BatchMinor == amountMinor) && twins.stands(p.Row) {
			return 0, refuse(registry.CodeObjectExists, "booked_on", day.Format(time.DateOnly),
				"a bank statement has brought such a payment of that day, as ledger row %d; if this is another one, import its statement or leave the day out", p.Row)
		}
	}
	row, err := r.bookPayment(registrar, currency, amountMinor, reference, text, day)
	if err == nil {
		r.tx.PutHandPayment(registrar.ID, account.Currency, amountMinor, row)
	}
	return row, err
}
