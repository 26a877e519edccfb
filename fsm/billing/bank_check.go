package billing

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
)

func checkBillingImport(k *core.Checker, c *fsmpb.BillingImport) {
	k.Count("payments", len(c.GetPayments()), MaxBankPayments)
	seen := map[string]bool{}
	for _, p := range c.GetPayments() {
		day, err := time.Parse(time.DateOnly, p.GetDay())
		amount := money.Of(p.GetAmountMinor())
		k.Require(err == nil && p.GetDay() >= "1971", "day", p.GetDay(), "want the day on which the bank booked it, such as 2027-03-31")
		k.Require(len(p.GetId()) == BankPaymentIDBytes && !seen[string(p.GetId())], "id", "", "each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
		k.Require(!amount.IsZero() && isBookable(amount), "amount", amount.Format(p.GetCurrency()),
			"an amount is not zero, and at most %s", registry.FormatAmount(maxBookedMinor, p.GetCurrency()))
		k.Require(len(p.GetCurrency()) == 3 && core.IsLine(p.GetCurrency()), "currency", p.GetCurrency(), "want a code of three letters, such as EUR")
		k.Require(p.GetReference() != "", "reference", "", "each payment has a reference")
		k.Reference(p.GetReference())
		if k.Level < registry.LevelCustomers {
			k.Count("creditor_references", len(p.GetCreditorReferences()), MaxQuotedAtLevel7)
		}
		k.Count("creditor_references", len(p.GetCreditorReferences()), MaxQuotedReferences)
		for _, quoted := range p.GetCreditorReferences() {
			k.Require(len(quoted) <= creditorReferenceBytes && registry.Mod97(quoted) == 1, "creditor_references", "", "want references by ISO 11649, without spaces")
		}
		for _, text := range []string{p.GetPayer(), p.GetText()} {
			k.Require(text == "" || core.IsLine(text) && len(text) <= MaxBankTextBytes, "text", "", "a payer and a text are each one line of at most %d bytes", MaxBankTextBytes)
		}
		seen[string(p.GetId())] = true
		if id := string(p.GetFullId()); id != "" {
			k.Require(len(id) == BankPaymentIDBytes && !seen[id], "full_id", "", "each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
			seen[id] = true
		}
		if id := string(p.GetUnnamedId()); id != "" {
			k.Require(len(id) == BankPaymentIDBytes && !seen[id], "unnamed_id", "", "each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
			seen[id] = true
		}
		k.Count("other_references", len(p.GetOtherReferences()), maxOtherReferences)
		for _, reference := range p.GetOtherReferences() {
			k.Require(reference != "", "other_references", "", "a reference is not empty")
			k.Reference(reference)
		}
		checkStatementAccount(k, p.GetAccount())
		k.Require(p.GetBookedAtMs() == 0 || time.UnixMilli(p.GetBookedAtMs()).Sub(day.Add(12*time.Hour)).Abs() <= 12*time.Hour+registry.MaxOffset,
			"booked_at_ms", fmt.Sprint(p.GetBookedAtMs()), "want an instant that is on %s in some time zone", p.GetDay())
	}
	checkStatementAccount(k, c.GetAcceptedAccount())
	k.Count("columns", len(c.GetLayout().GetColumns()), maxColumns)
	for _, text := range append([]string{c.GetLayout().GetDateOrder(), c.GetLayout().GetDecimalMark()}, c.GetLayout().GetColumns()...) {
		k.OptionalLine("columns", text)
	}
	k.Count("days", len(c.GetDays()), MaxBankPayments)
	for _, d := range c.GetDays() {
		_, err := time.Parse(time.DateOnly, d.GetDay())
		k.Require(err == nil && d.GetDay() >= "1971", "day", d.GetDay(), "want the day of the balances, such as 2027-03-31")
		k.Require(len(d.GetCurrency()) == 3 && core.IsLine(d.GetCurrency()), "currency", d.GetCurrency(), "want a code of three letters, such as EUR")
		checkStatementAccount(k, d.GetAccount())
		if k.Level >= registry.LevelStatementAccount {
			first := c.GetDays()[0]
			areNamed := d.GetAccount() != "" && first.GetAccount() != ""
			isOneTable := d.GetAccount() == first.GetAccount() && d.GetCurrency() == first.GetCurrency()
			k.Require(areNamed || isOneTable, "account", "", "either all balances name their account, or none does and they have one currency")
		}
	}
}

func checkStatementAccount(k *core.Checker, account string) {
	k.Require(account == "" || len(account) <= maxAccountBytes && core.IsMadeOf(account, core.DecimalDigits+core.CapitalLetters), "account", account,
		"want an IBAN or account number of up to %d digits and capital letters", maxAccountBytes)
}

func checkBillingDecide(k *core.Checker, c *fsmpb.BillingDecide) {
	switch {
	case c.GetTakeBack():
		k.Require(!c.GetDismiss() && len(c.GetShares()) == 0 && c.GetDiffersFromRow() == 0, "take_back", "",
			"take the payment back first, and then decide on it again")
	case len(c.GetShares()) > 0:
		k.Require(!c.GetDismiss() && c.GetRegistrar() == "", "shares", "", "either divide, assign or dismiss the payment")
		checkShares(k, c.GetShares())
	default:
		k.Require(c.GetDismiss() == (c.GetRegistrar() == ""), "registrar", c.GetRegistrar(),
			"either name a registrar or dismiss the payment")
	}
	k.OptionalLine("registrar", c.GetRegistrar())
	k.Require(!c.GetDismiss() || c.GetDiffersFromRow() == 0, "differs_from_row", fmt.Sprint(c.GetDiffersFromRow()), "only an assignment names a row")
	k.Require(c.GetAmountMinor() != 0 && !money.Of(c.GetAmountMinor()).Less(money.Of(-maxBookedMinor)), "amount", "", "give the amount of the payment")
}

func checkShares(k *core.Checker, shares []*fsmpb.PaymentShare) {
	k.Count("shares", len(shares), MaxQuotedReferences)
	isSeen := map[string]bool{}
	for _, share := range shares {
		payer := share.GetPayer()
		amount := money.Of(share.GetAmountMinor())
		k.OptionalLine("shares", payer)
		k.Require(payer != "" && !isSeen[payer], "shares", payer, "give each reference, domain name or registrar once")
		k.Require(amount.IsPositive() && isBookable(amount), "shares", payer,
			"a share is above zero, also that of a debit, and no more than the payment")
		isSeen[payer] = true
	}
}
