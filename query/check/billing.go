package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// bookedOnce checks that a row's payment reference or reversal is in the index that keeps it from
// being booked twice.
func (c *checker) bookedOnce(row *store.LedgerRow) {
	if row.Reference != "" {
		if number, _ := c.tx.BookedReference(row.Reference); number != row.Number {
			c.problem(WrongIndex, fmt.Sprint("ledger row ", row.Number), "its reference is not on record for it, so it could be booked again")
		}
	}
	if row.Kind == store.LedgerReversal {
		if number, _ := c.tx.ReversalOf(row.Undoes); number != row.Number {
			c.problem(WrongIndex, fmt.Sprint("ledger row ", row.Number), "it is not on record as the reversal of row %d", row.Undoes)
		}
	}
}

// closedMonths adds up the ledger again, and compares that with what each closing recorded.
func (c *checker) closedMonths() {
	accounts := map[balanceKey]*store.AccountMonth{}
	var last uint64
	for _, closed := range c.tx.ClosedMonths() {
		for _, a := range accounts {
			*a = store.AccountMonth{Opening: a.Closing, Closing: a.Closing, Paid: a.Paid}
		}
		of := func(line *store.BillingLine) (*store.AccountMonth, balanceKey) {
			k := balanceKey{store.RegistrarAccount(line.Registrar), line.Currency}
			if accounts[k] == nil {
				accounts[k] = &store.AccountMonth{}
			}
			return accounts[k], k
		}
		end := c.tx.Calendar().End(closed.Month)
		lines := map[balanceKey]money.Amount{} // the charges of the stored lines
		c.tx.LedgerAfter(last, func(row *store.LedgerRow) bool {
			if row.At.Before(end) != (row.Number <= closed.LastRow) {
				c.problem(WrongLedger, fmt.Sprint("ledger row ", row.Number), "its time does not fit the end of the closed month %s", closed.Month)
			}
			if line, counts := c.tx.LineOf(row, closed.Month); counts && row.Number <= closed.LastRow {
				a, _ := of(&line)
				a.Add(&line)
			}
			return row.Number <= closed.LastRow && c.next()
		})
		c.tx.EachBillingLine(closed.Month, func(line *store.BillingLine) bool {
			a, k := of(line)
			if line.Group == store.LinesRecovered {
				a.Add(line)
			} else if line.Group == store.LinesCharges {
				lines[k] = lines[k].Plus(line.UnitPrice.Times(line.Quantity))
			}
			return c.next()
		})
		for _, k := range slices.SortedFunc(maps.Keys(accounts), compareAccounts) {
			if c.err == nil {
				c.closedAccount(closed.Month, k, *accounts[k], lines[k])
			}
		}
		last = closed.LastRow
	}
}

func compareAccounts(a, b balanceKey) int {
	return cmp.Or(cmp.Compare(a.account, b.account), cmp.Compare(a.currency, b.currency))
}

func (c *checker) closedAccount(month registry.Month, k balanceKey, want store.AccountMonth, lines money.Amount) {
	id, _ := k.account.Registrar()
	object := fmt.Sprintf("account %s in %s", k.account, month)
	have, _ := c.tx.AccountMonth(id, k.currency, month)
	want.Month = month
	want.Registrar = id
	want.Currency = k.currency
	want.Invoice = have.Invoice
	want.Customer = have.Customer
	if have != want || lines != want.Charges {
		c.problem(WrongLedger, object, "its recorded balances or lines differ from its ledger rows, which charge %s and end at %s",
			want.Charges.FormatWithCurrency(k.currency), want.Closing.FormatWithCurrency(k.currency))
	}
	if booked := c.tx.TaxedMonth(id, k.currency, month).Booked; len(booked) > 0 {
		c.bookedSums(object, &want, booked)
		return
	}
	if have.Invoice == 0 {
		return
	}
	invoiced := want.RecoveredAmount
	invoice, found := c.tx.InvoiceAt(have.Invoice)
	if found && !invoice.IsRecovered {
		invoiced = invoiced.Plus(invoice.Net)
	}
	if !found || invoice.Registrar != id || invoiced != want.Charges {
		c.problem(WrongLedger, object, "it was charged %s, but invoiced %s", want.Charges.FormatWithCurrency(k.currency), invoiced.FormatWithCurrency(k.currency))
	}
}

// bookedSums checks that the closing of a month has booked all charges, and that its invoices show
// the sums that it booked.
func (c *checker) bookedSums(object string, a *store.AccountMonth, booked store.TaxedSums) {
	if net, _ := booked.Total(); net.Plus(a.RecoveredAmount) != a.Charges {
		c.problem(WrongLedger, object, "it was charged %s, but invoiced %s",
			a.Charges.FormatWithCurrency(a.Currency), net.Plus(a.RecoveredAmount).FormatWithCurrency(a.Currency))
	}
	for _, s := range booked {
		i, found := c.tx.InvoiceAt(s.Invoice)
		if s.Invoice != 0 && (!found || i.Registrar != a.Registrar || (!i.IsRecovered && i.TaxedSums().Of(s.SoldIn, s.Tax) != s)) {
			c.problem(WrongLedger, object, "the document with the number %d does not have the sum that was booked for it", s.Invoice)
		}
	}
}

// hasRightTax reports whether the tax of a document follows from its net amounts.
func hasRightTax(i *store.Invoice) bool {
	if len(i.Sums) == 0 {
		return i.TaxAmount == i.Net.Tax(i.Details.Tax, i.Unit)
	}
	net, tax := i.Sums.Total()
	return net == i.Net && tax == i.TaxAmount &&
		!slices.ContainsFunc(i.Sums, func(s store.TaxedSum) bool { return !s.Tax.Allows(s.Net.Minor(), s.TaxAmount.Minor()) })
}

// invoices checks that no number is missing, and that the ledger has the tax of all documents.
func (c *checker) invoices() {
	next := c.tx.Books().LastInvoice
	tax := map[string]money.Amount{}
	c.tx.InvoicesBack("", func(i *store.Invoice) bool {
		object := "invoice " + i.Number
		if i.Sequence != next || registry.InvoiceSequence(i.Number) != i.Sequence {
			c.problem(WrongLedger, object, "the sequence of numbers wants %d in its place", next)
		}
		if !hasRightTax(i) {
			c.problem(WrongLedger, object, "its tax does not follow from its net amount")
		}
		if !c.tx.IsInvoiceIndexed(i) {
			c.problem(WrongIndex, object, "it is missing from the lists of its registrar or its month")
		}
		next, tax[i.Currency] = i.Sequence-1, tax[i.Currency].Plus(i.TaxAmount)
		return c.next()
	})
	c.returnedTax()
	c.tx.EachTaxedMonth(func(m *store.TaxedMonth) bool {
		for _, s := range m.Booked {
			if s.Invoice == 0 {
				tax[m.Currency] = tax[m.Currency].Plus(s.TaxAmount)
			}
		}
		return c.next()
	})
	if settings, found := c.tx.BillingSettings(0); found && c.err == nil && next >= max(1, settings.FirstNumber) {
		c.problem(WrongLedger, "invoices", "those up to number %d are missing", next)
	}
	for _, currency := range slices.Sorted(maps.Keys(tax)) {
		if booked := c.tx.AccountBalance(store.AccountTax, currency); booked != tax[currency] && c.err == nil {
			c.problem(WrongLedger, "account "+string(store.AccountTax), "its balance is %s, but the invoices charge %s",
				booked.FormatWithCurrency(currency), tax[currency].FormatWithCurrency(currency))
		}
	}
}
