package invoice_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	books "cadastre/query/check"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// checkBooks runs what `cadastre check` does. It also works in a cleanup.
func (w *world) checkBooks() {
	w.t.Helper()
	w.view(func(tx *store.ReadTx) error {
		return books.Run(context.WithoutCancel(w.t.Context()), tx, books.Options{}, func(p books.Problem) {
			if p.Kind == books.WrongLedger {
				w.t.Error(p.String())
			}
		})
	})
}

// setTaxes gives the registry a lower rate from 20 January on, and has it pay its tax in crowns.
func (w *world) setTaxes(rates string) {
	w.must("operator", "billing_settings", `"seller": {"name": "Registry", "country": "CZ", "tax_number": "CZ12345678", "registration_number": "12345678"},
		"tax": {"category": "S", "rate": 2100}, "tax_changes": [{"from": "2026-01-20", "tax": {"category": "S", "rate": 1000}}], "number_prefix": "INV-",
		"tax_currency": "CZK", "exchange_rates": [%s]`, rates)
}

const januaryRate = `{"month": "2026-01", "currency": "EUR", "rate": "24.335"}`

// twoRates has fees of 100.00 and 50.00 at two rates in January, which are reversed in February.
func twoRates(t testing.TB) *world {
	w := newWorld(t)
	w.setTaxes("")
	w.must("operator", "registrar_create", `"id": "acme", "roid": "R", "currency": "EUR", "public": {"country_code": "CZ"}`)
	w.must("operator", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": 10000, "text": "early"`)
	w.now = w.now.AddDate(0, 0, 10)
	w.must("operator", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": 5000, "text": "late"`)
	w.now = registry.MonthOf(w.now).End()
	for row := range 2 {
		w.must("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "wrong"`, row+1)
	}
	return w
}

func (w *world) closeTwoMonths() {
	w.setTaxes(januaryRate)
	w.now = registry.MonthOf(w.now).End()
	w.close(registry.MonthOf(w.now).Add(-2))
	w.close(registry.MonthOf(w.now).Add(-1))
}

func TestClosingWaitsForTheExchangeRate(t *testing.T) {
	w := twoRates(t)
	w.close(registry.MonthOf(w.now).Add(-1))
	if got := w.write(invoice.Request{What: invoice.WhatStatus}); !strings.Contains(got, "acme lacks the exchange rate of EUR for 2026-01") {
		t.Errorf("the status is %s", got)
	}
	w.setTaxes(januaryRate)
	w.must("system", "tick", "")
	if got := w.documents(); len(got) != 1 {
		t.Errorf("%d documents", len(got))
	}
}

func TestDocumentsStateEachRateAndTheTaxCurrency(t *testing.T) {
	w := twoRates(t)
	w.closeTwoMonths()
	documents := w.documents()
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
	if diff := cmp.Diff(want, w.write(invoice.Request{What: "tax"})); diff != "" || len(documents) != 2 {
		t.Errorf("%d documents (-want +got):\n%s", len(documents), diff)
	}
}

func TestResumeWithSeveralRates(t *testing.T) {
	lost, files := twoRates(t), map[string][]byte{}
	lost.closeTwoMonths()
	for _, d := range lost.documents() {
		files[d.Invoice.Number] = d.UBL()
	}
	w := twoRates(t)
	w.now = lost.now.AddDate(0, 0, -1)
	w.must("offline", "numbers_raise", `"floor": 1000`)
	w.now = lost.now
	command, err := invoice.Resume(0, "INV-000002", files, nil)
	check(t, err)
	command.Actor = w.command("operator", "tick", "").GetActor()
	w.apply(command)
	w.close(registry.MonthOf(w.now).Add(-2))
	w.close(registry.MonthOf(w.now).Add(-1))
	w.view(func(tx *store.ReadTx) error {
		if last, balance := tx.Books().LastInvoice, tx.Balance("acme").Minor(); last != 2 || balance != 0 {
			t.Errorf("there are %d documents, and the account has %d", last, balance)
		}
		return nil
	})
	if diff := cmp.Diff(lost.write(invoice.Request{What: "tax"}), w.write(invoice.Request{What: "tax"})); diff != "" {
		t.Errorf("(-lost +recovered):\n%s", diff)
	}
	w.checkBooks()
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
