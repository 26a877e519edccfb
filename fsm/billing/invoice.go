package billing

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// MaxRecoveredInvoices bounds the documents in one BillingResume. More documents take several commands.
const MaxRecoveredInvoices = 2000

// maxRecoveredNames bounds the names of one recovered invoice. A payment request has at most that many.
const maxRecoveredNames = 50

// maxRecoveredSums allows a recovered document a different tax for each day of a month.
const maxRecoveredSums = 31

// InvoicingSettings is what a credit note needs of the settings.
const InvoicingSettings = "settings that issue invoices and have the registry's tax number"

func errAwaitsResume() error {
	return core.Refuse(registry.CodeStatusProhibits, "invoices", "",
		"the registry was restored, and may lack invoices or closed months from after the backup; confirm them first: cadastre billing resume")
}

// nextInvoice returns the place in the sequence of the next document.
func nextInvoice(books *store.Books, settings *registry.BillingSettings) uint64 {
	if books.LastInvoice == 0 {
		return max(1, settings.FirstNumber)
	}
	return books.LastInvoice + 1
}

// Issue gives a document its number and its tax, and books the tax. The caller writes the books.
func Issue(ctx *core.Context, books *store.Books, settings *registry.BillingSettings, invoice *store.Invoice) {
	invoice.SetIssued(ctx.Now(), ctx.Tx().Calendar())
	invoice.Sequence = nextInvoice(books, settings)
	invoice.SettingsRevision = settings.Revision
	invoice.Unit = ctx.Unit(invoice.Currency)
	invoice.HasCheckedRules = ctx.Has(registry.LevelDeclaredRules)
	invoice.HasSellerRules = ctx.Has(registry.LevelSellerRules)
	invoice.Number = settings.InvoiceNumber(invoice.Sequence, invoice.Day())
	_, invoice.TaxAmount = invoice.Sums.Total()
	if len(invoice.Sums) == 0 {
		invoice.TaxAmount = invoice.Net.Tax(invoice.Details.Tax, invoice.Unit)
	}
	AddInvoice(ctx, books, invoice)
}

// AddInvoice stores a document and books its tax. It is the only place where a number is taken.
func AddInvoice(ctx *core.Context, books *store.Books, invoice *store.Invoice) {
	books.LastInvoice = invoice.Sequence
	ctx.Tx().AddInvoice(invoice)
	postTax(ctx, invoice.Registrar, invoice.Currency, invoice.TaxAmount, invoice.Number)
}

// postTax takes tax from an account, or gives it back. number names the document of the tax, and is "" if there is none.
func postTax(ctx *core.Context, id registry.RegistrarID, currency string, tax money.Amount, number string) {
	if tax.IsZero() {
		return
	}
	PostSigned(ctx, store.LedgerRow{
		Kind:     store.LedgerTax,
		From:     store.RegistrarAccount(id),
		To:       store.AccountTax,
		Amount:   tax,
		Currency: currency,
		Invoice:  number,
		At:       ctx.Now(),
	})
}

// addressLike gives a document the buyer and the exchange rate of the invoice that it names. It returns
// what the document still lacks, or "" if it is complete.
func addressLike(
	invoice *store.Invoice, settings *registry.BillingSettings, registrar *registry.Registrar, doc *store.Invoice,
) string {
	today, missing := settings.DetailsOf(registrar)
	doc.Details = invoice.Details
	doc.TaxCurrency = invoice.TaxCurrency
	doc.ExchangeRate = invoice.ExchangeRate
	doc.Details.Party.Email = today.Party.Email
	if invoice.IsRecovered { // its address was lost
		doc.Details.Party = today.Party
		doc.Details.BuyerReference = today.BuyerReference
	}
	if len(doc.Sums) > 0 {
		doc.Details.Tax = doc.Sums[0].Tax
		missing = ""
	}
	for _, s := range doc.Sums {
		missing = cmp.Or(missing, settings.Lacks(&doc.Details.Party, s.Tax))
	}
	sellerLacksTaxNumber := settings.Seller.TaxNumber == "" && doc.Details.Tax.Category != registry.TaxOutside
	if sellerLacksTaxNumber {
		return cmp.Or(missing, InvoicingSettings)
	}
	if !invoice.IsRecovered {
		return "" // the invoice's buyer passed the rules of its time
	}
	return missing
}

