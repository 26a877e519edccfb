package invoice_test

import (
	"slices"
	"strings"
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
)

// party is the seller or the buyer as far as Peppol's rules for countries concern it.
type party struct{ country, registration, address string }

// invoiceBetween closes a month with one fee, and returns the invoice and what the status said of Peppol before.
func invoiceBetween(t *testing.T, level uint32, seller, buyer party) (w *billingtest.World, remarks string) {
	const details = `"street": ["Quay 1"], "postal_code": "1000", "city": "Town", "country": %q, "registration_number": %q, "electronic_address": %q`
	w = billingtest.NewAt(t, level)
	w.Do("operator", "billing_settings", `"number_prefix": "INV-", "terms_days": 14, "tax": {"category": "O", "note": "No VAT"},
		"bank_accounts": [{"currency": "EUR", "iban": "NL91ABNA0417164300"}],
		"seller": {"name": "Registry", `+details+`}`, seller.country, seller.registration, seller.address)
	w.Do("operator", "registrar_create", `"id": "buyer", "roid": "B", "currency": "EUR", "tlds": ["example"]`)
	w.Do("operator", "registrar_update", `"id": "buyer", "billing": {"party": {"name": "Buyer", `+details+`}}`,
		buyer.country, buyer.registration, buyer.address)
	w.Do("operator", "billing_book", `"registrar": "buyer", "kind": "fee", "amount_minor": 15000, "text": "Accreditation"`)
	w.View(func(tx *store.ReadTx) {
		for _, remark := range invoice.ReadStatus(tx).Peppol {
			if !strings.HasPrefix(remark, "Invoices for") || strings.Contains(remark, "buyer") {
				remarks += remark
			}
		}
	})
	w.CloseMonth()
	return w, remarks
}

// The cases follow the fatal rules of Peppol BIS Billing 3.0 that their names give.
func TestInvoiceDeclaresOnlyTheRulesThatItKeeps(t *testing.T) {
	const address = "0088:7300010000001"
	belgian := party{"BE", "0123456749", address}
	dutch := party{"NL", "0106:12345678", address}
	for name, c := range map[string]struct {
		seller, buyer party
		lacks         string
	}{
		"no national rule":    {belgian, belgian, ""},
		"R020":                {party{"BE", "1", ""}, belgian, "the seller needs an electronic address"},
		"R010":                {belgian, party{"BE", "1", ""}, "they need an electronic address"},
		"NL-R-003":            {party{"NL", "12345678", address}, belgian, "the seller needs a registration number with its scheme, as in 0106:"},
		"NL-R-003, no KvK":    {party{"NL", "0208:0123456749", address}, belgian, "0106:"},
		"NL-R-005":            {dutch, party{"NL", "87654321", address}, "they need a registration number with its scheme"},
		"NL-R-005, OIN":       {dutch, party{"NL", "0190:00000001234567890000", address}, ""},
		"NL-R-005, no number": {dutch, party{"NL", "", address}, ""},
		"NL, abroad":          {dutch, belgian, ""},
		"only the buyer, NL":  {belgian, party{"NL", "87654321", address}, ""},
		"IS-R-002":            {party{"IS", "5501692829", address}, belgian, "0196:"},
		"IS-R-004":            {party{"IS", "0196:5501692829", address}, party{"IS", "", address}, "0196:"},
		"IS":                  {party{"IS", "0196:5501692829", address}, party{"IS", "0196:6501692829", address}, ""},
		"DK-R-014":            {party{"DK", "12345678", address}, belgian, "0184:"},
		"DK, abroad":          {party{"DK", "0184:DK12345678", address}, belgian, ""},
		"DK-R-005":            {party{"DK", "0184:DK12345678", address}, party{"DK", "0184:DK87654321", address}, "payment code"},
		"GR-R-001":            {party{"GR", "1", address}, belgian, "MARK"},
		"only the buyer, GR":  {belgian, party{"GR", "1", address}, ""},
		"DE, abroad":          {party{"DE", "HRB 1", address}, belgian, ""},
		"DE-R-006":            {party{"DE", "HRB 1", address}, party{"DE", "HRB 2", address}, "telephone"},
	} {
		w, remarks := invoiceBetween(t, registry.MaxFeatureLevel, c.seller, c.buyer)
		file := string(w.Documents()[0].UBL())
		isAlone := strings.Contains(file, "<cbc:CustomizationID>urn:cen.eu:en16931:2017<") && !strings.Contains(file, "peppol")
		if isAlone != (c.lacks != "") || isAlone != (remarks != "") || !strings.Contains(remarks, c.lacks) {
			t.Errorf("%s: EN 16931 alone is %t, and the status says %q, want %q", name, isAlone, remarks, c.lacks)
		}
	}
}

