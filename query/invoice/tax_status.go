package invoice

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// lacksInOpenMonths returns a function that names what a registrar's invoices lack, from the month to close next up to the present one.
func lacksInOpenMonths(tx *store.ReadTx, settings *registry.BillingSettings) func(*registry.Registrar) string {
	books := tx.Books()
	present := tx.Calendar().MonthOf(tx.Now())
	first := tx.NextMonth(&books)
	if books.Closing != nil {
		first = books.Closing.Month
	}
	return func(r *registry.Registrar) string {
		for month := min(first, present); month <= present; month = month.Add(1) {
			if missing := settings.LacksIn(r, month); missing != "" {
				return missing
			}
		}
		return ""
	}
}

// missingRates returns the currencies in which one of the registrars pays tax, and that have no exchange rate for the month.
func missingRates(settings *registry.BillingSettings, month registry.Month, registrars ...*registry.Registrar) (currencies []string) {
	for _, r := range registrars {
		for _, a := range r.Accounts() {
			_, isMissing := settings.ExchangeRateOf(a.Currency, month)
			if isMissing && !r.House && settings.HighestTaxIn(r, month).Rate > 0 && !slices.Contains(currencies, a.Currency) {
				currencies = append(currencies, a.Currency)
			}
		}
	}
	return currencies
}

// closingLacks returns in words what the closing c is waiting for.
func closingLacks(tx *store.ReadTx, c *store.Closing) string {
	const forUndoing = "the address or a tax number that the refund of an earlier invoice needs"
	settings, isSet := tx.BillingSettings(0)
	r, found := tx.Registrar(c.WaitsFor)
	if !isSet || !found {
		return ""
	}
	missing := settings.LacksIn(r, c.Month)
	if missing == "" && slices.Contains(missingRates(settings, c.Month, r), c.Account.Currency) {
		missing = fmt.Sprintf("the exchange rate of %s for %s in the settings", c.Account.Currency, c.Month)
	}
	return cmp.Or(missing, forUndoing)
}

// taxWarnings returns warnings about what staff still have to decide or enter about tax.
func taxWarnings(tx *store.ReadTx, books *store.Books, next registry.Month) (all []string) {
	settings, found := tx.BillingSettings(0)
	if !found {
		return nil
	}
	hasRate := settings.Tax.Rate > 0 || slices.ContainsFunc(settings.TaxChanges, func(c registry.TaxChange) bool { return c.Tax.Rate > 0 })
	if books.PredatesAccruedTax && settings.CountTaxFrom == 0 && hasRate {
		all = append(all, "The credit check does not count tax, so a prepaid registrar can spend it on names. Set count_tax_from to the month from which it shall.")
	}
	if settings.NoInvoices {
		return all
	}
	for _, currency := range missingRates(settings, next, tx.Registrars()...) {
		all = append(all, fmt.Sprintf("The settings have no exchange rate of %s for %s, and an invoice with tax in that currency waits for it.", currency, next))
	}
	return all
}
