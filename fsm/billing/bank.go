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
	// MaxQuotedReferences bounds the creditor references that are taken from one payment. So many
	// references stand for ten thousand names.
	MaxQuotedReferences = 200
	// creditorReferenceBytes is the most that ISO 11649 allows.
	creditorReferenceBytes = 25
	// maxOtherReferences allows the reference of the transaction and the reference of its batch.
	maxOtherReferences = 2
	// maxAccountBytes is the most that ISO 20022 allows for an IBAN or another account number.
	maxAccountBytes = 34
	// maxColumns bounds the named columns of a CSV file. Some banks spread a payment's text over 14.
	maxColumns = 50
	// maxWaitingPayments bounds the queue, and so the names of payers that the state holds.
	maxWaitingPayments = 10_000
)

// PlanImport returns what an import does with each payment of a valid command. A payment that was
// imported before is returned as it is stored. A new payment has no number yet.
func PlanImport(tx *store.ReadTx, customers Customers, c *fsmpb.BillingImport) ([]store.BankPayment, error) {
	balances, err := PlanBalances(tx, c)
	if err != nil {
		return nil, err
	}
	im := newBankImport(tx, customers)
	im.tableAccounts = balances.accountsOfPayments()

	plan := make([]store.BankPayment, len(c.GetPayments()))
	for i, given := range c.GetPayments() {
		if !im.currencies[given.GetCurrency()] {
			return nil, core.Refuse(registry.CodeParameterPolicy, "currency", given.GetCurrency(),
				"the statement is in a currency in which no registrar has an account; nothing was booked")
		}
		plan[i] = im.recognise(given)
		im.isListed[listing{given.GetStatement(), plan[i].Number}] = true
		if plan[i].Number == 0 && given.GetIsReversal() {
			im.noteReturn(&plan[i], given)
		} else if plan[i].Number == 0 && plan[i].Amount.IsPositive() {
			im.noteQuotes(given)
		}
	}

	// Matching needs a second pass, because it depends on all known payments and returns of the file.
	waiting := 0
	for i := range plan {
		p := &plan[i]
		if p.Number != 0 {
			continue
		}
		p.State = store.BankBooked
		p.Registrar, p.Doubt = im.match(p, c.GetPayments()[i])
		if p.Doubt != "" {
			p.State = store.BankWaiting
			waiting++
		}
		im.current = append(im.current, p)
	}
	if err := requireRoomInQueue(tx, waiting); err != nil {
		return nil, err
	}
	return plan, nil
}

// requireRoomInQueue refuses further waiting payments if the queue would grow beyond its limit.
func requireRoomInQueue(tx *store.ReadTx, waiting int) error {
	if waiting == 0 || waiting+tx.CountWaitingPayments() <= maxWaitingPayments {
		return nil
	}
	return core.Refuse(registry.CodeParameterPolicy, "payments", fmt.Sprint(waiting),
		"more than %d payments would wait for a person; nothing was booked: assign or dismiss some first, see: cadastre billing payments",
		maxWaitingPayments)
}

