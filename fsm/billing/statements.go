package billing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// This file finds out up to which day the imported statements tell what has been paid.

const (
	// minAccountDigits is the length of the shortest national account number that is looked for within an IBAN.
	minAccountDigits = 6
	// gapDays is how long before a deadline a missing statement may have had the payment.
	// By default, a request is mailed up to 105 days before the deadline.
	gapDays = 120
	// finalGapDays takes the place of gapDays for the end of redemption, which comes two months later.
	finalGapDays = gapDays + 60
)

// IsSameAccount reports whether two texts name the same bank account. It also finds an account number
// within its IBAN, since a bank may write either.
func IsSameAccount(a, b string) bool {
	short := strings.ReplaceAll(a, "-", "")
	long := strings.ReplaceAll(b, "-", "")
	if short == long {
		return true
	}
	if len(short) > len(long) {
		short, long = long, short
	}
	number := strings.TrimLeft(short, "0")
	if len(number) < minAccountDigits {
		return false
	}
	if strings.HasSuffix(long, number) {
		return true
	}
	isIBAN := registry.Mod97(long) == 1
	return isIBAN && strings.Contains(long, number)
}

// AccountsIn returns the registry's bank accounts in a currency.
func AccountsIn(tx *store.ReadTx, currency string) (accounts []string) {
	if settings, found := tx.BillingSettings(0); found {
		for _, a := range settings.BankAccounts {
			if a.Currency == currency {
				accounts = append(accounts, a.IBAN)
			}
		}
	}
	return accounts
}

// Gap is a place where the balance of an account jumps between two statements.
type Gap struct{ Before, After store.BankBalances }

// FindGaps sorts the balances in place and returns their gaps, whatever the order in which the statements
// came. A statement that names no account can be of any account.
func FindGaps(all []store.BankBalances) (gaps []Gap) {
	slices.SortStableFunc(all, func(a, b store.BankBalances) int {
		return cmp.Or(cmp.Compare(a.Currency, b.Currency), a.Day.Compare(b.Day), cmp.Compare(a.Page, b.Page))
	})
	for i := range all {
		if before, isMissing := gapBefore(all, i); isMissing && !slices.Contains(gaps, Gap{before, all[i]}) {
			gaps = append(gaps, Gap{before, all[i]})
		}
	}
	return gaps
}

// gapBefore looks for the balances that lead up to all[at]: on the same day, or on the last earlier day
// that has any. If they do not fit, it returns the balances before the gap. all must be sorted.
func gapBefore(all []store.BankBalances, at int) (before store.BankBalances, isMissing bool) {
	b := all[at]
	end := at
	for end+1 < len(all) && all[end+1].Currency == b.Currency && all[end+1].Day.Equal(b.Day) {
		end++
	}
	var dayBefore time.Time
	for i := end; i >= 0 && all[i].Currency == b.Currency && !all[i].Day.Before(dayBefore); i-- {
		other := all[i]
		if other.Account != "" && b.Account != "" && !IsSameAccount(other.Account, b.Account) {
			continue
		}
		isSameDay := other.Day.Equal(b.Day)
		hasSameBeginning := isSameDay && other.Opening == b.Opening
		hasSameEnd := isSameDay && other.Closing == b.Closing && other.Page == 0
		isEarlier := !isSameDay || (other.Page != 0 && other.Page < b.Page)
		switch {
		case hasSameBeginning:
			continue
		case other.Closing == b.Opening, hasSameEnd:
			return before, false
		case isEarlier && !isMissing:
			before = other
			isMissing = true
		}
		if !isSameDay && (other.Account != "" || b.Account == "") {
			dayBefore = other.Day
		}
	}
	return before, isMissing
}

// ReachesPast reports whether the statements of the account that customers pay into go beyond the given
// day, and no statement is missing up to that day.
func ReachesPast(tx *store.ReadTx, currency string, day time.Time) bool {
	account := cmp.Or(AccountsIn(tx, currency)...)
	all := slices.DeleteFunc(tx.BankBalancesFrom(currency, day.AddDate(0, 0, -gapDays)), func(b store.BankBalances) bool {
		return b.Account != "" && account != "" && !IsSameAccount(b.Account, account)
	})
	if len(all) == 0 || !all[len(all)-1].Day.After(day) {
		return false
	}
	return !slices.ContainsFunc(FindGaps(all), func(g Gap) bool { return !g.Before.Day.After(day) })
}

