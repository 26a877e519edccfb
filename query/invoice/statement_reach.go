package invoice

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/registry"
	"cadastre/store"
)

// StatementReach says up to which day the statements of a bank account are imported.
type StatementReach struct {
	Account   string `json:"account" doc:"Empty if the settings list no account in the currency."`
	Currency  string `json:"currency"`
	Until     string `json:"until" doc:"The last day with a balance. Empty if no statement with balances was imported."`
	EndsEarly bool   `json:"ends_early" doc:"The statements end before the month does."`
}

// reachOfStatements returns a row for each account of the settings, and for each further currency
// that has statements.
func reachOfStatements(tx *store.ReadTx, month registry.Month) []StatementReach {
	all := []StatementReach{}
	for _, a := range tx.SettingsInForce().BankAccounts {
		all = append(all, StatementReach{Account: a.IBAN, Currency: a.Currency})
	}
	lastDay := month.End().AddDate(0, 0, -1).Format(time.DateOnly)
	for _, b := range tx.AllBankBalances() {
		if !slices.ContainsFunc(all, func(s StatementReach) bool { return s.Currency == b.Currency }) {
			all = append(all, StatementReach{Currency: b.Currency})
		}
		// A statement that names no account counts for the first one in its currency.
		at := slices.IndexFunc(all, func(s StatementReach) bool {
			return s.Currency == b.Currency && (s.Account == "" || b.Account == "" || billing.IsSameAccount(s.Account, b.Account))
		})
		if at >= 0 {
			all[at].Until = max(all[at].Until, b.Day.UTC().Format(time.DateOnly))
			all[at].EndsEarly = all[at].Until < lastDay
		}
	}
	return all
}

func (s StatementReach) sentence() string {
	account := s.Account
	if account == "" {
		account = "the account in " + s.Currency
	}
	switch {
	case s.Until == "":
		return fmt.Sprintf("No statement of %s with balances has been imported.", account)
	case s.EndsEarly:
		return fmt.Sprintf("The statements of %s reach only to %s. A payment that is imported after the closing counts in a later month.", account, s.Until)
	default:
		return fmt.Sprintf("The statements of %s reach to %s.", account, s.Until)
	}
}
