package invoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// minAccountDigits is the least of a national account number that is looked for within an IBAN.
const minAccountDigits = 6

// LeftOutAccount is a bank account whose statements a file has, and that is not imported.
type LeftOutAccount struct {
	Account  string `json:"account"`
	Currency string `json:"currency"`
	Reason   string `json:"reason"`
}

// isSameAccount also finds an account number within its IBAN, since a bank may write either.
func isSameAccount(a, b string) bool {
	a, b = strings.ReplaceAll(a, "-", ""), strings.ReplaceAll(b, "-", "")
	if len(a) > len(b) {
		a, b = b, a
	}
	number := strings.TrimLeft(a, "0")
	return a == b || len(number) >= minAccountDigits && (strings.HasSuffix(b, number) || registry.Mod97(b) == 1 && strings.Contains(b, number))
}

// leftOutAccounts returns the accounts of a file that are not the registry's for payments. It refuses
// a file that has no other.
func leftOutAccounts(tx *store.ReadTx, c *fsmpb.BillingImport) ([]LeftOutAccount, error) {
	var inFile, leftOut []LeftOutAccount
	add := func(account, currency string) {
		if a := (LeftOutAccount{Account: account, Currency: currency}); !slices.Contains(inFile, a) {
			inFile = append(inFile, a)
		}
	}
	for _, p := range c.GetPayments() {
		add(p.GetAccount(), p.GetCurrency())
	}
	for _, d := range c.GetDays() {
		add(d.GetAccount(), d.GetCurrency())
	}
	accepted, registrars := c.GetAcceptedAccount(), tx.Registrars()
	for _, a := range inFile {
		own := accountsIn(tx, a.Currency)
		isThis := func(account string) bool { return isSameAccount(account, a.Account) }
		switch {
		case a.Account == "":
			continue
		case !slices.ContainsFunc(registrars, func(r *registry.Registrar) bool { return r.HasAccount(a.Currency) }):
			a.Reason = "no registrar has an account in " + a.Currency
		case len(own) > 0 && !slices.ContainsFunc(own, isThis) && !isThis(accepted):
			a.Reason = fmt.Sprintf("the billing settings have %s; if registrars pay into this one too, add it there or import with --account %s",
				strings.Join(own, " and "), a.Account)
		default:
			continue
		}
		leftOut = append(leftOut, a)
	}
	mayBeAccepted := func(a LeftOutAccount) bool { return a.Account == "" || isSameAccount(a.Account, accepted) }
	switch {
	case accepted != "" && len(inFile) > 0 && !slices.ContainsFunc(inFile, mayBeAccepted):
		return nil, errAccount(accepted, "the file has no statement of this account")
	case len(leftOut) > 0 && len(leftOut) == len(inFile):
		return nil, errAccount(leftOut[0].Account, leftOut[0].Reason)
	}
	return leftOut, nil
}

func errAccount(account, reason string) error {
	return &registry.Error{Code: registry.CodeParameterPolicy, Field: "account", Value: account, Reason: "nothing was booked: " + reason}
}

// accountsIn returns the registry's bank accounts in a currency.
func accountsIn(tx *store.ReadTx, currency string) (accounts []string) {
	if settings, found := tx.BillingSettings(0); found {
		for _, a := range settings.BankAccounts {
			if a.Currency == currency {
				accounts = append(accounts, a.IBAN)
			}
		}
	}
	return accounts
}

// gap is a place where the balance of an account jumps between two statements.
type gap struct{ before, after store.BankBalances }

func (g gap) String() string {
	return fmt.Sprintf("A statement of %s is missing: the balance was %s on %s, and the next statement begins with %s on %s. Import the one between them.",
		cmp.Or(g.after.Account, g.before.Account, "the account in "+g.after.Currency),
		g.before.Closing.Format(g.after.Currency), g.before.Day.UTC().Format(time.DateOnly),
		g.after.Opening.Format(g.after.Currency), g.after.Day.UTC().Format(time.DateOnly))
}

// findGaps does not depend on the order in which statements came. One that names no account can be of any.
func findGaps(all []store.BankBalances) (gaps []gap) {
	slices.SortStableFunc(all, func(a, b store.BankBalances) int {
		return cmp.Or(cmp.Compare(a.Currency, b.Currency), a.Day.Compare(b.Day), cmp.Compare(a.Page, b.Page))
	})
	for i := range all {
		if before, isMissing := gapBefore(all, i); isMissing && !slices.Contains(gaps, gap{before, all[i]}) {
			gaps = append(gaps, gap{before, all[i]})
		}
	}
	return gaps
}

// gapBefore looks among the sorted balances for those that lead to the ones at an index: on the same
// day, or on the last day before it that has any.
func gapBefore(all []store.BankBalances, at int) (before store.BankBalances, isMissing bool) {
	b, end := all[at], at
	for end+1 < len(all) && all[end+1].Currency == b.Currency && all[end+1].Day.Equal(b.Day) {
		end++
	}
	var dayBefore time.Time
	for i := end; i >= 0 && all[i].Currency == b.Currency && !all[i].Day.Before(dayBefore); i-- {
		other := all[i]
		if other.Account != "" && b.Account != "" && !isSameAccount(other.Account, b.Account) {
			continue
		}
		isSameDay := other.Day.Equal(b.Day)
		switch {
		case isSameDay && other.Opening == b.Opening: // it is the same beginning
			continue
		case other.Closing == b.Opening, isSameDay && other.Closing == b.Closing && other.Page == 0:
			return before, false
		case !isMissing && (!isSameDay || other.Page != 0 && other.Page < b.Page):
			before, isMissing = other, true
		}
		if !isSameDay && (other.Account != "" || b.Account == "") {
			dayBefore = other.Day
		}
	}
	return before, isMissing
}

// gapsAround returns how many of a file's days are new, and the gaps that are left next to them.
func gapsAround(tx *store.ReadTx, days []*fsmpb.BankDay) (news uint32, texts []string) {
	if len(days) == 0 {
		return 0, nil
	}
	all, inFile := tx.AllBankBalances(), map[string]bool{}
	dayOf := func(b store.BankBalances) string { return fmt.Sprint(b.Account, b.Currency, b.Day.Unix()) }
	for _, day := range days {
		b := billing.BalancesOf(day)
		if inFile[dayOf(b)] = true; !tx.HasBankBalances(b) {
			all, news = append(all, b), news+1
		}
	}
	for _, g := range findGaps(all) {
		if inFile[dayOf(g.before)] || inFile[dayOf(g.after)] {
			texts = append(texts, g.String())
		}
	}
	return news, texts
}

// missingStatements names the gaps that reach into a month that is not closed yet.
func missingStatements(tx *store.ReadTx, books *store.Books) (texts []string) {
	for _, g := range findGaps(tx.AllBankBalances()) {
		if registry.MonthOf(g.after.Day) > books.Closed {
			texts = append(texts, g.String())
		}
	}
	return texts
}
