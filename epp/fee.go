package epp

import (
	"context"
	"strconv"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxFeeDigits bounds an amount before its point, far above every price, so that sums stay
// within 63 bits.
const maxFeeDigits = 12

// maxFees bounds the fees and credits of one command; there is one price.
const maxFees = 100

// feeElements are what commands may carry of the fee extension (RFC 8748 section 5).
func feeElements() []extensionElement {
	elements := []extensionElement{{"check", isBody[*eppxml.DomainCheck], func(e *eppxml.Element, x *commandExtensions) (err *eppxml.Error) {
		x.feeCheck, err = eppxml.DecodeFeeCheck(e)
		return err
	}}}
	for _, transform := range []struct {
		name string
		on   func(eppxml.Body) bool
	}{
		{"create", isBody[*eppxml.DomainCreate]}, {"renew", isBody[*eppxml.DomainRenew]}, {"transfer", isTransferRequest}, {"update", isBody[*eppxml.DomainUpdate]},
	} {
		elements = append(elements, extensionElement{transform.name, transform.on, func(e *eppxml.Element, x *commandExtensions) (err *eppxml.Error) {
			x.fee, err = eppxml.DecodeFeeTransform(e, transform.name)
			return err
		}})
	}
	return elements
}

func isTransferRequest(body eppxml.Body) bool {
	transfer, is := body.(*eppxml.DomainTransfer)
	return is && transfer.Op == eppxml.TransferRequest
}

// agreedFee returns what the client agrees to pay, nil if it gave no fee: the sum of fees and
// credits, rounded down to hundredths, or to thousandths where the name has its prices in those.
func (c *call) agreedFee(name string) (*fsmpb.Fee, error) {
	given := c.extensions.fee
	if given == nil {
		return nil, nil
	}
	if len(given.Fees)+len(given.Credits) > maxFees {
		return nil, refuse(registry.CodeParameterPolicy, "fee", "", "a command has at most %d fees and credits", maxFees)
	}
	agreed, decimals := &fsmpb.Fee{Currency: given.Currency}, 2
	if tld, inside := c.standing.tldOf(registry.DomainName(name)); inside {
		decimals = max(decimals, registry.UnitAt(c.standing.FeatureLevel, tld.Policy.Currency).Decimals())
	}
	for _, list := range [][]eppxml.Fee{given.Fees, given.Credits} {
		for i := range list {
			amount, err := feeAmount(list[i].Amount, decimals)
			if err != nil {
				return nil, err
			}
			agreed.AmountMinor = money.Of(agreed.AmountMinor).Plus(amount).Minor()
		}
	}
	return agreed, nil
}

// agreeToNoFee checks a fee that the client gave with an update that costs nothing, as a check of fees says.
func (c *call) agreeToNoFee(ctx context.Context, given string) error {
	if c.extensions.fee == nil {
		return nil
	}
	name, err := canonicalName("name", given)
	if err != nil {
		return err
	}
	agreed, err := c.agreedFee(name)
	if err != nil {
		return err
	}
	return c.view(ctx, func(tx *store.ReadTx) error {
		tld, found := tx.TLDOf(registry.DomainName(name))
		if !found {
			return nil // there is no such domain, as the update will say
		}
		return policy.CheckFee(tld, &policy.Prices{}, &policy.Fee{Amount: money.Of(agreed.GetAmountMinor()), Currency: agreed.GetCurrency()}, money.Amount{})
	})
}

// feeAmount returns a decimal amount rounded down to two or three decimals.
func feeAmount(amount string, decimals int) (money.Amount, error) {
	digits, negative := strings.CutPrefix(amount, "-")
	whole, fraction, _ := strings.Cut(digits, ".")
	if len(whole) > maxFeeDigits {
		return money.Amount{}, refuse(registry.CodeParameterRange, "fee", "", "an amount has at most %d digits before its point", maxFeeDigits)
	}
	steps, err := strconv.ParseInt(whole+(fraction + "000")[:decimals], 10, 64)
	if err != nil {
		return money.Amount{}, refuse(registry.CodeParameterSyntax, "fee", amount, "the amount is not a decimal number")
	}
	if negative {
		steps = -steps
		if len(fraction) > decimals {
			steps--
		}
	}
	if decimals == 3 {
		return money.Of(registry.FromThousandths(steps)), nil
	}
	return money.Of(steps), nil
}

// charged is the fee that a command cost.
func charged(description string, result *fsmpb.Result) eppxml.Fee {
	return eppxml.Fee{Amount: registry.FormatAmount(result.GetChargedMinor(), result.GetCurrency()), Description: description}
}

// chargedUntil is charged for a fee that is given back if the domain is deleted within the days (RFC 8748 section 3.4.2).
func chargedUntil(description string, result *fsmpb.Result, graceDays uint32) eppxml.Fee {
	return refundableFee(description, money.Of(result.GetChargedMinor()), result.GetCurrency(), graceDays)
}

// policyOf returns the policy of the TLD that the name lies below.
func (c *call) policyOf(name string) *registry.TLDPolicy {
	if tld, inside := c.standing.tldOf(registry.DomainName(name)); inside {
		return &tld.Policy
	}
	return &registry.TLDPolicy{}
}

// withFees adds to the answer of a transform how the account stands, for a client that logged in for fees (RFC 8748 sections
// 3.5 and 5.2), and what the command cost. A client that agreed to a fee hears of it even if it was none.
func (c *call) withFees(a *commandResult, element string, fee eppxml.Fee, result *fsmpb.Result, further ...eppxml.Fee) *commandResult {
	account, amount := result.GetAccount(), money.Of(result.GetChargedMinor())
	if !c.services.hasExtension(eppxml.NSFee) || account == nil {
		return a
	}
	fees := &eppxml.FeeResult{
		Currency: result.GetCurrency(), Balance: registry.FormatAmount(account.GetBalanceMinor(), result.GetCurrency()),
		CreditLimit: registry.FormatAmount(account.GetCreditLimitMinor(), result.GetCurrency()),
	}
	if years := result.GetPeriodYears(); years > 0 {
		fees.Period = eppxml.Period{Count: int(years), Unit: eppxml.UnitYear}
	}
	switch {
	case amount.IsNegative():
		fees.Credits = []eppxml.Fee{fee}
	case amount.IsPositive() || c.extensions.fee != nil:
		fees.Fees = append([]eppxml.Fee{fee}, further...)
	}
	a.extensions = append(a.extensions, extensionData{uri: eppxml.NSFee, xml: eppxml.AppendFeeResult(make([]byte, 0, usualDataBytes), element, fees)})
	return a
}
