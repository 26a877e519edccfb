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
	seenIDs := map[string]bool{}
	for _, p := range c.GetPayments() {
		checkBankPayment(k, p, seenIDs)
	}
	checkStatementAccount(k, c.GetAcceptedAccount())

	layout := c.GetLayout()
	k.Count("columns", len(layout.GetColumns()), maxColumns)
	k.OptionalLine("columns", layout.GetDateOrder())
	k.OptionalLine("columns", layout.GetDecimalMark())
	k.OptionalLine("currency", layout.GetCurrency())
	k.OptionalLine("encoding", layout.GetEncoding())
	for _, column := range layout.GetColumns() {
		k.OptionalLine("columns", column)
	}

	k.Count("days", len(c.GetDays()), MaxBankPayments)
	for _, d := range c.GetDays() {
		_, err := time.Parse(time.DateOnly, d.GetDay())
		k.Require(err == nil && d.GetDay() >= "1971", "day", d.GetDay(), "want the day of the balances, such as 2027-03-31")
		checkStatementCurrency(k, d.GetCurrency())
		checkStatementAccount(k, d.GetAccount())
		if k.Level >= registry.LevelStatementAccount {
			first := c.GetDays()[0]
			areNamed := d.GetAccount() != "" && first.GetAccount() != ""
			isOneTable := d.GetAccount() == first.GetAccount() && d.GetCurrency() == first.GetCurrency()
			k.Require(areNamed || isOneTable, "account", "",
				"either all balances name their account, or none does and they have one currency")
		}
	}
}

// checkBankPayment checks one payment of an import, and adds its ids to seenIDs.
func checkBankPayment(k *core.Checker, p *fsmpb.BankPayment, seenIDs map[string]bool) {
	checkID := func(field string, id []byte) {
		k.Require(len(id) == BankPaymentIDBytes && !seenIDs[string(id)], field, "",
			"each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
		seenIDs[string(id)] = true
	}
	day, err := time.Parse(time.DateOnly, p.GetDay())
	k.Require(err == nil && p.GetDay() >= "1971", "day", p.GetDay(),
		"want the day on which the bank booked it, such as 2027-03-31")
	checkID("id", p.GetId())
	amount := money.Of(p.GetAmountMinor())
	k.Require(!amount.IsZero() && isBookable(amount), "amount", amount.Format(p.GetCurrency()),
		"an amount is not zero, and at most %s", registry.FormatAmount(maxBookedMinor, p.GetCurrency()))
	checkStatementCurrency(k, p.GetCurrency())
	k.Require(p.GetReference() != "", "reference", "", "each payment has a reference")
	k.Reference(p.GetReference())

	if k.Level < registry.LevelCustomers {
		k.Count("creditor_references", len(p.GetCreditorReferences()), MaxQuotedAtLevel7)
	}
	k.Count("creditor_references", len(p.GetCreditorReferences()), MaxQuotedReferences)
	for _, quoted := range p.GetCreditorReferences() {
		isValid := len(quoted) <= creditorReferenceBytes && registry.Mod97(quoted) == 1
		k.Require(isValid, "creditor_references", "", "want references by ISO 11649, without spaces")
	}
	for _, text := range []string{p.GetPayer(), p.GetText()} {
		isShortLine := text == "" || (core.IsLine(text) && len(text) <= MaxBankTextBytes)
		k.Require(isShortLine, "text", "", "a payer and a text are each one line of at most %d bytes", MaxBankTextBytes)
	}

	if len(p.GetFullId()) > 0 {
		checkID("full_id", p.GetFullId())
	}
	if len(p.GetUnnamedId()) > 0 {
		checkID("unnamed_id", p.GetUnnamedId())
	}
	k.Count("other_references", len(p.GetOtherReferences()), maxOtherReferences)
	for _, reference := range p.GetOtherReferences() {
		k.Require(reference != "", "other_references", "", "a reference is not empty")
		k.Reference(reference)
	}
	checkStatementAccount(k, p.GetAccount())

	noon := day.Add(12 * time.Hour)
	isOnDay := time.UnixMilli(p.GetBookedAtMs()).Sub(noon).Abs() <= 12*time.Hour+registry.MaxOffset
	k.Require(p.GetBookedAtMs() == 0 || isOnDay, "booked_at_ms", fmt.Sprint(p.GetBookedAtMs()),
		"want an instant that is on %s in some time zone", p.GetDay())
}

func checkStatementCurrency(k *core.Checker, currency string) {
	k.Require(len(currency) == 3 && core.IsLine(currency), "currency", currency, "want a code of three letters, such as EUR")
}

func checkStatementAccount(k *core.Checker, account string) {
	isNumber := len(account) <= maxAccountBytes && core.IsMadeOf(account, core.DecimalDigits+core.CapitalLetters)
	k.Require(account == "" || isNumber, "account", account,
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
	k.Require(!c.GetDismiss() || c.GetDiffersFromRow() == 0, "differs_from_row", fmt.Sprint(c.GetDiffersFromRow()),
		"only an assignment names a row")
	isTooLow := money.Of(c.GetAmountMinor()).Less(money.Of(-maxBookedMinor))
	k.Require(c.GetAmountMinor() != 0 && !isTooLow, "amount", "", "give the amount of the payment")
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
