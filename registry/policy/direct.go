package policy

import (
	"cmp"
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	// defaultInvoiceYears is the default for how long an invoice keeps its buyer: the longest
	// period that is common in Europe.
	defaultInvoiceYears = 10
	// maxInvoiceYears is above what any tax law asks.
	maxInvoiceYears = 30
	// maxRetailMinor limits a retail price, so that the sum of a payment request is far from
	// overflowing an int64.
	maxRetailMinor = 1e12
)

// checkDirect returns the rule that the settings for direct customers break, or "".
func checkDirect(p *registry.TLDPolicy) string {
	link := fillPaymentLink(p.DirectPaymentLink, "", money.Amount{}, "")
	isOdd := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`{}<>"`, r) }
	priceRule := checkRetailPrices(undatedDirectPrices(p), p.Currency)
	switch {
	case priceRule != "":
		return priceRule
	case p.DirectEnabled && len(p.ExpiryNoticeDays) == 0:
		return "payment requests are mailed on the days of expiry_notices: set those too, such as [45, 14, 3]"
	case p.DirectEnabled && p.ExpiryGraceDays == 0:
		return "a payment takes days to arrive: set expiry_grace_days too, such as 30"
	case p.DirectInvoiceYears > maxInvoiceYears:
		return fmt.Sprintf("invoice_years is at most %d", maxInvoiceYears)
	case p.DirectPaymentLink == "":
	case !strings.HasPrefix(link, "https://") || !strings.Contains(p.DirectPaymentLink, "{reference}") ||
		strings.ContainsFunc(link, isOdd) || len(link) > maxPaymentBytes/2:
		return fmt.Sprintf("payment_link is an https address of at most %d ASCII characters that has {reference}, and may have {amount} and {currency}",
			maxPaymentBytes/2)
	}
	return ""
}

// PaymentLink returns the page of the payment provider for an amount, "" if the TLD has none.
func PaymentLink(tld *registry.TLD, reference string, amount money.Amount, currency string) string {
	return fillPaymentLink(tld.Policy.DirectPaymentLink, reference, amount, currency)
}

func fillPaymentLink(link, reference string, amount money.Amount, currency string) string {
	return strings.NewReplacer("{reference}", reference, "{amount}", amount.Format(currency), "{currency}", currency).Replace(link)
}

// InvoiceYears returns for how many years after the year of its issue an invoice keeps its buyer's
// data. tld is nil if the TLD was removed.
func InvoiceYears(tld *registry.TLD) int {
	if tld == nil {
		return defaultInvoiceYears
	}
	return int(cmp.Or(tld.Policy.DirectInvoiceYears, defaultInvoiceYears))
}

// RetailPrice returns what a direct customer pays for a sale, with tax. Where the TLD has no retail
// price, and for a premium name, that is the house registrar's price plus tax.
func RetailPrice(lists Lists, tld *registry.TLD, s Sale, tax registry.Tax) money.Amount {
	unit := registry.UnitOf(tld.Policy.Currency)
	withTax := func(amount money.Amount) money.Amount { return amount.Plus(amount.Tax(tax, unit)) }
	prices := directPrices(&tld.Policy, s.At)
	listed := money.Of(prices.RestorePriceMinor)
	if s.Operation == registry.OperationCreate {
		listed = money.Of(prices.CreatePriceMinor).Times(int64(s.Years))
	}
	if s.Operation == registry.OperationRenew {
		listed = money.Of(prices.RenewPriceMinor).Times(int64(s.Years))
	}
	if quote := Price(lists, tld, s); listed.IsZero() || quote.List.IsPremium() {
		return withTax(quote.Amount)
	}
	lowest := listed
	for i := range tld.Policy.Promotions {
		switch p := &tld.Policy.Promotions[i]; {
		case !covers(p, &s):
		case p.DiscountPercent != 0:
			lowest = money.Min(lowest, discounted(listed, p.DiscountPercent, unit))
		default:
			lowest = money.Min(lowest, withTax(money.Of(p.PriceMinor).Times(int64(max(1, s.Years)))))
		}
	}
	return lowest
}
