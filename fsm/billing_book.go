package fsm

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The kinds of a BillingBook.
const (
	BookPayment  = "payment"
	BookFee      = "fee"
	BookCredit   = "credit"
	BookReversal = "reversal"
)

const (
	// maxReferenceBytes is the length of the remittance text of a SEPA transfer.
	maxReferenceBytes = 140
	// maxBookedMinor keeps sums over very many bookings far from the end of an int64.
	maxBookedMinor = 1e15
)

// billingBook books what staff enters by hand.
func (r *applier) billingBook(c *fsmpb.BillingBook) (*fsmpb.Result, error) {
	from, err := payerNamed(&r.tx.ReadTx, c.GetRegistrar())
	if err != nil {
		return nil, err
	}
	registrar := from.Registrar
	if err := cmp.Or(r.requireNewReference(c.GetReference()), r.requireWholeBooking(c),
		from.requireBookable(&r.tx.ReadTx, c.GetKind(), c.GetInvoice(), c.GetAmountMinor())); err != nil {
		return nil, err
	}
	account, err := from.requireAccount(c.GetCurrency())
	if err != nil {
		return nil, err
	}
	day, err := r.givenDay(c.GetBookedOn())
	if err != nil {
		return nil, err
	}
	row := store.LedgerRow{
		From: store.RegistrarAccount(registrar.ID), To: store.AccountRevenue, AmountMinor: c.GetAmountMinor(),
		Currency: account.Currency, Reference: c.GetReference(), Text: c.GetText(), At: r.now, Request: from.reference(),
	}
	result := ok()
	switch {
	case c.GetKind() == BookPayment:
		row.Number, err = r.bookByHand(from, handPayment{
			currency: account.Currency, amountMinor: c.GetAmountMinor(), reference: c.GetReference(), text: c.GetText(), day: day, differsFrom: c.GetDiffersFromRow(),
		})
	case c.GetKind() == BookReversal:
		err = r.bookReversal(c, &row, day)
	case c.GetInvoice() != "":
		err = r.issueCreditNote(registrar, c, &row)
	case c.GetKind() == BookCredit:
		row.Kind, row.AmountMinor = store.LedgerCredit, -row.AmountMinor
		row.Number = r.postSigned(row)
	default:
		row.Kind = store.LedgerFee
		row.Number = r.postSigned(row)
	}
	if err != nil {
		return nil, err
	}
	result.LedgerRow, result.Invoice, result.Account = row.Number, row.Invoice, r.accountState(registrar, row.Currency)
	if p, found := r.tx.PaymentRequest(from.reference()); found {
		result.Account.BalanceMinor = p.BalanceMinor()
	}
	return result, nil
}

// postSigned is post for a row whose amount may be negative, and then moves the other way.
func (r *applier) postSigned(row store.LedgerRow) uint64 {
	if row.AmountMinor < 0 {
		row.From, row.To, row.AmountMinor = row.To, row.From, -row.AmountMinor
	}
	return r.post(row)
}

// bookPayment books money that the registrar paid in or, if negative, got back, and returns the
// ledger row. An amount of zero books nothing. day is that of the bank's booking, or zero.
func (r *applier) bookPayment(from payer, currency string, amountMinor int64, reference, text string, day time.Time) (uint64, error) {
	account, err := from.requireAccount(currency)
	if err != nil || amountMinor == 0 {
		return 0, err
	}
	if err := r.requireNewReference(reference); err != nil {
		return 0, err
	}
	row := store.LedgerRow{
		Kind: store.LedgerDeposit, From: store.AccountBank, To: store.RegistrarAccount(from.ID), Request: from.reference(),
		AmountMinor: amountMinor, Currency: account.Currency, Reference: reference, Text: text, At: r.now,
	}
	r.datePayment(&row, day)
	return r.postSigned(row), nil
}

// requireNewReference refuses a reference that was ever booked, to whichever registrar.
func (r *applier) requireNewReference(reference string) error {
	if reference == "" {
		return nil
	}
	number, isBooked := r.tx.BookedReference(reference)
	if !isBooked {
		return nil
	}
	what := ""
	if row, found := r.tx.LedgerRow(number); found {
		id, _ := row.Registrar()
		what = fmt.Sprintf(" (%s %s, %s, %s)", registry.FormatAmount(row.AmountMinor, row.Currency), row.Currency, id, formatTime(row.At))
	}
	return refuse(registry.CodeObjectExists, "reference", reference, "this reference is already booked as ledger row %d%s; nothing was booked again", number, what)
}

