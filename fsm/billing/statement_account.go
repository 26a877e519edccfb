package billing

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// This file finds the bank account that a statement belongs to. The statement's balances are stored with
// that account, unless the settings list no account in its currency.

// Balances are what an import does to the stored balances.
type Balances struct {
	// Days are the balances in the file.
	Days []store.BankBalances
	// Account is the account that staff have named, or that was found for a file which names none.
	Account string
	// Misplaced are balances that are stored with another account, and that move to Account.
	Misplaced []store.BankBalances
}

// PlanBalances returns what a valid import does to the stored balances, and changes nothing. It refuses
// an import whose account cannot be told.
func PlanBalances(tx *store.ReadTx, c *fsmpb.BillingImport) (*Balances, error) {
	plan := &Balances{}
	for _, day := range c.GetDays() {
		plan.Days = append(plan.Days, BalancesOf(day))
	}
	if len(plan.Days) == 0 || tx.FeatureLevel() < registry.LevelStatementAccount {
		return plan, nil
	}
	first := plan.Days[0]
	switch {
	case first.Account == "":
		account, err := findAccount(tx, plan.Days)
		if err != nil {
			return nil, err
		}
		plan.Account = account
		plan.Days = withAccount(plan.Days, account)
	case c.GetAcceptedAccount() != "":
		plan.Account = asListed(tx, first.Currency, c.GetAcceptedAccount())
		plan.Misplaced = findMisplaced(tx.AllBankBalances(), ofAccount(plan.Days, plan.Account))
	}
	return plan, nil
}

// Written returns the balances that the import stores.
func (b *Balances) Written() []store.BankBalances {
	return append(withAccount(b.Misplaced, b.Account), b.Days...)
}

// accountsOfPayments returns Account, followed by the accounts under which the file's payments may have been imported.
func (b *Balances) accountsOfPayments() []string {
	if b.Account == "" {
		return nil
	}
	accounts := []string{b.Account}
	for _, day := range b.Misplaced {
		accounts = append(accounts, day.Account)
	}
	return slices.Compact(accounts)
}

// put moves the misplaced balances and stores the balances of the file.
func (b *Balances) put(ctx *core.Context) {
	for _, day := range b.Misplaced {
		ctx.Tx().DeleteBankBalances(day)
	}
	for _, day := range b.Written() {
		ctx.Tx().PutBankBalances(day)
	}
}

// giveBalancesAnAccount stores all balances that have no account with the first account of their currency.
// They stay there when the list of accounts changes.
func giveBalancesAnAccount(ctx *core.Context) {
	if !ctx.Has(registry.LevelStatementAccount) {
		return
	}
	first := map[string]string{}
	for _, b := range ofAccount(ctx.Tx().AllBankBalances(), "") {
		account, isKnown := first[b.Currency]
		if !isKnown {
			account = firstAccount(ctx.Read(), b.Currency)
			first[b.Currency] = account
		}
		if account != "" {
			ctx.Tx().DeleteBankBalances(b)
			b.Account = account
			ctx.Tx().PutBankBalances(b)
		}
	}
}

// firstAccount returns the first account that the settings list in a currency, or "" if they list none.
func firstAccount(tx *store.ReadTx, currency string) string {
	listed := AccountsIn(tx, currency)
	if len(listed) == 0 {
		return ""
	}
	return asInStatements(listed[0])
}

// asInStatements drops the hyphens that an account number may have in the settings.
func asInStatements(account string) string { return strings.ReplaceAll(account, "-", "") }

// asListed gives one spelling to all ways of writing an account of the settings.
func asListed(tx *store.ReadTx, currency, account string) string {
	for _, listed := range AccountsIn(tx, currency) {
		if IsSameAccount(listed, account) {
			return asInStatements(listed)
		}
	}
	return account
}

func ofAccount(all []store.BankBalances, account string) []store.BankBalances {
	return slices.DeleteFunc(slices.Clone(all), func(b store.BankBalances) bool {
		return !IsSameAccount(b.Account, account)
	})
}

func inCurrency(all []store.BankBalances, currency string) []store.BankBalances {
	return slices.DeleteFunc(slices.Clone(all), func(b store.BankBalances) bool { return b.Currency != currency })
}

func withAccount(all []store.BankBalances, account string) []store.BankBalances {
	all = slices.Clone(all)
	for i := range all {
		all[i].Account = account
	}
	return all
}

// hasEqual reports whether any of the balances says the same as b, whatever its account is.
func hasEqual(all []store.BankBalances, b store.BankBalances) bool {
	return slices.ContainsFunc(all, func(other store.BankBalances) bool {
		isSamePlace := other.Day.Equal(b.Day) && other.Currency == b.Currency && other.Page == b.Page
		return isSamePlace && other.Opening == b.Opening && other.Closing == b.Closing
	})
}

func countGaps(all []store.BankBalances) int { return len(FindGaps(slices.Clone(all))) }

