package billing

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// MaxBankPayments bounds one import, which is applied as a whole: a payment from each registrar of
	// a large registry, twice over.
	MaxBankPayments = 4000
	// BankPaymentIDBytes is the length of a payment's id.
	BankPaymentIDBytes = 16
	// MaxBankTextBytes bounds a payer's name and a payment's text, as SEPA does.
	MaxBankTextBytes = core.MaxReferenceBytes
	// MaxQuotedReferences bounds the creditor references that are taken from one payment.
	MaxQuotedReferences = 8
	// creditorReferenceBytes is the most that ISO 11649 allows.
	creditorReferenceBytes = 25
	// maxOtherReferences allows that of the transaction and that of its batch.
	maxOtherReferences = 2
	// maxAccountBytes is the most that ISO 20022 allows for an IBAN or another account number.
	maxAccountBytes = 34
	// maxWaitingPayments bounds the queue, and so the names of payers that the state holds.
	maxWaitingPayments = 10_000
)

// PlanImport returns what an import does with each payment of a valid command. Those that were
// imported before are returned as they are stored; the others have no number yet.
func PlanImport(tx *store.ReadTx, customers Customers, c *fsmpb.BillingImport) ([]store.BankPayment, error) {
	im := newBankImport(tx, customers)
	plan, waiting := make([]store.BankPayment, len(c.GetPayments())), 0
	for i, given := range c.GetPayments() {
		if !im.currencies[given.GetCurrency()] {
			return nil, core.Refuse(registry.CodeParameterPolicy, "currency", given.GetCurrency(), "the statement is in a currency in which no registrar has an account; nothing was booked")
		}
		plan[i] = im.recognise(given)
		im.isListed[listing{given.GetStatement(), plan[i].Number}] = true
	}
	for i := range plan {
		if p := &plan[i]; p.Number == 0 {
			p.State = store.BankBooked
			if p.Registrar, p.Doubt = im.match(p, c.GetPayments()[i]); p.Doubt != "" {
				p.State = store.BankWaiting
				waiting++
			}
			im.current = append(im.current, p)
		}
	}
	if waiting > 0 && waiting+tx.CountWaitingPayments() > maxWaitingPayments {
		return nil, core.Refuse(registry.CodeParameterPolicy, "payments", fmt.Sprint(waiting),
			"more than %d payments would wait for a person; nothing was booked: assign or dismiss some first, see: cadastre billing payments", maxWaitingPayments)
	}
	return plan, nil
}

// RequirePastDays refuses a statement with a day that is still to come, as when day and month are swapped.
func RequirePastDays(tx *store.ReadTx, c *fsmpb.BillingImport, now time.Time) error {
	var last string
	for _, p := range c.GetPayments() {
		last = max(last, p.GetDay())
	}
	for _, d := range c.GetDays() {
		last = max(last, d.GetDay())
	}
	day, _ := time.Parse(time.DateOnly, last) // the command is valid
	today := tx.Calendar().Day(now)
	if tx.FeatureLevel() < registry.LevelPaymentIdentity || !isToCome(day, today) {
		return nil
	}
	return core.Refuse(registry.CodeParameterRange, "day", last,
		"this day is still to come, since today is %s; nothing was booked: check the order of day and month, or import the file on that day",
		today.Format(time.DateOnly))
}

// listing is an earlier payment in one of the statements of a file.
type listing struct {
	statement uint32
	number    uint64
}

// bankImport matches the payments of one file.
type bankImport struct {
	tx          *store.ReadTx
	customers   Customers
	twins       *Twins
	byReference map[string]*registry.Registrar
	currencies  map[string]bool
	calendar    registry.Calendar
	// isListed has the earlier payments that each statement has too. A new payment may be any other
	// under a new id, as when a day comes once as camt.053 and once as CSV.
	isListed   map[listing]bool
	references map[string]bool
	// before has the new payments of the statements that are done, and current those of this one.
	before, current []*store.BankPayment
	statement       uint32
}

