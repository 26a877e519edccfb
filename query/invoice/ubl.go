package invoice

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"slices"
	"strconv"
	"strings"

	"cadastre/registry"
)

const (
	ublEN16931       = "urn:cen.eu:en16931:2017"
	ublPeppol        = ublEN16931 + "#compliant#urn:fdc:peppol.eu:2017:poacc:billing:3.0"
	ublPeppolProfile = "urn:fdc:peppol.eu:2017:poacc:billing:01:1.0"
	ublNamespace     = "urn:oasis:names:specification:ubl:schema:xsd:"
	// ublDecimals is the most that EN 16931 allows in an amount.
	ublDecimals = 2
)

// ublAmount leaves out a third decimal that is 0. After rounding, only unit prices can have a third
// decimal other than 0.
func ublAmount(amount string) string {
	if _, fraction, _ := strings.Cut(amount, "."); len(fraction) > ublDecimals {
		return strings.TrimSuffix(amount, "0")
	}
	return amount
}

// element is an XML element of a UBL document. An element that has no text, either itself or in a
// descendant, is left out, because UBL allows no empty elements.
type element struct {
	name, text string
	attributes []string // pairs of name and value
	children   []element
}

func basic(name, text string, attributes ...string) element {
	return element{name: "cbc:" + name, text: text, attributes: attributes}
}

func aggregate(name string, children ...element) element {
	return element{name: "cac:" + name, children: children}
}

func (e element) isSet() bool { return e.text != "" || slices.ContainsFunc(e.children, element.isSet) }

func (e element) write(b *bytes.Buffer, indent string) {
	if !e.isSet() {
		return
	}
	b.WriteString(indent + "<" + e.name)
	for pair := range slices.Chunk(e.attributes, 2) {
		b.WriteString(" " + pair[0] + `="`)
		_ = xml.EscapeText(b, []byte(pair[1])) // a buffer cannot fail
		b.WriteString(`"`)
	}
	b.WriteString(">")
	_ = xml.EscapeText(b, []byte(e.text))
	if e.text == "" {
		b.WriteString("\n")
		for _, child := range e.children {
			child.write(b, indent+"  ")
		}
		b.WriteString(indent)
	}
	b.WriteString("</" + e.name + ">\n")
}

// UBL returns the document as a UBL 2.1 file that conforms to EN 16931.
func (d *InvoiceDocument) UBL() []byte {
	rounded, rounding := d.rounded()
	return rounded.ubl(rounding)
}

func (d *InvoiceDocument) ubl(rounding ublRounding) []byte {
	i := &d.Invoice
	root := "Invoice"
	code := "380"
	quantity := "InvoicedQuantity"
	payable := i.Due
	if d.IsCreditNote() {
		root = "CreditNote"
		code = "381"
		quantity = "CreditedQuantity"
		payable = d.Printed(i.Total)
	}
	money := func(name, value string) element { return basic(name, ublAmount(value), "currencyID", i.Currency) }
	first, last := d.Period()
	home := cmp.Or(d.ConvertedTax, &ConvertedTax{})
	customization, profile := ublPeppol, ublPeppolProfile
	if d.Rules == RulesEN16931 {
		customization, profile = ublEN16931, ""
	}
	parts := []element{
		basic("CustomizationID", customization), basic("ProfileID", profile), basic("ID", i.Number), basic("IssueDate", i.IssuedOn), basic("DueDate", i.DueOn),
		basic(root+"TypeCode", code), basic("Note", strings.TrimSpace(rounding.note+" "+d.exchangeNote())), basic("DocumentCurrencyCode", i.Currency),
		basic("TaxCurrencyCode", home.Currency), basic("BuyerReference", d.Buyer.BuyerReference),
		aggregate("InvoicePeriod", basic("StartDate", first), basic("EndDate", last)),
		aggregate("BillingReference", aggregate("InvoiceDocumentReference", basic("ID", cmp.Or(i.Corrects, i.Undoes)))),
		aggregate("ContractDocumentReference", basic("ID", i.Request)),
		aggregate("AccountingSupplierParty", d.ublParty(&d.Seller, "")), aggregate("AccountingCustomerParty", d.ublParty(&d.Buyer.Party, i.Registrar)),
	}
	if len(d.BankAccounts) > 0 && !d.IsCreditNote() {
		a := d.BankAccounts[0]
		parts = append(parts, aggregate("PaymentMeans", basic("PaymentMeansCode", "30"), basic("PaymentID", d.PaymentReference), // 30 is a credit transfer
			aggregate("PayeeFinancialAccount", basic("ID", a.IBAN), aggregate("FinancialInstitutionBranch", basic("ID", a.BIC)))))
	}
	net := d.Printed(i.Net)
	taxes := aggregate("TaxTotal", money("TaxAmount", d.Printed(i.Tax)))
	for _, t := range d.Breakdown() {
		taxes.children = append(taxes.children, aggregate("TaxSubtotal",
			money("TaxableAmount", d.Printed(t.Net)), money("TaxAmount", d.Printed(t.Amount)), ublTax("TaxCategory", &t.Tax, t.Tax.Reason(d.Locale()))))
	}
	parts = append(parts,
		aggregate("PaymentTerms", basic("Note", d.Terms())), taxes,
		aggregate("TaxTotal", basic("TaxAmount", ublAmount(d.Printed(home.Amount)), "currencyID", home.Currency)),
		aggregate("LegalMonetaryTotal", money("LineExtensionAmount", net), money("TaxExclusiveAmount", net), money("TaxInclusiveAmount", d.Printed(i.Total)),
			money("PrepaidAmount", d.Prepaid), money("PayableRoundingAmount", rounding.amount), money("PayableAmount", cmp.Or(rounding.payable, payable))),
	)
	for n, line := range d.Lines {
		parts = append(parts, aggregate(root+"Line",
			basic("ID", strconv.Itoa(n+1)), basic(quantity, d.Printed(strconv.FormatInt(line.Quantity, 10)), "unitCode", "C62"), // C62 is a piece
			money("LineExtensionAmount", d.Printed(line.Sum)),
			aggregate("Item", basic("Name", line.Description), ublTax("ClassifiedTaxCategory", cmp.Or(line.Tax, &d.Buyer.Tax), "")),
			aggregate("Price", money("PriceAmount", line.UnitPrice))))
	}
	b := bytes.NewBufferString(xml.Header)
	element{name: root, children: parts, attributes: []string{
		"xmlns", ublNamespace + root + "-2", "xmlns:cac", ublNamespace + "CommonAggregateComponents-2", "xmlns:cbc", ublNamespace + "CommonBasicComponents-2",
	}}.write(b, "")
	return b.Bytes()
}

