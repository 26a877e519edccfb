package store

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Invoice is an invoice or a credit note. It never changes. The lines of a month's invoice are the
// BillingLines of its account in the groups LinesCharges and LinesRecovered.
type Invoice struct {
	// Sequence is the document's position among all invoices and credit notes. Number ends with it.
	Sequence  uint64
	Number    string
	Registrar registry.RegistrarID
	Currency  string
	// Unit is the unit to which the amounts were rounded, and in which they are written.
	Unit registry.Unit
	// Month is the month that the document covers or, for a correction, the month in which it was
	// booked.
	Month    registry.Month
	IssuedAt time.Time
	// LocalDay is the day of issue in the registry's calendar. It is zero if that is the same day
	// as in UTC.
	LocalDay time.Time
	// SettingsRevision and Details are the two parties as they were at the time of issue.
	SettingsRevision uint64
	Details          registry.BillingDetails
	// Net and TaxAmount are negative for a credit note.
	Net, TaxAmount money.Amount
	// Due is the part of the total that the account's payments did not cover.
	Due money.Amount
	// Corrects is the number of the invoice that a credit note corrects, and Text says why.
	Corrects, Text string
	// Undoes is set if the closing of a month issued this document to take back sales of an earlier
	// month. It is the number of the invoice for those sales.
	Undoes string
	// Sums splits the amounts by tax, from registry.LevelTaxOfSale on. Details.Tax is the tax of
	// the first sum.
	Sums TaxedSums
	// TaxCurrency is a second currency in which the document states its tax, converted at
	// ExchangeRate. Both may be empty.
	TaxCurrency, ExchangeRate string
	// IsRecovered is set if a restore lost the document and staff entered its totals again. If
	// Registrar is empty, nothing is known of the document except that its number was taken.
	IsRecovered bool
	// HasCheckedRules is set if the document declares Peppol only when it has what Peppol needs, as from
	// registry.LevelDeclaredRules on.
	HasCheckedRules bool
	// HasSellerRules is set if that check covers Greek sellers and the bank account of Dutch ones, as
	// from registry.LevelSellerRules on.
	HasSellerRules bool
	// Index is the index of the log entry that wrote the document.
	Index uint64
	// Direct is set if the buyer is a customer of the house registrar, which Registrar then names.
	Direct *DirectSale
}

// Gross returns the total with tax.
func (i *Invoice) Gross() money.Amount { return i.Net.Plus(i.TaxAmount) }

// Named returns the number of the invoice that the document refers to: Corrects if staff issued the
// document, or Undoes if a closing did.
func (i *Invoice) Named() string { return cmp.Or(i.Corrects, i.Undoes) }

// Day returns the day of issue.
func (i *Invoice) Day() time.Time {
	if i.LocalDay.IsZero() {
		return i.IssuedAt.UTC().Truncate(24 * time.Hour)
	}
	return i.LocalDay
}

// SetIssued dates the document.
func (i *Invoice) SetIssued(at time.Time, calendar registry.Calendar) {
	i.IssuedAt = at
	i.LocalDay = time.Time{}
	if day := calendar.Day(at); !day.Equal(i.Day()) {
		i.LocalDay = day
	}
}

// DueAt returns the last day on which to pay the invoice, in the form in which a registry.Calendar
// returns days.
func (i *Invoice) DueAt() time.Time {
	return i.Day().AddDate(0, 0, int(i.Details.TermsDays))
}

func invoiceKeys(i *Invoice) []key {
	byMonth := tableInvoiceByMonth.key().uint32(uint32(i.Month)).uint(i.Sequence)
	if i.Direct != nil {
		return append(directInvoiceKeys(i), byMonth)
	}
	return []key{tableInvoiceByRegistrar.key().str(string(i.Registrar)).uint(i.Sequence), byMonth}
}

// AddInvoice writes a new document and adds its total to what its account was billed.
func (tx *Tx) AddInvoice(i *Invoice) {
	i.Index = tx.at.Index
	tx.set(tableInvoice.key().uint(i.Sequence), writeRow(i, invoiceFields))
	tx.moveIndexes(nil, invoiceKeys(i))
	billed := i.Gross()
	if i.Direct != nil && i.Corrects == "" { // the closing counts the charges of the house registrar
		billed = i.TaxAmount
	}
	tx.AddBilled(i.Registrar, i.Currency, billed)
}

