package invoice_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// policyIn returns the command that gives the TLD "other" a currency and a price, with a third off two years.
func policyIn(w *billingtest.World, currency string, priceMinor int64) *fsmpb.Command {
	var p registry.TLDPolicy
	w.Read(func(tx *store.ReadTx) error {
		tld, _ := tx.TLD("example")
		p = tld.Policy
		return nil
	})
	p.Currency, p.PremiumNames, p.SacrificialDomain, p.NoSacrificialDomain = currency, nil, "", true
	p.CreatePriceMinor, p.RenewPriceMinor, p.TransferPriceMinor = priceMinor, priceMinor, priceMinor
	p.Promotions = []registry.Promotion{{
		Name: "Two", From: w.Now, Until: w.Now.AddDate(1, 0, 0), Operations: []registry.Operation{registry.OperationCreate}, Years: []uint32{2}, DiscountPercent: 33,
	}}
	return w.Build("operator", "tld_put", `"name": "other", "roid": "O", "policy": %s`, protojson.Format(core.PolicyToProto(&p)))
}

// sellIn has the registrar "buyer" register a name in a currency for so many years, and closes the month.
func sellIn(w *billingtest.World, currency string, priceMinor int64, years int) *invoice.InvoiceDocument {
	w.MustApply(policyIn(w, currency, priceMinor))
	w.Do("operator", "registrar_create", `"id": "buyer", "roid": "B", "currency": %q, "tlds": ["other"], "credit_limit_minor": 10000000`, currency)
	w.Do("operator", "registrar_update", `"id": "buyer", "billing": {"party": {"country": "NL"}}`)
	w.Do("buyer", "domain_create", `"name": "one.other", "roid": "D", "period_years": %d`, years)
	w.CloseMonth()
	return w.Documents()[0]
}

func wantRefused(w *billingtest.World, c *fsmpb.Command, words string) {
	w.T.Helper()
	results := w.Apply(c)
	if err := fsm.ResultError(results[0]); err == nil || !strings.Contains(err.Error(), words) {
		w.T.Errorf("%v: %v, want a refusal with %q", c, err, words)
	}
}

func TestInvoicesAreInTheUnitOfTheirCurrency(t *testing.T) {
	for _, test := range []struct {
		currency   string
		priceMinor int64
		years      int
		want       string
	}{
		{"JPY", 123400, 1, "1234 259 1493"}, // 21 percent are 259.14
		{"JPY", 123400, 2, "1653 347 2000"}, // 67 percent of 2468 are 1653.56
		{"EUR", 123400, 2, "1653.56 347.25 2000.81"},
		{"KWD", 325, 1, "3.250 0.683 3.933"},                            // 21 percent are 0.6825
		{"KWD", registry.FromThousandths(1255), 2, "1.681 0.353 2.034"}, // 67 percent of 2.510 are 1.6817
	} {
		w := billingtest.New(t)
		i := sellIn(w, test.currency, test.priceMinor, test.years).Invoice
		if got := i.Net + " " + i.Tax + " " + i.Due; got != test.want {
			t.Errorf("%+v: %s", test, got)
		}
		for _, what := range invoice.Exports() {
			if text := w.Write(invoice.Request{What: what}); (test.currency == "JPY" && strings.Contains(text, ".00")) || strings.Contains(text, "0000000000") {
				t.Errorf("the export %s has wrong decimals:\n%s", what, text)
			}
		}
	}
}

func TestUBLStatesItsRounding(t *testing.T) {
	ubl := string(sellIn(billingtest.New(t), "KWD", registry.FromThousandths(1251), 1).UBL())
	for _, want := range []string{
		"net 1.251 with tax 0.263; total 1.514; due 1.514.<", ">1.251</cbc:PriceAmount", ">1.25</cbc:LineExtensionAmount", ">0.26</cbc:TaxAmount",
		">1.51</cbc:TaxInclusiveAmount", ">0.01</cbc:PayableRoundingAmount", ">1.52</cbc:PayableAmount",
	} {
		if !strings.Contains(ubl, want) {
			t.Errorf("%s is not in:\n%s", want, ubl)
		}
	}
	if read, err := invoice.ParseUBL([]byte(strings.Replace(ubl, "net 1.251", "net 1.351", 1))); err == nil {
		t.Errorf("a note that contradicts the amounts is read as %v", read)
	}
}