// MissingStatement says where the statements of an account break off.
type MissingStatement struct {
	// Account is "" if the settings list none.
	Account string
	// After is the last day before the break. It is zero if the day is not known.
	After time.Time
}

// AccountBehind returns the first listed account in a currency whose statements do not reach past a day, or
// have a gap up to that day. An account that never had a statement does not count.
func AccountBehind(tx *store.ReadTx, currency string, day time.Time) (MissingStatement, bool) {
	accounts := AccountsIn(tx, currency)
	if len(accounts) == 0 {
		accounts = []string{""}
	}
	since := day.AddDate(0, 0, -finalGapDays)
	mayHidePayment := func(g Gap) bool { return !g.Before.Day.After(day) && g.After.Day.After(since) }
	all := tx.BankBalancesFrom(currency, since.AddDate(-1, 0, 0)) // a quiet account has one statement a year
	for n, account := range accounts {
		isOwn := func(b store.BankBalances) bool {
			return account == "" || isOfFirstAtLevel9(b, n) || IsSameAccount(b.Account, account)
		}
		own := slices.DeleteFunc(slices.Clone(all), func(b store.BankBalances) bool { return !isOwn(b) })
		if len(own) == 0 {
			if tx.AnyBankBalances(currency, isOwn) {
				return MissingStatement{Account: account}, true
			}
			continue
		}
		for _, gap := range FindGaps(own) {
			if mayHidePayment(gap) {
				return MissingStatement{Account: account, After: gap.Before.Day}, true
			}
		}
		if last := own[len(own)-1].Day; !last.After(day) {
			return MissingStatement{Account: account, After: last}, true
		}
	}
	return MissingStatement{}, false
}

// TakenBack returns the number of the first payment in a currency that was taken back and waits again, or 0.
// What such a payment quoted is no longer known, so it may be anybody's.
func TakenBack(tx *store.ReadTx, currency string) (number uint64) {
	tx.BankPaymentsAfter(0, true, func(p *store.BankPayment) bool {
		// A duplicate keeps its doubt when it is taken back, but has lost its payer and its text.
		isBlankTwin := p.Doubt == store.DoubtDuplicate && p.Payer+p.Text == "" && p.PaidFor() == ""
		if p.Currency == currency && p.Amount.IsPositive() && (p.Doubt == store.DoubtTakenBack || isBlankTwin) {
			number = p.Number
		}
		return number == 0
	})
	return number
}

// ReferencesOf returns the references that a waiting payment quotes. A reference with one slip counts as quoted.
func ReferencesOf(tx *store.ReadTx, p *store.BankPayment) []string {
	references := append([]string{p.Request}, p.Quoted...)
	if tx.FeatureLevel() < registry.LevelMoneyKeepsName {
		return references
	}
	return append(references, NearReferences(p)...)
}

// WaitingFor returns the waiting payments that quote the domain name or a request of the customer.
func WaitingFor(tx *store.ReadTx, customer uint64, name registry.DomainName) (payments []*store.BankPayment) {
	// Banks change capitals, drop dots and break lines.
	separators := strings.NewReplacer(" ", "", ".", "", "-", "")
	plain := func(text string) string { return unicode15.Lower(separators.Replace(text)) }
	asciiName := plain(string(name))
	unicodeName := plain(idn.Display(string(name)))
	isTheirs := func(reference string) bool { return isRequestOf(tx, reference, customer, name) }
	tx.BankPaymentsAfter(0, true, func(p *store.BankPayment) bool {
		text := plain(p.Text)
		quotesName := strings.Contains(text, asciiName) || strings.Contains(text, unicodeName)
		if quotesName || slices.ContainsFunc(ReferencesOf(tx, p), isTheirs) {
			payments = append(payments, p)
		}
		return true
	})
	return payments
}

// isRequestOf reports whether a request is to the customer or lists the name.
func isRequestOf(tx *store.ReadTx, reference string, customer uint64, name registry.DomainName) bool {
	p, found := tx.PaymentRequest(reference)
	if !found {
		return false
	}
	listsName := slices.ContainsFunc(p.Items, func(i registry.PaymentItem) bool { return i.Name == name })
	return p.CustomerNumber == customer || listsName
}
