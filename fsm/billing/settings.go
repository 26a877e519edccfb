package billing

import (
	"bytes"
	"fmt"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

const (
	// MaxLogoBytes keeps the settings, which every step of a closing reads, small.
	MaxLogoBytes = 128 << 10
	// maxCloseOnDay is a day that every month has.
	maxCloseOnDay = 28
	// maxFooterLines is how many lines fit below the text of a page.
	maxFooterLines = 4
	// maxInvoiceTexts and maxInvoiceTextBytes are several times what a translation needs in any script.
	maxInvoiceTexts     = 200
	maxInvoiceTextBytes = 1000
	// maxNumberBytes bounds the number of an invoice, which is also the name of a file.
	maxNumberBytes = 48
	// maxPrefixBytes and maxFirstNumber keep the numbers of invoices within maxNumberBytes.
	maxPrefixBytes = 24
	maxFirstNumber = 1e12
)

// billingSettings replaces the registry's own details. Issued invoices keep the revision that they had.
func billingSettings(ctx *core.Context, c *fsmpb.BillingSettings) (*fsmpb.Result, error) {
	books := ctx.Tx().Books()
	next := billingSettingsFromProto(c)
	if old, found := ctx.Tx().BillingSettings(0); found {
		if err := core.RequireOpenDays(&books, old.TaxChanges, next.TaxChanges); err != nil {
			return nil, err
		}
		dropsNewerSettings := hasNewerSettings(old) && !hasNewerSettings(next)
		if ctx.Has(registry.LevelKeptTaxSettings) && dropsNewerSettings && !c.GetRemovesOmitted() {
			return nil, core.Refuse(registry.CodeParameterMissing, "settings", "",
				"this would remove the time zone, the language, the changes of tax, count_tax_from and the tax currency, which an older client does not know; "+
					"use the command line of the cluster's version, or confirm it in the API with an empty list of tax_changes")
		}
		if books.LastInvoice != 0 && max(1, next.FirstNumber) != max(1, old.FirstNumber) {
			return nil, core.Refuse(registry.CodeStatusProhibits, "first_number", fmt.Sprint(next.FirstNumber),
				"invoices were issued from number %d on, so this cannot change", max(1, old.FirstNumber))
		}
		if books.Closing != nil && next.NoInvoices != old.NoInvoices {
			return nil, core.Refuse(registry.CodeStatusProhibits, "no_invoices", "",
				"this cannot change while %s is being closed", books.Closing.Month)
		}
	}
	if err := requireInvoicesForDirect(ctx, next); err != nil {
		return nil, err
	}
	if err := changeCalendar(ctx, c); err != nil {
		return nil, err
	}

	if books.CloseOnDay == 0 {
		books.AutoFrom = ctx.Tx().Calendar().MonthOf(ctx.Now())
	}
	if books.Closing != nil {
		books.Closing.WaitsFor = ""
	}
	if books.SettingsRevision == 0 && ctx.Has(registry.LevelAccruedTax) {
		books.UncountedRows = ctx.Tx().LedgerLength()
	}
	next.Revision = books.SettingsRevision + 1
	books.SettingsRevision = next.Revision
	books.IssuesInvoices = !next.NoInvoices
	books.CloseOnDay = next.CloseOnDay
	ctx.Tx().PutBillingSettings(next)
	ctx.Tx().PutBooks(&books)
	giveBalancesAnAccount(ctx)
	return core.OK(), nil
}

// hasNewerSettings reports whether any of the settings that came with registry.LevelKeptTaxSettings is set.
func hasNewerSettings(s *registry.BillingSettings) bool {
	return s.TimeZone != "" || len(s.TaxChanges) > 0 || s.CountTaxFrom != 0 || s.TaxCurrency != "" || s.Language != ""
}

// checkIssuedTax checks a tax on a lost document. Its note may be long, because it may join the notes of
// all taxes of the month.
func checkIssuedTax(k *core.Checker, t *fsmpb.BillingTax) {
	if k.Level < registry.LevelTaxOfSale {
		k.Tax(t)
		return
	}
	const most = maxRecoveredSums * core.MaxTextChars
	k.TaxCategory(t)
	isShortLine := core.IsLine(t.GetNote()) && len(t.GetNote()) <= most
	k.Require(t.GetNote() == "" || isShortLine, "tax_note", "", "want one line of at most %d bytes", most)
}

// isNumberText reports whether the text is safe as the number of an invoice and as the name of its files.
func isNumberText(text string) bool {
	const allowed = core.DecimalDigits + core.CapitalLetters + "abcdefghijklmnopqrstuvwxyz-_"
	return text != "" && len(text) <= maxNumberBytes && text[0] != '-' && core.IsMadeOf(text, allowed)
}

func checkBillingSettings(k *core.Checker, c *fsmpb.BillingSettings) {
	k.Party(c.GetSeller())
	k.Tax(c.GetTax())
	checkTaxSettings(k, c)
	k.TermsDays(c.GetTermsDays())
	k.Require(isNumberPrefix(c.GetNumberPrefix()), "number_prefix", c.GetNumberPrefix(),
		"want at most %d letters, digits, hyphens, underscores or %s, neither beginning with a hyphen nor ending with a digit, such as INV-",
		maxPrefixBytes, registry.YearMark)
	k.Require(c.GetFirstNumber() <= maxFirstNumber, "first_number", fmt.Sprint(c.GetFirstNumber()),
		"want at most %d", uint64(maxFirstNumber))
	k.Require(c.GetCloseOnDay() <= maxCloseOnDay, "close_on_day", fmt.Sprint(c.GetCloseOnDay()),
		"want a day from 1 to %d, or 0 to close by hand", maxCloseOnDay)
	checkTimeZone(k, c)
	checkInvoiceTexts(k, c)
	k.Count("footer", len(c.GetFooter()), maxFooterLines)
	for _, line := range c.GetFooter() {
		k.OptionalLine("footer", line)
	}
	if logo := c.GetLogo(); len(logo) > 0 {
		isImage := bytes.HasPrefix(logo, []byte("\x89PNG")) || bytes.HasPrefix(logo, []byte("\xff\xd8"))
		k.Require(len(logo) <= MaxLogoBytes && isImage, "logo", "", "want a PNG or JPEG file of at most %d KiB", MaxLogoBytes>>10)
	}
	k.Count("bank_account", len(c.GetBankAccounts()), core.MaxAccounts)
	for _, a := range c.GetBankAccounts() {
		checkBankAccount(k, a)
	}
	if !c.GetNoInvoices() {
		checkInvoiceDetails(k, c)
	}
}

// isNumberPrefix reports whether the numbers of invoices can begin with the text.
func isNumberPrefix(text string) bool {
	prefix := strings.ReplaceAll(text, registry.YearMark, "2000")
	endsWithDigit := strings.TrimRight(prefix, core.DecimalDigits) != prefix
	return len(prefix) <= maxPrefixBytes && isNumberText(prefix+"1") && !endsWithDigit
}

// checkInvoiceDetails requires the details that a registry needs only if it issues invoices.
func checkInvoiceDetails(k *core.Checker, c *fsmpb.BillingSettings) {
	seller := c.GetSeller()
	category := c.GetTax().GetCategory()
	k.Require(seller.GetName() != "", "name", "", "invoices need the registry's name")
	k.Require(seller.GetCountry() != "", "country", "", "invoices need the registry's address")
	k.Require(seller.GetRegistrationNumber() != "", "registration_number", "",
		"invoices need the number under which the registry is registered as a company or body")
	k.Require(category != "", "tax_category", "", "give the tax category of registrars that have none of their own")
	k.Require(seller.GetTaxNumber() != "" || category == string(registry.TaxOutside), "tax_number", "",
		"every tax category but O needs the registry's tax number")
}

func checkInvoiceTexts(k *core.Checker, c *fsmpb.BillingSettings) {
	isUntranslated := c.GetLanguage() == "" && len(c.GetTexts()) == 0
	k.Require(isUntranslated || registry.IsLanguage(c.GetLanguage()), "language", c.GetLanguage(),
		"want a language tag in lower case, such as en, de or pt-br")
	k.Count("texts", len(c.GetTexts()), maxInvoiceTexts)
	for _, t := range c.GetTexts() {
		k.OptionalLine("texts", t.GetKey())
		hasControl := strings.ContainsFunc(t.GetText(), func(r rune) bool { return r < ' ' })
		k.Require(len(t.GetText()) <= maxInvoiceTextBytes && !hasControl, "texts", t.GetKey(),
			"want one line of at most %d bytes", maxInvoiceTextBytes)
	}
}

func checkBankAccount(k *core.Checker, a *fsmpb.BillingBankAccount) {
	k.Require(policy.CheckCurrency(a.GetCurrency()) == nil, "currency", a.GetCurrency(),
		"a bank account needs its currency, such as EUR")
	if k.Level >= registry.LevelListedCodes {
		k.Accept(registry.CheckCurrency(a.GetCurrency()))
	}

	iban := a.GetIban()
	isAccountNumber := iban != "" && len(iban) <= 34 && core.IsMadeOf(iban, core.DecimalDigits+core.CapitalLetters+"-")
	k.Require(isAccountNumber, "iban", iban, "want up to 34 digits and capital letters")
	isChecked := k.Level >= registry.LevelListedCodes || registry.IsAssignedCountry(iban[:min(2, len(iban))])
	k.Require(!isChecked || !registry.IsMistypedIBAN(iban), "iban", iban, "the check digits are wrong; look for a typing mistake")

	bic := a.GetBic()
	isBIC := len(bic) <= 11 && core.IsMadeOf(bic, core.DecimalDigits+core.CapitalLetters)
	k.Require(isBIC, "bic", bic, "want up to 11 digits and capital letters")
}

func billingSettingsFromProto(c *fsmpb.BillingSettings) *registry.BillingSettings {
	s := &registry.BillingSettings{
		Seller:       core.PartyFromProto(c.GetSeller()),
		Tax:          core.TaxFromProto(c.GetTax()),
		TermsDays:    c.GetTermsDays(),
		NumberPrefix: c.GetNumberPrefix(),
		FirstNumber:  c.GetFirstNumber(),
		CloseOnDay:   c.GetCloseOnDay(),
		NoInvoices:   c.GetNoInvoices(),
		Footer:       c.GetFooter(),
		Logo:         c.GetLogo(),
		TimeZone:     c.GetTimeZone(),
		Language:     c.GetLanguage(),
	}
	for _, t := range c.GetTexts() {
		s.Texts = append(s.Texts, registry.InvoiceText{Key: t.GetKey(), Text: t.GetText()})
	}
	taxSettingsFromProto(s, c)
	for _, a := range c.GetBankAccounts() {
		s.BankAccounts = append(s.BankAccounts, registry.BankAccount{Currency: a.GetCurrency(), IBAN: a.GetIban(), BIC: a.GetBic()})
	}
	return s
}

// requireInvoicesForDirect refuses settings without invoices while a TLD bills direct customers.
func requireInvoicesForDirect(ctx *core.Context, next *registry.BillingSettings) error {
	for _, tld := range ctx.Tx().TLDs() {
		if next.NoInvoices && core.BillsCustomers(ctx.Read(), tld) {
			return core.Refuse(registry.CodeStatusProhibits, "no_invoices", "",
				"the direct customers of .%s get invoices; switch off direct.enabled there first", tld.Name)
		}
	}
	return nil
}
