package store

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

// Tables of bookkeeping. None of their rows is ever deleted, and only the invoices of direct customers hold data of a contact.
const (
	tableBillingSettings    table = 0xb4 // revision → the registry's own details
	tableBookedReference    table = 0xb5 // reference of a booking → its ledger row
	tableReversedRow        table = 0xb6 // ledger row → the row that reversed it
	tableClosedMonth        table = 0xb7 // month → its ledger rows and invoices
	tableAccountMonth       table = 0xb8 // registrar, currency, month → balances and sums
	tableBillingLine        table = 0xb9 // month, registrar, currency, group, product → quantity and sum
	tableInvoice            table = 0xba // place in the sequence → invoice or credit note
	tableInvoiceByRegistrar table = 0xbb // registrar, place in the sequence
	tableInvoiceByMonth     table = 0xbc // month, place in the sequence
	tableBilled             table = 0xbd // registrar, currency → all that was billed so far
)

// metaBooks is the row of the Books.
const metaBooks = "books"

// Books says how far the registry's bookkeeping has come.
type Books struct {
	// SettingsRevision is the revision of the settings in force, 0 if there are none.
	// IssuesInvoices and CloseOnDay are copies of the settings that ticks need.
	SettingsRevision uint64
	IssuesInvoices   bool
	CloseOnDay       uint32
	// AutoFrom is the first month that closes by itself, if none was closed before.
	AutoFrom registry.Month
	// Closed is the last closed month, and LastRow the last ledger row up to its end.
	Closed  registry.Month
	LastRow uint64
	// LastInvoice is the last place in the sequence of invoices and credit notes that is taken.
	LastInvoice uint64
	// IsStopped is set from a restore until staff have said which invoices were issued after the backup.
	IsStopped bool
	// StopsMonths extends IsStopped to a registry without invoices, from registry.LevelRestoreHolds
	// on.
	StopsMonths bool
	// FirstRecovered is the earliest month of an invoice that a restore had lost and that was
	// recovered.
	FirstRecovered registry.Month
	// PredatesAccruedTax is set if the registry had a ledger before registry.LevelAccruedTax.
	PredatesAccruedTax bool
	// UncountedRows is the last ledger row from before registry.LevelAccruedTax, or from before the
	// first settings. No tax has accrued for the rows up to it.
	UncountedRows uint64
	// Closing is nil unless a month is being closed.
	Closing *Closing
}

// Closing is how far the closing of a month has come. It first adds up the ledger into lines, and
// then closes one account after the other.
type Closing struct {
	ClosedMonth
	// BegunIndex is the log entry that began the closing. That entry's own ledger rows were not
	// written yet at the time.
	BegunIndex uint64
	IsSummed   bool
	// Account is the last account that is closed, or the one that is under way if Line is set.
	Account AccountMonth
	// Line is the key of the last line that is in the sums of Account.
	Line []byte
	// WaitsFor is the registrar whose invoice lacks something.
	WaitsFor registry.RegistrarID
	// IsBySale is set if the closing began at registry.LevelTaxOfSale or later. Only then are Sales
	// and Recovered filled in, with the sales of Account by day and the numbers of its recovered
	// documents.
	IsBySale  bool
	Sales     []SalesFrom
	Recovered []string
	// PaidRow is the last payment after the month that is in a TaxedMonth.PaidLater.
	PaidRow uint64
}

// Books returns the state of the bookkeeping.
func (tx *ReadTx) Books() Books {
	return valueOrZero(tx, tableMeta.key().tail(metaBooks), "books", booksFields)
}

// PutBooks writes the state of the bookkeeping.
func (tx *Tx) PutBooks(b *Books) { tx.set(tableMeta.key().tail(metaBooks), writeRow(b, booksFields)) }

// AwaitsResume reports whether no invoice may be issued and no month closed, because a restore may
// have lost invoices or exports that others have seen.
func (b *Books) AwaitsResume() bool {
	return b.IsStopped && (b.IssuesInvoices || (b.StopsMonths && b.SettingsRevision != 0))
}

// NextMonth returns the month to close next. Before the first closing the result is only a
// proposal, since staff may choose, unless months close by themselves or a restore has lost the
// invoices of a month.
func (tx *ReadTx) NextMonth(b *Books) registry.Month {
	if b.Closed != 0 {
		return b.Closed.Add(1)
	}
	month := tx.FirstLedgerMonth()
	switch {
	case b.CloseOnDay != 0 && !tx.SkipsSales(b, b.AutoFrom):
		month = b.AutoFrom
	case tx.FeatureLevel() < registry.LevelEverySaleInvoiced:
		month = max(month, tx.Calendar().MonthOf(tx.Now()).Add(-1))
	}
	return min(month, cmp.Or(b.FirstRecovered, month))
}

