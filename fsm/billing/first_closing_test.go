package billing_test

import (
	"testing"

	"cadastre/query/invoice"
	"cadastre/store"
	"cadastre/test/billingtest"
)

func TestFirstClosingBeginsWithTheLedger(t *testing.T) {
	w := oneAccount(t)
	passTo(w, "2026-06-01T00:00:00Z")
	wantIn(w, invoice.WhatStatus, "2026-01", `"next_month":"2026-01"`)
	wantRefusal(w, "the ledger begins in 2026-01", "billing_close", `"month": "2025-12"`)
	wantRefusal(w, "close 2026-01 first", "billing_close", `"month": "2026-05"`)
	wantRefusal(w, "close 2026-01 first", "billing_close", `"month": "2026-02", "long_ago": true`)
	closeAt(w, "2026-06-01T00:00:00Z", "2026-01")
	wantIn(w, invoice.WhatInvoices, "2026-01", `"net":"100.00"`)
}

func TestEarlierMonthsWereInvoicedElsewhere(t *testing.T) {
	w := oneAccount(t)
	passTo(w, "2026-02-10T00:00:00Z")
	fee(w, 300)
	passTo(w, "2026-03-01T00:00:00Z")
	w.Do("operator", "billing_close", `"month": "2026-02", "earlier_invoiced_elsewhere": true`)
	passTo(w, "2026-03-01T00:00:00Z")
	wantIn(w, invoice.WhatInvoices, "2026-02", `"net":"3.00"`)
	wantRefusal(w, "the next one is 2026-03", "billing_close", `"month": "2026-01"`)
}

func TestMonthsWithoutSalesNeedNoClosing(t *testing.T) {
	w := billingtest.New(t)
	w.Do("operator", "registrar_create", `"id": "acme", "roid": "RA", "currency": "EUR", "opening_deposit_minor": 100`)
	closeAt(w, "2026-03-01T00:00:00Z", "2026-02")
	wantIn(w, invoice.WhatStatus, "2026-02", `"next_month":"2026-03"`)
}

func TestAutomaticClosingWaitsForEarlierSales(t *testing.T) {
	w := oneAccount(t)
	wantWaiting := func(want bool) {
		t.Helper()
		w.View(func(tx *store.ReadTx) {
			if got := invoice.IsClosingWaiting(tx); got != want {
				t.Errorf("on %s, it is %t that the closing waits", w.Now, got)
			}
		})
	}
	passTo(w, "2026-03-10T00:00:00Z")
	changeSettings(w, func(s *invoice.BillingSettings) { s.CloseOnDay = 2 })
	passTo(w, "2026-04-01T00:00:00Z")
	wantWaiting(false)
	passTo(w, "2026-04-02T00:00:00Z")
	wantWaiting(true)
	wantIn(w, invoice.WhatStatus, "2026-01", `"months":[]`, "sales before 2026-03. Close 2026-01 by hand")
	closeAt(w, "2026-04-02T00:00:00Z", "2026-01")
	wantWaiting(false)
	wantIn(w, invoice.WhatStatus, "2026-01", `"next_month":"2026-04"`)
}

func TestClosingShowsHowFarTheStatementsReach(t *testing.T) {
	w := oneAccount(t)
	passTo(w, "2026-02-02T00:00:00Z")
	wantIn(w, invoice.WhatDryRun, "2026-01", `"account":"NL91ABNA0417164300","currency":"EUR","until":""`)
	w.Do("operator", "billing_import", `"days": [{"currency": "EUR", "day": "2026-01-30"}]`)
	wantIn(w, invoice.WhatDryRun, "2026-01", "NL91ABNA0417164300 reach only to 2026-01-30")
	w.Do("operator", "billing_import", `"days": [{"currency": "EUR", "day": "2026-01-31"}]`)
	wantIn(w, invoice.WhatDryRun, "2026-01", `"until":"2026-01-31","ends_early":false`, "not reach only")
}