// InvoiceAt returns the document at a place in the sequence.
func (tx *ReadTx) InvoiceAt(sequence uint64) (*Invoice, bool) {
	return getRow(tx, tableInvoice.key().uint(sequence), decodeInvoice)
}

// Invoice returns the document that has the number.
func (tx *ReadTx) Invoice(number string) (*Invoice, bool) {
	if i, found := tx.InvoiceAt(registry.InvoiceSequence(number)); found && i.Number == number {
		return i, true
	}
	return nil, false
}

// FirstInvoiceFrom returns the first document that the entry at an index, or a later one, wrote; nil if
// there is none.
func (tx *ReadTx) FirstInvoiceFrom(index uint64) *Invoice {
	last := tx.Books().LastInvoice
	isEarlier := func(back int) bool {
		i, found := tx.InvoiceAt(last - uint64(back))
		return !found || i.Index < index
	}
	if last == 0 || isEarlier(0) { // the usual case for a reader that keeps up with the log
		return nil
	}
	first, _ := tx.InvoiceAt(last + 1 - uint64(sort.Search(int(min(last, math.MaxInt32)), isEarlier)))
	return first
}

// InvoicesBack calls fn for the documents of a registrar, or of all if id is empty, the newest first,
// until it returns false.
func (tx *ReadTx) InvoicesBack(id registry.RegistrarID, fn func(*Invoice) bool) {
	tx.InvoicesBefore(id, math.MaxUint64, fn)
}

// InvoicesBefore is like InvoicesBack, but only for the documents whose Sequence is less than
// sequence.
func (tx *ReadTx) InvoicesBefore(id registry.RegistrarID, sequence uint64, fn func(*Invoice) bool) {
	if id == "" {
		tx.scanBack(tableInvoice.key(), tableInvoice.key().uint(sequence), func(_, value []byte) bool { return fn(decodeInvoice(value)) })
		return
	}
	tx.scanBack(tableInvoiceByRegistrar.key().str(string(id)), tableInvoiceByRegistrar.key().str(string(id)).uint(sequence), tx.indexedInvoices(fn))
}

// InvoicesOf calls fn for the documents of a month, by number, until it returns false.
func (tx *ReadTx) InvoicesOf(month registry.Month, fn func(*Invoice) bool) {
	tx.scan(tableInvoiceByMonth.key().uint32(uint32(month)), nil, tx.indexedInvoices(fn))
}

// CountInvoicesOf returns the number of documents that InvoicesOf finds, without reading them.
func (tx *ReadTx) CountInvoicesOf(month registry.Month) (count uint32) {
	tx.scan(tableInvoiceByMonth.key().uint32(uint32(month)), nil, func(_, _ []byte) bool {
		count++
		return true
	})
	return count
}

func (tx *ReadTx) indexedInvoices(fn func(*Invoice) bool) func(rest, _ []byte) bool {
	return func(rest, _ []byte) bool {
		i, found := tx.InvoiceAt(decodeUint("index of invoices", rest))
		return !found || fn(i)
	}
}

// IsInvoiceIndexed reports whether the document is found by its registrar and by its month.
func (tx *ReadTx) IsInvoiceIndexed(i *Invoice) bool {
	return !slices.ContainsFunc(invoiceKeys(i), func(k key) bool { return !tx.has(k) })
}

// Uncorrected returns an invoice's net amount less only those credit notes that staff issued. For
// the amount that can still be given back, see Returnable.
func (tx *ReadTx) Uncorrected(invoice *Invoice) money.Amount {
	left, _ := tx.uncorrectedSums(invoice).Total()
	return left
}

// Returnable returns the most that a credit note for the invoice can give back, without tax.
func (tx *ReadTx) Returnable(invoice *Invoice) money.Amount {
	if invoice.Direct != nil {
		left, _ := tx.UncreditedDirect(invoice)
		return left.AtLeastZero()
	}
	left, _ := tx.UncreditedSums(invoice).Total()
	if !left.IsPositive() {
		return money.Amount{} // without reading the reversals since its month
	}
	month := invoice.Month
	if invoice.Undoes != "" {
		month = tx.SoldIn(invoice)
	}
	ofMonth, _ := tx.Unreturned(invoice.Registrar, invoice.Currency, month)
	return money.Min(left, ofMonth).AtLeastZero()
}