// lastPaymentNumber returns the number after which new payments are counted. It skips the numbers
// that staff may have seen before a restore.
func lastPaymentNumber(tx *store.ReadTx) uint64 {
	return max(tx.LastBankPayment(), tx.NumberFloor().Floor)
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

// listing records that a statement of the file lists a payment which was imported before.
type listing struct {
	statement uint32
	number    uint64
}

// returned is an amount that the bank takes back.
type returned struct {
	// of is the bank's reference of the return, or the account of a payer whom the return quotes.
	of     string
	amount money.Amount
}

// directedReference is a bank's reference together with the direction of its payment. Some banks list their fee
// under the reference of the payment.
type directedReference struct {
	reference string
	isDebit   bool
}

// bankImport matches the payments of one file.
type bankImport struct {
	tx          *store.ReadTx
	customers   Customers
	twins       *Twins
	byReference map[string]*registry.Registrar
	currencies  map[string]bool
	calendar    registry.Calendar
	accounts    map[string][]string // by currency
	// tableAccounts has the account of a CSV file with balances, followed by the accounts under which
	// its statement was stored by mistake.
	tableAccounts []string
	// isListed has the stored payments that each statement lists. A new payment may be a copy of any
	// other stored payment under a new id, as when a day comes once as camt.053 and once as CSV.
	isListed map[listing]bool
	// references has the bank's references of the new payments that have been matched so far.
	references map[directedReference]bool
	// isQuoted has the references that the new incoming payments of the file quote.
	isQuoted map[string]bool
	// isReturned has what the new returns of the file take back.
	isReturned map[returned]bool
	// before has the new payments of the statements that are done.
	before paymentsByRequest
	// current has the new payments of the statement that is being matched, and statement is its number.
	current   []*store.BankPayment
	statement uint32
}

func newBankImport(tx *store.ReadTx, customers Customers) *bankImport {
	im := &bankImport{
		tx:          tx,
		customers:   customers,
		twins:       NewTwins(tx),
		byReference: map[string]*registry.Registrar{},
		currencies:  map[string]bool{},
		calendar:    tx.Calendar(),
		accounts:    map[string][]string{},
		isListed:    map[listing]bool{},
		references:  map[directedReference]bool{},
		isQuoted:    map[string]bool{},
		isReturned:  map[returned]bool{},
	}
	for _, registrar := range tx.Registrars() {
		im.byReference[registry.PaymentReference(registrar.ID)] = registrar
		for _, account := range registrar.Accounts() {
			if !im.currencies[account.Currency] {
				im.accounts[account.Currency] = AccountsIn(tx, account.Currency)
			}
			im.currencies[account.Currency] = true
		}
	}
	return im
}

// recognise returns the payment as it is stored, or without a number if it is new.
func (im *bankImport) recognise(given *fsmpb.BankPayment) store.BankPayment {
	day, _ := time.Parse(time.DateOnly, given.GetDay()) // the command is valid
	p := store.BankPayment{
		ID:              given.GetId(),
		Day:             day,
		Currency:        given.GetCurrency(),
		Amount:          money.Of(given.GetAmountMinor()),
		Batch:           money.Of(given.GetBatchMinor()),
		Reference:       given.GetReference(),
		OtherReferences: given.GetOtherReferences(),
		Payer:           given.GetPayer(),
		Text:            given.GetText(),
	}
	if im.tx.FeatureLevel() >= registry.LevelTwinsByAccount {
		p.Account = im.listedAccount(given)
	}
	byShortID, found := im.stored(&p)
	if im.twins.isStrict {
		p.IsReversal = given.GetIsReversal()
		im.adjust(&p, given)
	}
	if len(given.GetFullId()) > 0 {
		p.ID = given.GetFullId()
		id, _ := im.quoted(given)
		if found {
			hasOtherReference := given.GetIsIdShared() && byShortID.Reference != p.Reference
			found = mayHaveQuoted(byShortID, id) && !hasOtherReference
		}
	}
	if stored, isKnown := im.stored(&p); isKnown {
		return *stored
	}
	if found {
		return *byShortID
	}
	return im.recogniseRow(p, given)
}

// recogniseRow finds a row of a CSV file whether or not staff name its account each time. A new row gets
// an id that is the same either way, and that differs from the id of an equal row of another account.
func (im *bankImport) recogniseRow(p store.BankPayment, given *fsmpb.BankPayment) store.BankPayment {
	unnamed := given.GetUnnamedId()
	if len(unnamed) == 0 && !given.GetIsIdShared() {
		unnamed = given.GetFullId()
	}
	if len(im.tableAccounts) == 0 || given.GetAccount() != "" || len(unnamed) == 0 {
		return p
	}
	var ids [][]byte
	for _, account := range im.tableAccounts {
		ids = append(ids, BindRowID(unnamed, account))
	}
	for _, id := range append(ids, unnamed) { // the last id is for a row whose account was not known
		p.ID = id
		stored, isKnown := im.stored(&p)
		if isKnown {
			return *stored
		}
	}
	p.ID = ids[0]
	return p
}

// listedAccount returns the account of a payment as the settings write it, or "" if they do not list it.
func (im *bankImport) listedAccount(given *fsmpb.BankPayment) string {
	for _, account := range im.accounts[given.GetCurrency()] {
		if IsSameAccount(account, given.GetAccount()) {
			return account
		}
	}
	return ""
}

// stored returns the payment that was imported earlier under the identity of p.
func (im *bankImport) stored(p *store.BankPayment) (*store.BankPayment, bool) {
	number, _ := im.tx.ImportedAs(p)
	return im.tx.BankPayment(number)
}

// adjust gives a payment its day in the registry's time zone. It also cuts off a fraction that the
// currency does not have, but never down to nothing.
//
// For example, 1000.50 JPY become 1000 JPY, and Exact keeps the bank's amount.
func (im *bankImport) adjust(p *store.BankPayment, given *fsmpb.BankPayment) {
	if given.GetBookedAtMs() != 0 {
		day := im.calendar.Day(time.UnixMilli(given.GetBookedAtMs()))
		if !day.Equal(p.Day) {
			p.WrittenDay = p.Day
			p.Day = day
		}
	}
	unit := registry.UnitAt(im.tx.FeatureLevel(), p.Currency)
	if p.Amount.Fits(unit) {
		return
	}
	least := int64(p.Amount.Sign())
	if unit == registry.WholeAmounts {
		least *= 100
	}
	p.Exact = p.Amount
	p.Amount = cmp.Or(p.Amount.Cut(unit), money.Of(least))
}

// hasTwin reports whether another file, or another statement of this file, had a payment that looks like p.
// All new payments that look alike have to wait, since nothing tells which of them is the copy.
func (im *bankImport) hasTwin(p *store.BankPayment, statement uint32) bool {
	if statement != im.statement {
		im.before.add(im.current...)
		im.current = nil
		im.statement = statement
	}
	isAlike := func(other *store.BankPayment) bool { return im.twins.areAlike(p, other) }
	isStoredTwin := func(other *store.BankPayment) bool {
		return isAlike(other) && !im.isListed[listing{statement, other.Number}]
	}
	stored := im.twins.around(p)
	hasStoredTwin := stored.sameDay.hasTwinOf(p, isStoredTwin) || slices.ContainsFunc(stored.others[p.PaidFor()], isStoredTwin)
	return hasStoredTwin || im.before.hasTwinOf(p, isAlike)
}

// mayHaveQuoted reports whether a payment that was stored without a full id may have quoted the payer id.
// The short id alone proves nothing, because a payment on another page of the statement can have it too.
func mayHaveQuoted(stored *store.BankPayment, id registry.RegistrarID) bool {
	switch {
	case stored.Doubt == store.DoubtTakenBack: // what it quoted is no longer known
		return true
	case stored.Doubt == store.DoubtNoReference || stored.Doubt == store.DoubtSeveral:
		return id == ""
	case stored.Doubt == store.DoubtBatch, stored.Doubt != "" && stored.State == store.BankBooked: // staff chose the registrar
		return true
	default:
		return stored.PaidFor() == id
	}
}

// quoted returns a payer for each account whose references a payment quotes. If there is exactly one
// such payer, id is that payer's name.
func (im *bankImport) quoted(given *fsmpb.BankPayment) (id registry.RegistrarID, named []payer) {
	for _, reference := range given.GetCreditorReferences() {
		from := payer{Registrar: im.byReference[reference]}
		if from.Registrar == nil && registry.IsRequestReference(reference) {
			from, _ = payerNamed(im.tx, im.customers, reference) // an unknown reference names nobody
		}
		if from.Registrar == nil {
			continue
		}
		at := slices.IndexFunc(named, func(other payer) bool { return other.account() == from.account() })
		if at < 0 {
			named = append(named, from)
		} else if from.customer() != 0 && named[at].request.Currency != given.GetCurrency() {
			named[at] = from // the customer's earlier request cannot take this currency
		}
	}
	if len(named) == 1 {
		id = named[0].name()
	}
	return id, named
}

// quotedRequests returns the references of the customers' requests that a payment quotes. It returns
// nil if there are fewer than two.
func (im *bankImport) quotedRequests(given *fsmpb.BankPayment) []string {
	known := slices.DeleteFunc(slices.Clone(given.GetCreditorReferences()), func(reference string) bool {
		p, found := im.tx.PaymentRequest(reference)
		return !found || p.CustomerNumber == 0
	})
	if len(known) < 2 {
		return nil
	}
	return known
}

// noteReturn remembers what a return takes back, so that a customer's payment in the same file buys nothing.
func (im *bankImport) noteReturn(p *store.BankPayment, given *fsmpb.BankPayment) {
	im.isReturned[returned{p.Reference, p.Amount.Neg()}] = true
	_, named := im.quoted(given)
	for _, from := range named {
		im.isReturned[returned{string(from.account()), p.Amount.Neg()}] = true
	}
}

// isReturnedInFile reports whether the same file takes back the amount of a payment, under the bank's
// reference or from the payer's account.
func (im *bankImport) isReturnedInFile(p *store.BankPayment, from payer) bool {
	return im.isReturned[returned{p.Reference, p.Amount}] || im.isReturned[returned{string(from.account()), p.Amount}]
}

// match returns the registrar that a new payment names, and the reason why the payment has to wait.
// The reason is "" if the payment can be booked. match also notes in p whom the payment is for.
func (im *bankImport) match(p *store.BankPayment, given *fsmpb.BankPayment) (registry.RegistrarID, store.BankDoubt) {
	_, named := im.quoted(given)
	if len(named) == 1 {
		p.Registrar = named[0].ID
		p.Request = named[0].reference()
		p.Customer = named[0].customer()
	}
	id := p.Registrar
	if len(given.GetCreditorReferences()) > 1 {
		p.Quoted = im.quotedRequests(given)
	}
	isBooked := slices.ContainsFunc(bankReferences(p), func(reference string) bool { return im.isBooked(reference, p.Amount) })
	own := directedReference{reference: p.Reference, isDebit: im.isDebit(p.Amount)}
	hasTwin := im.hasTwin(p, given.GetStatement())
	mayBeDuplicate := isBooked || hasTwin || im.references[own] || len(im.twins.byHand(p, p.PaidFor())) > 0
	im.references[own] = true
	switch {
	case given.GetIsReversal() && !hasTwin: // it may have the reference of what it reverses
		return id, store.DoubtReversal
	case mayBeDuplicate:
		return id, store.DoubtDuplicate
	case p.Amount.IsNegative():
		return id, store.DoubtDebit
	case given.GetIsBatch():
		p.Request = ""
		p.Customer = 0
		return "", store.DoubtBatch
	case len(named) == 0:
		return "", store.DoubtNoReference
	case len(named) > 1:
		p.Shares = im.exactShares(p, named)
		if len(p.Shares) > 0 {
			return "", ""
		}
		return "", store.DoubtSeveral
	default:
		return id, im.doubtAboutPayer(p, named[0])
	}
}

// isDebit returns the direction of an amount. Before registry.LevelReferenceDirection all have the same.
func (im *bankImport) isDebit(amount money.Amount) bool {
	return amount.IsNegative() && im.tx.FeatureLevel() >= registry.LevelReferenceDirection
}

// isBooked reports whether the ledger has a reference, other than on a payment in the opposite direction of amount.
func (im *bankImport) isBooked(reference string, amount money.Amount) bool {
	number, found := im.tx.BookedReference(reference)
	if !found {
		return false
	}
	row, found := im.tx.LedgerRow(number)
	return !found || !row.IsPayment() || im.isDebit(PaidIn(row)) == im.isDebit(amount)
}

// doubtAboutPayer returns why a new payment that names exactly one payer has to wait, or "".
func (im *bankImport) doubtAboutPayer(p *store.BankPayment, from payer) store.BankDoubt {
	switch {
	case !from.HasAccount(p.Currency), p.Request != "" && from.request.Currency != p.Currency:
		return store.DoubtCurrency
	case !p.Exact.IsZero():
		return store.DoubtFraction
	case from.isFormer(im.tx) || from.joinsFormerMoney(im.tx, p.Amount):
		return store.DoubtFormerPerson
	case p.Customer != 0 && im.isReturnedInFile(p, from):
		return store.DoubtReturned // a name cannot be taken back, as a registrar's money can
	case im.mayBeForMore(p, from):
		return store.DoubtSeveral
	default:
		return im.divideSurplus(p)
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
	balances, err := PlanBalances(ctx.Read(), c)
	if err != nil {
		return nil, err
	}
	result := core.OK()
	last := lastPaymentNumber(ctx.Read())
	for _, p := range plan {
		switch {
		case p.Number != 0:
			result.PaymentsKnown++
			continue
		case p.State == store.BankWaiting:
			result.PaymentsWaiting++
		default:
			result.PaymentsBooked++
		}
		if p.State == store.BankBooked || len(p.Shares) > 0 {
			if err := bookPlanned(ctx, customers, &p); err != nil {
				return nil, err
			}
		}
		if p.Doubt == store.DoubtSurplus {
			customers.TellOfSurplus(ctx, &p)
		}
		last++
		p.Number = last
		ctx.Tx().PutBankPayment(p)
	}
	balances.put(ctx)
	if layout := c.GetLayout(); layout != nil {
		ctx.Tx().PutBankLayout(store.BankLayout{
			Columns:     layout.GetColumns(),
			DateOrder:   layout.GetDateOrder(),
			DecimalMark: layout.GetDecimalMark(),
			Currency:    layout.GetCurrency(),
			Encoding:    layout.GetEncoding(),
		})
	}
	return result, nil
}

// BalancesOf returns the stored form of a day's balances in a valid command.
func BalancesOf(d *fsmpb.BankDay) store.BankBalances {
	day, _ := time.Parse(time.DateOnly, d.GetDay()) // the command is valid
	return store.BankBalances{
		Account:  d.GetAccount(),
		Currency: d.GetCurrency(),
		Day:      day,
		Page:     d.GetPage(),
		Opening:  money.Of(d.GetOpeningMinor()),
		Closing:  money.Of(d.GetClosingMinor()),
	}
}

// bookPlanned books a payment, or the shares of it that need not wait, as PlanImport has matched it.
func bookPlanned(ctx *core.Context, customers Customers, p *store.BankPayment) error {
	planned := p.Shares
	if len(planned) == 0 {
		return bookBankPayment(ctx, customers, p, part{payer: p.PaidFor()})
	}
	p.Shares = nil
	for _, share := range planned {
		to := part{payer: share.PaidFor, amount: share.Amount}
		if share.PaidFor == p.PaidFor() {
			to.quoted.References = p.Quoted
		}
		if err := bookShare(ctx, customers, p, to); err != nil {
			return err
		}
	}
	return nil
}

// bookBankPayment books the whole amount of a payment to one payer. It ignores to.amount.
func bookBankPayment(ctx *core.Context, customers Customers, p *store.BankPayment, to part) error {
	from, err := payerNamed(ctx.Read(), customers, string(to.payer))
	if err != nil {
		return err
	}
	quoted, found := ctx.Tx().PaymentRequest(p.Request)
	bypassesRequest := found && from.request == nil && from.ID == quoted.Registrar && p.Currency == quoted.Currency
	if bypassesRequest {
		return errQuotesRequest(p, to.payer)
	}
	if p.Doubt != "" && !p.IsReversal { // the import has already judged a payment without a doubt
		if err := from.requireRoomForPayment(ctx.Read(), p.Amount); err != nil {
			return err
		}
	}
	reference := p.Reference
	if _, isTaken := ctx.Tx().BookedReference(reference); isTaken { // a person has said that this is another payment
		reference = ""
	}
	from.quoted = Quoted{References: p.Quoted, Name: to.quoted.Name}
	if p.Request != "" && p.Request != from.reference() {
		from.quoted.References = append(slices.Clone(p.Quoted), p.Request)
	}
	p.State = store.BankBooked
	p.Registrar = from.ID
	p.Request = from.reference()
	p.Customer = from.customer()
	p.Row, err = bookPayment(ctx, from, payment{
		currency:  p.Currency,
		amount:    p.Amount,
		reference: reference,
		day:       p.Day,
		isReturn:  p.IsReversal,
	})
	if err != nil {
		return err
	}
	if p.IsByHand {
		putHandPayment(ctx, from, handPaymentOf(p), p.Row)
	}
	return nil
}

// importedAmount returns the most that an import can book without a person's decision.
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
		payment.Payer = ""
		payment.Text = ""
	}
}
