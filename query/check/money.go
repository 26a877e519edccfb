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

// reservation checks the ledger row by which a registrar set a price aside, and adds it to
// o.reserved. number is 0 if nothing was set aside, as for something pending that came with an
// import.
func (o *objectCheck) reservation(object string, number uint64, name registry.DomainName, payer registry.RegistrarID) {
	if number == 0 {
		return
	}
	row, found := o.tx.LedgerRow(number)
	if !found || row.Kind != store.LedgerReserve || row.Object != string(name) {
		o.problem(MissingReference, object, "the ledger row %d does not set its price aside", number)
		return
	}
	o.reserved[row.Currency] = o.reserved[row.Currency].Plus(row.Amount)
	if row.From != store.RegistrarAccount(payer) {
		o.repairable(StalePendingChange, object, "%s will be charged for what is pending, but the money was set aside from %s", payer, row.From)
	}
}

// reservedMoney checks that the reserved account holds exactly the prices of what is pending.
func (o *objectCheck) reservedMoney() {
	surplus := map[string]money.Amount{}
	o.tx.EachBalance(func(account store.Account, currency string, amount money.Amount) {
		if account == store.AccountReserved {
			surplus[currency] = amount
		}
	})
	for currency, reserved := range o.reserved {
		surplus[currency] = surplus[currency].Minus(reserved)
	}
	maps.DeleteFunc(surplus, func(_ string, amount money.Amount) bool { return amount.IsZero() })
	if len(surplus) == 0 {
		return
	}
	for _, row := range o.strandedReservations() {
		surplus[row.Currency] = surplus[row.Currency].Minus(row.Amount)
		o.repairable(StrandedReservation, domainObject(registry.DomainName(row.Object)), "%s from %s are still set aside (ledger row %d), but nothing is pending",
			row.Amount.FormatWithCurrency(row.Currency), row.From, row.Number)
	}
	for _, currency := range slices.Sorted(maps.Keys(surplus)) {
		if !surplus[currency].IsZero() {
			o.problem(WrongLedger, "account "+string(store.AccountReserved),
				"its balance differs by %s from the prices of what is pending", surplus[currency].FormatWithCurrency(currency))
		}
	}
}

// strandedReservations returns the ledger rows that set money aside which was never given back,
// although nothing pending needs it.
func (o *objectCheck) strandedReservations() []store.LedgerRow {
	open := map[uint64]store.LedgerRow{}
	o.tx.EachLedgerRow(store.AccountReserved, func(row *store.LedgerRow) bool {
		if row.Kind == store.LedgerReserve {
			open[row.Number] = *row
		} else {
			delete(open, row.Undoes)
		}
		return o.next()
	})
	rows := slices.SortedFunc(maps.Values(open), func(a, b store.LedgerRow) int { return cmp.Compare(a.Number, b.Number) })
	return slices.DeleteFunc(rows, func(row store.LedgerRow) bool { return row.Amount.IsZero() || o.tx.IsStillReserved(&row) })
}

// balanceKey is an account in one currency.
type balanceKey struct {
	account  store.Account
	currency string
}

// ledger checks that the ledger is complete and that each balance is the sum of its rows. Every row
// moves money between two accounts, so the balances of a currency then add up to zero.
func (c *checker) ledger() {
	sums := map[balanceKey]money.Amount{}
	var last uint64
	c.tx.LedgerAfter(0, func(row *store.LedgerRow) bool {
		if next := c.tx.LedgerNumberAfter(last); row.Number != next {
			c.problem(WrongLedger, "ledger", "the rows %d to %d are missing", next, row.Number-1)
		}
		last = row.Number
		if row.Amount.IsNegative() || row.Undoes >= row.Number {
			c.problem(WrongLedger, fmt.Sprint("ledger row ", row.Number), "its amount is negative, or it undoes a later row")
		}
		if row.IsGift && (row.Request != "" || row.Undoes != 0) {
			c.problem(WrongLedger, fmt.Sprint("ledger row ", row.Number), "it is marked as a gift, but is a sale to a customer or undoes a row")
		}
		c.bookedOnce(row)
		from := balanceKey{row.From, row.Currency}
		to := balanceKey{row.To, row.Currency}
		sums[from] = sums[from].Minus(row.Amount)
		sums[to] = sums[to].Plus(row.Amount)
		return c.next()
	})
	if length := c.tx.LedgerLength(); c.tx.LedgerNumberAfter(last) != length+1 {
		c.problem(WrongLedger, "ledger", "it ends with row %d, but %d rows were posted", last, length)
	}
	c.tx.EachBalance(func(account store.Account, currency string, _ money.Amount) {
		if k := (balanceKey{account, currency}); sums[k].IsZero() {
			sums[k] = money.Amount{} // so that a balance without rows is compared too
		}
	})
	for _, k := range slices.SortedFunc(maps.Keys(sums), compareAccounts) {
		if balance := c.tx.AccountBalance(k.account, k.currency); balance != sums[k] {
			c.problem(WrongLedger, "account "+string(k.account), "its balance is %s, but its rows add up to %s",
				balance.FormatWithCurrency(k.currency), sums[k].FormatWithCurrency(k.currency))
		}
	}
	c.tx.EachUnindexedAccount(c.next, func(account store.Account) {
		c.problem(WrongIndex, "account "+string(account), "the index of its rows differs from the ledger, so its statements are wrong")
	})
	c.closedMonths()
	c.invoices()
	c.bankPayments()
	c.bankBalances()
	c.paymentRequests()
}
