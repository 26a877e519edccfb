package registry

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// TaxCategory is a code of UNTDID 5305. The values are stored.
type TaxCategory string

// The categories.
const (
	TaxStandard      TaxCategory = "S"
	TaxZeroRated     TaxCategory = "Z"
	TaxExempt        TaxCategory = "E"
	TaxReverseCharge TaxCategory = "AE"
	TaxOutside       TaxCategory = "O"
)

// TaxCategories lists all tax categories.
func TaxCategories() []TaxCategory {
	return []TaxCategory{TaxStandard, TaxZeroRated, TaxExempt, TaxReverseCharge, TaxOutside}
}

// WholeTaxRate is a rate of 100 percent.
const WholeTaxRate = 10000

// Tax says how all that a registrar buys is taxed.
type Tax struct {
	Category TaxCategory
	// Rate is in hundredths of a percent. Only TaxStandard has one.
	Rate uint32
	// Note says why no tax is charged.
	Note string
}

// On returns the tax on a net amount, with half a hundredth rounded away from zero.
func (t Tax) On(netMinor int64) int64 { return t.InUnit(netMinor, Hundredths) }

// InUnit is like On, but rounds to the given unit of a currency instead of to hundredths.
func (t Tax) InUnit(netMinor int64, unit Unit) int64 {
	return unit.Share(netMinor, int64(t.Rate), WholeTaxRate)
}

// BillingDetails are what invoices say of a registrar. What is left out comes from its record or
// from the BillingSettings.
type BillingDetails struct {
	Party Party
	Tax   Tax
	// TermsDays is the time to pay an invoice.
	TermsDays uint32
	// BuyerReference is what the registrar wants quoted, such as an order number.
	BuyerReference string
	// TaxChanges each replace Tax from their day on. They are sorted by day.
	TaxChanges []TaxChange
}

// BankAccount is where the registry receives one currency.
type BankAccount struct {
	Currency string
	// IBAN may be another kind of account number in countries that have no IBANs.
	IBAN, BIC string
}

// BillingSettings are the registry's own details. Every revision is kept, because invoices name the
// one that they were issued under.
type BillingSettings struct {
	Revision     uint64
	Seller       Party
	BankAccounts []BankAccount
	// Tax and TermsDays hold for registrars that have none of their own.
	Tax       Tax
	TermsDays uint32
	// NumberPrefix stands before the number of an invoice; YearMark in it becomes the year of issue.
	NumberPrefix string
	// FirstNumber is the number of the first invoice.
	FirstNumber uint64
	// CloseOnDay is the day of the month on which the previous month is closed automatically. 0
	// means never.
	CloseOnDay uint32
	// TimeZone is the name of the zone that the Calendar follows; "" is UTC.
	TimeZone string
	// NoInvoices leaves invoices and tax to an accounting system.
	NoInvoices bool
	Footer     []string
	// Logo is a PNG or JPEG file.
	Logo []byte
	// Language is the language of the invoices; "" is English. Texts replace the built-in texts of
	// that language.
	Language string
	Texts    []InvoiceText
	// TaxChanges each replace Tax from their day on. They are sorted by day.
	TaxChanges []TaxChange
	// CountTaxFrom is the month from which the credit check counts accrued tax, and from which tax is
	// taken even with NoInvoices. Zero stands for always in a new registry, and for never in an older one.
	CountTaxFrom Month
	// TaxCurrency is a second currency in which invoices state their tax, converted at the
	// ExchangeRates.
	TaxCurrency   string
	ExchangeRates []ExchangeRate
}

// InvoiceText is the registry's own wording for a key of the catalogue.
type InvoiceText struct{ Key, Text string }

// YearMark stands for the year in a NumberPrefix.
const YearMark = "{year}"

// InvoiceNumber returns the number that is printed for a place in the sequence.
func (s *BillingSettings) InvoiceNumber(sequence uint64, issuedAt time.Time) string {
	return strings.ReplaceAll(s.NumberPrefix, YearMark, strconv.Itoa(issuedAt.UTC().Year())) + fmt.Sprintf("%06d", sequence)
}

// InvoiceSequence returns the place in the sequence of an invoice number, which is the digits at
// its end, or 0 if it has none.
func InvoiceSequence(number string) uint64 {
	sequence, err := strconv.ParseUint(number[len(strings.TrimRight(number, "0123456789")):], 10, 63)
	if err != nil {
		return 0
	}
	return sequence
}

// DetailsOf returns all that an invoice says about the registrar, with the tax that applies before
// any of the TaxChanges. missing is what an invoice lacks by the rules before LevelTaxOfSale; see
// Lacks.
func (s *BillingSettings) DetailsOf(r *Registrar) (d BillingDetails, missing string) {
	if r.Billing != nil {
		d = *r.Billing
	}
	p := &d.Party
	if p.Country == "" {
		p.Street = r.Public.Street
		p.PostalCode = r.Public.PostalCode
		p.City = r.Public.City
		p.Region = r.Public.StateProvince
		p.Country = r.Public.CountryCode
	}
	p.Name = cmp.Or(p.Name, strings.Trim(r.Name, " "), string(r.ID))
	p.Email = cmp.Or(p.Email, r.Email)
	d.TermsDays = cmp.Or(d.TermsDays, s.TermsDays)
	d.BuyerReference = cmp.Or(d.BuyerReference, string(r.ID))
	if d.Tax.Category == "" {
		d.Tax = s.Tax
	}
	switch {
	case !IsAssignedCountry(p.Country):
		missing = "a billing address"
	case d.Tax.Category == TaxReverseCharge && p.TaxNumber == "" && p.RegistrationNumber == "":
		missing = "the registrar's tax number, which reverse charge needs"
	case d.Tax.Category != TaxOutside && s.Seller.TaxNumber == "":
		missing = "the registry's own tax number, which every tax category but O needs"
	}
	return d, missing
}