func newBankImport(tx *store.ReadTx, customers Customers) *bankImport {
	im := &bankImport{
		tx: tx, customers: customers, twins: NewTwins(tx), byReference: map[string]*registry.Registrar{}, currencies: map[string]bool{},
		calendar: tx.Calendar(), isListed: map[listing]bool{}, references: map[string]bool{},
	}
	for _, registrar := range tx.Registrars() {
		im.byReference[registry.PaymentReference(registrar.ID)] = registrar
		for _, account := range registrar.Accounts() {
			im.currencies[account.Currency] = true
		}
	}
	return im
}

// recognise returns the payment as it is stored, or without a number if it is new.
func (im *bankImport) recognise(given *fsmpb.BankPayment) store.BankPayment {
	day, _ := time.Parse(time.DateOnly, given.GetDay()) // the command is valid
	p := store.BankPayment{
		ID: given.GetId(), Day: day, Currency: given.GetCurrency(), Amount: money.Of(given.GetAmountMinor()), Batch: money.Of(given.GetBatchMinor()),
		Reference: given.GetReference(), OtherReferences: given.GetOtherReferences(), Payer: given.GetPayer(), Text: given.GetText(),
	}
	byShortID, found := im.stored(&p)
	if im.twins.isStrict {
		p.IsReversal = given.GetIsReversal()
		im.adjust(&p, given)
	}
	if len(given.GetFullId()) > 0 {
		p.ID = given.GetFullId()
		id, _ := im.quoted(given)
		found = found && mayHaveQuoted(byShortID, id) && (!given.GetIsIdShared() || byShortID.Reference == p.Reference)
	}
	if stored, isKnown := im.stored(&p); isKnown {
		return *stored
	}
	if found {
		return *byShortID
	}
	return p
}

func (im *bankImport) stored(p *store.BankPayment) (*store.BankPayment, bool) {
	number, _ := im.tx.ImportedAs(p)
	return im.tx.BankPayment(number)
}

// adjust gives a payment its day in the registry's time zone, and cuts off a fraction that its
// currency does not have, but never down to nothing.
func (im *bankImport) adjust(p *store.BankPayment, given *fsmpb.BankPayment) {
	if given.GetBookedAtMs() != 0 {
		if day := im.calendar.Day(time.UnixMilli(given.GetBookedAtMs())); !day.Equal(p.Day) {
			p.Day, p.WrittenDay = day, p.Day
		}
	}
	if unit := registry.UnitAt(im.tx.FeatureLevel(), p.Currency); !p.Amount.Fits(unit) {
		least := int64(p.Amount.Sign())
		if unit == registry.WholeAmounts {
			least *= 100
		}
		p.Exact, p.Amount = p.Amount, cmp.Or(p.Amount.Cut(unit), money.Of(least))
	}
}

// hasTwin reports whether another file, or another statement of this one, had a payment that is alike.
// All that are alike wait, since nothing tells which of them is the earlier one.
func (im *bankImport) hasTwin(p *store.BankPayment, statement uint32) bool {
	if statement != im.statement {
		im.before, im.current, im.statement = append(im.before, im.current...), nil, statement
	}
	isStored := slices.ContainsFunc(im.twins.sameDay(p), func(other *store.BankPayment) bool {
		return im.twins.areAlike(p, other) && !im.isListed[listing{statement, other.Number}]
	})
	return isStored || slices.ContainsFunc(im.before, func(other *store.BankPayment) bool { return shareDay(p, other) && im.twins.areAlike(p, other) })
}

// mayHaveQuoted compares what else is known of a payment that was stored without a full id. The id
// that it has can be that of another payment too, on another page of its statement.
func mayHaveQuoted(stored *store.BankPayment, id registry.RegistrarID) bool {
	switch {
	case stored.Doubt == store.DoubtNoReference || stored.Doubt == store.DoubtSeveral:
		return id == ""
	case stored.Doubt == store.DoubtBatch, stored.Doubt != "" && stored.State == store.BankBooked: // staff chose the registrar
		return true
	default:
		return stored.PaidFor() == id
	}
}