// issueCreditNote corrects an invoice at that invoice's tax rates, and completes the row that books the credit.
func issueCreditNote(ctx *core.Context, from payer, c *fsmpb.BillingBook, row *store.LedgerRow) error {
	registrar := from.Registrar
	books := ctx.Tx().Books()
	if books.IsStopped {
		return errAwaitsResume()
	}
	invoice, found := ctx.Tx().Invoice(c.GetInvoice())
	if !found || invoice.Registrar != registrar.ID || isOfOtherRequest(invoice, row.Request) {
		return core.Refuse(registry.CodeObjectDoesNotExist, "invoice", c.GetInvoice(),
			"the registrar has no such invoice; see: cadastre billing invoices --registrar %s", shellword.Quote(registrar.ID))
	}
	left := ctx.Tx().Returnable(invoice)
	amount := cmp.Or(money.Of(c.GetAmountMinor()), left)
	hasOtherCurrency := c.GetCurrency() != "" && c.GetCurrency() != invoice.Currency
	if !left.IsPositive() || amount.Greater(left) || hasOtherCurrency {
		return core.Refuse(registry.CodeParameterRange, "amount", amount.Format(invoice.Currency),
			"at most %s %s of this invoice can still be credited, without tax; earlier credit notes and reversals of its fees count against it",
			left.Format(invoice.Currency), invoice.Currency)
	}
	if err := requireNotRecovered(ctx, invoice, c); err != nil {
		return err
	}

	settings, _ := ctx.Tx().BillingSettings(0) // there is an invoice, so there are settings
	note := &store.Invoice{
		Registrar: registrar.ID,
		Currency:  invoice.Currency,
		Month:     ctx.Tx().Calendar().MonthOf(ctx.Now()),
		Net:       amount.Neg(),
		Corrects:  invoice.Number,
		Text:      c.GetText(),
	}
	if invoice.Direct != nil {
		return from.customers.Credit(ctx, &books, invoice, note, row)
	}
	if ctx.Has(registry.LevelTaxOfSale) {
		note.Sums = splitCredit(ctx, invoice, amount)
	}
	missing := addressLike(invoice, settings, registrar, note)
	if missing != "" || settings.NoInvoices {
		return core.Refuse(registry.CodeStatusProhibits, "invoice", invoice.Number,
			"no valid credit note can be issued without %s", cmp.Or(missing, InvoicingSettings))
	}
	recordCredit(ctx, invoice, note)
	Issue(ctx, &books, settings, note)
	ctx.Tx().PutBooks(&books)
	BookCreditNote(ctx, note, row)
	return nil
}

// isOfOtherRequest reports whether staff have named a request that the invoice does not belong to.
func isOfOtherRequest(invoice *store.Invoice, reference string) bool {
	return reference != "" && (invoice.Direct == nil || invoice.Direct.Request != reference)
}

// requireNotRecovered refuses a credit with the amount of a recovered credit note, unless the reason names
// the newest such note. The file of a recovered note lacks the reference that would have kept the credit
// from being booked twice.
func requireNotRecovered(ctx *core.Context, invoice *store.Invoice, c *fsmpb.BillingBook) error {
	if !ctx.Has(registry.LevelCreditNoteOnce) {
		return nil
	}
	number := ""
	visit := func(i *store.Invoice) bool {
		if i.IsRecovered && i.Corrects == invoice.Number && i.Net == money.Of(c.GetAmountMinor()).Neg() {
			number = i.Number
		}
		return number == "" && i.Sequence > invoice.Sequence
	}
	if invoice.Direct == nil {
		ctx.Tx().InvoicesBack(invoice.Registrar, visit)
	} else {
		for _, i := range ctx.Tx().RequestInvoices(invoice.Direct.Request) {
			visit(i)
		}
	}
	if number == "" || strings.Contains(c.GetText(), number) {
		return nil
	}
	return core.Refuse(registry.CodeObjectExists, "amount", registry.FormatAmount(c.GetAmountMinor(), invoice.Currency),
		"the credit note %s of this amount was booked again after a restore; nothing was booked now; if this is another one, write \"in addition to %[1]s\" in the reason",
		number)
}

// BookCreditNote completes and posts the row that credits the net amount of a credit note.
func BookCreditNote(ctx *core.Context, note *store.Invoice, row *store.LedgerRow) {
	row.Kind = store.LedgerCredit
	row.From = store.AccountRevenue
	row.To = store.RegistrarAccount(note.Registrar)
	row.At = ctx.Now()
	row.Amount = note.Net.Neg()
	row.Currency = note.Currency
	row.Invoice = note.Number
	row.Text = note.Text
	if note.Direct != nil { // the text may name the customer, and is erased with their name
		row.Text = ""
	}
	row.Number = ctx.Post(*row)
}

