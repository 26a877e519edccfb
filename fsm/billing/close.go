package billing

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// A month is closed by ticks. They first add its ledger rows up into lines, and then go through the
// accounts: each gets its balances recorded and its invoice issued in one step. All progress is in
// the state, so a new leader goes on where the former leader stopped.

const (
	// closeStepWork bounds one tick's share of a closing to a few milliseconds. Reading a ledger row
	// or a line counts 1.
	closeStepWork = 500
	// closeUndoingWork is for looking up the charge that a row undoes.
	closeUndoingWork = 4
	// closePaymentWork is for counting a payment that came after the month.
	closePaymentWork = 4
	// closeAccountWork is for the rows that closing an account reads and writes.
	closeAccountWork = 20
)

// billingClose begins to close a month.
func billingClose(ctx *core.Context, c *fsmpb.BillingClose) (*fsmpb.Result, error) {
	month, _ := registry.ParseMonth(c.GetMonth())
	books := ctx.Tx().Books()
	wrong := func(code registry.Code, reason string, args ...any) (*fsmpb.Result, error) {
		return nil, core.Refuse(code, "month", c.GetMonth(), reason, args...)
	}
	_, isClosed := ctx.Tx().ClosedMonth(month)
	end := ctx.Tx().Calendar().End(month)
	switch {
	case books.SettingsRevision == 0:
		return wrong(registry.CodeStatusProhibits, "set the registry's details first: cadastre billing settings -f FILE")
	case isClosed:
		return wrong(registry.CodeObjectExists, "the month is already closed")
	case books.AwaitsResume():
		return nil, errAwaitsResume()
	case books.Closing != nil:
		return wrong(registry.CodeStatusProhibits, "%s is still being closed; see: cadastre billing status", books.Closing.Month)
	case ctx.Now().Before(end):
		return wrong(registry.CodeParameterRange, "the month is not over until %s", core.FormatTime(end))
	case books.Closed != 0 && month != books.Closed.Add(1):
		return wrong(registry.CodeParameterRange, "months are closed in order, and the next one is %s", books.Closed.Add(1))
	case books.Closed == 0 && books.FirstRecovered != 0 && month > books.FirstRecovered:
		return wrong(registry.CodeParameterRange,
			"invoices were issued for %s before the restore; close that month first", books.FirstRecovered)
	}
	if err := requireFirstMonth(ctx, &books, month, c); err != nil {
		return nil, err
	}
	beginClosing(ctx, &books, month, ctx.Actor().GetId())
	ctx.Tx().PutBooks(&books)
	return core.OK(), nil
}

// requireFirstMonth refuses a first month that lies before the ledger, or that leaves earlier sales
// without an invoice. The month that the status proposes is always accepted.
func requireFirstMonth(ctx *core.Context, books *store.Books, month registry.Month, c *fsmpb.BillingClose) error {
	next := ctx.Tx().NextMonth(books)
	if books.Closed != 0 || !ctx.Has(registry.LevelFirstClosing) || month == next {
		return nil
	}
	if first := ctx.Tx().FirstLedgerMonth(); month < first {
		return core.Refuse(registry.CodeParameterRange, "month", month.String(),
			"the ledger begins in %s, and no earlier month can be closed", first)
	}
	if !ctx.Has(registry.LevelEverySaleInvoiced) {
		return requireRecentMonth(ctx, month, c.GetLongAgo())
	}
	if ctx.Tx().SkipsSales(books, month) && !c.GetEarlierInvoicedElsewhere() {
		return core.Refuse(registry.CodeParameterPolicy, "month", month.String(),
			"the sales before this month would never be invoiced; close %s first, or say that another system has invoiced them (--earlier-invoiced-elsewhere)",
			next)
	}
	return nil
}

func checkBillingClose(k *core.Checker, c *fsmpb.BillingClose) {
	_, err := registry.ParseMonth(c.GetMonth())
	k.Require(err == nil, "month", c.GetMonth(), "a month is written as 2027-03")
}

// beginClosing notes in the books that a month is being closed. The caller writes the books.
func beginClosing(ctx *core.Context, books *store.Books, month registry.Month, by string) {
	books.Closing = &store.Closing{
		ClosedMonth: store.ClosedMonth{
			Month:    month,
			AfterRow: books.LastRow,
			LastRow:  books.LastRow,
			By:       by,
			HasUnits: ctx.Has(registry.LevelCurrencyUnits),
		},
		BegunIndex: ctx.Tx().At().Index,
		IsBySale:   ctx.Has(registry.LevelTaxOfSale),
	}
}