// SkipsSales reports whether the month would be the first that is closed, and something was sold
// before it. Below registry.LevelEverySaleInvoiced, it never does.
func (tx *ReadTx) SkipsSales(b *Books, month registry.Month) (skips bool) {
	if b.Closed != 0 || b.Closing != nil || tx.FeatureLevel() < registry.LevelEverySaleInvoiced {
		return false
	}
	begin := tx.Calendar().Begin(month)
	tx.LedgerAfter(0, func(row *LedgerRow) bool {
		isEarlier := row.At.Before(begin)
		skips = isEarlier && row.To == AccountRevenue
		return isEarlier && !skips
	})
	return skips
}

// AwaitsFirstMonth reports whether the first automatic closing is due, but waits until staff have
// decided about the sales before its month.
func (tx *ReadTx) AwaitsFirstMonth(b *Books) bool {
	return b.CloseOnDay != 0 && !tx.Calendar().Day(tx.Now()).Before(b.ClosesOn(b.AutoFrom)) && tx.SkipsSales(b, b.AutoFrom)
}

// FirstLedgerMonth returns the month in which the ledger begins; the present one if it is empty.
func (tx *ReadTx) FirstLedgerMonth() registry.Month {
	at := tx.Now()
	tx.LedgerAfter(0, func(first *LedgerRow) bool { // after a restore, the first row's number need not be 1
		at = first.At
		return false
	})
	return tx.Calendar().MonthOf(at)
}

// FirstOpenMonth returns the earliest month that is neither closed nor being closed.
func (b *Books) FirstOpenMonth() registry.Month {
	if b.Closing != nil {
		return b.Closing.Month.Add(1)
	}
	return b.Closed.Add(1)
}

// ClosesOn returns the day on which a month closes by itself, if months do.
func (b *Books) ClosesOn(month registry.Month) time.Time {
	return month.End().AddDate(0, 0, int(b.CloseOnDay)-1)
}

// MonthToClose returns the month that is due to close by itself, 0 if there is none.
func (tx *ReadTx) MonthToClose(b *Books) registry.Month {
	if b.CloseOnDay == 0 || b.Closing != nil || b.AwaitsResume() || tx.Calendar().Day(tx.Now()).Before(b.ClosesOn(tx.NextMonth(b))) {
		return 0
	}
	if tx.SkipsSales(b, b.AutoFrom) {
		return 0
	}
	return tx.NextMonth(b)
}

// CanContinue reports whether a month is being closed and waits for nobody.
func (b *Books) CanContinue() bool {
	return b.Closing != nil && b.Closing.WaitsFor == "" && !b.AwaitsResume()
}

// IsClosingDue reports whether ticks can begin to close a month, or go on with it.
func (tx *ReadTx) IsClosingDue() bool {
	books := tx.Books()
	return books.CanContinue() || tx.MonthToClose(&books) != 0
}

// BillingSettings returns a revision of the settings; 0 stands for the one in force.
func (tx *ReadTx) BillingSettings(revision uint64) (*registry.BillingSettings, bool) {
	if revision == 0 {
		revision = tx.Books().SettingsRevision
	}
	value, found := tx.get(tableBillingSettings.key().uint(revision))
	if !found {
		return nil, false
	}
	s := &registry.BillingSettings{}
	readRow("billing settings", value, s, billingSettingsFields)
	return s, true
}

// PutBillingSettings writes a new revision.
func (tx *Tx) PutBillingSettings(s *registry.BillingSettings) {
	tx.set(tableBillingSettings.key().uint(s.Revision), writeRow(s, billingSettingsFields))
}

// BookedReference returns the ledger row that was booked with a reference.
func (tx *ReadTx) BookedReference(reference string) (row uint64, found bool) {
	return tx.rowNumber(tableBookedReference.key().tail(reference))
}

// ReversalOf returns the ledger row that reversed another.
func (tx *ReadTx) ReversalOf(number uint64) (row uint64, found bool) {
	return tx.rowNumber(tableReversedRow.key().uint(number))
}

func (tx *ReadTx) rowNumber(k key) (uint64, bool) {
	value, found := tx.get(k)
	if !found {
		return 0, false
	}
	return decodeUint("number of a ledger row", value), true
}

