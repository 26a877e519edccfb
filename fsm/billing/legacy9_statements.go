package billing

import "cadastre/store"

// isOfFirstAtLevel9 reports whether balances that name no account count for the account at the given place
// in the settings. They count for the first account. From registry.LevelStatementAccount on, a currency
// with listed accounts has no such balances.
func isOfFirstAtLevel9(b store.BankBalances, place int) bool { return b.Account == "" && place == 0 }
