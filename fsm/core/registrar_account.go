package core

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A registrar has an account for each currency, and the details that its invoices need.

// MaxAccounts bounds the currencies of one registrar, and the registry's bank accounts.
const MaxAccounts = 16

// maxTermsDays is the longest time to pay.
const maxTermsDays = 365

// MaxReferenceBytes is the length of the remittance text of a SEPA transfer.
const MaxReferenceBytes = 140

// changeAccounts applies what an update says about the accounts and the billing details of a registrar.
func (r *Context) changeAccounts(next *registry.Registrar, c *fsmpb.RegistrarUpdate) error {
	next.OtherAccounts = slices.Clone(next.OtherAccounts)
	for _, currency := range c.GetAddCurrencies() {
		if !next.HasAccount(currency) {
			next.OtherAccounts = append(next.OtherAccounts, registry.Account{Currency: currency})
		}
	}
	if len(next.OtherAccounts) >= MaxAccounts {
		return Refuse(registry.CodeParameterPolicy, "currency", "", "a registrar has at most %d accounts", MaxAccounts)
	}
	if _, err := next.RequireAccount(c.GetAccountCurrency()); err != nil {
		return err
	}
	limitMinor := &next.CreditLimit
	thresholdMinor := &next.LowBalanceMinor
	for i := range next.OtherAccounts {
		if a := &next.OtherAccounts[i]; a.Currency == c.GetAccountCurrency() {
			limitMinor = &a.CreditLimitMinor
			thresholdMinor = &a.LowBalanceMinor
		}
	}
	setIf(limitMinor, c.CreditLimitMinor)
	setIf(thresholdMinor, c.LowBalanceMinor)
	if details := c.GetBilling(); details != nil {
		changes := TaxChangesFromProto(details.GetTaxChanges())
		if len(changes) == 0 && !details.GetRemovesTaxChanges() && r.Has(registry.LevelKeptTaxSettings) {
			changes = next.TaxChanges()
		}
		if err := RequireOpenDays(new(r.tx.Books()), next.TaxChanges(), changes); err != nil {
			return err
		}
		next.Billing = &registry.BillingDetails{
			Party: PartyFromProto(details.GetParty()), Tax: TaxFromProto(details.GetTax()),
			TermsDays: details.GetTermsDays(), BuyerReference: details.GetBuyerReference(),
			TaxChanges: changes,
		}
	}
	return nil
}

func (k *Checker) registrarAccounts(c *fsmpb.RegistrarUpdate) {
	k.Count("currency", len(c.GetAddCurrencies()), MaxAccounts)
	k.Reference(c.GetDepositReference())
	k.BookingDay(c.GetDepositBookedOn(), c.GetDepositMinor() != 0)
	k.DiffersFrom(c.GetDepositDiffersFromRow(), c.GetDepositMinor() != 0)
	k.Require(c.GetDepositReference() == "" || c.GetDepositMinor() != 0, "reference",
		c.GetDepositReference(), "a reference belongs to a payment; give the amount too")
	k.Require(c.GetAccountCurrency() == "" || c.DepositMinor != nil || c.CreditLimitMinor != nil || c.LowBalanceMinor != nil,
		"currency", c.GetAccountCurrency(), "this selects the account for a deposit, a credit limit or a low balance; give one of them")
	if details := c.GetBilling(); details != nil {
		k.buyer(details)
		k.Tax(details.GetTax())
		k.TaxChanges(details.GetTaxChanges())
		k.TermsDays(details.GetTermsDays())
		k.OptionalLine("buyer_reference", details.GetBuyerReference())
	}
}

func (k *Checker) TermsDays(days uint32) {
	k.Require(days <= maxTermsDays, "terms_days", fmt.Sprint(days), "the time to pay is at most %d days", maxTermsDays)
}

func (k *Checker) Reference(reference string) {
	k.Require(reference == "" || (IsLine(reference) && len(reference) <= MaxReferenceBytes && strings.Trim(reference, " ") == reference),
		"reference", reference, "a reference is one line of at most %d bytes that neither begins nor ends with a space", MaxReferenceBytes)
}

// BookingDay checks the day that staff give for a payment. It may be empty.
func (k *Checker) BookingDay(day string, isPayment bool) {
	_, err := time.Parse(time.DateOnly, day)
	k.Require(day == "" || (err == nil && day >= "1971"), "booked_on", day, "want the day on which the bank booked it, such as 2027-03-31")
	k.Require(day == "" || isPayment, "booked_on", day, "only a payment has a booking day")
}

func (k *Checker) DiffersFrom(row uint64, isPayment bool) {
	k.Require(row == 0 || isPayment, "differs_from", fmt.Sprint(row), "only a payment or its reversal is compared with other rows")
}
