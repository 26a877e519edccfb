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

// LeftOutAccount is a bank account whose statements a file has, and that is not imported.
type LeftOutAccount struct {
	Account  string `json:"account"`
	Currency string `json:"currency"`
	Reason   string `json:"reason"`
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
		own := billing.AccountsIn(tx, a.Currency)
		isThis := func(account string) bool { return billing.IsSameAccount(account, a.Account) }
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
	mayBeAccepted := func(a LeftOutAccount) bool { return a.Account == "" || billing.IsSameAccount(a.Account, accepted) }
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

func gapText(g billing.Gap) string {
	return fmt.Sprintf("A statement of %s is missing: the balance was %s on %s, and the next statement begins with %s on %s. Import the one between them.",
		cmp.Or(g.After.Account, g.Before.Account, "the account in "+g.After.Currency),
		g.Before.Closing.Format(g.After.Currency), g.Before.Day.UTC().Format(time.DateOnly),
		g.After.Opening.Format(g.After.Currency), g.After.Day.UTC().Format(time.DateOnly))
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
	for _, g := range billing.FindGaps(all) {
		if inFile[dayOf(g.Before)] || inFile[dayOf(g.After)] {
			texts = append(texts, gapText(g))
		}
	}
	return news, texts
}

// missingStatements names the gaps that reach into a month that is not closed yet.
func missingStatements(tx *store.ReadTx, books *store.Books) (texts []string) {
	for _, g := range billing.FindGaps(tx.AllBankBalances()) {
		if registry.MonthOf(g.After.Day) > books.Closed {
			texts = append(texts, gapText(g))
		}
	}
	return texts
}