// stopInvoices keeps a restored registry from issuing documents, because the lost part of the log may have
// given out their numbers. It also stops the closing of months, which may have been exported with other figures.
func stopInvoices(ctx *core.Context) {
	books := ctx.Tx().Books()
	books.IsStopped = true
	books.StopsMonths = ctx.Has(registry.LevelRestoreHolds)
	ctx.Tx().PutBooks(&books)
}

// billingResume takes in the documents that were issued after the backup. Once all documents up to the
// last number are there, new documents can be issued again.
func billingResume(ctx *core.Context, customers Customers, c *fsmpb.BillingResume) (*fsmpb.Result, error) {
	books := ctx.Tx().Books()
	settings, found := ctx.Tx().BillingSettings(0)
	switch {
	case !books.IsStopped:
		return nil, core.Refuse(registry.CodeStatusProhibits, "invoices", "",
			"invoices are not on hold; this is needed only after a restore")
	case !found:
		return nil, core.Refuse(registry.CodeStatusProhibits, "settings", "",
			"set the registry's details for invoices first: cadastre billing settings -f FILE")
	}
	for _, lost := range c.GetInvoices() {
		if next := nextInvoice(&books, settings); registry.InvoiceSequence(lost.GetNumber()) != next {
			return nil, errInvoiceMissing(next)
		}
		if err := recoverInvoice(ctx, customers, &books, settings, lost); err != nil {
			return nil, err
		}
	}
	next := nextInvoice(&books, settings)
	switch {
	case c.GetLastNumber() < books.LastInvoice:
		return nil, core.Refuse(registry.CodeParameterRange, "last", fmt.Sprint(c.GetLastNumber()),
			"the registry knows documents up to number %d", books.LastInvoice)
	case c.GetLastNumber() < next:
		books.IsStopped = false
		books.StopsMonths = false
	case len(c.GetInvoices()) < MaxRecoveredInvoices:
		return nil, errInvoiceMissing(next)
	}
	ctx.Tx().PutBooks(&books)
	return core.OK(), nil
}

func errInvoiceMissing(sequence uint64) error {
	return core.Refuse(registry.CodeParameterMissing, "invoice", fmt.Sprint(sequence),
		"this is the next number, and the restore lost it; supply its UBL file, or declare it void if nobody has the document")
}

// recoverInvoice enters a lost document again, with its tax. A month's recovered invoice is taken off the
// invoice that closing the month again would issue, so that nothing is billed twice.
func recoverInvoice(
	ctx *core.Context, customers Customers, books *store.Books, settings *registry.BillingSettings, c *fsmpb.RecoveredInvoice,
) error {
	invoice := &store.Invoice{
		Sequence:    registry.InvoiceSequence(c.GetNumber()),
		Number:      c.GetNumber(),
		Month:       ctx.Tx().Calendar().MonthOf(ctx.Now()),
		IsRecovered: true,
	}
	if c.GetRegistrar() == "" { // staff have declared the number void
		invoice.SetIssued(ctx.Now(), ctx.Tx().Calendar())
		AddInvoice(ctx, books, invoice)
		return nil
	}
	registrar, found := ctx.Tx().Registrar(registry.RegistrarID(c.GetRegistrar()))
	if !found || !registrar.HasAccount(c.GetCurrency()) {
		return core.Refuse(registry.CodeObjectDoesNotExist, "invoice", c.GetNumber(),
			"it is to %s in %s, and there is no such account; create it again first", c.GetRegistrar(), c.GetCurrency())
	}
	invoice.Registrar = registrar.ID
	invoice.Currency = c.GetCurrency()
	invoice.IssuedAt = time.UnixMilli(c.GetIssuedAtMs()).UTC()
	invoice.SettingsRevision = settings.Revision
	invoice.Net = money.Of(c.GetNetMinor())
	invoice.TaxAmount = money.Of(c.GetTaxMinor())
	invoice.Due = money.Of(c.GetDueMinor())
	invoice.Corrects = c.GetCorrects()
	invoice.Text = c.GetText()
	invoice.Details = registry.BillingDetails{Tax: core.TaxFromProto(c.GetTax()), TermsDays: c.GetTermsDays()}
	invoice.Unit = recoveredUnit(ctx.Level(), c)

	if c.GetPaymentRequest() != "" {
		customers.Recover(ctx, books, invoice, c)
		return nil
	}
	if invoice.Corrects != "" {
		if ctx.Has(registry.LevelTaxOfSale) { // the note's tax was declared for the month of its date, which is given as a day
			invoice.Month = min(invoice.Month, max(registry.MonthOf(invoice.IssuedAt), books.Closed.Add(1)))
		}
		recoverSums(ctx, invoice, c)
		AddInvoice(ctx, books, invoice)
		BookCreditNote(ctx, invoice, &store.LedgerRow{})
		return nil
	}
	invoice.Month, _ = registry.ParseMonth(c.GetMonth())
	if ctx.Tx().Calendar().End(invoice.Month).After(ctx.Now()) {
		return core.Refuse(registry.CodeParameterRange, "invoice", c.GetNumber(), "it is for %s, which is not over", invoice.Month)
	}
	recoverSums(ctx, invoice, c)
	AddInvoice(ctx, books, invoice)
	deductRecovered(ctx, books, invoice)
	return nil
}

