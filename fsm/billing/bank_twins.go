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

// Twins finds what may be the same transfer as a bank payment. It looks in other files, where the transfer
// can have another id, reference and form, and among the payments that staff booked by hand.
type Twins struct {
	tx   *store.ReadTx
	days map[bankDay]*nearPayments
	// isStrict is false before registry.LevelPaymentIdentity.
	isStrict bool
	// hasFiveDays is false before registry.LevelFiveDayTwins.
	hasFiveDays bool
}

// nearPayments are the payments around one day. All but those of divided are imported.
type nearPayments struct {
	sameDay paymentsByRequest
	// others has the payments of the other days within handDays, by their payers.
	others map[registry.RegistrarID][]*store.BankPayment
	// divided has the payments for which isDividedByHand is true.
	divided []*store.BankPayment
}

// isDividedByHand reports whether a payment was reported by hand and booked in shares, so that no row has its amount.
func isDividedByHand(tx *store.ReadTx, p *store.BankPayment) bool {
	return p.IsByHand && len(p.Shares) > 0 && tx.FeatureLevel() >= registry.LevelDividedTwins
}

// paymentsByRequest spares a payment the comparison with those that quote other requests, which are
// never alike. Most payments of a large statement quote one.
type paymentsByRequest struct {
	all []*store.BankPayment
	of  map[string][]*store.BankPayment
}

func (b *paymentsByRequest) add(payments ...*store.BankPayment) {
	if b.of == nil {
		b.of = map[string][]*store.BankPayment{}
	}
	for _, p := range payments {
		b.all = append(b.all, p)
		b.of[p.Request] = append(b.of[p.Request], p)
	}
}

// hasTwinOf reports whether isTwin is true for one of the payments that may be like p.
func (b *paymentsByRequest) hasTwinOf(p *store.BankPayment, isTwin func(*store.BankPayment) bool) bool {
	if p.Request == "" {
		return slices.ContainsFunc(b.all, isTwin)
	}
	return slices.ContainsFunc(b.of[p.Request], isTwin) || slices.ContainsFunc(b.of[""], isTwin)
}

// bankDay is the key under which Twins keeps the payments that it has read.
type bankDay struct {
	currency        string
	day, writtenDay int64
}

// NewTwins returns a finder that is good until the state changes.
func NewTwins(tx *store.ReadTx) *Twins {
	level := tx.FeatureLevel()
	return &Twins{
		tx:          tx,
		days:        map[bankDay]*nearPayments{},
		isStrict:    level >= registry.LevelPaymentIdentity,
		hasFiveDays: level >= registry.LevelFiveDayTwins,
	}
}

// near returns the imported payments in p's currency that are of p's day, or of p's payer and within handDays.
func (t *Twins) near(p *store.BankPayment) []*store.BankPayment {
	found := t.around(p)
	return append(slices.Clip(found.sameDay.all), found.others[p.PaidFor()]...)
}

// around is readNear, but reads only once for each day.
func (t *Twins) around(p *store.BankPayment) *nearPayments {
	day := bankDay{currency: p.Currency, day: p.Day.Unix(), writtenDay: p.WrittenDay.Unix()}
	found := t.days[day]
	if found == nil {
		found = t.readNear(p)
		t.days[day] = found
	}
	return found
}

// readNear reads the payments in p's currency that are within handDays of p's day.
func (t *Twins) readNear(p *store.BankPayment) *nearPayments {
	found := &nearPayments{others: map[registry.RegistrarID][]*store.BankPayment{}}
	for offset := -handDays; offset <= handDays; offset++ {
		for _, other := range t.tx.BankPaymentsOn(p.Currency, p.Day.AddDate(0, 0, offset)) {
			if isDividedByHand(t.tx, other) {
				found.divided = append(found.divided, other)
			}
			if other.IsByHand {
				continue
			}
			payer := other.PaidFor()
			if shareDay(p, other) {
				found.sameDay.add(other)
			} else if t.hasFiveDays && payer != "" {
				found.others[payer] = append(found.others[payer], other)
			}
		}
	}
	return found
}

// areNear reports whether two days are at most handDays apart.
func areNear(a, b time.Time) bool { return a.Sub(b).Abs() <= handDays*core.Day }

// shareDay reports whether two payments are in one currency and of one day, in the registry's time zone or in the bank's.
func shareDay(a, b *store.BankPayment) bool {
	isOn := func(day time.Time) bool { return day.Equal(b.Day) || day.Equal(b.WrittenDay) }
	return a.Currency == b.Currency && (isOn(a.Day) || (!a.WrittenDay.IsZero() && isOn(a.WrittenDay)))
}

// areAlike reports whether payments of two statements may be the same transfer, or a batch and a part of it.
// Such payments are of the same day, or of the same payer and within handDays. Payments that quote
// different requests are never alike, since many customers pay the same price.
func (t *Twins) areAlike(a, b *store.BankPayment) bool {
	if a.Request != "" && b.Request != "" && a.Request != b.Request {
		return false
	}
	if a.Account != "" && b.Account != "" && a.Account != b.Account {
		return false
	}
	haveSamePayer := a.PaidFor() != "" && a.PaidFor() == b.PaidFor()
	areNearForPayer := t.hasFiveDays && haveSamePayer && a.Currency == b.Currency && areNear(a.Day, b.Day)
	if !areNearForPayer && !shareDay(a, b) {
		return false
	}
	if a.Amount == b.Amount {
		return true
	}
	return t.isStrict && (isPartOfBatch(a, b) || isPartOfBatch(b, a))
}

