package store

import (
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Tables of the payments on bank statements. Only payments that wait for a decision hold personal
// data.
const (
	tableBankPayment     table = 0xd4 // number → payment
	tableBankDay         table = 0xd5 // currency, day, amount, id → number
	tableBankWaiting     table = 0xd6 // number of a payment that waits
	tableHandPayment     table = 0xd3 // registrar, currency, amount, ledger row of a payment that staff booked by hand
	tableReportedPayment table = 0xdf // reference → number of a payment that came from no statement, and had to wait
)

// BankState says what became of a payment on a statement. The values are stored.
type BankState string

// The states.
const (
	BankBooked    BankState = "booked"
	BankWaiting   BankState = "waiting"
	BankDismissed BankState = "dismissed"
)

// BankDoubt says why the import did not book a payment. The values are stored.
type BankDoubt string

// The doubts.
const (
	DoubtDuplicate   BankDoubt = "duplicate"
	DoubtReversal    BankDoubt = "reversal"
	DoubtDebit       BankDoubt = "debit"
	DoubtBatch       BankDoubt = "batch"
	DoubtNoReference BankDoubt = "no_reference"
	DoubtSeveral     BankDoubt = "several_references"
	DoubtCurrency    BankDoubt = "currency"
	DoubtFraction    BankDoubt = "fraction"
	// DoubtFormerPerson is for a payment to a request whose contact no longer belongs to the
	// request's customer.
	DoubtFormerPerson BankDoubt = "former_person"
	// DoubtReturned is for a customer's payment whose return is in the same file.
	DoubtReturned BankDoubt = "returned"
	// DoubtLarge is for a customer's payment that is too large for one person alone to book.
	DoubtLarge BankDoubt = "large"
	// DoubtTakenBack is for a payment that was booked to the wrong payer.
	DoubtTakenBack BankDoubt = "taken_back"
	// DoubtSurplus is for a customer's payment that has more than its references ask for, and enough
	// for another of the customer's requests. The share of the quoted requests is booked.
	DoubtSurplus BankDoubt = "surplus"
)

// BankPayment is a payment on a bank statement, or one that was reported otherwise and had to wait.
// It is kept for ever, so that it is imported once.
type BankPayment struct {
	Number uint64
	// ID distinguishes the payment from other payments of the same day and amount.
	ID  []byte
	Day time.Time
	// WrittenDay is set if the file gave an instant whose date, as written there, is another day in
	// the registry's time zone. It is the date as written.
	WrittenDay time.Time
	Currency   string
	// Amount is negative for money that left the bank account.
	Amount money.Amount
	// Exact is the bank's amount if that is finer than the unit of its currency, and otherwise 0.
	Exact money.Amount
	// Reference is the bank's reference. The ledger row gets it too, unless another row already had
	// it.
	Reference string
	// OtherReferences are further references of the bank: that of the transaction, and that of its
	// batch.
	OtherReferences []string
	// Batch is the sum of the batch that it is a part of, or 0.
	Batch money.Amount
	// IsReversal is set if the bank says that it undoes another payment. Doubt may say something else.
	IsReversal bool
	State      BankState
	Doubt      BankDoubt
	// Registrar is the registrar that the payment was booked to, or else the registrar whose
	// reference it quotes.
	Registrar registry.RegistrarID
	Row       uint64
	// Request is the reference of the direct customer's payment request that the payment was booked
	// to, or else that it quotes. Registrar is then the house registrar.
	Request string
	// Customer is the number of that request's customer.
	Customer uint64
	// Quoted has the references of all requests that it quotes, if those are several.
	Quoted []string
	// IsByHand is set if a clerk or a card provider reported it.
	IsByHand bool
	// DismissedAt is when staff dismissed the payment, and DismissedAfter is the last ledger row at
	// that time. They are set up to level 12.
	DismissedAt    time.Time
	DismissedAfter uint64
	// Payer and Text help a person to decide, and are empty unless the payment waits.
	Payer, Text string
	// Account is the bank account of the billing settings that received the payment, if that is
	// known.
	Account string
	// Shares is set if the payment is divided. Row is then the ledger row of the first share, and
	// State is the state of the undivided rest.
	Shares []BankShare
}

// BankShare is the part of a payment that is booked to one registrar or payment request.
type BankShare struct {
	PaidFor registry.RegistrarID
	Amount  money.Amount
	Row     uint64
}

func bankShareFields(f *fields, s *BankShare) {
	text(f, 1, &s.PaidFor)
	f.amount(2, &s.Amount)
	number(f, 3, &s.Row)
}

// Bookings returns the booked parts of the payment: its shares or, if it is booked undivided, the
// whole payment as one share.
func (p *BankPayment) Bookings() []BankShare {
	if len(p.Shares) > 0 || p.Row == 0 {
		return p.Shares
	}
	return []BankShare{{PaidFor: p.PaidFor(), Amount: p.Amount, Row: p.Row}}
}

// Rest returns the part that is booked to nobody.
func (p *BankPayment) Rest() money.Amount {
	rest := p.Amount
	for _, share := range p.Bookings() {
		rest = rest.Minus(share.Amount)
	}
	return rest
}

// PaidFor returns the reference of its payment request, or else its registrar, like LedgerRow.Payer.
func (p *BankPayment) PaidFor() registry.RegistrarID {
	return cmp.Or(registry.RegistrarID(p.Request), p.Registrar)
}

func bankPaymentFields(f *fields, p *BankPayment) {
	number(f, 1, &p.Number)
	f.bytes(2, &p.ID)
	f.time(3, &p.Day)
	text(f, 4, &p.Currency)
	f.amount(5, &p.Amount)
	text(f, 6, &p.Reference)
	text(f, 7, &p.State)
	text(f, 8, &p.Doubt)
	text(f, 9, &p.Registrar)
	number(f, 10, &p.Row)
	text(f, 11, &p.Payer)
	text(f, 12, &p.Text)
	texts(f, 13, &p.OtherReferences)
	f.amount(14, &p.Batch)
	f.amount(15, &p.Exact)
	f.time(16, &p.WrittenDay)
	f.time(17, &p.DismissedAt)
	number(f, 18, &p.DismissedAfter)
	f.flag(19, &p.IsReversal)
	text(f, 1100, &p.Request)
	number(f, 1101, &p.Customer)
	texts(f, 1102, &p.Quoted)
	f.flag(1103, &p.IsByHand)
	text(f, 1104, &p.Account)
	messages(f, 1105, &p.Shares, bankShareFields)
}

func bankDayKey(currency string, day time.Time) key {
	return tableBankDay.key().str(currency).uint(uint64(day.Unix()))
}

func (p *BankPayment) dayKey() key {
	return bankDayKey(p.Currency, p.Day).uint(uint64(p.Amount.Minor()))
}

// PutBankPayment writes a payment. It drops the payer and the text unless the payment waits.
func (tx *Tx) PutBankPayment(p BankPayment) {
	waiting := tableBankWaiting.key().uint(p.Number)
	if p.State == BankWaiting {
		tx.set(waiting, uintRow(p.Number))
	} else {
		p.Payer = ""
		p.Text = ""
		if tx.has(waiting) {
			tx.del(waiting)
		}
	}
	tx.set(tableBankPayment.key().uint(p.Number), writeRow(&p, bankPaymentFields))
	tx.set(p.dayKey().bytes(p.ID), uintRow(p.Number))
	if p.IsByHand && p.Reference != "" {
		tx.set(tableReportedPayment.key().tail(p.Reference), uintRow(p.Number))
	}
	// Whoever books it by hand later may know it by any of its references.
	for _, reference := range p.OtherReferences {
		if k := tableBookedReference.key().tail(reference); p.Row != 0 && !tx.has(k) {
			tx.set(k, uintRow(p.Row))
		}
	}
}

// BankPayment returns the payment with the number.
func (tx *ReadTx) BankPayment(number uint64) (*BankPayment, bool) {
	value, found := tx.get(tableBankPayment.key().uint(number))
	if !found {
		return nil, false
	}
	return new(readValue("bank payment", value, bankPaymentFields)), true
}

// LastBankPayment returns the highest number of a payment, 0 if there is none.
func (tx *ReadTx) LastBankPayment() (last uint64) {
	tx.scanBack(tableBankPayment.key(), tableBankPayment.key().uint(math.MaxUint64), func(rest, _ []byte) bool {
		last = decodeUint("bank payment", rest)
		return false
	})
	return last
}

// ImportedAs returns the number of the payment with the same currency, day, amount and id.
func (tx *ReadTx) ImportedAs(p *BankPayment) (number uint64, found bool) {
	return tx.rowNumber(p.dayKey().bytes(p.ID))
}

// ReportedAs returns the number of the payment with the reference, among the payments that came
// from no statement and had to wait.
func (tx *ReadTx) ReportedAs(reference string) (number uint64, found bool) {
	return tx.rowNumber(tableReportedPayment.key().tail(reference))
}

// BankPaymentsOn returns the payments that the bank booked on a day.
func (tx *ReadTx) BankPaymentsOn(currency string, day time.Time) (payments []*BankPayment) {
	tx.InOrder(func(tx *ReadTx) {
		tx.eachBankPaymentOf(bankDayKey(currency, day), func(p *BankPayment) bool {
			payments = append(payments, p)
			return true
		})
	})
	return payments
}

// BankPaymentOfRow returns the number of the payment that a ledger row books, 0 if there is none.
func (tx *ReadTx) BankPaymentOfRow(row *LedgerRow) (number uint64) {
	whole := &BankPayment{Currency: row.Currency, Day: row.BookedOn, Amount: row.Amount}
	// A day can have thousands of payments, and only a divided one has another amount than its row.
	for _, prefix := range []key{whole.dayKey(), bankDayKey(row.Currency, row.BookedOn)} {
		tx.eachBankPaymentOf(prefix, func(p *BankPayment) bool {
			if slices.ContainsFunc(p.Bookings(), func(share BankShare) bool { return share.Row == row.Number }) {
				number = p.Number
			}
			return number == 0
		})
		if number != 0 {
			break
		}
	}
	return number
}

// eachBankPaymentOf calls fn for the payments below a prefix of the index of days, until it returns false.
func (tx *ReadTx) eachBankPaymentOf(prefix key, fn func(*BankPayment) bool) {
	tx.scan(prefix, nil, func(_, value []byte) bool {
		p, found := tx.BankPayment(decodeUint("bank payment", value))
		if !found {
			corrupt("index of bank payments", errRow)
		}
		return fn(p)
	})
}

func handPaymentKey(id registry.RegistrarID, currency string, amount money.Amount) key {
	return tableHandPayment.key().str(string(id)).str(currency).uint(uint64(amount.Minor()))
}

// PutHandPayment records that a ledger row is a payment, or the reversal of one, that came from no statement.
func (tx *Tx) PutHandPayment(id registry.RegistrarID, currency string, amount money.Amount, row uint64) {
	tx.set(handPaymentKey(id, currency, amount).uint(row), uintRow(row))
}

// IsHandPayment reports whether PutHandPayment has recorded the row.
func (tx *ReadTx) IsHandPayment(id registry.RegistrarID, currency string, amount money.Amount, row uint64) bool {
	return tx.has(handPaymentKey(id, currency, amount).uint(row))
}

// HandPaymentsBack calls fn for the rows that PutHandPayment has recorded for an account and an
// amount, newest first, until fn returns false.
func (tx *ReadTx) HandPaymentsBack(id registry.RegistrarID, currency string, amount money.Amount, fn func(*LedgerRow) bool) {
	tx.scanBack(handPaymentKey(id, currency, amount), nil, func(rest, _ []byte) bool {
		row, found := tx.LedgerRow(decodeUint("payment by hand", rest))
		if !found {
			corrupt("index of payments by hand", errRow)
		}
		return fn(row)
	})
}

// IsBankPaymentQueued reports whether the payment is on the list of those that wait.
func (tx *ReadTx) IsBankPaymentQueued(number uint64) bool {
	return tx.has(tableBankWaiting.key().uint(number))
}

// CountWaitingPayments returns the number of payments that wait for a decision.
func (tx *ReadTx) CountWaitingPayments() int {
	return tx.countRows(tableBankWaiting.key(), math.MaxInt)
}

// BankPaymentsAfter calls fn for the payments with higher numbers than number, until fn returns
// false.
func (tx *ReadTx) BankPaymentsAfter(number uint64, onlyWaiting bool, fn func(*BankPayment) bool) {
	if !onlyWaiting {
		tx.scan(tableBankPayment.key(), tableBankPayment.key().uint(number+1), func(_, value []byte) bool {
			return fn(new(readValue("bank payment", value, bankPaymentFields)))
		})
		return
	}
	tx.scan(tableBankWaiting.key(), tableBankWaiting.key().uint(number+1), func(rest, _ []byte) bool {
		p, found := tx.BankPayment(decodeUint("bank payment", rest))
		if !found {
			corrupt("index of bank payments", errRow)
		}
		return fn(p)
	})
}
