package billing

import "cadastre/store"

// isOfFirstAtLevel9 reports whether balances without an account count for the account at this place
// in today's list. From registry.LevelStatementAccount on, a currency that has a list has no such balances.
func isOfFirstAtLevel9(b store.BankBalances, place int) bool { return b.Account == "" && place == 0 }
