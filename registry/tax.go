package registry

import (
	"slices"
	"time"
)

// TaxChange is a tax that holds for what is sold from a day on.
type TaxChange struct {
	// From is a date of the registry's calendar, as midnight UTC.
	From time.Time
	// Tax is empty for a registrar that goes back to the tax of the settings.
	Tax Tax
}

// ExchangeRate says what one unit of a currency is worth in the currency in which the registry pays
// its tax, on the invoices for a month.
type ExchangeRate struct {
	Month    Month
	Currency string
	// Rate is a decimal number.
	Rate string
}

// IsSame reports whether two taxes have the same category and rate, so that a document adds up
// their sales in one sum.
func (t Tax) IsSame(other Tax) bool { return t.Category == other.Category && t.Rate == other.Rate }

// Allows reports whether EN 16931 accepts an amount as the tax on a net amount: it may be off by less
// than one whole unit of the currency (BR-CO-17).
func (t Tax) Allows(netMinor, taxMinor int64) bool {
	const whole = 100
	offMinor := Sum(taxMinor, -t.On(netMinor))
	return offMinor == 0 || (t.Rate != 0 && IsMore(offMinor, -whole) && IsLess(offMinor, whole))
}

// ChangeOn returns the change that is in force on a day. changes must be sorted by date.
func ChangeOn(changes []TaxChange, day time.Time) (change TaxChange, found bool) {
	for _, c := range changes {
		if !c.From.After(day) {
			change = c
			found = true
		}
	}
	return change, found
}

// TaxChanges returns the changes of tax in the registrar's own billing details.
func (r *Registrar) TaxChanges() []TaxChange {
	if r.Billing == nil {
		return nil
	}
	return r.Billing.TaxChanges
}

// TaxOn returns the tax on what the registrar buys on a day.
func (s *BillingSettings) TaxOn(r *Registrar, day time.Time) Tax {
	own, isChanged := ChangeOn(r.TaxChanges(), day)
	if !isChanged && r.Billing != nil {
		own.Tax = r.Billing.Tax
	}
	if own.Tax.Category != "" {
		return own.Tax
	}
	if usual, isChanged := ChangeOn(s.TaxChanges, day); isChanged {
		return usual.Tax
	}
	return s.Tax
}

// TaxesIn returns the registrar's tax on the first day of the month, and on each later day of it
// for which the registrar or the settings have a change.
func (s *BillingSettings) TaxesIn(r *Registrar, month Month) []TaxChange {
	days := []time.Time{month.Begin()}
	for _, c := range slices.Concat(s.TaxChanges, r.TaxChanges()) {
		if MonthOf(c.From) == month {
			days = append(days, c.From)
		}
	}
	slices.SortFunc(days, time.Time.Compare)
	var taxes []TaxChange
	for _, day := range slices.CompactFunc(days, time.Time.Equal) {
		taxes = append(taxes, TaxChange{From: day, Tax: s.TaxOn(r, day)})
	}
	return taxes
}

// HighestTaxIn returns the tax with the highest rate among those that TaxesIn would return. It
// allocates nothing.
func (s *BillingSettings) HighestTaxIn(r *Registrar, month Month) Tax {
	highest := s.TaxOn(r, month.Begin())
	for _, changes := range [...][]TaxChange{s.TaxChanges, r.TaxChanges()} {
		for _, c := range changes {
			if MonthOf(c.From) != month {
				continue
			}
			if tax := s.TaxOn(r, c.From); tax.Rate > highest.Rate {
				highest = tax
			}
		}
	}
	return highest
}

// Lacks names what an invoice to the buyer needs for the tax and does not have, "" if nothing.
func (s *BillingSettings) Lacks(buyer *Party, tax Tax) string {
	switch {
	case !IsContactCountry(buyer.Country):
		return "a billing address"
	case tax.Category == TaxReverseCharge && buyer.TaxNumber == "":
		return "the registrar's tax number, which reverse charge needs"
	case buyer.hasTwoOtherNumbers(), tax.Category == TaxReverseCharge && buyer.hasOtherNumberInUnion():
		return "a VAT number of the registrar that begins with the code of its country in capitals"
	case buyer.hasUnlistedAddress():
		return "an electronic address of the registrar whose scheme is on the list EAS"
	case s.Seller.hasUnlistedAddress():
		return "an electronic address of the registry whose scheme is on the list EAS"
	case tax.Category != TaxOutside && s.Seller.TaxNumber == "":
		return "the registry's own tax number, which every tax category but O needs"
	}
	return ""
}

// LacksIn is Lacks for all taxes that the registrar has in a month.
func (s *BillingSettings) LacksIn(r *Registrar, month Month) string {
	details, _ := s.DetailsOf(r)
	for _, c := range s.TaxesIn(r, month) {
		if missing := s.Lacks(&details.Party, c.Tax); missing != "" {
			return missing
		}
	}
	return ""
}

// ExchangeRateOf returns the rate at which the invoices in a currency for a month convert their tax
// to the TaxCurrency. The rate is empty if they need no conversion. If they need a rate and the
// settings have none, isMissing is set.
func (s *BillingSettings) ExchangeRateOf(currency string, month Month) (rate string, isMissing bool) {
	if s.TaxCurrency == "" || s.TaxCurrency == currency {
		return "", false
	}
	for _, e := range s.ExchangeRates {
		if e.Currency == currency && e.Month == month {
			return e.Rate, false
		}
	}
	return "", true
}