// findAccount returns the account of a file that names none. It tries, in this order, the account that has
// the file already, the only listed account, and the account whose balances the file continues.
func findAccount(tx *store.ReadTx, file []store.BankBalances) (string, error) {
	currency := file[0].Currency
	stored := inCurrency(tx.AllBankBalances(), currency)
	holders := accountsWith(stored, file)
	if len(holders) == 1 {
		return asListed(tx, currency, holders[0]), nil
	}
	listed := AccountsIn(tx, currency)
	if len(listed) <= 1 {
		return firstAccount(tx, currency), nil
	}
	var continued, ends []string
	for _, account := range listed {
		own := ofAccount(stored, account)
		ends = append(ends, endText(account, own))
		if len(joinedTo(own, file)) > 0 && countGaps(slices.Concat(own, file)) <= countGaps(own) {
			continued = append(continued, account)
		}
	}
	if len(continued) == 1 {
		return asInStatements(continued[0]), nil
	}
	howMany := "no account"
	if len(continued) > 1 {
		howMany = "more than one account"
	}
	return "", core.Refuse(registry.CodeParameterMissing, "account", "",
		"nothing was booked: the file names no account, and its balance of %s on %s continues %s: %s; say whose it is with --account",
		file[0].Opening.FormatWithCurrency(currency), file[0].Day.Format(time.DateOnly), howMany, strings.Join(ends, ", "))
}

// endText says where the statements of an account end.
func endText(account string, own []store.BankBalances) string {
	if len(own) == 0 {
		return account + " has no statement yet"
	}
	last := own[len(own)-1]
	return fmt.Sprintf("%s had %s on %s", account, last.Closing.Format(last.Currency), last.Day.UTC().Format(time.DateOnly))
}

// accountsWith returns the accounts that have every day on which the file's balance changes. A file without
// such a day fits any quiet account, so no account is returned for it.
func accountsWith(stored, file []store.BankBalances) (accounts []string) {
	changes := slices.DeleteFunc(slices.Clone(file), func(b store.BankBalances) bool { return b.Opening == b.Closing })
	for _, account := range accountsWithAny(stored, changes) {
		own := ofAccount(stored, account)
		isLacking := func(b store.BankBalances) bool { return !hasEqual(own, b) }
		if !slices.ContainsFunc(changes, isLacking) {
			accounts = append(accounts, account)
		}
	}
	return accounts
}

// accountsWithAny returns the accounts that have any day of the file, each once.
func accountsWithAny(stored, file []store.BankBalances) (accounts []string) {
	for _, b := range stored {
		isKnown := slices.ContainsFunc(accounts, func(account string) bool { return IsSameAccount(account, b.Account) })
		if !isKnown && hasEqual(file, b) {
			accounts = append(accounts, b.Account)
		}
	}
	return accounts
}

// findMisplaced returns the balances of a file that are stored with another account than staff have now
// named, if they make a gap in that other account. Without a gap both accounts keep the balances, since two
// accounts can have equal balances.
func findMisplaced(stored, file []store.BankBalances) (misplaced []store.BankBalances) {
	if len(file) == 0 {
		return nil
	}
	stored = inCurrency(stored, file[0].Currency)
	for _, account := range accountsWithAny(stored, file) {
		if !IsSameAccount(account, file[0].Account) {
			misplaced = append(misplaced, misplacedIn(ofAccount(stored, account), file)...)
		}
	}
	return misplaced
}

// misplacedIn returns an account's copies of the file's days if the account has fewer gaps without them.
// Otherwise it tries the same with all statements that are joined to these days, as the statements of a
// former bank are.
func misplacedIn(own, file []store.BankBalances) []store.BankBalances {
	equal := slices.DeleteFunc(slices.Clone(own), func(b store.BankBalances) bool { return !hasEqual(file, b) })
	for _, taken := range [][]store.BankBalances{equal, joinedTo(own, equal)} {
		rest := slices.DeleteFunc(slices.Clone(own), func(b store.BankBalances) bool { return hasEqual(taken, b) })
		if countGaps(rest) < countGaps(own) {
			return taken
		}
	}
	return nil
}

// joinedTo returns the balances of an account that lead to the file's balances or follow from them,
// directly or through other balances. own must be sorted by day.
func joinedTo(own, file []store.BankBalances) (joined []store.BankBalances) {
	isTaken := make([]bool, len(own))
	queue := slices.Clone(file)
	for next := 0; next < len(queue); next++ {
		from, to := around(own, queue[next].Day)
		for i := from; i < to; i++ {
			if !isTaken[i] && areJoined(own[i], queue[next]) {
				isTaken[i] = true
				queue = append(queue, own[i])
			}
		}
	}
	for i, b := range own {
		if isTaken[i] {
			joined = append(joined, b)
		}
	}
	return joined
}

// around returns the range of the sorted balances that are of the given day, or of the nearest day on either side.
func around(all []store.BankBalances, day time.Time) (from, to int) {
	firstFrom := func(day time.Time) int {
		at, _ := slices.BinarySearchFunc(all, day, func(b store.BankBalances, day time.Time) int { return b.Day.Compare(day) })
		return at
	}
	from = firstFrom(day)
	if from > 0 {
		from = firstFrom(all[from-1].Day)
	}
	to = firstFrom(day.Add(core.Day))
	if to < len(all) {
		to = firstFrom(all[to].Day.Add(core.Day))
	}
	return from, to
}

// areJoined reports whether one statement ends where the other begins, or both are cuts of the same day.
func areJoined(a, b store.BankBalances) bool {
	switch {
	case a.Day.Before(b.Day):
		return a.Closing == b.Opening
	case b.Day.Before(a.Day):
		return b.Closing == a.Opening
	default:
		return a.Opening == b.Opening || a.Closing == b.Closing || a.Closing == b.Opening || b.Closing == a.Opening
	}
}
