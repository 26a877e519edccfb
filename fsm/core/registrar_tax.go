package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxTaxChanges limits the list of a registrar's tax changes, which every check of credit goes
// through.
const maxTaxChanges = 16

// minTaxRate is half a percent. The rule BR-CO-17 of EN 16931 treats a lower rate as zero.
const minTaxRate = 50

// Tax checks a tax setting that staff enter.
func (k *Checker) Tax(t *fsmpb.BillingTax) {
	k.TaxCategory(t)
	k.OptionalLine("tax_note", t.GetNote())
	k.Require(k.Level < registry.LevelListedCodes || t.GetRate() == 0 || t.GetRate() >= minTaxRate, "tax_rate", registry.FormatPercent(int64(t.GetRate())),
		"an electronic invoice cannot have a rate below 0.5 percent; write 21 for 21 percent")
}

func (k *Checker) TaxCategory(t *fsmpb.BillingTax) {
	category := registry.TaxCategory(t.GetCategory())
	rate := registry.FormatPercent(int64(t.GetRate()))
	k.Require(slices.Contains(registry.TaxCategories(), category) || (category == "" && t.GetRate() == 0 && t.GetNote() == ""), "tax_category", t.GetCategory(),
		"want S (standard rate), Z (zero rate), E (exempt), AE (reverse charge) or O (outside the scope of VAT)")
	k.Require((category == registry.TaxStandard) == (t.GetRate() != 0) && t.GetRate() <= registry.WholeTaxRate, "tax_rate", rate,
		"category S needs a rate above 0 and up to 100 percent, and the others have none")
	k.Require(category != registry.TaxExempt || t.GetNote() != "", "tax_note", "", "category E needs a note that says why the sale is exempt")
	k.Require((category != registry.TaxStandard && category != registry.TaxZeroRated) || t.GetNote() == "",
		"tax_note", t.GetNote(), "only the categories E, AE and O have a note")
}

func TaxFromProto(t *fsmpb.BillingTax) registry.Tax {
	return registry.Tax{Category: registry.TaxCategory(t.GetCategory()), Rate: t.GetRate(), Note: t.GetNote()}
}

func (k *Checker) TaxChanges(changes []*fsmpb.BillingTaxChange) {
	k.Count("tax_change", len(changes), maxTaxChanges)
	before := ""
	for _, c := range changes {
		day, err := time.Parse(time.DateOnly, c.GetFrom())
		k.Require(err == nil && day.Year() > 1970, "tax_change", c.GetFrom(), "a change of tax needs its first day, written as 2027-07-01")
		k.Require(c.GetFrom() > before, "tax_change", c.GetFrom(), "give the changes in the order of their days, and one for each day")
		k.Tax(c.GetTax())
		before = c.GetFrom()
	}
}

func TaxChangesFromProto(given []*fsmpb.BillingTaxChange) (changes []registry.TaxChange) {
	for _, c := range given {
		day, _ := time.Parse(time.DateOnly, c.GetFrom()) // the command is valid
		changes = append(changes, registry.TaxChange{From: day, Tax: TaxFromProto(c.GetTax())})
	}
	return changes
}

// RequireOpenDays refuses a new change of tax that starts on a day whose sales have already been
// added up, because its month is closed or being closed.
func RequireOpenDays(books *store.Books, old, next []registry.TaxChange) error {
	for _, c := range next {
		month := registry.MonthOf(c.From)
		isClosed := month <= books.Closed || (books.Closing != nil && month == books.Closing.Month && c.From.Day() > 1)
		if isClosed && !slices.ContainsFunc(old, func(o registry.TaxChange) bool { return o.From.Equal(c.From) }) {
			return Refuse(registry.CodeParameterRange, "tax_change", c.From.Format(time.DateOnly),
				"%s is closed or being closed, so its tax cannot change; give a day in an open month, and correct invoices with credit notes", month)
		}
	}
	return nil
}
