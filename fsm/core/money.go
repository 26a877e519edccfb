package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// requirePayment says whether the registrar agrees to the price, as far as it must, and can
// pay it.
func (r *Context) requirePayment(tld *registry.TLD, registrar *registry.Registrar, prices *policy.Prices, agreed *fsmpb.Fee, price money.Amount) error {
	var fee *policy.Fee
	if agreed != nil {
		fee = &policy.Fee{Amount: money.Of(agreed.GetAmountMinor()), Currency: agreed.GetCurrency()}
	}
	if err := policy.CheckFee(tld, prices, fee, price); err != nil {
		return err
	}
	return r.requireCredit(tld, registrar, price)
}

// settled says in the result what was charged to the acting registrar (negative: given back)
// and how its account stands.
func (r *Context) settled(result *fsmpb.Result, tld *registry.TLD, charged money.Amount, years uint32) {
	result.ChargedMinor, result.Currency, result.PeriodYears = charged.Minor(), tld.Policy.Currency, years
	if registrar, found := r.tx.Registrar(r.RegistrarID()); found {
		result.Account = r.AccountState(registrar, tld.Policy.Currency)
	}
}

// accounted is settled for a command that costs nothing by itself, from registry.LevelAccountInResults on: a registrar that is shown its
// balance with some transforms is shown it with all (RFC 8748 section 3.5). before is what balance returned at its begin, so
// that what it gave back all the same is told.
func (r *Context) accounted(result *fsmpb.Result, tld *registry.TLD, before money.Amount) *fsmpb.Result {
	if r.Has(registry.LevelAccountInResults) {
		r.settled(result, tld, before.Minus(r.balance(tld)), 0)
	}
	return result
}

// Unit returns the unit to which amounts in the currency are rounded.
func (r *Context) Unit(currency string) registry.Unit { return registry.UnitAt(r.level, currency) }

// balance is that of the acting registrar, in the currency of the TLD.
func (r *Context) balance(tld *registry.TLD) money.Amount {
	return r.tx.AccountBalance(store.RegistrarAccount(r.RegistrarID()), tld.Policy.Currency)
}

// requireCredit refuses an amount that the registrar cannot pay beside the tax that closings will take.
func (r *Context) requireCredit(tld *registry.TLD, registrar *registry.Registrar, amount money.Amount) error {
	account, found := registrar.Account(tld.Policy.Currency)
	if !found {
		return Refuse(registry.CodeBilling, "currency", registrar.Currency, "the registrar's account is not in %s, the currency of .%s", tld.Policy.Currency, tld.Name)
	}
	if registrar.House || (amount.IsZero() && r.Has(registry.LevelFreeOfCharge)) {
		return nil // also of an account that renewals have overdrawn
	}
	spendable, tax := r.tx.Spendable(registrar, account, amount)
	if !spendable.Less(amount) {
		return nil
	}
	needed := amount.FormatWithCurrency(account.Currency)
	if !tax.IsZero() {
		needed += " and " + tax.FormatWithCurrency(account.Currency) + " of tax on this and on what is not yet invoiced"
	}
	balance := spendable.Plus(tax).Minus(money.Of(account.CreditLimitMinor)).Format(account.Currency)
	return Refuse(registry.CodeBilling, "balance", balance, "the account and its credit limit do not cover %s", needed)
}

// charge moves the amount from the registrar to the registry and returns the ledger row. d is the
// domain before the years are added to it.
func (r *Context) charge(tld *registry.TLD, registrar registry.RegistrarID, kind store.LedgerKind, d *registry.Domain, years uint32, amount money.Amount, paid *Paid) uint64 {
	return r.postSale(d, d.ExpiresAt, store.LedgerRow{
		Kind: kind, From: store.RegistrarAccount(registrar), To: store.AccountRevenue, Amount: amount,
		Currency: tld.Policy.Currency, Object: string(d.Name), Years: years, At: r.now, Request: paid.request(),
	})
}

// postSale posts a charge for a domain with what bookkeepers need to know of it. termEnd is the
// expiry from which a renewal or a transfer adds its years.
func (r *Context) postSale(d *registry.Domain, termEnd time.Time, row store.LedgerRow) uint64 {
	if r.Has(registry.LevelBilling) {
		row.Class = d.PriceClass
		if row.Kind != store.LedgerCreate && row.Years > 0 {
			row.PaysFrom = termEnd
		}
	}
	row.IsGift = r.Has(registry.LevelGiftsApart) && isChargeForGift(&r.tx.ReadTx, &row)
	return r.Post(row)
}

// refundGraces undoes the charges of every grace period that still runs and returns the
// sum in minor units.
func (r *Context) refundGraces(d *registry.Domain, at time.Time) money.Amount {
	var sum money.Amount
	for _, g := range runningGraces(d.Graces, at) {
		sum = sum.Plus(r.refundGrace(g))
	}
	return sum
}

// refundGrace undoes the charge of a grace period and returns it in minor units.
func (r *Context) refundGrace(g registry.Grace) money.Amount {
	return r.reverse(g.ChargeRow, store.LedgerRefund).Amount
}

// reverse posts a row that undoes another one, to the cent, and returns it; nothing, if there is no
// other one because nothing was charged.
func (r *Context) reverse(number uint64, kind store.LedgerKind) store.LedgerRow {
	row, found := r.tx.LedgerRow(number)
	if !found {
		return store.LedgerRow{}
	}
	undoing := store.LedgerRow{
		Kind: kind, From: row.To, To: row.From, Amount: row.Amount,
		Currency: row.Currency, Object: row.Object, Years: row.Years, Undoes: row.Number, At: r.now,
	}
	undoing.Number = r.Post(undoing)
	return undoing
}

// runningGraces returns the grace periods that have not ended at the given time.
func runningGraces(graces []registry.Grace, at time.Time) []registry.Grace {
	var running []registry.Grace
	for _, g := range graces {
		if g.EndsAt.After(at) {
			running = append(running, g)
		}
	}
	return running
}

// AccountState returns how an account of the registrar stands; the main one if it has none in the currency.
func (r *Context) AccountState(registrar *registry.Registrar, currency string) *fsmpb.Account {
	account, found := registrar.Account(currency)
	if !found {
		account, _ = registrar.Account("")
	}
	return &fsmpb.Account{
		BalanceMinor:     r.tx.AccountBalance(store.RegistrarAccount(registrar.ID), account.Currency).Minor(),
		CreditLimitMinor: account.CreditLimitMinor, Currency: account.Currency,
	}
}
