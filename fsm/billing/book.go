package billing

import (
	"cmp"
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The kinds of a BillingBook.
const (
	BookPayment  = "payment"
	BookFee      = "fee"
	BookCredit   = "credit"
	BookReversal = "reversal"
)

// maxBookedMinor keeps sums over very many bookings far from the end of an int64.
const maxBookedMinor = 1e15

// billingBook books a payment, a fee, a credit or a reversal that staff enter by hand.
func billingBook(ctx *core.Context, customers Customers, c *fsmpb.BillingBook) (*fsmpb.Result, error) {
	doubtful, err := doubtAbout(ctx, customers, c)
	if err != nil {
		return nil, err
	}
	if doubtful != nil {
		return queuePayment(ctx, doubtful)
	}
	from, err := payerNamed(ctx.Read(), customers, c.GetRegistrar())
	if err != nil {
		return nil, err
	}
	err = cmp.Or(
		requireNewReference(ctx, c.GetReference()),
		requireWholeBooking(ctx, c),
		from.requireBookable(ctx.Read(), c),
	)
	if err != nil {
		return nil, err
	}
	account, err := from.requireAccount(c.GetCurrency())
	if err != nil {
		return nil, err
	}
	day, err := givenDay(ctx, c.GetBookedOn())
	if err != nil {
		return nil, err
	}

	row := store.LedgerRow{
		From:      store.RegistrarAccount(from.ID),
		To:        store.AccountRevenue,
		Amount:    money.Of(c.GetAmountMinor()),
		Currency:  account.Currency,
		Reference: c.GetReference(),
		Text:      c.GetText(),
		At:        ctx.Now(),
		Request:   from.reference(),
	}
	switch {
	case c.GetKind() == BookPayment:
		row.Number, err = bookByHand(ctx, from, payment{
			currency:    account.Currency,
			amount:      money.Of(c.GetAmountMinor()),
			reference:   c.GetReference(),
			text:        c.GetText(),
			day:         day,
			differsFrom: c.GetDiffersFromRow(),
		})
	case c.GetKind() == BookReversal:
		err = bookReversal(ctx, from, c, &row, day)
	case c.GetInvoice() != "":
		err = issueCreditNote(ctx, from, c, &row)
	case c.GetKind() == BookCredit:
		row.Kind = store.LedgerCredit
		row.Amount = row.Amount.Neg()
		row.Number = PostSigned(ctx, row)
	default:
		row.Kind = store.LedgerFee
		row.Number = PostSigned(ctx, row)
	}
	if err != nil {
		return nil, err
	}
	return resultOfBooking(ctx, from, &row), nil
}

// resultOfBooking reports a booked row and the payer's balance after it.
func resultOfBooking(ctx *core.Context, from payer, row *store.LedgerRow) *fsmpb.Result {
	result := core.OK()
	result.LedgerRow = row.Number
	result.Invoice = row.Invoice
	result.Account = ctx.AccountState(from.Registrar, row.Currency)
	if request, found := ctx.Tx().PaymentRequest(from.reference()); found {
		result.Account.BalanceMinor = ctx.Tx().BalanceOf(request).Minor()
		if request.CustomerNumber == 0 {
			result.Account.BalanceMinor = request.BalanceMinor()
		}
	}
	return result
}

// signed turns a row with a negative amount into a row that moves the positive amount the other way.
func signed(row store.LedgerRow) store.LedgerRow {
	if row.Amount.IsNegative() {
		row.From, row.To = row.To, row.From
		row.Amount = row.Amount.Neg()
	}
	return row
}

// PostSigned posts a row whose amount may be negative.
func PostSigned(ctx *core.Context, row store.LedgerRow) uint64 { return ctx.Post(signed(row)) }

// payment is money that was paid in or, if negative, paid back.
type payment struct {
	currency        string
	amount          money.Amount
	reference, text string
	// day is the bank's booking day. It is zero if the payment counts on the day on which it is entered.
	day time.Time
	// isReturn is set if the bank undoes another payment by it.
	isReturn bool
	// differsFrom is the newest row that looks like this payment, if staff have found that all such rows are other payments.
	differsFrom uint64
}

// postPayment posts the row of a payment or of its reversal. If the row is for a direct customer's
// request, the customer's account counts it first.
func postPayment(ctx *core.Context, from payer, row store.LedgerRow, isReturn bool) uint64 {
	if row.Request != "" && row.IsPayment() {
		from.customers.CountPayment(ctx, &row, from.quoted, isReturn || row.Undoes != 0)
	}
	return ctx.Post(row)
}

// bookPayment books a payment and returns its ledger row. An amount of zero books nothing.
func bookPayment(ctx *core.Context, from payer, p payment) (uint64, error) {
	account, err := from.requireAccount(p.currency)
	if err != nil || p.amount.IsZero() {
		return 0, err
	}
	if err := requireNewReference(ctx, p.reference); err != nil {
		return 0, err
	}
	row := store.LedgerRow{
		Kind:      store.LedgerDeposit,
		From:      store.AccountBank,
		To:        store.RegistrarAccount(from.ID),
		Request:   from.reference(),
		Amount:    p.amount,
		Currency:  account.Currency,
		Reference: p.reference,
		Text:      p.text,
		At:        ctx.Now(),
	}
	datePayment(ctx, &row, p.day)
	return postPayment(ctx, from, signed(row), p.isReturn), nil
}

// requireNewReference refuses a reference that was ever booked, to whichever registrar.
func requireNewReference(ctx *core.Context, reference string) error {
	if reference == "" {
		return nil
	}
	number, isBooked := ctx.Tx().BookedReference(reference)
	if !isBooked {
		return nil
	}
	what := ""
	if row, found := ctx.Tx().LedgerRow(number); found {
		id, _ := row.Registrar()
		what = fmt.Sprintf(" (%s %s, %s, %s)", row.Amount.Format(row.Currency), row.Currency, id, core.FormatTime(row.At))
	}
	return core.Refuse(registry.CodeObjectExists, "reference", reference,
		"this reference is already booked as ledger row %d%s; nothing was booked again", number, what)
}

// bookReversal undoes a row that staff booked. It completes and posts row, which is the row of the reversal.
func bookReversal(ctx *core.Context, from payer, c *fsmpb.BillingBook, row *store.LedgerRow, day time.Time) error {
	undone, found := ctx.Tx().LedgerRow(c.GetUndoes())
	if !found || !isOfSamePayer(undone, row) {
		return core.Refuse(registry.CodeObjectDoesNotExist, "row", fmt.Sprint(c.GetUndoes()),
			"the account has no such row; see: cadastre registrar ledger %s", shellword.Quote(c.GetRegistrar()))
	}
	if err := requireReversible(ctx, c, undone, day); err != nil {
		return err
	}
	row.Kind = store.LedgerReversal
	row.From = undone.To
	row.To = undone.From
	row.Amount = undone.Amount
	row.Currency = undone.Currency
	row.Undoes = undone.Number
	row.Request = undone.Request
	if undone.IsPayment() && ctx.Has(registry.LevelPaymentIdentity) {
		return reversePayment(ctx, from, row, undone, day, c.GetDiffersFromRow())
	}
	row.Number = postPayment(ctx, from, *row, false)
	return nil
}

// isOfSamePayer reports whether an earlier row concerns the account that a new booking starts from, and
// also the booking's request if it has a request.
func isOfSamePayer(earlier, booking *store.LedgerRow) bool {
	isOfAccount := earlier.From == booking.From || earlier.To == booking.From
	isOfRequest := booking.Request == "" || booking.Request == earlier.Request
	return isOfAccount && isOfRequest
}

// requireReversible refuses a reversal that does not fit the row which it undoes.
func requireReversible(ctx *core.Context, c *fsmpb.BillingBook, undone *store.LedgerRow, day time.Time) error {
	value := fmt.Sprint(c.GetUndoes())
	if earlier, isReversed := ctx.Tx().ReversalOf(undone.Number); isReversed {
		return core.Refuse(registry.CodeObjectExists, "row", value, "the row is already reversed by row %d", earlier)
	}
	hasOtherCurrency := c.GetCurrency() != "" && c.GetCurrency() != undone.Currency
	hasOtherAmount := c.GetAmountMinor() != 0 && money.Of(c.GetAmountMinor()) != undone.Amount
	switch {
	case !undone.IsReversible():
		return core.Refuse(registry.CodeParameterPolicy, "row", value,
			"only payments, fees, and credits without a credit note can be reversed; correct this %s with a credit or a fee",
			undone.Kind)
	case !day.IsZero() && !undone.IsPayment():
		return core.Refuse(registry.CodeParameterPolicy, "booked_on", c.GetBookedOn(), "only a payment has a booking day")
	case hasOtherCurrency || hasOtherAmount:
		return core.Refuse(registry.CodeParameterPolicy, "amount", registry.FormatAmount(c.GetAmountMinor(), undone.Currency),
			"a reversal undoes the whole row, which is of %s %s", undone.Amount.Format(undone.Currency), undone.Currency)
	}
	_, isRequestKnown := ctx.Tx().PaymentRequest(undone.Request)
	if undone.Request != "" && !isRequestKnown && ctx.Has(registry.LevelReversalNeedsRequest) {
		return core.Refuse(registry.CodeStatusProhibits, "row", value,
			"its payment request %s is forgotten, so nothing tells whose money this is; book the amount on a present request of the customer",
			undone.Request)
	}
	if undone.Kind != store.LedgerFee {
		return nil
	}
	month := ctx.Tx().Calendar().MonthOf(undone.At)
	left, invoice := ctx.Tx().Unreturned(registry.RegistrarID(c.GetRegistrar()), undone.Currency, month)
	if invoice != "" && undone.Amount.Greater(left) {
		return core.Refuse(registry.CodeParameterRange, "row", value,
			"this fee of %s %s is on invoice %s, of which only %s %[2]s is left after credit notes and reversals; a credit note can give back what is left",
			undone.Amount.Format(undone.Currency), undone.Currency, invoice, left.AtLeastZero().Format(undone.Currency))
	}
	return nil
}

func checkBillingBook(k *core.Checker, c *fsmpb.BillingBook) {
	kind := c.GetKind()
	sum := money.Of(c.GetAmountMinor())
	amount := sum.Format(c.GetCurrency())
	isKnownKind := kind == BookPayment || kind == BookFee || kind == BookCredit || kind == BookReversal
	k.Require(isKnownKind, "kind", kind, "want payment, fee, credit or reversal")
	k.Require(isBookable(sum), "amount", amount, "an amount is at most %s",
		registry.FormatAmount(maxBookedMinor, c.GetCurrency()))
	k.Require(!sum.IsZero() || kind == BookReversal || c.GetInvoice() != "", "amount", amount, "give the amount to book")
	k.Require(!sum.IsNegative() || kind == BookPayment, "amount", amount,
		"only a payment can be negative; the opposite of a fee is a credit")
	k.Require(c.GetInvoice() == "" || kind == BookCredit, "invoice", c.GetInvoice(), "only a credit can correct an invoice")
	namesRow := c.GetUndoes() != 0
	k.Require(namesRow == (kind == BookReversal), "row", fmt.Sprint(c.GetUndoes()),
		"a reversal names the row that it undoes, and nothing else does")
	k.Require(c.GetText() != "" || kind == BookPayment, "reason", "", "say what the %s is for; the registrar sees this", kind)
	k.OptionalLine("reason", c.GetText())
	k.Reference(c.GetReference())
	mayConcernBank := kind == BookPayment || kind == BookReversal
	k.BookingDay(c.GetBookedOn(), mayConcernBank)
	k.DiffersFrom(c.GetDiffersFromRow(), mayConcernBank)
}

func isBookable(amount money.Amount) bool {
	return amount.IsBetween(money.Of(-maxBookedMinor), money.Of(maxBookedMinor))
}

// CurrencyOfBooking returns the currency that a booking's amount is in. If the booking names no currency,
// it takes the currency of its request, its invoice, the row that it undoes, or the registrar's main account.
func CurrencyOfBooking(tx *store.ReadTx, c *fsmpb.BillingBook) string {
	if c.GetCurrency() != "" {
		return c.GetCurrency()
	}
	if request, found := tx.PaymentRequest(c.GetRegistrar()); found {
		return request.Currency
	}
	if invoice, found := tx.Invoice(c.GetInvoice()); found {
		return invoice.Currency
	}
	if row, found := tx.LedgerRow(c.GetUndoes()); found {
		return row.Currency
	}
	if registrar, found := tx.Registrar(registry.RegistrarID(c.GetRegistrar())); found {
		return registrar.Currency
	}
	return ""
}

// requireWholeBooking refuses a fraction that the currency does not have, unless RequireWholeChange allows
// it. A reversal always passes, because it has the amount of the row that it undoes.
func requireWholeBooking(ctx *core.Context, c *fsmpb.BillingBook) error {
	change := money.Of(c.GetAmountMinor())
	switch c.GetKind() {
	case BookReversal:
		return nil
	case BookFee:
		change = change.Neg()
	}
	currency := CurrencyOfBooking(ctx.Read(), c)
	if ctx.RequireWholeChange(registry.RegistrarID(c.GetRegistrar()), currency, "amount", change) == nil {
		return nil
	}
	return ctx.Unit(currency).Check("amount", c.GetAmountMinor())
}