// Unreturned returns what an account was invoiced for a month, without tax, less the credit notes
// for those invoices, the later reversals of the month's ledger rows, and the refunds of closed
// months. number is the number of the month's first invoice, or "" if the month has none.
func (tx *ReadTx) Unreturned(id registry.RegistrarID, currency string, month registry.Month) (left money.Amount, number string) {
	calendar := tx.Calendar()
	tx.InvoicesBack(id, func(i *Invoice) bool {
		if i.Month == month && i.Currency == currency && i.Corrects == "" && i.Undoes == "" {
			left = left.Plus(tx.Uncorrected(i))
			number = i.Number
		}
		// the date of a recovered invoice is whatever staff entered
		return !i.IssuedAt.Before(calendar.Begin(month)) || i.IsRecovered
	})
	account := RegistrarAccount(id)
	recorded := tx.recordedLeft(id, currency, month)
	recordedAmount, _ := recorded.Total()
	tx.scanBack(tableReversedRow.key(), tableReversedRow.key().uint(math.MaxUint64), func(rest, value []byte) bool {
		row, found := tx.LedgerRow(decodeUint("reversed row", rest))
		if !found || row.Currency != currency || row.IsPayment() || calendar.MonthOf(row.At) != month {
			return !found || !row.At.Before(calendar.Begin(month))
		}
		reversal, found := tx.LedgerRow(decodeUint("number of a ledger row", value))
		var change money.Amount
		switch {
		case found && reversal.At.Before(calendar.End(month)): // the row and its reversal are both on the invoice
		case row.From == account:
			change = row.Amount.Neg()
		case row.To == account:
			change = row.Amount
		}
		left = left.Plus(change)
		if found && !change.IsZero() {
			if _, isClosed := tx.AccountMonth(id, currency, calendar.MonthOf(reversal.At)); !isClosed {
				recordedAmount = recordedAmount.Plus(change)
			}
		}
		return true
	})
	if len(recorded) > 0 {
		left = money.Min(left, recordedAmount)
	}
	return left, number
}

// Billed returns the total of all documents of an account, plus the charges in closed or earlier
// months that are on no document. The registrar owes this amount, less its payments.
func (tx *ReadTx) Billed(id registry.RegistrarID, currency string) money.Amount {
	return money.Of(int64(tx.uintOrZero(tableBilled.key().str(string(id)).tail(currency), "billed amount")))
}

// AddBilled adds amount to the total that Billed returns.
func (tx *Tx) AddBilled(id registry.RegistrarID, currency string, amount money.Amount) {
	if !amount.IsZero() {
		tx.set(tableBilled.key().str(string(id)).tail(currency), uintRow(uint64(tx.Billed(id, currency).Plus(amount).Minor())))
	}
}

func decodeInvoice(value []byte) *Invoice {
	return readNew("invoice", value, invoiceFields)
}

// These numbers are also read without invoiceFields.
const (
	fieldInvoiceText   = 13
	fieldInvoiceDirect = 1100
)

func invoiceFields(f *fields, i *Invoice) {
	number(f, 1, &i.Sequence)
	text(f, 2, &i.Number)
	text(f, 3, &i.Registrar)
	text(f, 4, &i.Currency)
	monthField(f, 5, &i.Month)
	f.time(6, &i.IssuedAt)
	f.time(70, &i.LocalDay)
	number(f, 7, &i.SettingsRevision)
	message(f, 8, &i.Details, true, billingDetailsFields)
	f.amount(9, &i.Net)
	f.amount(10, &i.TaxAmount)
	f.amount(11, &i.Due)
	text(f, 12, &i.Corrects)
	text(f, fieldInvoiceText, &i.Text)
	f.flag(14, &i.IsRecovered)
	number(f, 60, &i.Unit)
	number(f, 15, &i.Index)
	text(f, 50, &i.Undoes)
	messages(f, 51, &i.Sums, taxedSumFields)
	text(f, 52, &i.TaxCurrency)
	text(f, 53, &i.ExchangeRate)
	f.flag(54, &i.HasCheckedRules)
	f.flag(80, &i.HasSellerRules)
	optional(f, fieldInvoiceDirect, &i.Direct, directSaleFields)
}
