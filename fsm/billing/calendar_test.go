package billing_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/fsm"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// changeSettings changes some of them, as the command line does.
func changeSettings(w *billingtest.World, change func(*invoice.BillingSettings)) {
	w.T.Helper()
	var settings *invoice.BillingSettings
	w.Read(func(tx *store.ReadTx) (err error) { settings, err = invoice.ReadSettings(tx, 0); return err })
	old := *settings
	change(settings)
	settings.Replace(&old)
	command, err := settings.Command()
	logtest.Check(w.T, err)
	command.Actor = w.Build("operator", "tick", "").GetActor()
	w.MustApply(command)
}

// passTo moves the clock and lets the ticks do what is due.
func passTo(w *billingtest.World, instant string) {
	w.T.Helper()
	var err error
	w.Now, err = time.Parse(time.RFC3339, instant)
	logtest.Check(w.T, err)
	for more := true; more; {
		more = w.Do("system", "tick", "").GetMoreDue()
	}
}

func closeAt(w *billingtest.World, instant, month string) {
	w.T.Helper()
	passTo(w, instant)
	w.Do("operator", "billing_close", `"month": %q`, month)
	passTo(w, instant)
}

// oneAccount has only the registrar acme, whose ledger begins with a fee of 100.00 on 10 January 2026.
func oneAccount(t *testing.T) *billingtest.World { return oneAccountAt(t, registry.MaxFeatureLevel) }

func oneAccountAt(t *testing.T, level uint32) *billingtest.World {
	w := billingtest.NewAt(t, level)
	w.Do("operator", "registrar_create", `"id": "acme", "roid": "RA", "name": "Acme", "currency": "EUR", "tlds": ["example"]`)
	w.Do("operator", "registrar_update", `"id": "acme", "billing": {"party": {"country": "DE", "tax_number": "DE123456789"}, "tax": {"category": "AE"}}`)
	fee(w, 10000)
	return w
}

func fee(w *billingtest.World, minor int64) {
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": %d, "text": "a fee"`, minor)
}

func wantIn(w *billingtest.World, what, month string, parts ...string) {
	w.T.Helper()
	m, err := registry.ParseMonth(month)
	logtest.Check(w.T, err)
	got := w.Write(invoice.Request{What: what, Month: m})
	for _, part := range parts {
		if absent, isAbsent := strings.CutPrefix(part, "not "); strings.Contains(got, absent) == isAbsent {
			w.T.Errorf("%s of %s:\n%s\nwant in it: %s", what, month, got, part)
		}
	}
}

func wantRefusal(w *billingtest.World, words, verb, fields string) {
	w.T.Helper()
	results := w.Apply(w.Build("operator", verb, "%s", fields))
	if err := fsm.ResultError(results[0]); err == nil || !strings.Contains(err.Error(), words) {
		w.T.Errorf("%s {%s}: got %v, want a refusal with %q", verb, fields, err, words)
	}
}

func TestMonthsEndInTheTimeZone(t *testing.T) {
	w := oneAccount(t)
	changeSettings(w, func(s *invoice.BillingSettings) {
		s.TimeZone, s.CloseOnDay, s.NumberPrefix = "Europe/Amsterdam", 1, "{year}-"
	})
	passTo(w, "2026-01-31T22:59:59Z")
	fee(w, 100)
	wantIn(w, invoice.WhatStatus, "2026-01", `"months":[]`, `"warnings":[]`)
	passTo(w, "2026-01-31T23:00:00Z")
	fee(w, 200)
	wantIn(w, "rows", "2026-01", "2026-01-31T23:59:59+01:00", "not 2.00")
	wantIn(w, invoice.WhatInvoices, "2026-01", `"issued_on":"2026-02-01"`, `"due_on":"2026-02-15"`, `"net":"101.00"`)
	passTo(w, "2026-03-31T22:00:00Z") // summer time has begun
	wantIn(w, invoice.WhatTotals, "2026-03", `"from":"2026-03-01T00:00:00+01:00","until":"2026-04-01T00:00:00+02:00"`)
	wantIn(w, "lines", "2026-02", ",2.00,2.00,")
	w.Read(func(tx *store.ReadTx) error {
		var statement bytes.Buffer
		var sums ledger.Ledger
		february := registry.MonthOf(w.Now).Add(-1)
		logtest.Check(t, report.Write(t.Context(), tx, &report.Request{Kind: report.AccountStatement, Registrar: "acme", Month: february}, &statement))
		if !strings.Contains(statement.String(), ",2026-02-01T00:00:00.000+01:00,opening balance,,,,-101.00,") {
			t.Errorf("February's statement:\n%s", &statement)
		}
		sums.ReadOn(tx, 100)
		if got := sums.Revenue(tx, february).Revenue; len(got) != 2 || got[0].Amount != "101.00" || got[1].Amount != "2.00" {
			t.Errorf("the revenue of January and February is %+v", got)
		}
		return nil
	})
	passTo(w, "2026-12-15T00:00:00Z")
	fee(w, 300)
	passTo(w, "2026-12-31T23:00:00Z")
	wantIn(w, invoice.WhatInvoices, "2026-12", `"number":"2027-`)
}

