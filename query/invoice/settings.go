package invoice

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"image"
	_ "image/jpeg" // the formats of a logo
	_ "image/png"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/store"
)

// maxLogoPixels bounds the memory that drawing a logo takes.
const maxLogoPixels = 2000 * 2000

// BillingParty is a registry.Party as people write and read it.
type BillingParty struct {
	Name               string   `json:"name,omitempty" toml:"name"`
	Street             []string `json:"street,omitempty" toml:"street"`
	PostalCode         string   `json:"postal_code,omitempty" toml:"postal_code"`
	City               string   `json:"city,omitempty" toml:"city"`
	Region             string   `json:"region,omitempty" toml:"region"`
	Country            string   `json:"country,omitempty" toml:"country" doc:"Two capital letters of ISO 3166-1, or XK."`
	TaxNumber          string   `json:"tax_number,omitempty" toml:"tax_number" doc:"A VAT number begins with its country's code."`
	RegistrationNumber string   `json:"registration_number,omitempty" toml:"registration_number" doc:"It may begin with its scheme, as in 0106:12345678."`
	Email              string   `json:"email,omitempty" toml:"email"`
	ElectronicAddress  string   `json:"electronic_address,omitempty" toml:"electronic_address" example:"0208:0123456749"`
}

// BillingTax is a registry.Tax as people write and read it.
type BillingTax struct {
	Category string `json:"category,omitempty" toml:"category" doc:"S, Z, E, AE or O."`
	Rate     string `json:"rate,omitempty" toml:"rate" doc:"Percent, for category S." example:"21"`
	Note     string `json:"note,omitempty" toml:"note" doc:"Why no tax is charged."`
}

// BillingBankAccount is a registry.BankAccount as people write and read it.
type BillingBankAccount struct {
	Currency string `json:"currency" toml:"currency"`
	IBAN     string `json:"iban" toml:"iban"`
	BIC      string `json:"bic,omitempty" toml:"bic"`
}

// BillingDetails are registry.BillingDetails as people write and read them.
type BillingDetails struct {
	Party          BillingParty       `json:"party,omitempty"`
	Tax            BillingTax         `json:"tax,omitempty"`
	TermsDays      uint32             `json:"terms_days,omitempty"`
	BuyerReference string             `json:"buyer_reference,omitempty"`
	TaxChanges     []BillingTaxChange `json:"tax_changes,omitempty" doc:"Each takes the place of tax from its day on. Left out, they stay as they are."`
}

// RegistrarBilling is what was set for a registrar, and what its invoices say as a result.
type RegistrarBilling struct {
	Own              BillingDetails `json:"own"`
	Effective        BillingDetails `json:"effective"`
	Missing          string         `json:"missing" doc:"What an invoice would lack. Empty if nothing."`
	PaymentReference string         `json:"payment_reference"`
}

// BillingSettings are the registry.BillingSettings as people write and read them.
type BillingSettings struct {
	TermsDays    uint32               `json:"terms_days,omitempty" toml:"terms_days"`
	NumberPrefix string               `json:"number_prefix,omitempty" toml:"number_prefix"`
	FirstNumber  uint64               `json:"first_number,omitempty" toml:"first_number"`
	CloseOnDay   uint32               `json:"close_on_day,omitempty" toml:"close_on_day"`
	TimeZone     string               `json:"time_zone,omitempty" toml:"time_zone" example:"Europe/Amsterdam" doc:"Where days and months end. The default is UTC."`
	NoInvoices   bool                 `json:"no_invoices,omitempty" toml:"no_invoices"`
	Footer       []string             `json:"footer,omitempty" toml:"footer"`
	Seller       BillingParty         `json:"seller,omitempty" toml:"seller"`
	Tax          BillingTax           `json:"tax,omitempty" toml:"tax"`
	BankAccounts []BillingBankAccount `json:"bank_accounts,omitempty" toml:"bank_account"`
	Logo         Base64               `json:"logo,omitempty" toml:"-" max:"175000" doc:"A PNG or JPEG file of up to 128 KiB, in base64."`

	TaxChanges    []BillingTaxChange    `json:"tax_changes,omitempty" toml:"tax_change,omitempty" doc:"Each takes the place of tax from its day on."`
	CountTaxFrom  string                `json:"count_tax_from,omitempty" toml:"count_tax_from,omitempty" doc:"The month from which credit checks count tax."`
	TaxCurrency   string                `json:"tax_currency,omitempty" toml:"tax_currency,omitempty" doc:"Invoices state their tax in it too."`
	ExchangeRates []BillingExchangeRate `json:"exchange_rates,omitempty" toml:"exchange_rate,omitempty"`

	Language string        `json:"language,omitempty" toml:"language,omitempty" example:"de" doc:"That of invoices from now on. The default is English."`
	Texts    []BillingText `json:"texts,omitempty" toml:"texts,omitempty,inline,multiline" doc:"They take the place of the language's built-in texts."`
}