// bookReversal undoes a row that staff booked, and completes the row that does so.
func (r *applier) bookReversal(c *fsmpb.BillingBook, row *store.LedgerRow, day time.Time) error {
	value := fmt.Sprint(c.GetUndoes())
	undone, found := r.tx.LedgerRow(c.GetUndoes())
	if !found || undone.From != row.From && undone.To != row.From || row.Request != "" && row.Request != undone.Request {
		return refuse(registry.CodeObjectDoesNotExist, "row", value, "the account has no such row; see: cadastre registrar ledger %s", c.GetRegistrar())
	}
	if earlier, isReversed := r.tx.ReversalOf(undone.Number); isReversed {
		return refuse(registry.CodeObjectExists, "row", value, "the row is already reversed by row %d", earlier)
	}
	switch {
	case !undone.IsReversible():
		return refuse(registry.CodeParameterPolicy, "row", value, "only payments, fees, and credits without a credit note can be reversed; correct this %s with a credit or a fee", undone.Kind)
	case !day.IsZero() && !undone.IsPayment():
		return refuse(registry.CodeParameterPolicy, "booked_on", c.GetBookedOn(), "only a payment has a booking day")
	case c.GetCurrency() != "" && c.GetCurrency() != undone.Currency, c.GetAmountMinor() != 0 && c.GetAmountMinor() != undone.AmountMinor:
		return refuse(registry.CodeParameterPolicy, "amount", registry.FormatAmount(c.GetAmountMinor(), undone.Currency),
			"a reversal undoes the whole row, which is of %s %s", registry.FormatAmount(undone.AmountMinor, undone.Currency), undone.Currency)
	}
	if undone.Kind == store.LedgerFee {
		left, invoice := r.tx.UnreturnedMinor(registry.RegistrarID(c.GetRegistrar()), undone.Currency, r.tx.Calendar().MonthOf(undone.At))
		if invoice != "" && registry.IsMore(undone.AmountMinor, left) {
			return refuse(registry.CodeParameterRange, "row", value,
				"this fee of %s %s is on invoice %s, of which only %s %[2]s is left after credit notes and reversals; a credit note can give back what is left",
				registry.FormatAmount(undone.AmountMinor, undone.Currency), undone.Currency, invoice, registry.FormatAmount(max(0, left), undone.Currency))
		}
	}
	row.Kind, row.From, row.To, row.AmountMinor, row.Currency, row.Undoes = store.LedgerReversal, undone.To, undone.From, undone.AmountMinor, undone.Currency, undone.Number
	row.Request = undone.Request
	if undone.IsPayment() && r.has(registry.LevelPaymentIdentity) {
		return r.reversePayment(row, undone, day, c.GetDiffersFromRow())
	}
	row.Number = r.post(*row)
	return nil
}

// accountState returns how an account of the registrar stands; the main one if it has none in the currency.
func (r *applier) accountState(registrar *registry.Registrar, currency string) *fsmpb.Account {
	account, found := registrar.Account(currency)
	if !found {
		account, _ = registrar.Account("")
	}
	return &fsmpb.Account{
		BalanceMinor:     r.tx.BalanceMinor(store.RegistrarAccount(registrar.ID), account.Currency),
		CreditLimitMinor: account.CreditLimitMinor, Currency: account.Currency,
	}
}

func (k *checker) reference(reference string) {
	k.require(reference == "" || isLine(reference) && len(reference) <= maxReferenceBytes && strings.Trim(reference, " ") == reference,
		"reference", reference, "a reference is one line of at most %d bytes that neither begins nor ends with a space", maxReferenceBytes)
}

func (k *checker) billingBook(c *fsmpb.BillingBook) {
	kind, minor := c.GetKind(), c.GetAmountMinor()
	amount := registry.FormatAmount(minor, c.GetCurrency())
	k.require(kind == BookPayment || kind == BookFee || kind == BookCredit || kind == BookReversal, "kind", kind, "want payment, fee, credit or reversal")
	k.require(isBookable(minor), "amount", amount, "an amount is at most %s",
		registry.FormatAmount(maxBookedMinor, c.GetCurrency()))
	k.require(minor != 0 || kind == BookReversal || c.GetInvoice() != "", "amount", amount, "give the amount to book")
	k.require(minor >= 0 || kind == BookPayment, "amount", amount, "only a payment can be negative; the opposite of a fee is a credit")
	k.require(c.GetInvoice() == "" || kind == BookCredit, "invoice", c.GetInvoice(), "only a credit can correct an invoice")
	k.require((c.GetUndoes() != 0) == (kind == BookReversal), "row", fmt.Sprint(c.GetUndoes()), "a reversal names the row that it undoes, and nothing else does")
	k.require(c.GetText() != "" || kind == BookPayment, "reason", "", "say what the %s is for; the registrar sees this", kind)
	k.optionalLine("reason", c.GetText())
	k.reference(c.GetReference())
	k.bookingDay(c.GetBookedOn(), kind == BookPayment || kind == BookReversal)
	k.differsFrom(c.GetDiffersFromRow(), kind == BookPayment || kind == BookReversal)
}

func isBookable(minor int64) bool { return registry.IsBetween(minor, -maxBookedMinor, maxBookedMinor) }