// quoted returns the payers whose references a payment quotes, and the name if that is just one.
func (im *bankImport) quoted(given *fsmpb.BankPayment) (id registry.RegistrarID, named []payer) {
	for _, reference := range given.GetCreditorReferences() {
		from := payer{Registrar: im.byReference[reference]}
		if from.Registrar == nil && registry.IsRequestReference(reference) {
			from, _ = payerNamed(im.tx, im.customers, reference) // an unknown reference names nobody
		}
		if from.Registrar != nil && !slices.ContainsFunc(named, func(other payer) bool { return other.name() == from.name() }) {
			named = append(named, from)
		}
	}
	if len(named) == 1 {
		id = named[0].name()
	}
	return id, named
}

// match returns the registrar that a new payment names, and why it must wait, if it must.
func (im *bankImport) match(p *store.BankPayment, given *fsmpb.BankPayment) (registry.RegistrarID, store.BankDoubt) {
	name, named := im.quoted(given)
	var id registry.RegistrarID
	if len(named) == 1 {
		id, p.Request = named[0].ID, named[0].reference()
	}
	isBooked := slices.ContainsFunc(bankReferences(p), func(reference string) bool {
		_, found := im.tx.BookedReference(reference)
		return found
	})
	hasTwin := im.hasTwin(p, given.GetStatement())
	isDoubled := isBooked || hasTwin || im.references[p.Reference] || len(im.twins.byHand(p, name)) > 0
	im.references[p.Reference] = true
	switch {
	case given.GetIsReversal() && !hasTwin: // it may have the reference of what it reverses
		return id, store.DoubtReversal
	case isDoubled:
		return id, store.DoubtDuplicate
	case p.Amount.IsNegative():
		return id, store.DoubtDebit
	case given.GetIsBatch():
		p.Request = ""
		return "", store.DoubtBatch
	case len(named) == 0:
		return "", store.DoubtNoReference
	case len(named) > 1:
		return "", store.DoubtSeveral
	case !named[0].HasAccount(p.Currency), p.Request != "" && named[0].request.Currency != p.Currency:
		return id, store.DoubtCurrency
	case !p.Exact.IsZero():
		return id, store.DoubtFraction
	case named[0].joinsFormerMoney(im.tx, p.Amount):
		return id, store.DoubtFormerPerson
	default:
		return id, ""
	}
}

// billingImport books the payments of a bank statement that match, and queues the others.
func billingImport(ctx *core.Context, customers Customers, c *fsmpb.BillingImport) (*fsmpb.Result, error) {
	if err := RequirePastDays(ctx.Read(), c, ctx.Now()); err != nil {
		return nil, err
	}
	plan, err := PlanImport(ctx.Read(), customers, c)
	if err != nil {
		return nil, err
	}
	// After a restore, a number that staff have seen must not name another payment.
	result, last := core.OK(), max(ctx.Tx().LastBankPayment(), ctx.Tx().NumberFloor().Floor)
	for _, p := range plan {
		switch {
		case p.Number != 0:
			result.PaymentsKnown++
			continue
		case p.State == store.BankWaiting:
			result.PaymentsWaiting++
		default:
			result.PaymentsBooked++
			if err := bookBankPayment(ctx, customers, &p, p.PaidFor()); err != nil {
				return nil, err
			}
		}
		last++
		p.Number = last
		ctx.Tx().PutBankPayment(p)
	}
	for _, day := range c.GetDays() {
		ctx.Tx().PutBankBalances(BalancesOf(day))
	}
	return result, nil
}

// BalancesOf converts a day of a valid command.
func BalancesOf(d *fsmpb.BankDay) store.BankBalances {
	day, _ := time.Parse(time.DateOnly, d.GetDay()) // the command is valid
	return store.BankBalances{
		Account: d.GetAccount(), Currency: d.GetCurrency(), Day: day, Page: d.GetPage(), Opening: money.Of(d.GetOpeningMinor()), Closing: money.Of(d.GetClosingMinor()),
	}
}

