package fsm

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxTaxChanges bounds a list that every check of credit goes through.
	maxTaxChanges = 16
	// maxExchangeRates is a year's worth for all currencies. Invoices keep their own, so old ones can go.
	maxExchangeRates = 12 * maxAccounts
	// maxRateDigits bounds both sides of the decimal point of an exchange rate.
	maxRateDigits = 10
)

// requireOpenDays refuses a change of tax from a new day whose sales are already added up.
func requireOpenDays(books *store.Books, old, next []registry.TaxChange) error {
	for _, c := range next {
		month := registry.MonthOf(c.From)
		isClosed := month <= books.Closed || books.Closing != nil && month == books.Closing.Month && c.From.Day() > 1
		if isClosed && !slices.ContainsFunc(old, func(o registry.TaxChange) bool { return o.From.Equal(c.From) }) {
			return refuse(registry.CodeParameterRange, "tax_change", c.From.Format(time.DateOnly),
				"%s is closed or being closed, so its tax cannot change; give a day in an open month, and correct invoices with credit notes", month)
		}
	}
	return nil
}

// beginAccruedTax leaves it to the staff of a registry that has a ledger when tax begins to count.
func (r *applier) beginAccruedTax() {
	if r.tx.LedgerLength() > 0 {
		books := r.tx.Books()
		books.PredatesAccruedTax, books.UncountedRows = true, r.tx.LedgerLength()
		r.tx.PutBooks(&books)
	}
}

func (k *checker) taxChanges(changes []*fsmpb.BillingTaxChange) {
	k.count("tax_change", len(changes), maxTaxChanges)
	before := ""
	for _, c := range changes {
		day, err := time.Parse(time.DateOnly, c.GetFrom())
		k.require(err == nil && day.Year() > 1970, "tax_change", c.GetFrom(), "a change of tax needs its first day, written as 2027-07-01")
		k.require(c.GetFrom() > before, "tax_change", c.GetFrom(), "give the changes in the order of their days, and one for each day")
		k.tax(c.GetTax())
		before = c.GetFrom()
	}
}

func (k *checker) taxSettings(c *fsmpb.BillingSettings) {
	k.taxChanges(c.GetTaxChanges())
	for _, change := range c.GetTaxChanges() {
		category := change.GetTax().GetCategory()
		k.require(category != "", "tax_change", change.GetFrom(), "give the tax category that holds from this day on")
		k.require(c.GetNoInvoices() || c.GetSeller().GetTaxNumber() != "" || category == string(registry.TaxOutside),
			"tax_number", "", "every tax category but O needs the registry's tax number")
	}
	_, err := registry.ParseMonth(c.GetCountTaxFrom())
	k.require(c.GetCountTaxFrom() == "" || err == nil, "count_tax_from", c.GetCountTaxFrom(), "a month is written as 2027-03")
	if c.GetTaxCurrency() != "" || len(c.GetExchangeRates()) > 0 {
		k.taxCurrency("tax_currency", c.GetTaxCurrency())
	}
	k.count("exchange_rate", len(c.GetExchangeRates()), maxExchangeRates)
	isGiven := map[string]bool{}
	for _, e := range c.GetExchangeRates() {
		_, err := registry.ParseMonth(e.GetMonth())
		name := e.GetCurrency() + " " + e.GetMonth()
		k.require(err == nil, "exchange_rate", e.GetMonth(), "a rate is for a month, written as 2027-03")
		k.taxCurrency("exchange_rate", e.GetCurrency())
		k.require(!isGiven[name] && e.GetCurrency() != c.GetTaxCurrency(), "exchange_rate", name, "give one rate for each month and each currency but tax_currency")
		k.exchangeRate(e.GetRate())
		isGiven[name] = true
	}
}

func (k *checker) taxCurrency(field, code string) {
	k.require(registry.CheckCurrency(code) == nil, field, code, "want the code of a currency by ISO 4217, such as EUR")
}

func (k *checker) exchangeRate(rate string) {
	whole, fraction, hasPoint := strings.Cut(rate, ".")
	isNumber := whole != "" && hasPoint == (fraction != "") && isMadeOf(whole+fraction, decimalDigits) && max(len(whole), len(fraction)) <= maxRateDigits
	k.require(isNumber && !isMadeOf(rate, "0."), "exchange_rate", rate, "want what one unit is worth in tax_currency, above 0, such as 0.9213")
}

func taxChangesFromProto(given []*fsmpb.BillingTaxChange) (changes []registry.TaxChange) {
	for _, c := range given {
		day, _ := time.Parse(time.DateOnly, c.GetFrom()) // the command is valid
		changes = append(changes, registry.TaxChange{From: day, Tax: taxFromProto(c.GetTax())})
	}
	return changes
}

func taxSettingsFromProto(s *registry.BillingSettings, c *fsmpb.BillingSettings) {
	s.TaxChanges, s.TaxCurrency = taxChangesFromProto(c.GetTaxChanges()), c.GetTaxCurrency()
	s.CountTaxFrom, _ = registry.ParseMonth(c.GetCountTaxFrom())
	for _, e := range c.GetExchangeRates() {
		month, _ := registry.ParseMonth(e.GetMonth())
		s.ExchangeRates = append(s.ExchangeRates, registry.ExchangeRate{Month: month, Currency: e.GetCurrency(), Rate: e.GetRate()})
	}
}
