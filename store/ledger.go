package store

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Account names one side of the double-entry ledger. The sum of all balances of a
// currency is always zero.
type Account string

// The registry's own accounts.
const (
	AccountRevenue Account = "registry:revenue"
	AccountBank    Account = "registry:bank"
	// AccountReserved holds the prices of transfers that are pending.
	AccountReserved Account = "registry:reserved"
	// AccountTax holds the tax that closings and credit notes have booked.
	AccountTax Account = "registry:tax"
)

// RegistrarAccount is the prepaid account of a registrar.
func RegistrarAccount(id registry.RegistrarID) Account { return Account("registrar:" + id) }

// Registrar returns the registrar whose prepaid account it is, if it is one.
func (a Account) Registrar() (registry.RegistrarID, bool) {
	id, is := strings.CutPrefix(string(a), string(RegistrarAccount("")))
	return registry.RegistrarID(id), is
}

// LedgerKind says what a row is for. Stored, append-only.
type LedgerKind uint8

// The kinds of rows.
const (
	LedgerDeposit  LedgerKind = 1
	LedgerCreate   LedgerKind = 2
	LedgerRenew    LedgerKind = 3
	LedgerAutoRen  LedgerKind = 4
	LedgerTransfer LedgerKind = 5
	LedgerRestore  LedgerKind = 6
	LedgerRefund   LedgerKind = 7
	LedgerReserve  LedgerKind = 8 // a price set aside until a transfer ends
	LedgerRelease  LedgerKind = 9 // and given back then, before it is charged or not
	// LedgerRecharge takes back a refund in the add grace period that was beyond the month's limit.
	LedgerRecharge LedgerKind = 10
	// What staff books beside payments.
	LedgerFee      LedgerKind = 11
	LedgerCredit   LedgerKind = 12
	LedgerReversal LedgerKind = 13
	// LedgerTax is the tax of an invoice or of a month without one, or that which is given back.
	LedgerTax LedgerKind = 14
	// LedgerDropFee is what a name that has just become free costs on top of its create.
	LedgerDropFee LedgerKind = 15
	// The rows of direct customers' accounts, which include tax. A move is one to or from another account.
	LedgerCustomerPayment LedgerKind = 16
	LedgerCustomerSale    LedgerKind = 17
	LedgerCustomerRefund  LedgerKind = 18
	LedgerCustomerMove    LedgerKind = 19
)

// String returns the kind as statements show it.
func (k LedgerKind) String() string {
	switch k {
	case LedgerDeposit:
		return "deposit"
	case LedgerCreate:
		return "create"
	case LedgerRenew:
		return "renew"
	case LedgerAutoRen:
		return "auto-renew"
	case LedgerTransfer:
		return "transfer"
	case LedgerRestore:
		return "restore"
	case LedgerRefund:
		return "refund"
	case LedgerReserve:
		return "reserve"
	case LedgerRelease:
		return "release"
	case LedgerRecharge:
		return "recharge"
	case LedgerFee:
		return "fee"
	case LedgerCredit:
		return "credit"
	case LedgerReversal:
		return "reversal"
	case LedgerTax:
		return "tax"
	case LedgerDropFee:
		return "drop-fee"
	case LedgerCustomerPayment:
		return "customer-payment"
	case LedgerCustomerSale:
		return "customer-sale"
	case LedgerCustomerRefund:
		return "customer-refund"
	case LedgerCustomerMove:
		return "customer-move"
	default:
		return fmt.Sprintf("kind %d", uint8(k))
	}
}

// LedgerRow moves Amount from one account to another.
type LedgerRow struct {
	Number   uint64
	Kind     LedgerKind
	From, To Account
	Amount   money.Amount // never negative
	Currency string
	Object   string // the domain charged for
	Years    uint32
	Undoes   uint64 // of a refund or recharge: the row that it undoes
	At       time.Time
	Index    uint64
	// Class is the price class of a premium name, and PaysFrom where the term that a charge pays for
	// begins, unless that is At. Both are recorded from registry.LevelBilling on.
	Class    string
	PaysFrom time.Time
	// BookedOn is the day on which the bank booked a payment, if that is known. CountsIn is set if the
	// exports have the payment in an earlier month than that of At: the first from that day on which was still open.
	BookedOn time.Time
	CountsIn registry.Month
	// Reference is in no other row. Text is the reason of what staff booked.
	Reference, Text string
	// Invoice is the number of the document that tax or a credit note was booked for. Other charges
	// are on the invoice of their month.
	Invoice string
	// Request is the reference of the payment request of a direct customer that the row belongs to.
	Request string
	// IsGift is set, from registry.LevelGiftsApart on, for a charge to the house registrar that no
	// direct customer pays. A row that undoes such a charge does not repeat it.
	IsGift bool
}

// Registrar returns the registrar whose account the row changes.
func (r *LedgerRow) Registrar() (registry.RegistrarID, bool) {
	if id, is := r.From.Registrar(); is {
		return id, true
	}
	return r.To.Registrar()
}