func bookBankPayment(ctx *core.Context, customers Customers, p *store.BankPayment, id registry.RegistrarID) (err error) {
	from, err := payerNamed(ctx.Read(), customers, string(id))
	if err != nil {
		return err
	}
	if quoted, found := ctx.Tx().PaymentRequest(p.Request); found && from.request == nil && from.ID == quoted.Registrar && p.Currency == quoted.Currency {
		return core.Refuse(registry.CodeParameterPolicy, "registrar", string(id),
			"the payment quotes the request of a direct customer, which would not learn of it; assign it to %s instead", p.Request)
	}
	if p.Doubt != "" && !p.IsReversal { // an import has judged the others
		if err := from.requireRoomForPayment(ctx.Read(), p.Amount); err != nil {
			return err
		}
	}
	reference := p.Reference
	if _, isTaken := ctx.Tx().BookedReference(reference); isTaken { // a person has said that this is another payment
		reference = ""
	}
	p.State, p.Registrar, p.Request = store.BankBooked, from.ID, from.reference()
	p.Row, err = bookPayment(ctx, from, payment{currency: p.Currency, amount: p.Amount, reference: reference, day: p.Day, isReturn: p.IsReversal})
	return err
}

// billingDecide assigns a payment that waits or was dismissed, or dismisses one that waits.
func billingDecide(ctx *core.Context, customers Customers, c *fsmpb.BillingDecide) (*fsmpb.Result, error) {
	value := fmt.Sprint(c.GetNumber())
	p, found := ctx.Tx().BankPayment(c.GetNumber())
	switch {
	case !found:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "payment", value, "there is no such payment; see: cadastre billing payments")
	case p.Amount != money.Of(c.GetAmountMinor()):
		return nil, core.Refuse(registry.CodeConflict, "amount", registry.FormatAmount(c.GetAmountMinor(), p.Currency), "payment %s is of %s", value,
			p.Amount.FormatWithCurrency(p.Currency))
	case p.State == store.BankBooked:
		return nil, core.Refuse(registry.CodeObjectExists, "payment", value, "it is already booked to %s; to undo that, run: cadastre billing reverse %[1]s %d", p.Registrar, p.Row)
	case c.GetDismiss() && p.State == store.BankDismissed:
		return nil, core.Refuse(registry.CodeObjectExists, "payment", value, "it is already dismissed")
	case c.GetDismiss():
		p.State = store.BankDismissed
		if ctx.Has(registry.LevelPaymentIdentity) {
			p.DismissedAt, p.DismissedAfter = ctx.Now(), ctx.Tx().LedgerLength()
		}
	default:
		if err := requireNoTwin(ctx, p, registry.RegistrarID(c.GetRegistrar()), c.GetDiffersFromRow()); err != nil {
			return nil, err
		}
		if err := bookBankPayment(ctx, customers, p, registry.RegistrarID(c.GetRegistrar())); err != nil {
			return nil, err
		}
	}
	ctx.Tx().PutBankPayment(*p)
	result := core.OK()
	if registrar, found := ctx.Tx().Registrar(p.Registrar); found && p.Row != 0 {
		result.LedgerRow, result.Account = p.Row, ctx.AccountState(registrar, p.Currency)
	}
	return result, nil
}

// importedAmount is the most that an import can book by itself.
func importedAmount(c *fsmpb.BillingImport) (sum money.Amount) {
	for _, p := range c.GetPayments() {
		if p.GetAmountMinor() > 0 && len(p.GetCreditorReferences()) > 0 {
			sum = sum.Plus(money.Of(p.GetAmountMinor()))
		}
	}
	return sum
}

// forgetPayers takes names and texts out of a proposed import.
func forgetPayers(command *fsmpb.Command) {
	for _, payment := range command.GetBillingImport().GetPayments() {
		payment.Payer, payment.Text = "", ""
	}
}

