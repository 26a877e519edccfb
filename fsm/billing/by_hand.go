package billing

import (
	"cmp"
	"slices"
	"strings"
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

// maxRespelledRows bounds the newest payments of one payer and amount whose references are compared: one a day in returnDays.
const maxRespelledRows = returnDays

// bookByHand is bookPayment for a payment that a statement may have brought already.
func bookByHand(ctx *core.Context, from payer, h payment) (uint64, error) {
	account, found := from.Account(h.currency)
	if !found || h.amount.IsZero() || !ctx.Has(registry.LevelPaymentIdentity) {
		return bookPayment(ctx, from, h)
	}
	h.currency = account.Currency
	if h.day.IsZero() && ctx.ProposedOn().Before(ctx.Tx().Calendar().Day(ctx.Now())) {
		h.day = ctx.ProposedOn()
	}
	day := cmp.Or(h.day, ctx.Tx().Calendar().Day(ctx.Now()))
	rows := importedLike(ctx, from.name(), h, day.AddDate(0, 0, -handDays), day.AddDate(0, 0, handDays))
	if err := cmp.Or(requireNewReference(ctx, h.reference), h.requireNoneOf(newestRows(append(rows, respelled(ctx, from.name(), h)...)))); err != nil {
		return 0, err
	}
	row, err := bookPayment(ctx, from, h)
	if err == nil {
		ctx.Tx().PutHandPayment(from.name(), h.currency, h.amount, row)
	}
	return row, err
}

// reversePayment books the row that undoes a payment, unless a statement has brought its return.
// Without a day, it counts on that of the payment.
func reversePayment(ctx *core.Context, from payer, row, undone *store.LedgerRow, day time.Time, differsFrom uint64) error {
	id := row.Payer()
	h := payment{currency: row.Currency, amount: PaidIn(row), differsFrom: differsFrom}
	calendar := ctx.Tx().Calendar()
	var rows []uint64
	for _, around := range slices.CompactFunc([]time.Time{cmp.Or(day, calendar.Day(ctx.Now())), calendar.Day(ctx.Now())}, time.Time.Equal) {
		rows = newestRows(append(rows, importedLike(ctx, id, h, around.AddDate(0, 0, -returnDays), around.AddDate(0, 0, handDays))...))
	}
	if h.amount.IsPositive() { // what came in before a payout or a return is not its return
		rows = slices.DeleteFunc(rows, func(number uint64) bool { return number < undone.Number })
	}
	if err := h.requireNoneOf(rows); err != nil {
		return err
	}
	datePayment(ctx, row, cmp.Or(day, undone.BookedOn, calendar.Day(undone.At)))
	row.Number = postPayment(ctx, from, *row, false)
	ctx.Tx().PutHandPayment(id, h.currency, h.amount, row.Number)
	return nil
}

// importedLike returns, in order, the newest rows in which statements of some days have brought such a payment.
// One that is reversed counts too: a payment that the bank returned is not paid again.
func importedLike(ctx *core.Context, id registry.RegistrarID, h payment, from, to time.Time) (rows []uint64) {
	if registry.IsRequestReference(string(id)) && len(ctx.Tx().RequestPayments(string(id))) == 0 {
		return nil // which spares most card payments the reading of all statements of those days
	}
	var payments []*store.BankPayment
	for day := from; !day.After(to); day = day.AddDate(0, 0, 1) {
		payments = append(payments, slices.DeleteFunc(ctx.Tx().BankPaymentsOn(h.currency, day), func(p *store.BankPayment) bool {
			return p.Amount != h.amount && p.Batch != h.amount
		})...)
	}
	// The reference of a possible duplicate is not booked, and yet shows no other payment.
	isOfDuplicate := slices.ContainsFunc(payments, func(p *store.BankPayment) bool {
		return p.Doubt == store.DoubtDuplicate && slices.Contains(bankReferences(p), h.reference)
	})
	for _, p := range payments {
		if p.Row != 0 && p.PaidFor() == id && (isOfDuplicate || !isOtherReference(h.reference, p)) {
			rows = append(rows, p.Row)
		}
	}
	return newestRows(rows)
}

// isOtherReference reports whether a reference that is not booked yet shows that it is of another
// payment than p. It does if it has the form of the bank's: one of staff's own numbers shows nothing.
func isOtherReference(reference string, p *store.BankPayment) bool {
	form := func(text string) string {
		return strings.Map(func(c rune) rune {
			if strings.ContainsRune(core.DecimalDigits+core.CapitalLetters, c) || c >= 'a' && c <= 'z' {
				return 'x'
			}
			return c
		}, text)
	}
	return !hasReference(bankReferences(p), reference) && slices.ContainsFunc(bankReferences(p), func(own string) bool { return form(own) == form(reference) })
}

// hasReference ignores case, as people do when they type a reference.
func hasReference(all []string, reference string) bool {
	return reference != "" && slices.ContainsFunc(all, func(other string) bool { return unicode15.Lower(other) == unicode15.Lower(reference) })
}

// respelled returns the rows in which staff have lately booked the payment with its reference in another case.
func respelled(ctx *core.Context, id registry.RegistrarID, h payment) (rows []uint64) {
	if h.reference == "" {
		return nil
	}
	read := 0
	ctx.Tx().HandPaymentsBack(id, h.currency, h.amount, func(row *store.LedgerRow) bool {
		if hasReference([]string{row.Reference}, h.reference) {
			rows = append(rows, row.Number)
		}
		read++
		return read < maxRespelledRows && row.At.After(ctx.Now().AddDate(0, 0, -returnDays))
	})
	return rows
}

// requireNoneOf refuses the payment if rows look like it, unless staff have named the newest.
func (h payment) requireNoneOf(rows []uint64) error {
	if len(rows) == 0 || rows[len(rows)-1] == h.differsFrom {
		return nil
	}
	return core.Refuse(registry.CodeObjectExists, "amount", h.amount.Format(h.currency),
		"such a payment is in the books already, as %s; nothing was booked; if this is another one, book it with --differs-from %d",
		LedgerRowsText(rows), rows[len(rows)-1])
}

// updateAccount lets a closing see a registrar's new details, and books the payment that comes with them, if there is one.
func updateAccount(ctx *core.Context, registrar *registry.Registrar, c *fsmpb.RegistrarUpdate) error {
	retryClosing(ctx, registrar.ID)
	bookedOn, err := givenDay(ctx, c.GetDepositBookedOn())
	if err != nil {
		return err
	}
	_, err = bookByHand(ctx, payer{Registrar: registrar}, payment{
		currency: c.GetAccountCurrency(), amount: money.Of(c.GetDepositMinor()), reference: c.GetDepositReference(),
		day: bookedOn, differsFrom: c.GetDepositDiffersFromRow(),
	})
	return err
}
