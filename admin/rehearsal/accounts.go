package rehearsal

import (
	"fmt"
	"slices"

	"cadastre/admin/calendar"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// addAccounts adds the accounts that the report lacks. An account that a tried change opens begins
// with a balance of zero.
func (r *run) addAccounts() {
	r.view(func(tx *store.ReadTx) {
		for _, registrar := range tx.Registrars() {
			for _, a := range registrar.Accounts() {
				if r.report.Account(string(registrar.ID), a.Currency) != nil {
					continue
				}
				account := &calendar.Account{Registrar: string(registrar.ID), Currency: a.Currency}
				if days := len(r.report.Dates); days > 0 {
					account.BalanceMinor = make([]int64, days-1)
				} else {
					account.StartMinor = tx.AccountBalance(store.RegistrarAccount(registrar.ID), a.Currency).Minor()
				}
				r.report.Accounts = append(r.report.Accounts, account)
			}
		}
	})
}

func (r *run) endDayOfAccounts() {
	r.view(func(tx *store.ReadTx) {
		for _, a := range r.report.Accounts {
			id := registry.RegistrarID(a.Registrar)
			a.BalanceMinor = append(a.BalanceMinor, tx.AccountBalance(store.RegistrarAccount(id), a.Currency).Minor())
			registrar, found := tx.Registrar(id)
			if !found {
				continue
			}
			account, _ := registrar.Account(a.Currency)
			spendable, _ := tx.Spendable(registrar, account, money.Amount{})
			a.CreditLimitMinor, a.LeastCoverMinor = account.CreditLimitMinor, money.Min(money.Of(a.LeastCoverMinor),
				spendable.Minus(money.Of(account.CreditLimitMinor))).Minor()
			// The house registrar needs no credit.
			if spendable.IsNegative() && a.OutOfCredit == "" && !registrar.House {
				a.OutOfCredit = calendar.Date(r.now)
			}
		}
	})
}

// endAccounts reports the accounts that run out of credit. Automatic renewals are still charged,
// but the registrar's own commands are refused from then on.
func (r *run) endAccounts() {
	for _, a := range r.report.Accounts {
		if a.OutOfCredit == "" || r.err != nil {
			continue
		}
		balance := money.Of(a.BalanceMinor[slices.Index(r.report.Dates, a.OutOfCredit)])
		text := fmt.Sprintf("the registrar is out of credit, with a balance of %s: it can register, renew and restore nothing",
			balance.FormatWithCurrency(a.Currency))
		fix := "have it pay before that day, or raise its credit limit"
		if missing := money.Of(a.LeastCoverMinor).Neg().Minus(money.Of(a.CreditLimitMinor)); missing.IsPositive() {
			fix += fmt.Sprintf("; %s %s more would last until %s", missing.Format(a.Currency), a.Currency, calendar.Date(r.report.Until))
		}
		r.find(a.Currency, a.OutOfCredit, calendar.KindCredit, a.Registrar, text, fix)
	}
}