func checkBillingImport(k *core.Checker, c *fsmpb.BillingImport) {
	k.Count("payments", len(c.GetPayments()), MaxBankPayments)
	seen := map[string]bool{}
	for _, p := range c.GetPayments() {
		day, err := time.Parse(time.DateOnly, p.GetDay())
		amount := money.Of(p.GetAmountMinor())
		k.Require(err == nil && p.GetDay() >= "1971", "day", p.GetDay(), "want the day on which the bank booked it, such as 2027-03-31")
		k.Require(len(p.GetId()) == BankPaymentIDBytes && !seen[string(p.GetId())], "id", "", "each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
		k.Require(!amount.IsZero() && isBookable(amount), "amount", amount.Format(p.GetCurrency()),
			"an amount is not zero, and at most %s", registry.FormatAmount(maxBookedMinor, p.GetCurrency()))
		k.Require(len(p.GetCurrency()) == 3 && core.IsLine(p.GetCurrency()), "currency", p.GetCurrency(), "want a code of three letters, such as EUR")
		k.Require(p.GetReference() != "", "reference", "", "each payment has a reference")
		k.Reference(p.GetReference())
		k.Count("creditor_references", len(p.GetCreditorReferences()), MaxQuotedReferences)
		for _, quoted := range p.GetCreditorReferences() {
			k.Require(len(quoted) <= creditorReferenceBytes && registry.Mod97(quoted) == 1, "creditor_references", "", "want references by ISO 11649, without spaces")
		}
		for _, text := range []string{p.GetPayer(), p.GetText()} {
			k.Require(text == "" || core.IsLine(text) && len(text) <= MaxBankTextBytes, "text", "", "a payer and a text are each one line of at most %d bytes", MaxBankTextBytes)
		}
		seen[string(p.GetId())] = true
		if id := string(p.GetFullId()); id != "" {
			k.Require(len(id) == BankPaymentIDBytes && !seen[id], "full_id", "", "each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
			seen[id] = true
		}
		k.Count("other_references", len(p.GetOtherReferences()), maxOtherReferences)
		for _, reference := range p.GetOtherReferences() {
			k.Require(reference != "", "other_references", "", "a reference is not empty")
			k.Reference(reference)
		}
		checkStatementAccount(k, p.GetAccount())
		k.Require(p.GetBookedAtMs() == 0 || time.UnixMilli(p.GetBookedAtMs()).Sub(day.Add(12*time.Hour)).Abs() <= 12*time.Hour+registry.MaxOffset,
			"booked_at_ms", fmt.Sprint(p.GetBookedAtMs()), "want an instant that is on %s in some time zone", p.GetDay())
	}
	checkStatementAccount(k, c.GetAcceptedAccount())
	k.Count("days", len(c.GetDays()), MaxBankPayments)
	for _, d := range c.GetDays() {
		_, err := time.Parse(time.DateOnly, d.GetDay())
		k.Require(err == nil && d.GetDay() >= "1971", "day", d.GetDay(), "want the day of the balances, such as 2027-03-31")
		k.Require(len(d.GetCurrency()) == 3 && core.IsLine(d.GetCurrency()), "currency", d.GetCurrency(), "want a code of three letters, such as EUR")
		checkStatementAccount(k, d.GetAccount())
	}
}

func checkStatementAccount(k *core.Checker, account string) {
	k.Require(account == "" || len(account) <= maxAccountBytes && core.IsMadeOf(account, core.DecimalDigits+core.CapitalLetters), "account", account,
		"want an IBAN or account number of up to %d digits and capital letters", maxAccountBytes)
}

func checkBillingDecide(k *core.Checker, c *fsmpb.BillingDecide) {
	k.Require(c.GetDismiss() == (c.GetRegistrar() == ""), "registrar", c.GetRegistrar(), "either name a registrar or dismiss the payment")
	k.OptionalLine("registrar", c.GetRegistrar())
	k.Require(!c.GetDismiss() || c.GetDiffersFromRow() == 0, "differs_from_row", fmt.Sprint(c.GetDiffersFromRow()), "only an assignment names a row")
	k.Require(c.GetAmountMinor() != 0 && !money.Of(c.GetAmountMinor()).Less(money.Of(-maxBookedMinor)), "amount", "", "give the amount of the payment")
}
