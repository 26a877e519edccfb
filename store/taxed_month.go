package store

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

const tableTaxedMonth table = 0xbe // registrar, currency, month → how its sales were taxed

// TaxedSum is the net amount of the sales of one month at one tax, with the tax on that amount.
// Both amounts are negative for sales that are taken back.
type TaxedSum struct {
	SoldIn registry.Month
	// Tax is empty for sales that the registry neither invoiced nor taxed.
	Tax            registry.Tax
	Net, TaxAmount money.Amount
	// Invoice is the Sequence of the document that contains this sum, or 0 if no document does.
	Invoice uint64
}

// TaxedSums has one sum for each month and tax.
type TaxedSums []TaxedSum

// Of returns the sum of a month and a tax, which is zero if there is none.
func (sums TaxedSums) Of(soldIn registry.Month, tax registry.Tax) TaxedSum {
	if at := sums.index(soldIn, tax); at >= 0 {
		return sums[at]
	}
	return TaxedSum{SoldIn: soldIn, Tax: tax}
}

func (sums TaxedSums) index(soldIn registry.Month, tax registry.Tax) int {
	return slices.IndexFunc(sums, func(s TaxedSum) bool { return s.SoldIn == soldIn && s.Tax.IsSame(tax) })
}

// Add adds more to the sum with the same month and tax, or appends it if there is no such sum. An
// existing sum keeps its Invoice, if it has one.
func (sums *TaxedSums) Add(more TaxedSum) {
	at := sums.index(more.SoldIn, more.Tax)
	if at < 0 {
		*sums = append(*sums, more)
		return
	}
	s := &(*sums)[at]
	s.Net, s.TaxAmount, s.Invoice = s.Net.Plus(more.Net), s.TaxAmount.Plus(more.TaxAmount), cmp.Or(s.Invoice, more.Invoice)
	if !strings.Contains(s.Tax.Note, more.Tax.Note) { // EN 16931 has one breakdown for all exemptions
		s.Tax.Note = strings.TrimPrefix(s.Tax.Note+"; "+more.Tax.Note, "; ")
	}
}

// Total returns the total net amount and the total tax of all sums.
func (sums TaxedSums) Total() (net, tax money.Amount) {
	for _, s := range sums {
		net = net.Plus(s.Net)
		tax = tax.Plus(s.TaxAmount)
	}
	return net, tax
}

// TaxedMonth says how the sales of one account in one month were taxed, so that what undoes a sale
// takes back the same tax.
type TaxedMonth struct {
	Registrar registry.RegistrarID
	Currency  string
	Month     registry.Month
	// Taxes lists the taxes of the month, each with the day from which it was in force. It is empty
	// if the month's sales were not taxed.
	Taxes []registry.TaxChange
	// Left is what was taxed and has not been taken back since. Each sum names the invoice that
	// first contained it. The sum without a tax is what refunds gave back when credit notes had
	// left nothing.
	Left TaxedSums
	// Booked is what closing the month booked: its own sales, and the undoing of earlier ones. It is
	// empty for a month that was closed before registry.LevelTaxOfSale.
	Booked TaxedSums
	// PaidLater is what was paid between the end of the month and its closing.
	PaidLater money.Amount
}

// TaxOn returns the tax on what was sold on a day of the month.
func (m *TaxedMonth) TaxOn(day time.Time) registry.Tax {
	change, _ := registry.ChangeOn(m.Taxes, day)
	return change.Tax
}

func taxedMonthKey(id registry.RegistrarID, currency string, month registry.Month) key {
	return tableTaxedMonth.key().str(string(id)).str(currency).uint32(uint32(month))
}

// TaxedMonth returns how the sales of an account in a month were taxed. For a month that was closed
// before registry.LevelTaxOfSale, the result is derived from the month's invoice.
func (tx *ReadTx) TaxedMonth(id registry.RegistrarID, currency string, month registry.Month) *TaxedMonth {
	m := &TaxedMonth{Registrar: id, Currency: currency, Month: month}
	if value, found := tx.get(taxedMonthKey(id, currency, month)); found {
		readRow("taxed month", value, m, taxedMonthFields)
	}
	if len(m.Taxes) > 0 || len(m.Booked) > 0 {
		return m
	}
	a, _ := tx.AccountMonth(id, currency, month)
	if invoice, found := tx.InvoiceAt(cmp.Or(a.Recovered, a.Invoice)); found {
		m.Taxes, m.Left = []registry.TaxChange{{From: month.Begin(), Tax: invoice.Details.Tax}}, tx.uncorrectedSums(invoice)
	}
	return m
}

// EachTaxedMonth calls fn for each stored TaxedMonth, until fn returns false.
func (tx *ReadTx) EachTaxedMonth(fn func(*TaxedMonth) bool) {
	tx.scan(tableTaxedMonth.key(), nil, func(_, value []byte) bool {
		m := readValue("taxed month", value, taxedMonthFields)
		return fn(&m)
	})
}