// Base64 is the content of a file, which is written as base64 text in JSON.
type Base64 []byte

// MarshalText encodes b in base64.
func (b Base64) MarshalText() ([]byte, error) { return base64.StdEncoding.AppendEncode(nil, b), nil }

// UnmarshalText decodes base64 text into b.
func (b *Base64) UnmarshalText(text []byte) (err error) {
	if *b, err = base64.StdEncoding.AppendDecode(nil, text); err != nil {
		return refuse(registry.CodeParameterSyntax, "file", "", "want a file in base64")
	}
	return nil
}

func partyOf(p *registry.Party) BillingParty { return BillingParty(*p) }

func taxOf(t registry.Tax) BillingTax {
	out := BillingTax{Category: string(t.Category), Note: t.Note}
	if t.Rate != 0 {
		out.Rate = strings.TrimSuffix(strings.TrimRight(registry.FormatPercent(int64(t.Rate)), "0"), ".")
	}
	return out
}

func detailsOf(d *registry.BillingDetails) BillingDetails {
	return BillingDetails{
		Party: partyOf(&d.Party), Tax: taxOf(d.Tax), TermsDays: d.TermsDays, BuyerReference: d.BuyerReference, TaxChanges: taxChangesOf(d.TaxChanges),
	}
}

// ReadSettings returns a revision of the settings; 0 stands for the one in force.
func ReadSettings(tx *store.ReadTx, revision uint64) (*BillingSettings, error) {
	s, found := tx.BillingSettings(revision)
	if !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "settings", "", "the registry's details are not set yet: cadastre billing settings -f FILE")
	}
	out := &BillingSettings{
		TermsDays: s.TermsDays, NumberPrefix: s.NumberPrefix, FirstNumber: s.FirstNumber, CloseOnDay: s.CloseOnDay, NoInvoices: s.NoInvoices,
		Footer: s.Footer, Seller: partyOf(&s.Seller), Tax: taxOf(s.Tax), Logo: s.Logo, TimeZone: s.TimeZone,
		Language: s.Language, Texts: textsOf(s.Texts),
	}
	out.TaxChanges = taxChangesOf(s.TaxChanges)
	out.TaxCurrency = s.TaxCurrency
	if s.CountTaxFrom != 0 {
		out.CountTaxFrom = s.CountTaxFrom.String()
	}
	for _, e := range s.ExchangeRates {
		out.ExchangeRates = append(out.ExchangeRates, BillingExchangeRate{Month: e.Month.String(), Currency: e.Currency, Rate: e.Rate})
	}
	for _, a := range s.BankAccounts {
		out.BankAccounts = append(out.BankAccounts, BillingBankAccount(a))
	}
	return out, nil
}

func findRegistrar(tx *store.ReadTx, id registry.RegistrarID) (*registry.Registrar, error) {
	r, found := tx.Registrar(id)
	if !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "registrar", string(id), "there is no such registrar")
	}
	return r, nil
}