func TestThirdDecimalNeedsItsCurrencyAndLevel(t *testing.T) {
	w, fine := billingtest.NewAt(t, registry.LevelCurrencyUnits-1), registry.FromThousandths(1255)
	levels, err := fsm.NewLevels()
	logtest.Check(t, err)
	if old, next := levels.Required(policyIn(w, "KWD", 125)), levels.Required(policyIn(w, "KWD", fine)); old >= next || next != registry.LevelCurrencyUnits {
		t.Errorf("1.250 needs level %d, and 1.255 level %d", old, next)
	}
	before := sellIn(w, "KWD", 325, 1)
	w.Do("operator", "feature_level_raise", `"level": %d`, registry.MaxFeatureLevel)
	for _, minor := range []int64{registry.FromThousandths(1), 0} { // a fils, and then the rest
		w.Do("operator", "billing_book", `"registrar": "buyer", "kind": "credit", "invoice": "INV-000001", "amount_minor": %d, "text": "x"`, minor)
	}
	d := w.Documents()
	if got := d[0].Invoice.Total + " " + d[1].Invoice.Total + " " + d[2].Invoice.Total; got != "3.93 -0.001 -3.929" || string(d[0].UBL()) != string(before.UBL()) {
		t.Errorf("the totals are %s, or the old invoice has changed", got)
	}
	wantRefused(w, w.Build("operator", "registrar_create", `"id": "second", "roid": "S", "currency": "EUR", "credit_limit_minor": %d`, fine), "two decimals")
}

func TestFractionsOfAYenAreRefused(t *testing.T) {
	w := billingtest.New(t)
	sellIn(w, "JPY", 123400, 1)
	wantRefused(w, policyIn(w, "JPY", 123450), "no decimals")
	for _, c := range [][2]string{
		{"billing_book", `"registrar": "buyer", "kind": "payment", "amount_minor": 40`},
		{"billing_book", `"registrar": "buyer", "kind": "fee", "amount_minor": 140, "text": "x"`},
		{"billing_book", `"registrar": "buyer", "kind": "credit", "invoice": "INV-000001", "amount_minor": 40, "text": "x"`},
		{"registrar_update", `"id": "buyer", "deposit_minor": 40`},
		{"registrar_update", `"id": "buyer", "credit_limit_minor": 40`},
		{"registrar_update", `"id": "buyer", "low_balance_minor": 40`},
		{"registrar_create", `"id": "second", "roid": "S", "currency": "JPY", "opening_deposit_minor": 40`},
		{"premium_load", `"tld": "other", "names": [{"label": "gold", "class": "A", "renew_price_minor": 40}]`},
		{"allocation_token_create", `"tld": "other", "price_minor": 40, "token_sha256": "` + strings.Repeat("A", 43) + `="`},
	} {
		wantRefused(w, w.Build("operator", c[0], "%s", c[1]), "no decimals")
	}
}

func TestOldFractionOfAYenCanBeSettled(t *testing.T) {
	w := billingtest.NewAt(t, registry.LevelCurrencyUnits-1)
	before := sellIn(w, "JPY", 123450, 1) // with 259.25 of tax
	lines := w.Write(invoice.Request{What: "balances"})
	w.Do("operator", "feature_level_raise", `"level": %d`, registry.MaxFeatureLevel)
	if after := w.Documents()[0]; string(after.UBL()) != string(before.UBL()) || after.Invoice.Due != "1493.75" || after.Prepaid != "0.00" {
		t.Errorf("the invoice became %+v", after)
	}
	if got := w.Write(invoice.Request{What: "balances"}); got != lines || !strings.Contains(got, ",0.00,") {
		t.Errorf("the export became:\n%s", got)
	}
	w.MustApply(policyIn(w, "JPY", 123450))
	w.Do("operator", "billing_book", `"registrar": "buyer", "kind": "payment", "amount_minor": 149300`)
	wantRefused(w, w.Build("operator", "billing_book", `"registrar": "buyer", "kind": "payment", "amount_minor": 70`), "no decimals")
	paid := w.Do("operator", "billing_book", `"registrar": "buyer", "kind": "payment", "amount_minor": 75`)
	w.Read(func(tx *store.ReadTx) error {
		if open := invoice.Open(tx, "buyer"); len(open) > 0 || paid.GetAccount().GetBalanceMinor() != 0 {
			t.Errorf("open are %v, with %v", open, paid.GetAccount())
		}
		return nil
	})
}