// isPartOfBatch reports whether part belongs to a batch that another statement shows as one payment.
// A part that was stored without the sum of its batch is recognised by its reference.
func isPartOfBatch(part, whole *store.BankPayment) bool {
	extendsReference := strings.HasPrefix(part.Reference, whole.Reference+"/")
	return whole.Batch.IsZero() && (part.Batch == whole.Amount || extendsReference)
}

// bankReferences returns all references that the bank has given a payment.
func bankReferences(p *store.BankPayment) []string {
	return append([]string{p.Reference}, p.OtherReferences...)
}

// byHand returns the newest rows in which staff have booked the amount of a payment, or of its batch, to
// the payer's account. A reversed row counts too: the bank may have returned that payment, and the row of
// the reversal then keeps the return from being booked as well.
func (t *Twins) byHand(p *store.BankPayment, id registry.RegistrarID) (rows []uint64) {
	paymentsFrom := p.Day.AddDate(0, 0, -handDays)
	reversalsFrom := p.Day.AddDate(0, 0, -returnDays)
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
				read++
				if read > maxHandRows && !t.hasFiveDays {
					rows = append(rows, row.Number)
					return false
				}
				isNear := !row.At.Before(paymentsFrom) && mayBeOfDay(row, p.Day)
				if row.Kind == store.LedgerReversal || hasReference(bankReferences(p), row.Reference) || isNear {
					rows = append(rows, row.Number)
				}
				return len(rows) < maxTwinRows
			})
		}
	}
	for _, divided := range t.around(p).divided {
		hasAmount := divided.Amount == p.Amount || divided.Amount == p.Batch
		for _, share := range divided.Shares {
			if hasAmount && share.PaidFor == id {
				rows = append(rows, share.Row)
			}
		}
	}
	return rows
}

// mayBeOfDay reports whether a payment that staff booked may have reached the bank on the given day.
func mayBeOfDay(row *store.LedgerRow, day time.Time) bool {
	return row.BookedOn.IsZero() || areNear(row.BookedOn, day)
}

// PaidIn returns what the row of a payment brought to the registrar. The amount is negative if the row took money away.
func PaidIn(row *store.LedgerRow) money.Amount {
	if row.To == store.AccountBank {
		return row.Amount.Neg()
	}
	return row.Amount
}

// stands reports whether a ledger row has not been reversed.
func (t *Twins) stands(row uint64) bool {
	_, isReversed := t.tx.ReversalOf(row)
	return !isReversed
}

// BookedRows returns, in order, the newest ledger rows in which a waiting or dismissed payment may be
// booked already, supposing that the payment is for the payer id.
func (t *Twins) BookedRows(p *store.BankPayment, id registry.RegistrarID) []uint64 {
	if !t.isStrict || p.State == store.BankBooked {
		return nil
	}
	rows := append(t.byHand(p, id), t.guessPartsAtLevel12(p)...)
	near := t.near(p)
	from, err := payerNamed(t.tx, nil, string(id))
	if p.IsByHand { // such a payment is compared as it was when it was reported
		rows = t.guessPartsAtLevel12(p)
		near = nil
		if err == nil {
			rows = append(rows, handPaymentOf(p).twins(t.tx, from)...)
		}
	}

	var sameBatch []uint64
	for _, other := range near {
		isTwin := t.areTwins(p, other)
		if other.Row == 0 {
			if isTwin {
				rows = append(rows, t.guessPartsAtLevel12(other)...)
			}
			continue
		}
		// A reversed twin of the same payer counts too: a payment that the bank returned is not paid again.
		if isTwin && (other.PaidFor() == id || t.stands(other.Row)) {
			rows = append(rows, other.Row)
		} else if !p.Batch.IsZero() && other.Batch == p.Batch {
			sameBatch = append(sameBatch, other.Row)
		}
	}

	for _, reference := range bankReferences(p) {
		number, isBooked := t.tx.BookedReference(reference)
		if !isBooked || slices.Contains(sameBatch, number) || !t.stands(number) {
			continue
		}
		row, found := t.tx.LedgerRow(number)
		if !found || !row.IsPayment() {
			continue
		}
		// A returned payment may have the reference of the original, and goes the other way.
		isIncoming := row.From == store.AccountBank
		if isIncoming == p.Amount.IsPositive() {
			rows = append(rows, number)
		}
	}

	for _, own := range p.Shares {
		rows = slices.DeleteFunc(rows, func(row uint64) bool { return row == own.Row })
	}
	return newestRows(rows)
}

// areTwins reports whether two stored payments are alike, and the import took the later payment for a
// duplicate. Without that doubt, one statement listed both, so they are two transfers.
func (t *Twins) areTwins(p, other *store.BankPayment) bool {
	later := p
	if other.Number > p.Number {
		later = other
	}
	return other.Number != p.Number && later.Doubt == store.DoubtDuplicate && t.areAlike(p, other)
}

// RowsLikeShares returns, in order, the newest ledger rows in which a payment, or any of the given shares
// of it, may be booked already.
func (t *Twins) RowsLikeShares(p *store.BankPayment, shares []store.BankShare) (rows []uint64) {
	for _, share := range shares {
		rows = append(rows, t.BookedRows(p, share.PaidFor)...)
		if share.Amount != p.Amount {
			rows = append(rows, t.shareByHand(p, share)...)
		}
	}
	return newestRows(rows)
}

// shareByHand returns the newest rows in which staff have booked the amount of a share to its payer.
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

// requireNoTwin refuses to assign a payment that may be booked already. A person who has compared the
// payment with the ledger names the newest similar row in differsFrom, so a still newer row stops the
// assignment again.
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
		"it may be booked already, as %s; if so, dismiss it; if it is another payment, assign it with --differs-from %d",
		LedgerRowsText(rows), rows[len(rows)-1])
}