func (d *InvoiceDocument) isOutsideVAT() bool {
	return d.Buyer.Tax.Category == string(registry.TaxOutside)
}

// exchangeNote returns a note that states the exchange rate, for which EN 16931 has no field.
// ParseUBL reads the note.
func (d *InvoiceDocument) exchangeNote() string {
	if d.ConvertedTax == nil {
		return ""
	}
	return "Exchange rate for VAT: 1 " + d.Invoice.Currency + " = " + d.ConvertedTax.Rate + " " + d.ConvertedTax.Currency
}

func ublTax(name string, tax *BillingTax, note string) element {
	percent := cmp.Or(tax.Rate, "0")
	if tax.Category == string(registry.TaxOutside) {
		percent = "" // BR-O-05
	}
	return aggregate(name, basic("ID", tax.Category), basic("Percent", percent), basic("TaxExemptionReason", note), aggregate("TaxScheme", basic("ID", "VAT")))
}

// ublParty returns the Party element for the seller or the buyer. id is the buyer's registrar ID,
// and empty for the seller.
func (d *InvoiceDocument) ublParty(p *BillingParty, id string) element {
	street := append(slices.Clone(p.Street), "", "", "")
	scheme, address, _ := strings.Cut(p.ElectronicAddress, ":")
	country := p.Country
	if country == registry.Kosovo {
		country = "1A" // its code in the list of EN 16931 (BR-CL-14)
	}
	var taxNumber element
	registerScheme, registration := d.Registration(p)
	var ofRegister []string
	if registerScheme != "" {
		ofRegister = []string{"schemeID", registerScheme}
	}
	switch isVAT := (*registry.Party)(p).HasVATNumber(); {
	case p.TaxNumber == "", isVAT && d.isOutsideVAT(): // BR-O-02
	case isVAT:
		taxNumber = aggregate("PartyTaxScheme", basic("CompanyID", p.TaxNumber), aggregate("TaxScheme", basic("ID", "VAT")))
	case id == "":
		taxNumber = aggregate("PartyTaxScheme", basic("CompanyID", p.TaxNumber), aggregate("TaxScheme", basic("ID", "FC")))
	default: // a buyer has no field for other tax numbers
		registration = cmp.Or(registration, p.TaxNumber)
	}
	return aggregate("Party",
		basic("EndpointID", address, "schemeID", scheme), aggregate("PartyIdentification", basic("ID", id)),
		aggregate("PostalAddress", basic("StreetName", street[0]),
			basic("AdditionalStreetName", street[1]), basic("CityName", p.City), basic("PostalZone", p.PostalCode),
			basic("CountrySubentity", p.Region), aggregate("AddressLine", basic("Line", street[2])), aggregate("Country", basic("IdentificationCode", country))),
		taxNumber, aggregate("PartyLegalEntity", basic("RegistrationName", p.Name), basic("CompanyID", registration, ofRegister...)),
		aggregate("Contact", basic("ElectronicMail", p.Email)))
}