// indexLedgerRow writes the index rows of a ledger row. They include its reference and the row that
// it reverses, which may each be booked only once.
func (tx *Tx) indexLedgerRow(r *LedgerRow) {
	tx.indexLedgerText(r)
	if r.Request != "" && r.IsPayment() {
		tx.set(requestPaymentKey(r), nil)
	}
	if r.Reference != "" {
		tx.set(tableBookedReference.key().tail(r.Reference), uintRow(r.Number))
	}
	if r.Kind == LedgerReversal {
		tx.set(tableReversedRow.key().uint(r.Undoes), uintRow(r.Number))
	}
}

func monthField(f *fields, num protowire.Number, v *registry.Month) {
	n := uint32(*v)
	number(f, num, &n)
	if f.in != nil {
		*v = registry.Month(n)
	}
}

func booksFields(f *fields, b *Books) {
	number(f, 1, &b.SettingsRevision)
	f.flag(2, &b.IssuesInvoices)
	number(f, 3, &b.CloseOnDay)
	monthField(f, 4, &b.AutoFrom)
	monthField(f, 5, &b.Closed)
	number(f, 6, &b.LastRow)
	number(f, 7, &b.LastInvoice)
	f.flag(8, &b.IsStopped)
	monthField(f, 9, &b.FirstRecovered)
	number(f, 58, &b.UncountedRows)
	optional(f, 10, &b.Closing, func(f *fields, c *Closing) {
		message(f, 1, &c.ClosedMonth, true, closedMonthFields)
		number(f, 2, &c.BegunIndex)
		f.flag(3, &c.IsSummed)
		message(f, 4, &c.Account, true, accountMonthFields)
		f.bytes(5, &c.Line)
		text(f, 6, &c.WaitsFor)
		f.flag(50, &c.IsBySale)
		messages(f, 51, &c.Sales, func(f *fields, s *SalesFrom) {
			f.time(1, &s.Day)
			f.amount(2, &s.Net)
		})
		texts(f, 52, &c.Recovered)
		number(f, 53, &c.PaidRow)
	})
	f.flag(11, &b.StopsMonths)
	f.flag(50, &b.PredatesAccruedTax)
}

func billingSettingsFields(f *fields, s *registry.BillingSettings) {
	number(f, 1, &s.Revision)
	message(f, 2, &s.Seller, true, partyFields)
	messages(f, 3, &s.BankAccounts, func(f *fields, a *registry.BankAccount) {
		text(f, 1, &a.Currency)
		text(f, 2, &a.IBAN)
		text(f, 3, &a.BIC)
	})
	message(f, 4, &s.Tax, true, taxFields)
	number(f, 5, &s.TermsDays)
	text(f, 6, &s.NumberPrefix)
	number(f, 7, &s.FirstNumber)
	number(f, 8, &s.CloseOnDay)
	text(f, 70, &s.TimeZone)
	f.flag(9, &s.NoInvoices)
	texts(f, 10, &s.Footer)
	f.bytes(11, &s.Logo)
	text(f, 1020, &s.Language)
	messages(f, 1021, &s.Texts, func(f *fields, t *registry.InvoiceText) {
		text(f, 1, &t.Key)
		text(f, 2, &t.Text)
	})
	messages(f, 50, &s.TaxChanges, taxChangeFields)
	monthField(f, 51, &s.CountTaxFrom)
	text(f, 52, &s.TaxCurrency)
	messages(f, 53, &s.ExchangeRates, func(f *fields, e *registry.ExchangeRate) {
		monthField(f, 1, &e.Month)
		text(f, 2, &e.Currency)
		text(f, 3, &e.Rate)
	})
}

func partyFields(f *fields, p *registry.Party) {
	text(f, 1, &p.Name)
	texts(f, 2, &p.Street)
	text(f, 3, &p.PostalCode)
	text(f, 4, &p.City)
	text(f, 5, &p.Region)
	text(f, 6, &p.Country)
	text(f, 7, &p.TaxNumber)
	text(f, 8, &p.RegistrationNumber)
	text(f, 9, &p.Email)
	text(f, 10, &p.ElectronicAddress)
}

func taxFields(f *fields, t *registry.Tax) {
	text(f, 1, &t.Category)
	number(f, 2, &t.Rate)
	text(f, 3, &t.Note)
}

func billingDetailsFields(f *fields, d *registry.BillingDetails) {
	message(f, 1, &d.Party, true, partyFields)
	message(f, 2, &d.Tax, true, taxFields)
	number(f, 3, &d.TermsDays)
	text(f, 4, &d.BuyerReference)
	messages(f, 50, &d.TaxChanges, taxChangeFields)
}

func accountFields(f *fields, a *registry.Account) {
	text(f, 1, &a.Currency)
	f.signed(2, &a.CreditLimitMinor)
	f.signed(3, &a.LowBalanceMinor)
}
