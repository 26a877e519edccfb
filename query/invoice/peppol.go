package invoice

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// A UBL file names the rules that it keeps. An access point refuses a file that names Peppol and breaks one of its
// fatal rules, some of which hold only for the sellers of one country.

// The rules that a document declares.
const (
	RulesEN16931 = "en16931"
	RulesPeppol  = "peppol"
)

// lastRegisterScheme ends the list of ISO 6523 that EN 16931 allows for a registration number (BR-CL-11).
const lastRegisterScheme = "0248"

// maxPeppolRegistrars bounds the registrars that the status names.
const maxPeppolRegistrars = 20

// splitScheme takes apart a registration number such as 0106:12345678. The scheme is "" if the text has none.
func splitScheme(text string) (scheme, number string) {
	scheme, number, _ = strings.Cut(text, ":")
	number = strings.TrimSpace(number)
	isCode := len(scheme) == len(lastRegisterScheme) && core.IsMadeOf(scheme, core.DecimalDigits)
	isUnassigned := slices.Contains([]string{"0000", "0001", "0092", "0103", "0181", "0182"}, scheme)
	if !isCode || isUnassigned || scheme > lastRegisterScheme || number == "" {
		return "", text
	}
	return scheme, number
}

// Registration returns the registration number of one of the document's parties, and its scheme if it has one.
// A document from before registry.LevelDeclaredRules knows no schemes.
func (d *InvoiceDocument) Registration(p *BillingParty) (scheme, number string) {
	if d.Rules == "" && d.Bill == nil {
		return "", p.RegistrationNumber
	}
	return splitScheme(p.RegistrationNumber)
}

// rulesOf returns the rules that a document declares. hasSellerRules is that of the store.Invoice.
func rulesOf(d *InvoiceDocument, hasSellerRules bool) string {
	missing := append(sellerLacks(&d.Seller), buyerLacks(&d.Seller, &d.Buyer.Party)...)
	if hasSellerRules {
		missing = append(missing, nationalSellerLacks(&d.Seller, len(d.BankAccounts) > 0)...)
	}
	if len(missing) > 0 {
		return RulesEN16931
	}
	return RulesPeppol
}

// registerSchemes returns the schemes that Peppol allows for the registration numbers of a country, or nil if
// the country has no such rule. The rules are NL-R-003, NL-R-005, IS-R-002, IS-R-004 and DK-R-014.
func registerSchemes(country string) []string {
	return map[string][]string{"NL": {"0106", "0190"}, "IS": {"0196"}, "DK": {"0184"}}[country]
}

// partyLacks returns what Peppol misses of a party. schemes are those that its registration number needs, if any.
func partyLacks(p *BillingParty, schemes []string) (missing []string) {
	if p.ElectronicAddress == "" {
		missing = append(missing, "an electronic address")
	}
	scheme, _ := splitScheme(p.RegistrationNumber)
	if schemes != nil && !slices.Contains(schemes, scheme) {
		missing = append(missing, "a registration number with its scheme, as in "+schemes[0]+":NUMBER")
	}
	return missing
}

// addressLacks returns what Peppol misses of an address in the seller's country. The rules are NL-R-002, NL-R-004,
// IS-R-003 and IS-R-005.
func addressLacks(p *BillingParty) []string {
	isWhole := len(p.Street) > 0 && p.PostalCode != "" && (p.City != "" || p.Country == "IS")
	if isWhole || (p.Country != "NL" && p.Country != "IS") {
		return nil
	}
	return []string{"an address with street, postal code and city"}
}

// sellerLacks returns what Peppol misses of the seller, whoever the buyer is.
func sellerLacks(seller *BillingParty) []string {
	return append(partyLacks(seller, registerSchemes(seller.Country)), addressLacks(seller)...)
}

// nationalSellerLacks returns what Peppol misses of a Greek or a Dutch seller beyond sellerLacks.
func nationalSellerLacks(seller *BillingParty, hasBankAccount bool) []string {
	switch {
	case seller.Country == "GR" || strings.HasPrefix(seller.TaxNumber, "EL"): // GR-R-001 and GR-R-004
		return []string{"Greek invoice numbers with their MARK, which Cadastre does not write"}
	case seller.Country == "NL" && !hasBankAccount: // NL-R-007
		return []string{"a bank account in the invoice's currency"}
	default:
		return nil
	}
}

// buyerLacks returns what Peppol misses of a buyer, or of a sale within one country.
func buyerLacks(seller, buyer *BillingParty) []string {
	if buyer.Country != seller.Country {
		return partyLacks(buyer, nil)
	}
	hasOtherTaxNumber := buyer.TaxNumber != "" && !(*registry.Party)(buyer).HasVATNumber()
	switch {
	case buyer.Country == "DK": // DK-R-005 and DK-R-013
		return []string{"a Danish payment code and a scheme for the buyer's id, which Cadastre does not write"}
	case buyer.Country == "DE": // DE-R-005 and DE-R-006
		return []string{"the name and telephone of the seller's contact, which Cadastre does not write"}
	case buyer.Country == "NL" && buyer.RegistrationNumber == "" && !hasOtherTaxNumber: // the file then has no such number
		return append(partyLacks(buyer, nil), addressLacks(buyer)...)
	default:
		return append(partyLacks(buyer, registerSchemes(buyer.Country)), addressLacks(buyer)...)
	}
}

// peppolRemarks says which of the next invoices to registrars will not declare Peppol, and what they lack.
func peppolRemarks(tx *store.ReadTx, settings *registry.BillingSettings) (remarks []string) {
	if tx.FeatureLevel() < registry.LevelDeclaredRules {
		return nil
	}
	const alone = "declare EN 16931 alone. For Peppol"
	seller := partyOf(&settings.Seller)
	missing := sellerLacks(&seller)
	if tx.FeatureLevel() >= registry.LevelSellerRules {
		lacksAccount := func(tld *registry.TLD) bool { return len(billing.AccountsIn(tx, tld.Policy.Currency)) == 0 }
		missing = append(missing, nationalSellerLacks(&seller, !slices.ContainsFunc(tx.TLDs(), lacksAccount))...)
	}
	if len(missing) > 0 {
		remarks = append(remarks, fmt.Sprintf("Invoices %s, the seller needs %s (see: cadastre billing settings).", alone, strings.Join(missing, " and ")))
	}
	if seller.ElectronicAddress == "" { // such a registry does not use Peppol, and need not hear of each registrar
		return remarks
	}
	var lacks []string
	registrars := map[string][]string{} // by what they lack
	for _, r := range tx.Registrars() {
		details, _ := settings.DetailsOf(r) // the status has what any invoice would lack
		missing := strings.Join(buyerLacks(&seller, new(partyOf(&details.Party))), " and ")
		if missing == "" || r.House {
			continue
		}
		if registrars[missing] == nil {
			lacks = append(lacks, missing)
		}
		registrars[missing] = append(registrars[missing], string(r.ID))
	}
	for _, missing := range lacks {
		ids := registrars[missing]
		named := strings.Join(ids[:min(len(ids), maxPeppolRegistrars)], ", ")
		if more := len(ids) - maxPeppolRegistrars; more > 0 {
			named += fmt.Sprintf(" and %d more", more)
		}
		remarks = append(remarks, fmt.Sprintf("Invoices for %s %s, they need %s (see: cadastre billing details).", named, alone, missing))
	}
	return remarks
}