// recoverSums gives a recovered document its sum for each tax. If the document names an invoice, the sums
// belong to the month of that invoice's sales.
func recoverSums(ctx *core.Context, invoice *store.Invoice, c *fsmpb.RecoveredInvoice) {
	if !ctx.Has(registry.LevelTaxOfSale) {
		return
	}
	invoice.Undoes = c.GetUndoes()
	invoice.TaxCurrency = c.GetTaxCurrency()
	invoice.ExchangeRate = c.GetExchangeRate()
	soldIn := invoice.Month
	named, found := ctx.Tx().Invoice(invoice.Named())
	namesOwnInvoice := found && named.Registrar == invoice.Registrar && named.Currency == invoice.Currency
	if namesOwnInvoice {
		soldIn = named.TaxedSums()[0].SoldIn
	} else if invoice.Undoes != "" { // the undone invoice is void, and most refunds are of the month before
		soldIn = soldIn.Add(-1)
	}
	for _, s := range recoveredSums(c) {
		invoice.Sums.Add(store.TaxedSum{
			SoldIn:    soldIn,
			Tax:       core.TaxFromProto(s.GetTax()),
			Net:       money.Of(s.GetNetMinor()),
			TaxAmount: money.Of(s.GetTaxMinor()),
		})
	}
	if namesOwnInvoice && invoice.Corrects != "" { // other documents are recorded when their month is closed
		recordCredit(ctx, named, invoice)
	}
}

// recoveredSums returns the sums of a lost document. A document that lists none has one sum, its totals.
func recoveredSums(c *fsmpb.RecoveredInvoice) []*fsmpb.RecoveredSum {
	if len(c.GetSums()) > 0 {
		return c.GetSums()
	}
	return []*fsmpb.RecoveredSum{{Tax: c.GetTax(), NetMinor: c.GetNetMinor(), TaxMinor: c.GetTaxMinor()}}
}

// checkRecoveredTax reports whether the tax of a lost document follows from its net amounts.
func checkRecoveredTax(k *core.Checker, lost *fsmpb.RecoveredInvoice) bool {
	if k.Level < registry.LevelTaxOfSale {
		return hasOneRate(lost)
	}
	k.Count("sums", len(lost.GetSums()), maxRecoveredSums)
	isNamed := lost.GetUndoes() == "" || (isNumberText(lost.GetUndoes()) && lost.GetCorrects() == "")
	k.Require(isNamed, "undoes", lost.GetUndoes(), "this is no number of an invoice, or the document also corrects one")
	if lost.GetTaxCurrency()+lost.GetExchangeRate() != "" {
		checkTaxCurrency(k, "tax_currency", lost.GetTaxCurrency())
		checkExchangeRate(k, lost.GetExchangeRate())
	}
	net := money.Of(lost.GetNetMinor())
	tax := money.Of(lost.GetTaxMinor())
	for _, s := range recoveredSums(lost) {
		checkIssuedTax(k, s.GetTax())
		isInRange := isBookable(money.Of(s.GetNetMinor()))
		if !isInRange || k.Err != nil || s.GetTax().GetCategory() == "" {
			return false
		}
		if !core.TaxFromProto(s.GetTax()).Allows(s.GetNetMinor(), s.GetTaxMinor()) {
			return false
		}
		net = net.Minus(money.Of(s.GetNetMinor()))
		tax = tax.Minus(money.Of(s.GetTaxMinor()))
	}
	return net.IsZero() && tax.IsZero()
}

