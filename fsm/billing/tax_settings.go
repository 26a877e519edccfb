package billing

import (
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxExchangeRates is a year's worth for all currencies. Invoices keep their own, so old rates can go.
	maxExchangeRates = 12 * core.MaxAccounts
	// maxRateDigits bounds both sides of the decimal point of an exchange rate.
	maxRateDigits = 10
)

func checkTaxSettings(k *core.Checker, c *fsmpb.BillingSettings) {
	k.TaxChanges(c.GetTaxChanges())
	for _, change := range c.GetTaxChanges() {
		category := change.GetTax().GetCategory()
		k.Require(category != "", "tax_change", change.GetFrom(), "give the tax category that holds from this day on")
		k.Require(c.GetNoInvoices() || c.GetSeller().GetTaxNumber() != "" || category == string(registry.TaxOutside),
			"tax_number", "", "every tax category but O needs the registry's tax number")
	}
	_, err := registry.ParseMonth(c.GetCountTaxFrom())
	k.Require(c.GetCountTaxFrom() == "" || err == nil, "count_tax_from", c.GetCountTaxFrom(), "a month is written as 2027-03")
	if c.GetTaxCurrency() != "" || len(c.GetExchangeRates()) > 0 {
		checkTaxCurrency(k, "tax_currency", c.GetTaxCurrency())
	}
	k.Count("exchange_rate", len(c.GetExchangeRates()), maxExchangeRates)
	isGiven := map[string]bool{}
	for _, e := range c.GetExchangeRates() {
		_, err := registry.ParseMonth(e.GetMonth())
		name := e.GetCurrency() + " " + e.GetMonth()
		k.Require(err == nil, "exchange_rate", e.GetMonth(), "a rate is for a month, written as 2027-03")
		checkTaxCurrency(k, "exchange_rate", e.GetCurrency())
		k.Require(!isGiven[name] && e.GetCurrency() != c.GetTaxCurrency(), "exchange_rate", name,
			"give one rate for each month and each currency but tax_currency")
		checkExchangeRate(k, e.GetRate())
		isGiven[name] = true
	}
}

func checkTaxCurrency(k *core.Checker, field, code string) {
	k.Require(registry.CheckCurrency(code) == nil, field, code, "want the code of a currency by ISO 4217, such as EUR")
}

func checkExchangeRate(k *core.Checker, rate string) {
	whole, fraction, hasPoint := strings.Cut(rate, ".")
	isDecimal := whole != "" && hasPoint == (fraction != "") && core.IsMadeOf(whole+fraction, core.DecimalDigits)
	isShort := max(len(whole), len(fraction)) <= maxRateDigits
	isZero := core.IsMadeOf(rate, "0.")
	k.Require(isDecimal && isShort && !isZero, "exchange_rate", rate,
		"want what one unit is worth in tax_currency, above 0, such as 0.9213")
}

func taxSettingsFromProto(s *registry.BillingSettings, c *fsmpb.BillingSettings) {
	s.TaxChanges = core.TaxChangesFromProto(c.GetTaxChanges())
	s.TaxCurrency = c.GetTaxCurrency()
	s.CountTaxFrom, _ = registry.ParseMonth(c.GetCountTaxFrom())
	for _, e := range c.GetExchangeRates() {
		month, _ := registry.ParseMonth(e.GetMonth())
		s.ExchangeRates = append(s.ExchangeRates, registry.ExchangeRate{Month: month, Currency: e.GetCurrency(), Rate: e.GetRate()})
	}
}
