package store

import (
	"bytes"
	"encoding/binary"
	"slices"

	"cadastre/registry"
	"cadastre/registry/money"
)

// The row of a registrar's balance also holds the net amounts on which tax is still to be taken, so
// that a sale writes no further row. They follow the balance as pairs of a month and an amount,
// sorted by month.

const (
	balanceBytes = 8
	untaxedBytes = 4 + 8
	// maxUntaxedMonths limits the size of the row when months are not closed. Beyond it, the oldest
	// month's amount is added to the next month's.
	maxUntaxedMonths = 13
	// whileReserved is used as the month of money that is reserved, and will be charged in a later
	// month.
	whileReserved registry.Month = 0
)

func decodeBalance(row []byte) (amount money.Amount) {
	if len(row) < balanceBytes || (len(row)-balanceBytes)%untaxedBytes != 0 {
		corrupt("balance", errRow)
	}
	return money.Of(int64(binary.BigEndian.Uint64(row)))
}

func untaxedAt(row []byte, at int) (month registry.Month, amount money.Amount) {
	return registry.Month(binary.BigEndian.Uint32(row[at:])), money.Of(int64(binary.BigEndian.Uint64(row[at+4:])))
}

// addUntaxed adds to the amount of a month, in place if it can.
func addUntaxed(row []byte, month registry.Month, amount money.Amount) []byte {
	at := balanceBytes
	for ; at < len(row); at += untaxedBytes {
		have, sum := untaxedAt(row, at)
		if have == month {
			binary.BigEndian.PutUint64(row[at+4:], uint64(sum.Plus(amount).Minor()))
			return row
		}
		if have > month {
			break
		}
	}
	row = slices.Insert(row, at, binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, uint32(month)), uint64(amount.Minor()))...)
	if len(row) <= balanceBytes+maxUntaxedMonths*untaxedBytes {
		return row
	}
	oldest := balanceBytes
	if first, _ := untaxedAt(row, oldest); first == whileReserved {
		oldest += untaxedBytes
	}
	_, sum := untaxedAt(row, oldest)
	next, _ := untaxedAt(row, oldest+untaxedBytes)
	return addUntaxed(slices.Delete(row, oldest, oldest+untaxedBytes), next, sum)
}

// accruesIn returns the month whose untaxed amount a ledger row changes, and whether it changes
// any. What a registrar gets back counts only if it undoes a sale of the same month. The tax on any
// other refund comes back with a closing, and at its own rate.
func (tx *Tx) accruesIn(row *LedgerRow) (month registry.Month, accrues bool) {
	isReserved := row.From == AccountReserved || row.To == AccountReserved
	isUndoing := row.From == AccountRevenue && row.Undoes != 0
	switch {
	case !isReserved && !isUndoing && row.To != AccountRevenue, tx.FeatureLevel() < registry.LevelAccruedTax, tx.sharedBooks().SettingsRevision == 0:
		return 0, false
	case row.Undoes != 0 && row.To != AccountRevenue && row.Undoes <= tx.sharedBooks().UncountedRows:
		return 0, false // undoing a row that was never counted must not hide the tax on something else
	case isReserved:
		return whileReserved, true
	}
	calendar := tx.Calendar()
	month = calendar.MonthOf(row.At)
	if !isUndoing {
		return month, true
	}
	undone, found := tx.LedgerRow(row.Undoes)
	return month, found && calendar.MonthOf(undone.At) == month
}

// moveBalances changes the balances of both accounts of a ledger row.
func (tx *Tx) moveBalances(r *LedgerRow) {
	month, accrues := tx.accruesIn(r)
	move := func(account Account, by money.Amount) {
		k, row := tx.movedBalance(account, r.Currency, by)
		if _, isRegistrar := account.Registrar(); isRegistrar && accrues {
			row = addUntaxed(row, month, by.Neg())
		}
		tx.set(k, row)
	}
	move(r.From, r.Amount.Neg())
	move(r.To, r.Amount)
}

// movedBalance returns the key of a balance, and a copy of its row with an amount added.
func (tx *Tx) movedBalance(account Account, currency string, by money.Amount) (key, []byte) {
	k := balanceKey(account, currency)
	row, found := tx.get(k)
	if !found {
		return k, uintRow(uint64(by.Minor()))
	}
	row = bytes.Clone(row)
	binary.BigEndian.PutUint64(row, uint64(decodeBalance(row).Plus(by).Minor()))
	return k, row
}