// continueClosing takes one step of closing a month, and reports whether another step can follow at once.
func continueClosing(ctx *core.Context) (more bool) {
	books := ctx.Tx().Books()
	month := ctx.Tx().MonthToClose(&books)
	switch {
	case month != 0:
		beginClosing(ctx, &books, month, "")
	case !books.CanContinue():
		return false
	case books.Closing.BegunIndex == ctx.Tx().At().Index:
		return true
	case !books.Closing.IsSummed:
		sumLedger(ctx, books.Closing)
	default:
		closeAccounts(ctx, &books)
	}
	ctx.Tx().PutBooks(&books)
	return books.CanContinue() || ctx.Tx().MonthToClose(&books) != 0
}

// sumLedger adds the next ledger rows to the lines of the month. Registry time never goes back, so
// the month's rows end at the first row of a later month.
func sumLedger(ctx *core.Context, c *store.Closing) {
	var lines []store.BillingLine
	places := map[store.Product]int{} // the index of each product in lines
	work := 0
	begin := ctx.Tx().Calendar().Begin(c.Month)
	end := ctx.Tx().Calendar().End(c.Month)
	soldFromOf := soldFrom(ctx, c.Month)
	c.IsSummed = true
	ctx.Tx().LedgerAfter(c.LastRow, func(row *store.LedgerRow) bool {
		if !row.At.Before(end) {
			return false
		}
		if work >= ctx.Share(closeStepWork) {
			c.IsSummed = false
			return false
		}
		c.LastRow = row.Number
		if row.At.Before(begin) {
			c.AfterRow = row.Number
		}
		work++
		if row.Undoes != 0 {
			work += closeUndoingWork
		}
		line, counts := ctx.Tx().LineOf(row, c.Month)
		if c.IsBySale && line.Group == store.LinesCharges {
			line.SoldFrom = soldFromOf(&line)
		}
		if at, isKnown := places[line.Product]; isKnown {
			lines[at].Quantity += line.Quantity
			lines[at].Sum = lines[at].Sum.Plus(line.Sum)
		} else if counts {
			places[line.Product] = len(lines)
			lines = append(lines, line)
		}
		return true
	})
	for i := range lines {
		ctx.Tx().AddBillingLine(lines[i])
	}
}

// closeAccounts closes as many accounts as one step allows. After the last account it closes the month.
func closeAccounts(ctx *core.Context, books *store.Books) {
	c := books.Closing
	account := &c.Account
	settings, _ := ctx.Tx().BillingSettings(books.SettingsRevision)
	work := 0
	if c.IsBySale && !settings.NoInvoices {
		work = countLaterPayments(ctx, c)
	}
	for work < ctx.Share(closeStepWork) {
		if len(c.Line) == 0 { // no line has been read, so go on to the next account
			id, currency, found := ctx.Tx().AccountAfter(account.Registrar, account.Currency)
			if !found {
				finishClosing(ctx, books)
				return
			}
			before, _ := ctx.Tx().AccountMonth(id, currency, c.Month.Add(-1))
			*account = store.AccountMonth{
				Month:     c.Month,
				Registrar: id,
				Currency:  currency,
				Opening:   before.Closing,
				Closing:   before.Closing,
				Paid:      before.Paid,
			}
		}
		account.Customer = customerOf(ctx, account.Registrar, c.Month, settings)
		addLine := func(cursor []byte, line *store.BillingLine) bool {
			c.Add(line)
			c.Line = cursor
			work++
			return work < ctx.Share(closeStepWork)
		}
		ctx.Tx().AccountLinesAfter(c.Month, account.Registrar, account.Currency, c.Line, addLine)
		if work >= ctx.Share(closeStepWork) {
			return
		}
		isClosed := closeAccount(ctx, books, settings)
		if !isClosed {
			return
		}
		ctx.Tx().EndUntaxed(account.Registrar, account.Currency, c.Month)
		c.Line = nil
		c.Sales = nil
		c.Recovered = nil
		work += closeAccountWork
	}
}

// finishClosing records the month as closed. The caller writes the books.
func finishClosing(ctx *core.Context, books *store.Books) {
	c := books.Closing
	c.ClosedAt = ctx.Now()
	ctx.Tx().PutClosedMonth(&c.ClosedMonth)
	books.Closed = c.Month
	books.LastRow = c.LastRow
	books.Closing = nil
}

