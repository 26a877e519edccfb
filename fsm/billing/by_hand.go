package billing

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
	"cadastre/store"
)

// What staff book by hand is compared with what bank statements have brought.

// returnDays is how far apart the reversal of a payment and its return in a statement may be.
const returnDays = 60

// bookByHand books a payment that is reported by hand, unless it may be in the books already.
func bookByHand(ctx *core.Context, from payer, h payment) (uint64, error) {
	account, found := from.Account(h.currency)
	if !found || h.amount.IsZero() || !ctx.Has(registry.LevelPaymentIdentity) {
		return bookPayment(ctx, from, h)
	}
	h.currency = account.Currency
	if h.day.IsZero() && ctx.ProposedOn().Before(ctx.Tx().Calendar().Day(ctx.Now())) {
		h.day = ctx.ProposedOn()
	}
	err := cmp.Or(
		requireNewReference(ctx, h.reference),
		h.requireNoneOf(h.twins(ctx.Read(), from)),
	)
	if err != nil {
		return 0, err
	}
	row, err := bookPayment(ctx, from, h)
	if err != nil {
		return 0, err
	}
	putHandPayment(ctx, from, h, row)
	return row, nil
}

// putHandPayment lets later payments find a row, by its request and by its customer.
func putHandPayment(ctx *core.Context, from payer, h payment, row uint64) {
	for _, id := range slices.Compact([]registry.RegistrarID{from.name(), from.account()}) {
		ctx.Tx().PutHandPayment(id, h.currency, h.amount, row)
	}
}

// twins returns, in order, the newest rows that may be the same transfer as a payment which is reported by hand.
// All of them have its amount. They are imported payments to the payer's account within handDays, payments
// by hand with the same reference in any case, and payments by hand for the same request within handDays.
//
// Other payments by hand do not count. Staff know what they have booked for a registrar themselves, and
// a customer pays two requests with two payments.
func (h payment) twins(tx *store.ReadTx, from payer) []uint64 {
	day := cmp.Or(h.day, tx.Calendar().Day(tx.Now()))
	rows := importedLike(tx, from, h, day.AddDate(0, 0, -handDays), day.AddDate(0, 0, handDays))
	if tx.FeatureLevel() < registry.LevelFiveDayTwins {
		return newestRows(append(rows, respelled(tx, from.name(), h)...))
	}
	if from.request == nil && h.reference == "" { // no row below could match
		return rows
	}
	tx.HandPaymentsBack(from.name(), h.currency, h.amount, func(row *store.LedgerRow) bool {
		isPaymentOfRequest := from.request != nil && row.Undoes == 0
		isNear := isPaymentOfRequest && areNear(cmp.Or(row.BookedOn, tx.Calendar().Day(row.At)), day)
		if isNear || hasReference([]string{row.Reference}, h.reference) {
			rows = append(rows, row.Number)
		}
		return row.At.After(day.AddDate(0, 0, -returnDays))
	})
	return newestRows(rows)
}

// importedLike returns, in order, the newest rows in which statements of the days from first to last have
// brought the amount of h to the payer's account. A reversed row counts too: a payment that the bank
// returned is not paid again. So does a divided payment by hand, which is not found by the amounts of its rows.
func importedLike(tx *store.ReadTx, from payer, h payment, first, last time.Time) (rows []uint64) {
	if tx.FeatureLevel() < registry.LevelFiveDayTwins {
		return importedByReference(tx, from.name(), h, first, last)
	}
	if from.request != nil && !hasPaidSince(tx, from, first) {
		return nil // this spares most card payments the reading of several days' statements
	}
	for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
		for _, p := range tx.BankPaymentsOn(h.currency, day) {
			if p.IsByHand && !isDividedByHand(tx, p) {
				continue
			}
			isOfPayer := p.PaidFor() == from.name() || (p.Customer != 0 && p.Customer == from.customer())
			hasAmount := p.Amount == h.amount || p.Batch == h.amount
			if p.Row != 0 && isOfPayer && hasAmount {
				rows = append(rows, p.Row)
			}
			for _, share := range p.Shares {
				if share.PaidFor == from.name() && (share.Amount == h.amount || p.Amount == h.amount) {
					rows = append(rows, share.Row)
				}
			}
		}
	}
	return newestRows(rows)
}

