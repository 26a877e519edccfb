package invoice_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// twoRates has fees of 100.00 and 50.00 at two rates in January, which are reversed in February.
func twoRates(t testing.TB) *billingtest.World {
	w := billingtest.New(t)
	w.SetTaxes("")
	w.Do("operator", "registrar_create", `"id": "acme", "roid": "R", "currency": "EUR", "public": {"country_code": "CZ"}`)
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": 10000, "text": "early"`)
	w.Now = w.Now.AddDate(0, 0, 10)
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": 5000, "text": "late"`)
	w.Now = registry.MonthOf(w.Now).End()
	for row := range 2 {
		w.Do("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "wrong"`, row+1)
	}
	return w
}

func closeTwoMonths(w *billingtest.World) {
	w.SetTaxes(billingtest.JanuaryRate)
	w.Now = registry.MonthOf(w.Now).End()
	w.Close(registry.MonthOf(w.Now).Add(-2))
	w.Close(registry.MonthOf(w.Now).Add(-1))
}

func TestClosingWaitsForTheExchangeRate(t *testing.T) {
	w := twoRates(t)
	w.Close(registry.MonthOf(w.Now).Add(-1))
	if got := w.Write(invoice.Request{What: invoice.WhatStatus}); !strings.Contains(got, "acme lacks the exchange rate of EUR for 2026-01") {
		t.Errorf("the status is %s", got)
	}
	w.SetTaxes(billingtest.JanuaryRate)
	w.Do("system", "tick", "")
	if got := w.Documents(); len(got) != 1 {
		t.Errorf("%d documents", len(got))
	}
}

func TestDocumentsStateEachRateAndTheTaxCurrency(t *testing.T) {
	w := twoRates(t)
	closeTwoMonths(w)
	documents := w.Documents()
	for n, d := range documents { // 26.00 at 24.335
		for _, want := range []string{
			"<cbc:TaxCurrencyCode>CZK<", `<cbc:TaxAmount currencyID="CZK">632.71<`, `<cbc:TaxAmount currencyID="EUR">21.00<`, `<cbc:TaxAmount currencyID="EUR">5.00<`,
			"<cbc:ID>INV-000001</cbc:ID>", fmt.Sprintf("TypeCode>%d<", 380+n),
		} {
			if !strings.Contains(string(d.UBL()), want) {
				t.Errorf("%s lacks %s:\n%s", d.Invoice.Number, want, d.UBL())
			}
		}
	}
	want := `month,registrar,currency,invoice,undoes,sold_in,tax_category,tax_rate,net,tax,tax_currency,exchange_rate,converted_tax
2026-02,acme,EUR,INV-000002,INV-000001,2026-01,S,21,-100.00,-21.00,CZK,24.335,-511.04
2026-02,acme,EUR,INV-000002,INV-000001,2026-01,S,10,-50.00,-5.00,CZK,24.335,-121.68
`
	if diff := cmp.Diff(want, w.Write(invoice.Request{What: "tax"})); diff != "" || len(documents) != 2 {
		t.Errorf("%d documents (-want +got):\n%s", len(documents), diff)
	}
}

func TestResumeWithSeveralRates(t *testing.T) {
	lost, files := twoRates(t), map[string][]byte{}
	closeTwoMonths(lost)
	for _, d := range lost.Documents() {
		files[d.Invoice.Number] = d.UBL()
	}
	w := twoRates(t)
	w.Now = lost.Now.AddDate(0, 0, -1)
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	w.Now = lost.Now
	command, err := invoice.Resume(registry.MaxFeatureLevel, 0, "INV-000002", files, nil)
	logtest.Check(t, err)
	command.Actor = w.Build("operator", "tick", "").GetActor()
	w.MustApply(command)
	w.Close(registry.MonthOf(w.Now).Add(-2))
	w.Close(registry.MonthOf(w.Now).Add(-1))
	w.Read(func(tx *store.ReadTx) error {
		if last, balance := tx.Books().LastInvoice, tx.Balance("acme").Minor(); last != 2 || balance != 0 {
			t.Errorf("there are %d documents, and the account has %d", last, balance)
		}
		return nil
	})
	if diff := cmp.Diff(lost.Write(invoice.Request{What: "tax"}), w.Write(invoice.Request{What: "tax"})); diff != "" {
		t.Errorf("(-lost +recovered):\n%s", diff)
	}
	w.CheckBooks()
}

func TestTaxChangeOnOneLine(t *testing.T) {
	for line, want := range map[string]invoice.BillingTaxChange{
		"2027-07-01 S 8.1":           {From: "2027-07-01", Category: "S", Rate: "8.1"},
		"2027-07-01 E Exempt by law": {From: "2027-07-01", Category: "E", Note: "Exempt by law"},
		"2027-07-01":                 {From: "2027-07-01"},
	} {
		if got := invoice.ParseTaxChange(" " + line); got != want || got.String() != line {
			t.Errorf("%q is read as %#v", line, got)
		}
	}
}