func TestChangeOfTheTimeZoneMovesNoRow(t *testing.T) {
	w := oneAccount(t)
	passTo(w, "2026-01-31T20:00:00Z")
	fee(w, 100)
	changeSettings(w, func(s *invoice.BillingSettings) { s.TimeZone = "Asia/Tokyo" }) // where February has begun
	passTo(w, "2026-01-31T21:00:00Z")
	fee(w, 200)
	changeSettings(w, func(s *invoice.BillingSettings) { s.TimeZone = "America/Lima" }) // where it has not
	passTo(w, "2026-01-31T22:00:00Z")
	fee(w, 400)
	closeAt(w, "2026-01-31T22:00:00Z", "2026-01")
	passTo(w, "2026-03-01T04:59:59Z")
	wantRefusal(w, "not over", "billing_close", `"month": "2026-02"`)
	closeAt(w, "2026-03-01T05:00:00Z", "2026-02")
	changeSettings(w, func(s *invoice.BillingSettings) { s.TimeZone = "UTC" })
	wantIn(w, invoice.WhatTotals, "2026-01", `"charges":"101.00"`)
	wantIn(w, invoice.WhatTotals, "2026-02", `"charges":"6.00"`, `"until":"2026-03-01T00:00:00-05:00"`)
}

// TestOffsetsFollowTheZone has zones with odd offsets, and with changes of the clock at midnight.
func TestOffsetsFollowTheZone(t *testing.T) {
	for _, name := range []string{"Europe/Berlin", "Asia/Kathmandu", "America/Havana", "Africa/Casablanca", "Australia/Lord_Howe", "Pacific/Kiritimati"} {
		zone, err := time.LoadLocation(name)
		logtest.Check(t, err)
		w := billingtest.New(t)
		changeSettings(w, func(s *invoice.BillingSettings) { s.TimeZone = name })
		w.Read(func(tx *store.ReadTx) error {
			calendar := tx.Calendar()
			for month := registry.MonthOf(w.Now); month.Begin().Year() < 2124; month++ {
				if end := calendar.End(month).In(zone); end.Day() != 1 || end.Add(-time.Second).Month() != month.Begin().Month() {
					t.Fatalf("in %s, %s ends at %s", name, month, end)
				}
			}
			return nil
		})
	}
	for _, name := range []string{"Local", "Europe/Atlantis", "+01:00"} {
		if _, err := (&invoice.BillingSettings{TimeZone: name}).Command(); err == nil {
			t.Errorf("%s is accepted as a time zone", name)
		}
	}
}

