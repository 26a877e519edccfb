package store

import (
	"bytes"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// ClosedMonth is a month that is fixed for good. Its ledger rows are those after AfterRow, up to and
// including LastRow.
type ClosedMonth struct {
	Month             registry.Month
	AfterRow, LastRow uint64
	ClosedAt          time.Time
	// By is the operator who closed it, "" if it closed by itself.
	By string
	// Accounts and Invoices count the accounts that were closed and the documents that were issued.
	Accounts, Invoices uint32
	// HasUnits is set if its closing began with registry.LevelCurrencyUnits in force.
	HasUnits bool
}

// Unit returns the unit in which the month's amounts in a currency are written.
func (m *ClosedMonth) Unit(currency string) registry.Unit {
	if !m.HasUnits {
		return registry.Hundredths
	}
	return registry.UnitOf(currency)
}

// AccountMonth is a closed month of one account:
// closing = opening + payments - charges + credit notes - tax - reserved.
type AccountMonth struct {
	Month            registry.Month
	Registrar        registry.RegistrarID
	Currency         string
	Opening, Closing money.Amount
	Payments         money.Amount
	// Charges is what the month's invoice covers: prices and fees, less refunds and credits.
	Charges money.Amount
	// CreditNotes is the net amount of the credit notes that corrected invoices in the month.
	CreditNotes money.Amount
	// TaxAmount is the tax that was booked in the month, mostly that of the invoice for the month before.
	TaxAmount money.Amount
	// Reserved is by how much the money set aside for pending requests grew.
	Reserved money.Amount
	// Paid is the sum of all payments since the account was opened.
	Paid money.Amount
	// EarlierCharges is, in the first closed month, the sum of the charges before it.
	EarlierCharges money.Amount
	// Recovered is the last invoice for the month that a restore had lost, and RecoveredAmount the
	// net amount of all such invoices.
	Recovered       uint64
	RecoveredAmount money.Amount
	HasCharges      bool
	// Customer is who the registrar was at the closing, from registry.LevelClosedDetails on.
	Customer Customer
	// Invoice is the place in the sequence of the month's invoice, 0 if there is none. TaxedMonth has all its documents.
	Invoice uint64
}

// Customer is what an accounting system needs to know of a registrar to tax its charges.
type Customer struct {
	Name, TaxNumber string
	TaxCategory     registry.TaxCategory
}

// LineGroup says in which sum of an AccountMonth a line counts. The values are stored.
type LineGroup uint8

// The groups. Those with Earlier in their names are for ledger rows from before the month, and
// exist only in the first closed month.
const (
	LinesEarlierPayments LineGroup = 1
	LinesEarlierCharges  LineGroup = 2
	LinesEarlierOther    LineGroup = 3
	LinesPayments        LineGroup = 4
	LinesReserved        LineGroup = 5
	LinesTax             LineGroup = 6
	LinesCreditNotes     LineGroup = 7
	LinesCharges         LineGroup = 8
	// LinesRecovered have no ledger rows. Each takes the amount of a recovered invoice off the
	// month's new invoice.
	LinesRecovered LineGroup = 9
)

// Product is what the ledger rows of one line have in common.
type Product struct {
	Month     registry.Month
	Registrar registry.RegistrarID
	Currency  string
	Group     LineGroup
	TLD       registry.DomainName
	// Operation is the kind of the charge. Undoing is set for rows that undo such a charge, or a refund of it.
	Operation, Undoing LedgerKind
	Years              uint32
	Class              string
	// UnitPrice is never negative.
	UnitPrice money.Amount
	// ServiceFrom is the month in which the term that was paid for begins.
	ServiceFrom registry.Month
	// Row, Text and Invoice are set for what staff booked, which has a line for each ledger row.
	// For LinesRecovered, Row is the invoice's place in the sequence.
	Row           uint64
	Text, Invoice string
	// SoldFrom is set for LinesCharges from registry.LevelTaxOfSale on. It is the day of the last
	// change of tax before the sale, or the first day of the sale's month. A row that undoes a sale
	// has the SoldFrom of that sale.
	SoldFrom time.Time
	// IsGift is set for gifts and for what undoes them. They are charges of the account, but no revenue.
	IsGift bool
}

// BillingLine is the sum of the ledger rows of one product.
type BillingLine struct {
	Product
	// Quantity and Sum are positive for what the account paid, and negative for what it got.
	Quantity int64
	Sum      money.Amount
	// SoldAt is the time of the sale that a row is or undoes. Only LineOf sets it.
	SoldAt time.Time
}

// LineOf returns a billing line for the single ledger row, in the month that is being closed. It
// reports false for a row that touches no registrar's account.
func (tx *ReadTx) LineOf(row *LedgerRow, month registry.Month) (BillingLine, bool) {
	line := BillingLine{Quantity: 1}
	other := row.To
	id, isRegistrar := row.From.Registrar()
	if !isRegistrar {
		id, isRegistrar = row.To.Registrar()
		line.Quantity = -1
		other = row.From
	}
	line.Month, line.Registrar, line.Currency, line.Sum = month, id, row.Currency, row.Amount.Times(line.Quantity)
	switch isEarlier := row.At.Before(tx.Calendar().Begin(month)); {
	case isEarlier && other == AccountBank:
		line.Group = LinesEarlierPayments
	case isEarlier && other == AccountRevenue && row.Invoice == "":
		line.Group = LinesEarlierCharges
	case isEarlier:
		line.Group = LinesEarlierOther
	case other == AccountBank:
		line.Group = LinesPayments
	case other == AccountReserved:
		line.Group = LinesReserved
	case other == AccountTax:
		line.Group = LinesTax
	default:
		tx.describeCharge(row, &line)
	}
	return line, isRegistrar
}

func (tx *ReadTx) describeCharge(row *LedgerRow, p *BillingLine) {
	charge := row
	for charge.Undoes != 0 { // at most twice: a recharge undoes a refund
		undone, found := tx.LedgerRow(charge.Undoes)
		if !found || undone.Number >= charge.Number {
			break
		}
		charge = undone
		p.Undoing = row.Kind
	}
	p.SoldAt = charge.At
	p.Group = LinesCharges
	p.Operation = charge.Kind
	p.Years = charge.Years
	p.Class = charge.Class
	p.IsGift = charge.IsGift
	p.UnitPrice = row.Amount
	p.ServiceFrom = registry.MonthOf(charge.TermBegins(tx.Calendar()))
	if _, tld, isName := strings.Cut(charge.Object, "."); isName {
		p.TLD = registry.DomainName(tld)
		return
	}
	p.Row = row.Number
	p.Text = row.Text
	p.Invoice = row.Invoice
	p.ServiceFrom = p.Month
	if row.Invoice != "" {
		p.Group = LinesCreditNotes
	}
}

func accountLinesKey(month registry.Month, id registry.RegistrarID, currency string) key {
	return tableBillingLine.key().uint32(uint32(month)).str(string(id)).str(currency)
}

func (p *Product) key() key {
	k := accountLinesKey(p.Month, p.Registrar, p.Currency).bytes([]byte{byte(p.Group)}).uint(p.Row).str(string(p.TLD)).
		bytes([]byte{byte(p.Operation), byte(p.Undoing)}).uint32(p.Years).str(p.Class).uint(uint64(p.UnitPrice.Minor())).uint32(uint32(p.ServiceFrom))
	if p.Row == 0 && !p.SoldFrom.IsZero() {
		k = k.uint(uint64(p.SoldFrom.Unix()))
	}
	if p.IsGift {
		k = k.bytes([]byte{1})
	}
	return k
}

// AddBillingLine adds a quantity and a sum to those of the product.
func (tx *Tx) AddBillingLine(line BillingLine) {
	k := line.key()
	if value, found := tx.get(k); found {
		old := readValue("billing line", value, billingLineFields)
		line.Quantity, line.Sum = line.Quantity+old.Quantity, line.Sum.Plus(old.Sum)
	}
	tx.set(k, writeRow(&line, billingLineFields))
}

// EachBillingLine calls fn for the lines of a month, by registrar and currency, until it returns false.
func (tx *ReadTx) EachBillingLine(month registry.Month, fn func(*BillingLine) bool) {
	tx.scan(tableBillingLine.key().uint32(uint32(month)), nil, func(_, value []byte) bool {
		line := readValue("billing line", value, billingLineFields)
		return fn(&line)
	})
}

// AccountLinesAfter is like EachBillingLine for one account, and begins after the line whose cursor
// is after. Lines that differ only in ServiceFrom, SoldFrom and IsGift follow each other.
func (tx *ReadTx) AccountLinesAfter(
	month registry.Month, id registry.RegistrarID, currency string, after []byte, fn func(cursor []byte, line *BillingLine) bool,
) {
	tx.scan(accountLinesKey(month, id, currency), append(accountLinesKey(month, id, currency).bytes(after), 0), func(rest, value []byte) bool {
		line := readValue("billing line", value, billingLineFields)
		return fn(bytes.Clone(rest), &line)
	})
}

// Add counts a line in the sums.
func (a *AccountMonth) Add(line *BillingLine) {
	switch line.Group {
	case LinesEarlierPayments:
		a.Opening, a.Paid = a.Opening.Minus(line.Sum), a.Paid.Minus(line.Sum)
	case LinesEarlierCharges:
		a.Opening, a.EarlierCharges = a.Opening.Minus(line.Sum), a.EarlierCharges.Plus(line.Sum)
	case LinesEarlierOther:
		a.Opening = a.Opening.Minus(line.Sum)
	case LinesPayments:
		a.Payments, a.Paid = a.Payments.Minus(line.Sum), a.Paid.Minus(line.Sum)
	case LinesReserved:
		a.Reserved = a.Reserved.Plus(line.Sum)
	case LinesTax:
		a.TaxAmount = a.TaxAmount.Plus(line.Sum)
	case LinesCreditNotes:
		a.CreditNotes = a.CreditNotes.Minus(line.Sum)
	case LinesCharges:
		a.Charges = a.Charges.Plus(line.Sum)
		a.HasCharges = true
	case LinesRecovered:
		a.Recovered, a.RecoveredAmount = line.Row, a.RecoveredAmount.Minus(line.Sum)
	}
	a.Closing = a.Opening.Plus(a.Payments).Minus(a.Charges).Plus(a.CreditNotes).Minus(a.TaxAmount).Minus(a.Reserved)
}

// AccountAfter returns the first account that has a balance after the given one, by registrar and
// currency. An empty id asks for the first of all.
func (tx *ReadTx) AccountAfter(id registry.RegistrarID, currency string) (next registry.RegistrarID, nextCurrency string, found bool) {
	prefix := tableBalance.key().tail(string(RegistrarAccount("")))
	tx.scan(prefix, append(balanceKey(RegistrarAccount(id), currency), 0), func(rest, _ []byte) bool {
		name, code := cutKey("balance", rest)
		next = registry.RegistrarID(name)
		nextCurrency = code
		found = true
		return false
	})
	return next, nextCurrency, found
}

// OpenBalance makes AccountAfter find an account that has no ledger rows yet.
func (tx *Tx) OpenBalance(id registry.RegistrarID, currency string) {
	tx.set(tx.movedBalance(RegistrarAccount(id), currency, money.Amount{}))
}

// AccountMonth returns a closed month of an account.
func (tx *ReadTx) AccountMonth(id registry.RegistrarID, currency string, month registry.Month) (AccountMonth, bool) {
	return getValue(tx, tableAccountMonth.key().str(string(id)).str(currency).uint32(uint32(month)), "month of an account", accountMonthFields)
}

// EachAccountMonth calls fn for the accounts that were closed in a month, by registrar and currency,
// until it returns false.
func (tx *ReadTx) EachAccountMonth(month registry.Month, fn func(*AccountMonth) bool) {
	for id, currency, found := tx.AccountAfter("", ""); found; id, currency, found = tx.AccountAfter(id, currency) {
		if a, isClosed := tx.AccountMonth(id, currency, month); isClosed && !fn(&a) {
			return
		}
	}
}

// PutAccountMonth writes a closed month of an account.
func (tx *Tx) PutAccountMonth(a *AccountMonth) {
	tx.set(tableAccountMonth.key().str(string(a.Registrar)).str(a.Currency).uint32(uint32(a.Month)), writeRow(a, accountMonthFields))
}

// ClosedMonth returns a month whose closing is complete.
func (tx *ReadTx) ClosedMonth(month registry.Month) (ClosedMonth, bool) {
	return getValue(tx, tableClosedMonth.key().uint32(uint32(month)), "closed month", closedMonthFields)
}

// ClosedMonths returns all closed months, the oldest first.
func (tx *ReadTx) ClosedMonths() []ClosedMonth {
	return allRows(tx, tableClosedMonth.key(), func(value []byte) ClosedMonth { return readValue("closed month", value, closedMonthFields) })
}

// PutClosedMonth writes a closed month.
func (tx *Tx) PutClosedMonth(m *ClosedMonth) {
	tx.set(tableClosedMonth.key().uint32(uint32(m.Month)), writeRow(m, closedMonthFields))
}

func closedMonthFields(f *fields, m *ClosedMonth) {
	monthField(f, 1, &m.Month)
	number(f, 2, &m.AfterRow)
	number(f, 3, &m.LastRow)
	f.time(4, &m.ClosedAt)
	text(f, 5, &m.By)
	number(f, 6, &m.Accounts)
	number(f, 7, &m.Invoices)
	f.flag(60, &m.HasUnits)
}

func accountMonthFields(f *fields, a *AccountMonth) {
	monthField(f, 1, &a.Month)
	text(f, 2, &a.Registrar)
	text(f, 3, &a.Currency)
	f.amount(4, &a.Opening)
	f.amount(5, &a.Closing)
	f.amount(6, &a.Payments)
	f.amount(7, &a.Charges)
	f.amount(8, &a.CreditNotes)
	f.amount(9, &a.TaxAmount)
	f.amount(10, &a.Reserved)
	f.amount(11, &a.Paid)
	f.amount(12, &a.EarlierCharges)
	number(f, 13, &a.Recovered)
	f.amount(14, &a.RecoveredAmount)
	f.flag(15, &a.HasCharges)
	text(f, 70, &a.Customer.Name)
	text(f, 71, &a.Customer.TaxNumber)
	text(f, 72, &a.Customer.TaxCategory)
	number(f, 16, &a.Invoice)
}

func billingLineFields(f *fields, l *BillingLine) {
	monthField(f, 1, &l.Month)
	text(f, 2, &l.Registrar)
	text(f, 3, &l.Currency)
	number(f, 4, &l.Group)
	text(f, 5, &l.TLD)
	number(f, 6, &l.Operation)
	number(f, 7, &l.Undoing)
	number(f, 8, &l.Years)
	text(f, 9, &l.Class)
	f.amount(10, &l.UnitPrice)
	monthField(f, 11, &l.ServiceFrom)
	number(f, 12, &l.Row)
	text(f, 13, &l.Text)
	text(f, 14, &l.Invoice)
	f.signed(15, &l.Quantity)
	f.amount(16, &l.Sum)
	f.time(50, &l.SoldFrom)
	f.flag(70, &l.IsGift)
}