// EndUntaxed forgets the untaxed amounts of an account up to a month, which is now closed.
func (tx *Tx) EndUntaxed(id registry.RegistrarID, currency string, closed registry.Month) {
	k, row := tx.movedBalance(RegistrarAccount(id), currency, money.Amount{})
	kept := bytes.Clone(row[:balanceBytes])
	for at := balanceBytes; at < len(row); at += untaxedBytes {
		if month, amount := untaxedAt(row, at); !amount.IsZero() && (month == whileReserved || month > closed) {
			kept = append(kept, row[at:at+untaxedBytes]...)
		}
	}
	if len(kept) != len(row) {
		tx.set(k, kept)
	}
}

// sharedBooks is like Books, but does not decode the row each time. The caller must not change the
// result.
func (tx *ReadTx) sharedBooks() Books {
	k := tableMeta.key().tail(metaBooks)
	value, _ := tx.get(k)
	return decoded(tx, k, value, func(row []byte) Books { return readValue("books", row, booksFields) })
}

// CountsTaxIn reports whether in a month the credit check counts accrued tax, and a registry without
// invoices takes the tax.
func (b *Books) CountsTaxIn(settings *registry.BillingSettings, month registry.Month) bool {
	if settings.CountTaxFrom == 0 {
		return !b.PredatesAccruedTax
	}
	return month >= settings.CountTaxFrom
}

// Spendable returns the balance of an account plus its credit limit, less the tax that closings
// will take from it. The tax includes that on further, a net amount that the registrar is about to
// spend. Spendable also returns the tax.
func (tx *ReadTx) Spendable(r *registry.Registrar, account registry.Account, further money.Amount) (spendable, tax money.Amount) {
	row, found := tx.get(balanceKey(RegistrarAccount(r.ID), account.Currency))
	if found {
		spendable = decodeBalance(row)
	}
	tax = tx.accruedTax(r, account.Currency, row, further)
	return spendable.Plus(money.Of(account.CreditLimitMinor)).Minus(tax), tax
}

// LowBalance returns how an account stands, and whether its balance, less the tax that closings will
// take from it, is below its warning level.
func (tx *ReadTx) LowBalance(r *registry.Registrar, account registry.Account) (b registry.LowBalance, isLow bool) {
	spendable, tax := tx.Spendable(r, account, money.Amount{})
	b = registry.LowBalance{
		BalanceMinor: spendable.Plus(tax).Minus(money.Of(account.CreditLimitMinor)).Minor(), TaxMinor: tax.Minor(),
		ThresholdMinor: account.LowBalanceMinor, CreditLimitMinor: account.CreditLimitMinor, Currency: account.Currency,
	}
	return b, b.ThresholdMinor > 0 && money.Of(b.BalanceMinor).Minus(tax).Less(money.Of(b.ThresholdMinor))
}

// accruedTax returns the tax on the untaxed amounts in a balance's row and on presentAmount, which
// counts in the present month. It taxes each month at the highest rate that the registrar has in
// it.
func (tx *ReadTx) accruedTax(r *registry.Registrar, currency string, row []byte, presentAmount money.Amount) (tax money.Amount) {
	books := tx.sharedBooks()
	if books.SettingsRevision == 0 || r.House || tx.FeatureLevel() < registry.LevelAccruedTax {
		return money.Amount{}
	}
	settings := tx.SettingsInForce()
	present := tx.Calendar().MonthOf(tx.Now())
	unit := registry.UnitOf(currency)
	if !books.CountsTaxIn(settings, present) {
		return money.Amount{}
	}
	for at := balanceBytes; at < len(row); at += untaxedBytes {
		switch month, amount := untaxedAt(row, at); {
		case !amount.IsPositive():
		case month == whileReserved || month == present:
			presentAmount = presentAmount.Plus(amount)
		case !settings.NoInvoices || books.CountsTaxIn(settings, month):
			tax = tax.Plus(amount.Tax(settings.HighestTaxIn(r, month), unit))
		}
	}
	return tax.Plus(presentAmount.Tax(settings.HighestTaxIn(r, present), unit))
}

// SettingsInForce returns the billing settings, which are empty if there are none. The caller must not change them.
func (tx *ReadTx) SettingsInForce() *registry.BillingSettings {
	k := tableBillingSettings.key().uint(tx.sharedBooks().SettingsRevision)
	value, _ := tx.get(k)
	return decoded(tx, k, value, func(row []byte) *registry.BillingSettings {
		return new(readValue("billing settings", row, billingSettingsFields))
	})
}