// PutTaxedMonth writes a TaxedMonth.
func (tx *Tx) PutTaxedMonth(m *TaxedMonth) {
	tx.set(taxedMonthKey(m.Registrar, m.Currency, m.Month), writeRow(m, taxedMonthFields))
}

// TaxedSums returns the amounts of a document, split by tax. A document from before
// registry.LevelTaxOfSale has a single sum.
func (i *Invoice) TaxedSums() TaxedSums {
	sums := slices.Clone(i.Sums)
	if len(sums) == 0 {
		sums = TaxedSums{{SoldIn: i.Month, Tax: i.Details.Tax, Net: i.Net, TaxAmount: i.TaxAmount}}
	}
	for n := range sums {
		sums[n].Invoice = i.Sequence
	}
	return sums
}

// UncreditedSums returns the net parts of an invoice less all that has been taken back of each: by the
// credit notes of staff, and by the refunds and reversals of closed months.
func (tx *ReadTx) UncreditedSums(invoice *Invoice) TaxedSums {
	sums := tx.uncorrectedSums(invoice)
	recorded := tx.recordedLeft(invoice.Registrar, invoice.Currency, sums[0].SoldIn)
	for n, s := range sums {
		if left := recorded.Of(s.SoldIn, s.Tax); left.Invoice != 0 {
			s.Net = money.Min(money.Max(left.Net, money.Min(money.Amount{}, s.Net)), s.Net.AtLeastZero())
		}
		sums[n].Net = s.Net
		sums[n].TaxAmount = money.Amount{}
	}
	return sums
}

// recordedLeft returns TaxedMonth.Left, or nothing if no closing has taxed the month's sales.
func (tx *ReadTx) recordedLeft(id registry.RegistrarID, currency string, month registry.Month) TaxedSums {
	if m := tx.TaxedMonth(id, currency, month); len(m.Taxes) > 0 && tx.FeatureLevel() >= registry.LevelTaxOfSale {
		return m.Left
	}
	return nil
}

// SoldIn returns the month whose sales a document charges or takes back.
func (tx *ReadTx) SoldIn(i *Invoice) registry.Month {
	if corrected, found := tx.Invoice(i.Corrects); found && len(i.Sums) == 0 {
		i = corrected
	}
	return i.TaxedSums()[0].SoldIn
}

// IsMonthCorrected reports whether staff have issued a credit note for the month's sales.
func (tx *ReadTx) IsMonthCorrected(m *TaxedMonth) (is bool) {
	begin := tx.Calendar().Begin(m.Month)
	tx.InvoicesBack(m.Registrar, func(i *Invoice) bool {
		is = i.Corrects != "" && i.Currency == m.Currency && tx.SoldIn(i) == m.Month
		return !is && (!i.IssuedAt.Before(begin) || i.IsRecovered)
	})
	return is
}

// uncorrectedSums returns the TaxedSums of an invoice, less only those credit notes that staff
// issued.
func (tx *ReadTx) uncorrectedSums(invoice *Invoice) TaxedSums {
	left := invoice.TaxedSums()
	tx.InvoicesBack(invoice.Registrar, func(later *Invoice) bool {
		if later.Corrects == invoice.Number {
			for _, s := range later.TaxedSums() {
				s.SoldIn = left[0].SoldIn
				left.Add(s)
			}
		}
		return later.Sequence > invoice.Sequence
	})
	return left
}

// SalesFrom is the net amount of an account's lines that have one Product.SoldFrom.
type SalesFrom struct {
	Day time.Time
	Net money.Amount
}

// Add counts a billing line of the account that is being closed.
func (c *Closing) Add(line *BillingLine) {
	c.Account.Add(line)
	switch {
	case !c.IsBySale:
	case line.Group == LinesRecovered:
		c.Recovered = append(c.Recovered, line.Invoice)
	case line.Group == LinesCharges:
		at, found := slices.BinarySearchFunc(c.Sales, line.SoldFrom, func(s SalesFrom, day time.Time) int { return s.Day.Compare(day) })
		if !found {
			c.Sales = slices.Insert(c.Sales, at, SalesFrom{Day: line.SoldFrom})
		}
		c.Sales[at].Net = c.Sales[at].Net.Plus(line.Sum)
	}
}

func taxedSumFields(f *fields, s *TaxedSum) {
	monthField(f, 1, &s.SoldIn)
	message(f, 2, &s.Tax, true, taxFields)
	f.amount(3, &s.Net)
	f.amount(4, &s.TaxAmount)
	number(f, 5, &s.Invoice)
}

func taxChangeFields(f *fields, c *registry.TaxChange) {
	f.time(1, &c.From)
	message(f, 2, &c.Tax, true, taxFields)
}

func taxedMonthFields(f *fields, m *TaxedMonth) {
	text(f, 1, &m.Registrar)
	text(f, 2, &m.Currency)
	monthField(f, 3, &m.Month)
	messages(f, 4, &m.Taxes, taxChangeFields)
	messages(f, 5, &m.Left, taxedSumFields)
	messages(f, 6, &m.Booked, taxedSumFields)
	f.amount(7, &m.PaidLater)
}