func TestMistypedCurrencyIsRefused(t *testing.T) {
	w := billingtest.January(t)
	wantRefused(w, policyIn(w, "EUO", 100), "ISO 4217")
	wantRefused(w, w.Build("operator", "registrar_create", `"id": "second", "roid": "S", "currency": "EUO"`), "ISO 4217")
	wantRefused(w, w.Build("operator", "registrar_update", `"id": "a-prepaid", "add_currencies": ["EUO"]`), "ISO 4217")
	wantRefused(w, w.Build("operator", "billing_settings", `"no_invoices": true, "bank_accounts": [{"currency": "EUO", "iban": "1"}]`), "ISO 4217")
}

func details(w *billingtest.World, party invoice.BillingParty, category string) *fsmpb.Command {
	c, err := (&invoice.BillingDetails{Party: party, Tax: invoice.BillingTax{Category: category}}).Command("b-reverse")
	logtest.Check(w.T, err)
	c.Actor = w.Build("operator", "tick", "").GetActor()
	return c
}

func TestTypedDetailsReachTheInvoice(t *testing.T) {
	w := billingtest.January(t)
	w.MustApply(details(w, invoice.BillingParty{
		Country: "xk", TaxNumber: "de 123.456.789", RegistrationNumber: "HRB 4711", Email: "Books <books@Bücher.example>", ElectronicAddress: "9930: DE123456789",
	}, "AE"))
	w.CloseMonth()
	ubl := string(w.Documents()[1].UBL())
	for _, want := range []string{
		"<cbc:CompanyID>DE123456789<", "<cbc:CompanyID>HRB 4711<", "<cbc:IdentificationCode>1A<", ">books@xn--bcher-kva.example<", `schemeID="9930">DE123456789<`,
	} {
		if !strings.Contains(ubl, want) {
			t.Errorf("%s is not in:\n%s", want, ubl)
		}
	}
}

func TestDetailsThatNoInvoiceCouldStateAreRefused(t *testing.T) {
	w := billingtest.January(t)
	for words, party := range map[string]invoice.BillingParty{
		"ISO 3166-1":     {Country: "UK"},
		"EAS":            {ElectronicAddress: "0001:1"},
		"one address":    {Email: "books@localhost"},
		"has this form":  {TaxNumber: "DE12345678"},
		"reverse charge": {Country: "DE", TaxNumber: "123456789"},
		"no room":        {Country: "US", TaxNumber: "12-3456789", RegistrationNumber: "1"},
	} {
		wantRefused(w, details(w, party, "AE"), words)
	}
}

func TestClosingWaitsForOldDetailsThatWouldBeLost(t *testing.T) {
	for _, party := range []string{`"tax_number": "de123456789", "registration_number": "1"`, `"electronic_address": "0001:1"`} {
		w := billingtest.NewAt(t, registry.LevelListedCodes-1)
		w.Do("operator", "registrar_create", `"id": "b-reverse", "roid": "B", "currency": "EUR"`)
		w.Do("operator", "registrar_update", `"id": "b-reverse", "billing": {"party": {"country": "DE", %s}}`, party)
		w.Do("operator", "billing_book", `"registrar": "b-reverse", "kind": "fee", "amount_minor": 100, "text": "x"`)
		w.Do("operator", "feature_level_raise", `"level": %d`, registry.MaxFeatureLevel)
		w.CloseMonth()
		early := len(w.Documents())
		w.MustApply(details(w, invoice.BillingParty{Country: "DE", TaxNumber: "de123456789", RegistrationNumber: "1"}, ""))
		for more := true; more; {
			more = w.Do("system", "tick", "").GetMoreDue()
		}
		if late := len(w.Documents()); early != 0 || late != 1 {
			t.Errorf("%s: %d invoices before the correction, and %d after it", party, early, late)
		}
	}
}
