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

// leftOutAccounts returns the accounts in a file that are not the registry's accounts for payments.
// It refuses a file that has only such accounts.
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

func gapText(tx *store.ReadTx, g billing.Gap) string {
	text := fmt.Sprintf("A statement of %s is missing: the balance was %s on %s, and the next statement begins with %s on %s. Import the one between them.",
		cmp.Or(g.After.Account, g.Before.Account, "the account in "+g.After.Currency),
		g.Before.Closing.Format(g.After.Currency), g.Before.Day.UTC().Format(time.DateOnly),
		g.After.Opening.Format(g.After.Currency), g.After.Day.UTC().Format(time.DateOnly))
	if tx.FeatureLevel() >= registry.LevelStatementAccount {
		text += " If one of the two is of another account, import it again with --account."
	}
	return text
}

// addBalances says what the import does to the stored balances, and which gaps are left next to its days.
func (p *ImportPlan) addBalances(tx *store.ReadTx, c *fsmpb.BillingImport) error {
	if len(c.GetDays()) == 0 {
		return requireAccountOfUnchecked(tx, c)
	}
	balances, err := billing.PlanBalances(tx, c)
	if err != nil {
		return err
	}
	listed := billing.AccountsIn(tx, balances.Days[0].Currency)
	isOnlyOne := len(listed) == 1 && billing.IsSameAccount(listed[0], balances.Account)
	if c.GetAcceptedAccount() == "" && !isOnlyOne {
		p.Account = balances.Account
	}
	p.Moves = movesText(balances)
	p.NewDays, p.Gaps = gapsAround(tx, balances)
	return nil
}

// requireAccountOfUnchecked refuses a table without balances if it is not clear which bank account
// the table belongs to.
func requireAccountOfUnchecked(tx *store.ReadTx, c *fsmpb.BillingImport) error {
	if len(c.GetPayments()) == 0 || tx.FeatureLevel() < registry.LevelStatementAccount {
		return nil
	}
	first := c.GetPayments()[0]
	listed := billing.AccountsIn(tx, first.GetCurrency())
	isUnnamedRow := len(first.GetFullId()) > 0 && first.GetAccount() == "" && c.GetAcceptedAccount() == ""
	if !isUnnamedRow || len(listed) < 2 {
		return nil
	}
	return refuse(registry.CodeParameterMissing, "account", "", "nothing was booked: the file names no account, and has no balances that tell "+
		strings.Join(listed, " from ")+"; say whose it is with --account")
}

// movesText has a sentence for each account that loses statements.
func movesText(balances *billing.Balances) (texts []string) {
	for rest := balances.Misplaced; len(rest) > 0; {
		count := 1
		for count < len(rest) && billing.IsSameAccount(rest[count].Account, rest[0].Account) {
			count++
		}
		texts = append(texts, fmt.Sprintf("The statements from %s to %s leave a gap in those of %s, so they move to %s.",
			rest[0].Day.UTC().Format(time.DateOnly), rest[count-1].Day.UTC().Format(time.DateOnly),
			cmp.Or(rest[0].Account, "the account in "+rest[0].Currency), balances.Account))
		rest = rest[count:]
	}
	return texts
}

// gapsAround returns how many days an import adds, and the gaps that are left next to them.
func gapsAround(tx *store.ReadTx, balances *billing.Balances) (news uint32, texts []string) {
	all := slices.DeleteFunc(tx.AllBankBalances(), func(b store.BankBalances) bool { return slices.Contains(balances.Misplaced, b) })
	inFile := map[string]bool{}
	dayOf := func(b store.BankBalances) string { return fmt.Sprint(b.Account, b.Currency, b.Day.Unix()) }
	for _, b := range balances.Days {
		inFile[dayOf(b)] = true
		if !tx.HasBankBalances(b) {
			news++
		}
	}
	for _, b := range balances.Written() {
		if !tx.HasBankBalances(b) {
			all = append(all, b)
		}
	}
	for _, g := range billing.FindGaps(all) {
		if inFile[dayOf(g.Before)] || inFile[dayOf(g.After)] {
			texts = append(texts, gapText(tx, g))
		}
	}
	return news, slices.Compact(texts)
}

// missingStatements names the gaps that reach into a month that is not closed yet.
func missingStatements(tx *store.ReadTx, books *store.Books) (texts []string) {
	for _, g := range billing.FindGaps(tx.AllBankBalances()) {
		if registry.MonthOf(g.After.Day) > books.Closed {
			texts = append(texts, gapText(tx, g))
		}
	}
	return texts
}