// closeAccount records the account that is under way, takes its tax and issues its documents. If a
// document lacks a detail, closeAccount writes nothing and reports false.
//
// An invoice asks only for money that has not arrived. For example, a registrar has paid in 121.00 and is
// charged 200.00, which are 242.00 with tax. Another 29.00 arrive between the end of the month and the
// closing, so 92.00 are due.
func closeAccount(ctx *core.Context, books *store.Books, settings *registry.BillingSettings) bool {
	c := books.Closing
	account := &c.Account
	if !c.IsBySale {
		return closeAccountAtOneRate(ctx, books, settings)
	}
	registrar, found := ctx.Tx().Registrar(account.Registrar)
	isCustomer := found && !registrar.House
	var inForce []registry.TaxChange
	if isCustomer && (!settings.NoInvoices || books.CountsTaxIn(settings, c.Month)) {
		inForce = settings.TaxesIn(registrar, c.Month)
	}
	taxes := taxesOfAccount(ctx, c, inForce)
	var documents []*store.Invoice
	if isCustomer && !settings.NoInvoices {
		documents = taxes.documents()
	}
	for _, doc := range documents {
		isComplete := addressDocument(ctx, settings, registrar, doc)
		if !isComplete {
			c.WaitsFor = account.Registrar
			return false
		}
	}

	// What is on no document is billed and taxed first.
	net, tax := taxes.sums.Total()
	for _, doc := range documents {
		net = net.Minus(doc.Net)
		tax = tax.Minus(doc.TaxAmount)
	}
	ctx.Tx().AddBilled(account.Registrar, account.Currency, account.EarlierCharges.Plus(net).Plus(tax))
	postTax(ctx, account.Registrar, account.Currency, tax, "")

	account.Invoice = account.Recovered
	for _, doc := range documents {
		billed := ctx.Tx().Billed(account.Registrar, account.Currency).Plus(doc.Gross())
		owed := billed.Minus(account.Paid).Minus(taxes.months[0].PaidLater)
		doc.Due = money.Min(doc.Gross(), owed).AtLeastZero()
		Issue(ctx, books, settings, doc)
		if doc.Undoes == "" || account.Invoice == 0 {
			account.Invoice = doc.Sequence
		}
		c.Invoices++
	}
	taxes.record(documents)
	ctx.Tx().PutAccountMonth(account)
	c.Accounts++
	return true
}

// addressDocument gives a closing's document its buyer and its exchange rate, and reports whether it
// then has all that it needs.
func addressDocument(ctx *core.Context, settings *registry.BillingSettings, registrar *registry.Registrar, doc *store.Invoice) bool {
	if undone, found := ctx.Tx().Invoice(doc.Undoes); found {
		missing := addressLike(undone, settings, registrar, doc)
		return missing == ""
	}
	doc.Details, _ = settings.DetailsOf(registrar)
	doc.Details.Tax = doc.Sums[0].Tax
	doc.Details.TaxChanges = nil
	hasTax := slices.ContainsFunc(doc.Sums, func(s store.TaxedSum) bool { return !s.TaxAmount.IsZero() })
	if hasTax {
		rate, isMissing := settings.ExchangeRateOf(doc.Currency, doc.Month)
		if isMissing {
			return false
		}
		if rate != "" {
			doc.TaxCurrency = settings.TaxCurrency
			doc.ExchangeRate = rate
		}
	}
	for _, s := range doc.Sums {
		if settings.Lacks(&doc.Details.Party, s.Tax) != "" {
			return false
		}
	}
	return true
}

// countLaterPayments adds up what was paid since the end of the month, so that no invoice asks for it.
// It returns the work that it has done. If payments are left to count, that is all the work of the step.
func countLaterPayments(ctx *core.Context, c *store.Closing) (work int) {
	var payments []store.LedgerRow
	ctx.Tx().AccountRowsAfter(store.AccountBank, max(c.LastRow, c.PaidRow), func(row *store.LedgerRow) bool {
		payments = append(payments, *row)
		work += closePaymentWork
		return work < ctx.Share(closeStepWork)
	})
	for _, row := range payments {
		id, _ := row.Registrar()
		m := ctx.Tx().TaxedMonth(id, row.Currency, c.Month)
		c.PaidRow = row.Number
		if row.From != store.AccountBank {
			row.Amount = row.Amount.Neg()
		}
		m.PaidLater = m.PaidLater.Plus(row.Amount)
		ctx.Tx().PutTaxedMonth(m)
	}
	return work
}

// customerOf returns what a closed month keeps of a registrar, whether or not it gets an invoice.
func customerOf(ctx *core.Context, id registry.RegistrarID, month registry.Month, settings *registry.BillingSettings) store.Customer {
	registrar, found := ctx.Tx().Registrar(id)
	if !found || !ctx.Has(registry.LevelClosedDetails) {
		return store.Customer{}
	}
	details, _ := settings.DetailsOf(registrar)
	tax := settings.TaxOn(registrar, month.End().AddDate(0, 0, -1))
	return store.Customer{Name: details.Party.Name, TaxNumber: details.Party.TaxNumber, TaxCategory: tax.Category}
}

// retryClosing lets a closing that waits for the details of a registrar look at them again.
func retryClosing(ctx *core.Context, id registry.RegistrarID) {
	if books := ctx.Tx().Books(); books.Closing != nil && books.Closing.WaitsFor == id {
		books.Closing.WaitsFor = ""
		ctx.Tx().PutBooks(&books)
	}
}