func TestPaymentCountsOnItsBookingDay(t *testing.T) {
	w := oneAccount(t)
	const pay = `"registrar": "acme", "kind": "payment", "amount_minor": %d, "booked_on": %q`
	passTo(w, "2026-02-02T09:00:00Z")
	w.Do("operator", "registrar_update", `"id": "acme", "deposit_minor": 100, "deposit_booked_on": "2026-01-30"`)
	w.Do("operator", "billing_import", `"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAA==", "day": "2026-01-31", "currency": "EUR", "amount_minor": 200,
		"reference": "B-1", "creditor_references": [%q]}]`, strings.ReplaceAll(registry.PaymentReference("acme"), " ", ""))
	w.Do("operator", "billing_book", pay, 400, "2026-02-01")
	wrong := w.Do("operator", "billing_book", pay, 800, "2026-01-29").GetLedgerRow()
	w.Do("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "wrong"`, wrong)
	wantRefusal(w, "still to come", "registrar_update", `"id": "acme", "deposit_minor": 1, "deposit_booked_on": "2026-02-04"`)
	wantRefusal(w, "only a payment", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": 1, "text": "x", "booked_on": "2026-01-04"`)
	closeAt(w, "2026-02-03T09:00:00Z", "2026-01")
	w.Do("operator", "billing_book", pay, 1600, "2026-01-31") // too late for January
	closeAt(w, "2026-03-03T09:00:00Z", "2026-02")
	wantIn(w, "balances", "2026-01", ",EUR,0.00,3.00,100.00,0.00,0.00,0.00,-97.00,")
	wantIn(w, "balances", "2026-02", ",EUR,-97.00,20.00,0.00,0.00,0.00,0.00,-77.00,")
	wantIn(w, "rows", "2026-01", "2,2026-01-30T00:00:00Z,", "3,2026-01-31T00:00:00Z,", ",-8.00,", ",8.00,", "not -4.00", "not -16.00")
	wantIn(w, "rows", "2026-02", "4,2026-02-01T00:00:00Z,", ",-16.00,", "not -1.00", "not -2.00", "not 8.00")
}

func TestDryRunForetellsTheClosing(t *testing.T) {
	w := billingtest.January(t)
	month := registry.MonthOf(w.Now)
	passTo(w, "2026-02-01T00:00:00Z")
	var planned, closed invoice.MonthTotals
	logtest.Check(t, json.Unmarshal([]byte(w.Write(invoice.Request{What: invoice.WhatDryRun, Month: month})), &planned))
	wantIn(w, invoice.WhatStatus, "2026-01", `"months":[]`, `"last_number":0`)
	closeAt(w, "2026-02-01T00:00:00Z", "2026-01")
	logtest.Check(t, json.Unmarshal([]byte(w.Write(invoice.Request{What: invoice.WhatTotals, Month: month})), &closed))
	// Four registrars owe 10.01 each without tax. The fifth has paid for its 110.51, on which 21 percent are 23.21.
	want := []invoice.CurrencyTotals{{Currency: "EUR", Payments: "200.00", Charges: "150.55", Invoiced: "150.55", Tax: "23.21", Due: "40.04"}}
	if diff := cmp.Diff(want, planned.Totals) + cmp.Diff(closed, planned); diff != "" || planned.Invoices != 5 {
		t.Errorf("%d invoices (-want +got):\n%s", planned.Invoices, diff)
	}
}

func TestDryRunSaysWhatTheClosingWouldWaitFor(t *testing.T) {
	w := oneAccount(t)
	w.Do("operator", "registrar_update", `"id": "acme", "billing": {}`)
	passTo(w, "2026-02-01T00:00:00Z")
	wantIn(w, invoice.WhatDryRun, "2026-01", `"totals":[]`, "acme lacks a billing address")
}

func TestFirstMonthMustBeLikely(t *testing.T) {
	w := oneAccountAt(t, registry.LevelEverySaleInvoiced-1)
	wantIn(w, invoice.WhatStatus, "2026-01", "2026-01 can be closed from 2026-02-01 on")
	wantRefusal(w, "the ledger begins in 2026-01", "billing_close", `"month": "2025-12"`)
	passTo(w, "2026-05-01T00:00:00Z")
	wantRefusal(w, "the ledger begins in 2026-01", "billing_close", `"month": "2016-04", "long_ago": true`)
	wantRefusal(w, "the 3 months since", "billing_close", `"month": "2026-01"`)
	wantIn(w, invoice.WhatDryRun, "2026-01", "first closed month")
	w.Do("operator", "billing_close", `"month": "2026-01", "long_ago": true`)
	closeAt(w, "2026-09-01T00:00:00Z", "2026-02") // only the first needs it
}

func TestLedgerMayBeginAfterARestore(t *testing.T) {
	w := billingtest.New(t)
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	w.Do("operator", "billing_resume", "")
	w.Do("operator", "registrar_create", `"id": "acme", "roid": "RA", "name": "Acme", "currency": "EUR", "tlds": ["example"]`)
	fee(w, 10000)
	passTo(w, "2026-05-01T00:00:00Z")
	wantRefusal(w, "the ledger begins in 2026-01", "billing_close", `"month": "2025-12"`)
}

func TestBalancesWithoutInvoicesKeepTheRegistrarsDetails(t *testing.T) {
	w := oneAccount(t)
	changeSettings(w, func(s *invoice.BillingSettings) { s.NoInvoices = true })
	w.CloseMonth()
	w.Do("operator", "registrar_update", `"id": "acme", "name": "Renamed", "billing": {"party": {"country": "NL"}}`)
	wantIn(w, "balances", "2026-01", ",acme,Acme,EUR,", ",AE,DE123456789")
}

func TestClosingWarnsOfMoneyThatIsOnNoAccount(t *testing.T) {
	w := oneAccount(t)
	passTo(w, "2026-02-01T00:00:00Z")
	w.Do("operator", "billing_import", `"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAQ==", "day": "2026-01-05", "currency": "EUR",
		"amount_minor": 100, "reference": "B-1"}],
		"days": [{"currency": "EUR", "day": "2026-01-05", "closing_minor": 100},
		{"currency": "EUR", "day": "2026-01-15", "opening_minor": 900, "closing_minor": 900}]`)
	wantIn(w, invoice.WhatDryRun, "2026-01", "is missing", "wait for a decision: 1")
	closeAt(w, "2026-02-01T00:00:00Z", "2026-01")
	wantIn(w, invoice.WhatTotals, "2026-01", "is missing", "wait for a decision: 1")
}