// Payer returns whose money a payment is: the reference of a payment request, or else the registrar.
func (r *LedgerRow) Payer() registry.RegistrarID {
	id, _ := r.Registrar()
	return cmp.Or(registry.RegistrarID(r.Request), id)
}

// TermBegins returns the first day of the term that a charge pays for.
func (r *LedgerRow) TermBegins(calendar registry.Calendar) time.Time {
	return calendar.DayAsOf(cmp.Or(r.PaysFrom, r.At), r.At)
}

// IsPayment reports whether the row is a payment, a payout, or the reversal of one.
func (r *LedgerRow) IsPayment() bool { return r.From == AccountBank || r.To == AccountBank }

// IsOfCustomer reports whether the row is one of a direct customer's account, and so of no registrar's.
func (r *LedgerRow) IsOfCustomer() bool {
	return r.From == AccountCustomers || r.To == AccountCustomers
}

// IsReversible reports whether staff booked the row, and no document was issued for it.
func (r *LedgerRow) IsReversible() bool {
	return r.Kind == LedgerDeposit || r.Kind == LedgerFee || r.Kind == LedgerCredit && r.Invoice == ""
}

// PostLedger appends the row, moves the balances and returns the row's number.
func (tx *Tx) PostLedger(r LedgerRow) uint64 {
	r.Number = tx.nextNumber(counterLedger)
	r.Index = tx.at.Index
	tx.cache.packed.stagedLedger = append(tx.cache.packed.stagedLedger, r)
	tx.indexLedgerRow(&r)
	tx.moveBalances(&r)
	return r.Number
}

func ledgerFields(f *fields, r *LedgerRow) {
	number(f, 1, &r.Kind)
	text(f, 2, &r.From)
	text(f, 3, &r.To)
	f.amount(4, &r.Amount)
	text(f, 5, &r.Currency)
	text(f, 6, &r.Object)
	number(f, 7, &r.Years)
	number(f, 8, &r.Undoes)
	f.time(9, &r.At)
	number(f, 10, &r.Index)
	text(f, 11, &r.Class)
	f.time(12, &r.PaysFrom)
	f.time(70, &r.BookedOn)
	monthField(f, 71, &r.CountsIn)
	text(f, 13, &r.Reference)
	text(f, 14, &r.Text)
	text(f, 15, &r.Invoice)
	text(f, 1100, &r.Request)
	f.flag(1120, &r.IsGift)
}

func balanceKey(account Account, currency string) key {
	return tableBalance.key().str(string(account)).tail(currency)
}

// AccountBalance returns the balance of an account in minor units of the currency.
func (tx *ReadTx) AccountBalance(account Account, currency string) money.Amount {
	value, ok := tx.get(balanceKey(account, currency))
	if !ok {
		return money.Amount{}
	}
	return decodeBalance(value)
}

// isIndexed reports whether the rows of the account have an index. Those of the revenue are
// nearly the whole ledger, and those of customers are found by their other side.
func isIndexed(account Account) bool { return account != AccountRevenue && account != AccountCustomers }

// EachLedgerRow calls fn for every row that moves money from or to the account, oldest
// first, until it returns false.
func (tx *ReadTx) EachLedgerRow(account Account, fn func(*LedgerRow) bool) {
	if isIndexed(account) {
		tx.AccountRowsAfter(account, 0, fn)
		return
	}
	tx.scan(tablePostings.key(), nil, func(rest, value []byte) bool {
		return newPostings(decodeUint("postings of an entry", rest), value).after(0, account, fn)
	})
}

// AccountRowsSince returns the rows of an indexed account from a time on, the newest first. It has those
// of the entry that is being applied too, which the index still lacks.
func (tx *ReadTx) AccountRowsSince(account Account, since time.Time) (rows []*LedgerRow) {
	if tx.cache != nil {
		for _, number := range slices.Backward(tx.cache.packed.numbersOf(account)) {
			if row := tx.cache.packed.posting(number); !row.At.Before(since) {
				rows = append(rows, row)
			}
		}
	}
	tx.AccountRowsBefore(account, tx.LedgerLength()+1, func(row *LedgerRow) bool {
		if row.At.Before(since) {
			return false
		}
		rows = append(rows, row)
		return true
	})
	return rows
}

// EachBalance calls fn for every account, by name.
func (tx *ReadTx) EachBalance(fn func(account Account, currency string, amount money.Amount)) {
	tx.scan(tableBalance.key(), nil, func(rest, value []byte) bool {
		account, currency := cutKey("balance", rest)
		fn(Account(account), currency, decodeBalance(value))
		return true
	})
}

// Balance returns what a registrar has on account, in minor units of its own currency.
func (tx *ReadTx) Balance(id registry.RegistrarID) money.Amount {
	registrar, found := tx.Registrar(id)
	if !found {
		return money.Amount{}
	}
	return tx.AccountBalance(RegistrarAccount(id), registrar.Currency)
}