// recoveredUnit returns the unit that a lost document was issued in. This is the unit of its currency,
// unless its tax shows that the document is from the time when all currencies had hundredths.
func recoveredUnit(level uint32, c *fsmpb.RecoveredInvoice) registry.Unit {
	if unit := registry.UnitAt(level, c.GetCurrency()); unit.Holds(c.GetTaxMinor()) {
		return unit
	}
	return registry.Hundredths
}

// deductRecovered adds a line that takes a recovered invoice off the charges of its month. If the account
// has already closed that month, the line goes to the next month that the account has to close.
func deductRecovered(ctx *core.Context, books *store.Books, invoice *store.Invoice) {
	month := max(invoice.Month, books.Closed.Add(1))
	if c := books.Closing; c != nil {
		month = max(month, c.Month)
		// For the account that is under way, the new line comes after all that was read.
		order := cmp.Or(cmp.Compare(invoice.Registrar, c.Account.Registrar), cmp.Compare(invoice.Currency, c.Account.Currency))
		isAccountClosed := order < 0 || (order == 0 && len(c.Line) == 0)
		if month == c.Month && isAccountClosed {
			month = month.Add(1)
		}
		c.WaitsFor = ""
	}
	books.FirstRecovered = min(month, cmp.Or(books.FirstRecovered, month))
	ctx.Tx().OpenBalance(invoice.Registrar, invoice.Currency)
	line := store.BillingLine{
		Quantity: -1,
		Sum:      invoice.Net.Neg(),
		Product: store.Product{
			Month:     month,
			Registrar: invoice.Registrar,
			Currency:  invoice.Currency,
			Group:     store.LinesRecovered,
			UnitPrice: invoice.Net.Abs(),
			Row:       invoice.Sequence,
			Invoice:   invoice.Number,
		},
	}
	if invoice.Net.IsNegative() {
		line.Quantity = 1
	}
	ctx.Tx().AddBillingLine(line)
}

func checkBillingResume(k *core.Checker, c *fsmpb.BillingResume) {
	k.Count("invoices", len(c.GetInvoices()), MaxRecoveredInvoices)
	for _, lost := range c.GetInvoices() {
		checkRecoveredInvoice(k, lost)
	}
}

func checkRecoveredInvoice(k *core.Checker, lost *fsmpb.RecoveredInvoice) {
	number := lost.GetNumber()
	net := money.Of(lost.GetNetMinor())
	gross := net.Plus(money.Of(lost.GetTaxMinor()))
	k.Require(isNumberText(number) && registry.InvoiceSequence(number) != 0, "invoice", number, "this is no number of an invoice")
	if lost.GetRegistrar() == "" { // a void number has nothing else
		return
	}
	_, monthErr := registry.ParseMonth(lost.GetMonth())
	coversMonth := lost.GetCorrects() == "" && monthErr == nil
	creditsInvoice := isNumberText(lost.GetCorrects()) && net.IsNegative()
	k.Require(coversMonth || creditsInvoice, "invoice", number, "it neither covers a month nor credits an invoice")
	if request := lost.GetPaymentRequest(); request != "" {
		isValid := registry.IsRequestReference(request) && len(lost.GetSums()) == 0 && lost.GetDueMinor() == 0
		k.Require(isValid, "invoice", number,
			"that of a direct customer has the reference of its payment request, one tax and nothing due")
	}
	k.Count("names", len(lost.GetNames()), maxRecoveredNames)
	for _, name := range lost.GetNames() {
		k.OptionalLine("name", name)
	}
	checkIssuedTax(k, lost.GetTax())
	k.Require(len(lost.GetCurrency()) == 3 && lost.GetTax().GetCategory() != "", "invoice", number,
		"it lacks a currency or a tax category")
	taxAddsUp := isBookable(net) && checkRecoveredTax(k, lost)
	addsUp := taxAddsUp && money.Of(lost.GetDueMinor()).IsBetween(money.Amount{}, gross.AtLeastZero())
	k.Require(addsUp, "invoice", number, "its totals do not add up")
	k.TermsDays(lost.GetTermsDays())
	k.OptionalLine("text", lost.GetText())
	k.TimeInRange("issued", lost.GetIssuedAtMs())
}