func TestRegistrationNumberHasItsScheme(t *testing.T) {
	for number, want := range map[string]string{
		"0106:12345678": `<cbc:CompanyID schemeID="0106">12345678<`,
		"2019:1234":     `<cbc:CompanyID>2019:1234<`, // no code of ISO 6523
		"HRB:1234":      `<cbc:CompanyID>HRB:1234<`,
	} {
		w, _ := invoiceBetween(t, registry.MaxFeatureLevel, party{"NL", number, ""}, party{"BE", "", ""})
		if file := string(w.Documents()[0].UBL()); !strings.Contains(file, want) {
			t.Errorf("%s is not in:\n%s", want, file)
		}
	}
}

func TestIssuedInvoiceKeepsWhatItDeclared(t *testing.T) {
	w, _ := invoiceBetween(t, registry.LevelDeclaredRules-1, party{"NL", "0106:12345678", ""}, party{"BE", "", ""})
	before := string(w.Documents()[0].UBL())
	w.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelDeclaredRules)
	after := string(w.Documents()[0].UBL())
	if after != before || !strings.Contains(after, "peppol") || !strings.Contains(after, ">0106:12345678<") {
		t.Errorf("the file was\n%s\nand is\n%s", before, after)
	}
}

// NL-R-004
func TestDutchBuyerNeedsAPostalCodeForPeppol(t *testing.T) {
	dutch := party{"NL", "0106:12345678", "0106:12345678"}
	w, _ := invoiceBetween(t, registry.MaxFeatureLevel, dutch, dutch)
	w.Do("operator", "registrar_update", `"id": "buyer", "billing": {"party": {"name": "Buyer", "street": ["Quay 1"], "city": "Town",
		"country": "NL", "electronic_address": "0106:12345678"}}`)
	w.Do("operator", "billing_book", `"registrar": "buyer", "kind": "fee", "amount_minor": 100, "text": "Training"`)
	w.CloseMonth()
	var rules []string
	for _, d := range w.Documents() {
		rules = append(rules, d.Invoice.Net+" "+d.Rules)
	}
	slices.Sort(rules)
	if want := []string{"1.00 en16931", "150.00 peppol"}; !slices.Equal(rules, want) {
		t.Errorf("the invoices declare %q, want %q", rules, want)
	}
}

// NL-R-007
func TestDutchSellerNeedsABankAccountForPeppol(t *testing.T) {
	dutch := party{"NL", "0106:12345678", "0106:12345678"}
	w, _ := invoiceBetween(t, registry.LevelSellerRules-1, dutch, dutch)
	w.Do("operator", "billing_settings", `"number_prefix": "INV-", "tax": {"category": "O"}, "seller": {"name": "Registry", "street": ["Quay 1"],
		"postal_code": "1000", "city": "Town", "country": "NL", "registration_number": "0106:12345678", "electronic_address": "0106:12345678"}`)
	const fee = `"registrar": "buyer", "kind": "fee", "amount_minor": 100, "text": "Training"`
	w.Do("operator", "billing_book", fee)
	w.CloseMonth()
	w.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelSellerRules)
	w.Do("operator", "billing_book", fee)
	w.CloseMonth()
	var rules []string
	for _, d := range w.Documents() {
		rules = append(rules, d.Rules)
	}
	if want := []string{"peppol", "peppol", "en16931"}; !slices.Equal(rules, want) {
		t.Errorf("the invoices declare %q, want %q", rules, want)
	}
	if status := w.Write(invoice.Request{What: invoice.WhatStatus}); !strings.Contains(status, "the seller needs a bank account") {
		t.Errorf("the status is %s", status)
	}
}