// ReadDetails returns the billing details of a registrar.
func ReadDetails(tx *store.ReadTx, id registry.RegistrarID) (*RegistrarBilling, error) {
	r, err := findRegistrar(tx, id)
	if err != nil {
		return nil, err
	}
	settings, found := tx.BillingSettings(0)
	settings = cmp.Or(settings, &registry.BillingSettings{})
	effective, _ := settings.DetailsOf(r)
	effective.Tax = settings.TaxOn(r, tx.Calendar().Day(tx.Now()))
	effective.TaxChanges = nil
	missing := lacksInOpenMonths(tx, settings)(r)
	if !found {
		missing = "the registry's own details"
	}
	return &RegistrarBilling{
		Own: detailsOf(cmp.Or(r.Billing, &registry.BillingDetails{})), Effective: detailsOf(&effective),
		Missing: missing, PaymentReference: registry.PaymentReference(id),
	}, nil
}

// message returns the party as a protobuf message, with its fields in canonical form. A value that
// has no canonical form stays as it is, and is refused later.
func (p *BillingParty) message() *fsmpb.BillingParty {
	email, err := registry.ParseTypedMailAddress(p.Email)
	if err != nil {
		email = p.Email
	}
	address := strings.TrimSpace(p.ElectronicAddress)
	if scheme, id, found := strings.Cut(address, ":"); found {
		address = code(scheme) + ":" + strings.TrimSpace(id)
	}
	return &fsmpb.BillingParty{
		Name: p.Name, Street: p.Street, PostalCode: p.PostalCode, City: p.City, Region: p.Region, Country: code(p.Country),
		TaxNumber: registry.CanonicalTaxNumber(p.TaxNumber), RegistrationNumber: p.RegistrationNumber, Email: email, ElectronicAddress: address,
	}
}

// code converts a typed code, such as a country or an IBAN, to capitals and removes its blanks.
func code(typed string) string { return strings.ToUpper(strings.Join(strings.Fields(typed), "")) }

func (t *BillingTax) message() (*fsmpb.BillingTax, error) {
	rate, err := registry.ParsePercent(cmp.Or(t.Rate, "0"))
	if err != nil || rate < 0 || rate > registry.WholeTaxRate {
		return nil, refuse(registry.CodeParameterSyntax, "tax_rate", t.Rate, "a rate is a percentage with at most two decimals, such as 21 or 8.1")
	}
	return &fsmpb.BillingTax{Category: t.Category, Rate: uint32(rate), Note: t.Note}, nil
}

// Command returns the command that replaces all billing details of a registrar with d. The
// registrar's changes of tax are kept if d.TaxChanges is nil.
func (d *BillingDetails) Command(registrar string) (*fsmpb.Command, error) {
	tax, err := d.Tax.message()
	changes, wrongChange := taxChangeMessages(d.TaxChanges)
	err = cmp.Or(err, wrongChange)
	details := &fsmpb.BillingDetails{Party: d.Party.message(), Tax: tax, TermsDays: d.TermsDays, BuyerReference: d.BuyerReference, TaxChanges: changes}
	details.RemovesTaxChanges = d.TaxChanges != nil && len(changes) == 0
	return &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: registrar, Billing: details}}}, err
}

// Replace prepares s to replace the old settings entirely. It sets TaxChanges to an empty list,
// which confirms that whatever s lacks is to be removed. It does so only where the confirmation is
// needed, because a cluster below LevelKeptTaxSettings refuses it. If the language changes and
// the texts do not, Replace also drops the texts.
func (s *BillingSettings) Replace(old *BillingSettings) {
	if s.Language != old.Language && slices.Equal(s.Texts, old.Texts) {
		s.Texts = nil
	}
	if s.TaxChanges == nil && (len(old.TaxChanges) > 0 || old.TimeZone+old.CountTaxFrom+old.TaxCurrency+old.Language != "") {
		s.TaxChanges = []BillingTaxChange{}
	}
}

