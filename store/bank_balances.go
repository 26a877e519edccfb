package store

import (
	"time"

	"cadastre/registry/money"
)

const tableBankBalances table = 0xd2 // currency, day, page, account, opening, closing → BankBalances

// BankBalances are the balances of a bank account before and after the entries that one statement,
// or one page of it, has of a day.
type BankBalances struct {
	// Account is empty if neither the file nor the billing settings said.
	Account, Currency string
	Day               time.Time
	Page              uint32
	Opening, Closing  money.Amount
}

func bankBalancesFields(f *fields, b *BankBalances) {
	text(f, 1, &b.Account)
	text(f, 2, &b.Currency)
	f.time(3, &b.Day)
	number(f, 4, &b.Page)
	f.amount(5, &b.Opening)
	f.amount(6, &b.Closing)
}

func (b *BankBalances) key() key {
	return tableBankBalances.key().str(b.Currency).uint(uint64(b.Day.Unix())).uint32(b.Page).
		str(b.Account).uint(uint64(b.Opening.Minor())).uint(uint64(b.Closing.Minor()))
}

// PutBankBalances writes the balances of a statement. Statements that say the same of a day share a
// row.
func (tx *Tx) PutBankBalances(b BankBalances) { tx.set(b.key(), writeRow(&b, bankBalancesFields)) }

// DeleteBankBalances removes the balances of a statement.
func (tx *Tx) DeleteBankBalances(b BankBalances) { tx.del(b.key()) }

// HasBankBalances reports whether an earlier statement said the same.
func (tx *ReadTx) HasBankBalances(b BankBalances) bool { return tx.has(b.key()) }

// AllBankBalances returns the balances of all statements: about one for each account and day with
// entries.
func (tx *ReadTx) AllBankBalances() []BankBalances {
	return allRows(tx, tableBankBalances.key(), func(value []byte) BankBalances { return readValue("bank balances", value, bankBalancesFields) })
}

// BankBalancesFrom returns the balances in a currency from a day on, sorted by day.
func (tx *ReadTx) BankBalancesFrom(currency string, day time.Time) (all []BankBalances) {
	prefix := tableBankBalances.key().str(currency)
	tx.scan(prefix, tableBankBalances.key().str(currency).uint(uint64(day.Unix())), func(_, value []byte) bool {
		all = append(all, readValue("bank balances", value, bankBalancesFields))
		return true
	})
	return all
}

// AnyBankBalances reports whether the balances of any statement in a currency pass a filter.
func (tx *ReadTx) AnyBankBalances(currency string, passes func(BankBalances) bool) (found bool) {
	tx.scan(tableBankBalances.key().str(currency), nil, func(_, value []byte) bool {
		found = passes(readValue("bank balances", value, bankBalancesFields))
		return !found
	})
	return found
}