// hasPaidSince reports whether a customer may have paid on the given day or later. Only the answer false is certain.
func hasPaidSince(tx *store.ReadTx, from payer, day time.Time) (has bool) {
	tx.AccountRowsBefore(store.CreditAccount(from.customer()), tx.LedgerLength()+1, func(newest *store.LedgerRow) bool {
		has = newest.At.After(day.AddDate(0, 0, -handDays))
		return false
	})
	return has || len(tx.RequestPayments(from.reference())) > 0
}

// reversePayment books the row that undoes a payment, unless a statement has already brought its return.
// Staff give a day if the bank has returned the payment. Without a day, the booking was their own mistake,
// and the reversal counts on the day of the payment.
//
// For example, 7.77 are booked on 30 January and reversed on 2 February, while January is still open.
// Both rows count in January.
func reversePayment(ctx *core.Context, from payer, row, undone *store.LedgerRow, day time.Time, differsFrom uint64) error {
	if request, found := ctx.Tx().PaymentRequest(row.Request); found || row.Request != "" {
		from.request = cmp.Or(request, &registry.PaymentRequest{Reference: row.Request})
	}
	h := payment{currency: row.Currency, amount: PaidIn(row), differsFrom: differsFrom}
	calendar := ctx.Tx().Calendar()
	today := calendar.Day(ctx.Now())
	days := slices.CompactFunc([]time.Time{cmp.Or(day, today), today}, time.Time.Equal)
	var rows []uint64
	for _, around := range days {
		returns := importedLike(ctx.Read(), from, h, around.AddDate(0, 0, -returnDays), around.AddDate(0, 0, handDays))
		rows = newestRows(append(rows, returns...))
	}
	if h.amount.IsPositive() { // what came in before a payout or a return is not its return
		rows = slices.DeleteFunc(rows, func(number uint64) bool { return number < undone.Number })
	}
	if err := h.requireNoneOf(rows); err != nil {
		return err
	}
	datePayment(ctx, row, cmp.Or(day, undone.BookedOn, calendar.Day(undone.At)))
	from.quoted.IsMistake = day.IsZero()
	row.Number = postPayment(ctx, from, *row, false)
	putHandPayment(ctx, from, h, row.Number)
	return nil
}

// hasReference reports whether a list has the reference. It ignores case, as people do when they type a reference.
func hasReference(all []string, reference string) bool {
	if reference == "" {
		return false
	}
	return slices.ContainsFunc(all, func(other string) bool { return unicode15.Lower(other) == unicode15.Lower(reference) })
}

// requireNoneOf refuses the payment if there are rows that look like it, unless staff have named the newest of them.
func (h payment) requireNoneOf(rows []uint64) error {
	if len(rows) == 0 || rows[len(rows)-1] == h.differsFrom {
		return nil
	}
	return core.Refuse(registry.CodeObjectExists, "amount", h.amount.Format(h.currency),
		"such a payment is in the books already, as %s; nothing was booked; if this is another one, book it with --differs-from %d",
		LedgerRowsText(rows), rows[len(rows)-1])
}

// updateAccount lets a waiting closing see a registrar's new details, and books any deposit that comes with the details.
func updateAccount(ctx *core.Context, registrar *registry.Registrar, c *fsmpb.RegistrarUpdate) error {
	retryClosing(ctx, registrar.ID)
	bookedOn, err := givenDay(ctx, c.GetDepositBookedOn())
	if err != nil {
		return err
	}
	_, err = bookByHand(ctx, payer{Registrar: registrar}, payment{
		currency:    c.GetAccountCurrency(),
		amount:      money.Of(c.GetDepositMinor()),
		reference:   c.GetDepositReference(),
		day:         bookedOn,
		differsFrom: c.GetDepositDiffersFromRow(),
	})
	return err
}
