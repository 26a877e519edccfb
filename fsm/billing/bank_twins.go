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
	// handDays is how far apart the days of two reports of one payment may be: a transfer that is
	// announced before a long weekend arrives within that time.
	handDays = 5
	// maxTwinRows bounds the ledger rows that are named to staff. One is enough to hold a payment back.
	maxTwinRows = 8
)

// Twins finds what may be the same transfer as a bank payment: in other files, where it can have
// another id, reference and form, and among the payments that staff booked by hand.
type Twins struct {
	tx   *store.ReadTx
	days map[bankDay]*nearPayments
	// isStrict is false before registry.LevelPaymentIdentity.
	isStrict bool
	// hasFiveDays is false before registry.LevelFiveDayTwins.
	hasFiveDays bool
}

// nearPayments are the imported payments of one day, and those of the other days within handDays by their payers.
type nearPayments struct {
	sameDay []*store.BankPayment
	others  map[registry.RegistrarID][]*store.BankPayment
}

type bankDay struct {
	currency        string
	day, writtenDay int64
}

// NewTwins returns a finder that is good until the state changes.
func NewTwins(tx *store.ReadTx) *Twins {
	level := tx.FeatureLevel()
	return &Twins{tx: tx, days: map[bankDay]*nearPayments{}, isStrict: level >= registry.LevelPaymentIdentity, hasFiveDays: level >= registry.LevelFiveDayTwins}
}

// near returns the imported payments of p's day and currency, and those of its payer within handDays.
func (t *Twins) near(p *store.BankPayment) []*store.BankPayment {
	day := bankDay{p.Currency, p.Day.Unix(), p.WrittenDay.Unix()}
	found := t.days[day]
	if found == nil {
		found = &nearPayments{others: map[registry.RegistrarID][]*store.BankPayment{}}
		t.days[day] = found
		for offset := -handDays; offset <= handDays; offset++ {
			for _, other := range t.tx.BankPaymentsOn(p.Currency, p.Day.AddDate(0, 0, offset)) {
				switch payer := other.PaidFor(); {
				case other.IsByHand:
				case shareDay(p, other):
					found.sameDay = append(found.sameDay, other)
				case t.hasFiveDays && payer != "":
					found.others[payer] = append(found.others[payer], other)
				}
			}
		}
	}
	return append(slices.Clip(found.sameDay), found.others[p.PaidFor()]...)
}

func areNear(a, b time.Time) bool { return a.Sub(b).Abs() <= handDays*core.Day }

// shareDay reports whether two payments are in one currency and of one day, in the registry's time zone or in the bank's.
func shareDay(a, b *store.BankPayment) bool {
	isOn := func(day time.Time) bool { return day.Equal(b.Day) || day.Equal(b.WrittenDay) }
	return a.Currency == b.Currency && (isOn(a.Day) || !a.WrittenDay.IsZero() && isOn(a.WrittenDay))
}

// areAlike reports whether payments of two statements may be the same, or one a part of the other. They
// have one payer within handDays, or one day. Two that quote different requests differ, since many customers pay one price.
func (t *Twins) areAlike(a, b *store.BankPayment) bool {
	if a.Request != "" && b.Request != "" && a.Request != b.Request {
		return false
	}
	if a.Account != "" && b.Account != "" && a.Account != b.Account {
		return false
	}
	isOfOnePayer := t.hasFiveDays && a.PaidFor() != "" && a.PaidFor() == b.PaidFor() && a.Currency == b.Currency && areNear(a.Day, b.Day)
	return (isOfOnePayer || shareDay(a, b)) && (a.Amount == b.Amount || t.isStrict && (isPartOfBatch(a, b) || isPartOfBatch(b, a)))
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
// the payer's account. Only the newest are returned. One that is reversed counts too, since the bank may
// have returned that payment, and its reversal then holds the return back.
func (t *Twins) byHand(p *store.BankPayment, id registry.RegistrarID) (rows []uint64) {
	first, reversalsFrom := p.Day.AddDate(0, 0, -handDays), p.Day.AddDate(0, 0, -returnDays)
	ids := []registry.RegistrarID{id}
	if request, found := t.tx.PaymentRequest(string(id)); found && request.CustomerNumber != 0 {
		ids = append(ids, payer{request: request}.account())
	}
	for _, id := range ids {
		for _, amount := range []money.Amount{p.Amount, p.Batch} {
			read := 0
			t.tx.HandPaymentsBack(id, p.Currency, amount, func(row *store.LedgerRow) bool {
				if row.At.Before(reversalsFrom) {
					return false
				}
				if read++; read > maxHandRows && !t.hasFiveDays {
					rows = append(rows, row.Number)
					return false
				}
				if row.Kind == store.LedgerReversal || hasReference(bankReferences(p), row.Reference) || !row.At.Before(first) && mayBeOfDay(row, p.Day) {
					rows = append(rows, row.Number)
				}
				return len(rows) < maxTwinRows
			})
		}
	}
	return rows
}

// mayBeOfDay reports whether a payment that staff booked may be one of that day at the bank.
func mayBeOfDay(row *store.LedgerRow, day time.Time) bool {
	return row.BookedOn.IsZero() || areNear(row.BookedOn, day)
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
	rows, near := append(t.byHand(p, id), t.parts(p)...), t.near(p)
	if from, err := payerNamed(t.tx, nil, string(id)); p.IsByHand {
		if rows, near = t.parts(p), nil; err == nil {
			rows = append(rows, handPaymentOf(p).twins(t.tx, from)...)
		}
	}
	var sameBatch []uint64
	for _, other := range near {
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
	for _, own := range p.Shares {
		rows = slices.DeleteFunc(rows, func(row uint64) bool { return row == own.Row })
	}
	return newestRows(rows)
}

// RowsLikeShares is BookedRows for a payment that is to be booked in these shares.
func (t *Twins) RowsLikeShares(p *store.BankPayment, shares []store.BankShare) (rows []uint64) {
	for _, share := range shares {
		rows = append(rows, t.BookedRows(p, share.PaidFor)...)
		if share.Amount != p.Amount {
			rows = append(rows, t.shareByHand(p, share)...)
		}
	}
	return newestRows(rows)
}

func (t *Twins) shareByHand(p *store.BankPayment, share store.BankShare) []uint64 {
	alone := *p
	alone.Amount = share.Amount
	return t.byHand(&alone, share.PaidFor)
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
func requireNoTwin(ctx *core.Context, p *store.BankPayment, differsFrom uint64, parts ...part) error {
	var shares []store.BankShare
	for _, to := range parts {
		shares = append(shares, store.BankShare{PaidFor: to.payer, Amount: to.amount})
	}
	rows := NewTwins(ctx.Read()).RowsLikeShares(p, shares)
	if len(rows) == 0 || rows[len(rows)-1] == differsFrom {
		return nil
	}
	return core.Refuse(registry.CodeObjectExists, "payment", fmt.Sprint(p.Number),
		"it may be booked already, as %s; if so, dismiss it; if it is another payment, assign it with --differs-from %d", LedgerRowsText(rows), rows[len(rows)-1])
}