// Command returns the command that stores these settings.
func (s *BillingSettings) Command() (*fsmpb.Command, error) {
	if _, err := DecodeLogo(s.Logo); err != nil {
		return nil, err
	}
	if err := texts.CheckInvoiceTexts(s.Language, storedTexts(s.Texts)); err != nil {
		return nil, refuse(registry.CodeParameterPolicy, "language", s.Language, err.Error())
	}
	offsets, err := offsetsOf(s.TimeZone)
	if err != nil {
		return nil, err
	}
	tax, err := s.Tax.message()
	c := &fsmpb.BillingSettings{
		Seller: s.Seller.message(), Tax: tax, TermsDays: s.TermsDays, NumberPrefix: s.NumberPrefix, FirstNumber: s.FirstNumber,
		CloseOnDay: s.CloseOnDay, NoInvoices: s.NoInvoices, Footer: s.Footer, Logo: s.Logo, Language: s.Language,
	}
	for _, t := range s.Texts {
		c.Texts = append(c.Texts, &fsmpb.BillingText{Key: t.Key, Text: t.Text})
	}
	if len(offsets) > 0 {
		c.TimeZone = s.TimeZone
		c.Offsets = offsets
	}
	changes, wrongChange := taxChangeMessages(s.TaxChanges)
	err = cmp.Or(err, wrongChange)
	c.TaxChanges = changes
	c.CountTaxFrom = s.CountTaxFrom
	c.TaxCurrency = s.TaxCurrency
	c.RemovesOmitted = s.TaxChanges != nil && len(changes) == 0
	for _, e := range s.ExchangeRates {
		c.ExchangeRates = append(c.ExchangeRates, &fsmpb.BillingExchangeRate{Month: e.Month, Currency: e.Currency, Rate: e.Rate})
	}
	for _, a := range s.BankAccounts {
		c.BankAccounts = append(c.BankAccounts, &fsmpb.BillingBankAccount{Currency: code(a.Currency), Iban: code(a.IBAN), Bic: code(a.BIC)})
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingSettings{BillingSettings: c}}, err
}

// DecodeLogo decodes a PNG or JPEG file. It returns nil for an empty file.
func DecodeLogo(file []byte) (picture image.Image, err error) {
	if len(file) == 0 {
		return nil, nil
	}
	size, _, err := image.DecodeConfig(bytes.NewReader(file))
	if err == nil && size.Width > 0 && size.Height > 0 && size.Width <= maxLogoPixels/size.Height {
		picture, _, err = image.Decode(bytes.NewReader(file))
	}
	if err != nil || picture == nil {
		return nil, refuse(registry.CodeParameterSyntax, "logo", "", "want a whole PNG or JPEG file of at most 2000 by 2000 pixels")
	}
	return picture, nil
}

// Text is a field that is one line of text, as flags and forms show it.
type Text struct {
	Name, Label, Help string
	Value             *string
}

// Texts returns the fields of a party, except for its street.
func (p *BillingParty) Texts() []Text {
	return []Text{
		{"name", "Name", "legal name", &p.Name},
		{"postal-code", "Postal code", "postal code", &p.PostalCode},
		{"city", "City", "city", &p.City},
		{"region", "Region", "state or province", &p.Region},
		{"country", "Country", "two capital letters, such as NL", &p.Country},
		{"tax-number", "Tax number", "VAT number with its country prefix, or another tax number", &p.TaxNumber},
		{"registration-number", "Registration number", "number in the register of companies, with its scheme if any: 0106:12345678", &p.RegistrationNumber},
		{"email", "E-mail", "e-mail address for invoices", &p.Email},
		{"electronic-address", "Electronic address", "address in a network for e-invoices, such as 0208:0123456749", &p.ElectronicAddress},
	}
}

// Texts returns the fields of a tax.
func (t *BillingTax) Texts() []Text {
	return []Text{
		{"tax-category", "Tax category", "S standard rate, Z zero rate, E exempt, AE reverse charge, O outside VAT", &t.Category},
		{"tax-rate", "Tax rate", "percent, for category S", &t.Rate},
		{"tax-note", "Tax note", "why no tax is charged, for the categories E, AE and O", &t.Note},
	}
}

// Texts returns the fields of the details, except for the street and the terms.
func (d *BillingDetails) Texts() []Text {
	return slices.Concat(d.Party.Texts(), d.Tax.Texts(),
		[]Text{{"buyer-reference", "Buyer's reference", "what the registrar wants quoted, such as an order number", &d.BuyerReference}})
}
