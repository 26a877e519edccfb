package invoice_test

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
)

// changeSettings changes some of them, as the command line does.
func (w *world) changeSettings(change func(*invoice.BillingSettings)) {
	w.t.Helper()
	var settings *invoice.BillingSettings
	w.view(func(tx *store.ReadTx) (err error) { settings, err = invoice.ReadSettings(tx, 0); return err })
	old := *settings
	change(settings)
	settings.Replace(&old)
	command, err := settings.Command()
	check(w.t, err)
	command.Actor = w.command("operator", "tick", "").GetActor()
	w.apply(command)
}

// passTo moves the clock and lets the ticks do what is due.
func (w *world) passTo(instant string) {
	w.t.Helper()
	var err error
	w.now, err = time.Parse(time.RFC3339, instant)
	check(w.t, err)
	for more := true; more; {
		more = w.must("system", "tick", "").GetMoreDue()
	}
}

func (w *world) closeAt(instant, month string) {
	w.t.Helper()
	w.passTo(instant)
	w.must("operator", "billing_close", `"month": %q`, month)
	w.passTo(instant)
}

// oneAccount has only the registrar acme, whose ledger begins with a fee of 100.00 on 10 January 2026.
func oneAccount(t *testing.T) *world {
	w := newWorld(t)
	w.must("operator", "registrar_create", `"id": "acme", "roid": "RA", "name": "Acme", "currency": "EUR", "tlds": ["example"]`)
	w.must("operator", "registrar_update", `"id": "acme", "billing": {"party": {"country": "DE", "tax_number": "DE123456789"}, "tax": {"category": "AE"}}`)
	w.fee(10000)
	return w
}

func (w *world) fee(minor int64) {
	w.must("operator", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": %d, "text": "a fee"`, minor)
}

func (w *world) wantIn(what, month string, parts ...string) {
	w.t.Helper()
	m, err := registry.ParseMonth(month)
	check(w.t, err)
	got := w.write(invoice.Request{What: what, Month: m})
	for _, part := range parts {
		if absent, isAbsent := strings.CutPrefix(part, "not "); strings.Contains(got, absent) == isAbsent {
			w.t.Errorf("%s of %s:\n%s\nwant in it: %s", what, month, got, part)
		}
	}
}

func (w *world) wantRefusal(words, verb, fields string) {
	w.t.Helper()
	data := w.entry(w.command("operator", verb, "%s", fields))
	results, _ := w.machine.Apply([]fsm.Entry{data})
	if err := fsm.ResultError(results[0][0]); err == nil || !strings.Contains(err.Error(), words) {
		w.t.Errorf("%s {%s}: got %v, want a refusal with %q", verb, fields, err, words)
	}
}

func TestMonthsEndInTheTimeZone(t *testing.T) {
	w := oneAccount(t)
	w.changeSettings(func(s *invoice.BillingSettings) {
		s.TimeZone, s.CloseOnDay, s.NumberPrefix = "Europe/Amsterdam", 1, "{year}-"
	})
	w.passTo("2026-01-31T22:59:59Z")
	w.fee(100)
	w.wantIn(invoice.WhatStatus, "2026-01", `"months":[]`, `"warnings":[]`)
	w.passTo("2026-01-31T23:00:00Z")
	w.fee(200)
	w.wantIn("rows", "2026-01", "2026-01-31T23:59:59+01:00", "not 2.00")
	w.wantIn(invoice.WhatInvoices, "2026-01", `"issued_on":"2026-02-01"`, `"due_on":"2026-02-15"`, `"net":"101.00"`)
	w.passTo("2026-03-31T22:00:00Z") // summer time has begun
	w.wantIn(invoice.WhatTotals, "2026-03", `"from":"2026-03-01T00:00:00+01:00","until":"2026-04-01T00:00:00+02:00"`)
	w.wantIn("lines", "2026-02", ",2.00,2.00,")
	w.view(func(tx *store.ReadTx) error {
		var statement bytes.Buffer
		var sums ledger.Ledger
		february := registry.MonthOf(w.now).Add(-1)
		check(t, report.Write(t.Context(), tx, &report.Request{Kind: report.AccountStatement, Registrar: "acme", Month: february}, &statement))
		if !strings.Contains(statement.String(), ",2026-02-01T00:00:00.000+01:00,opening balance,,,,-101.00,") {
			t.Errorf("February's statement:\n%s", &statement)
		}
		sums.ReadOn(tx, 100)
		if got := sums.Revenue(tx, february).Revenue; len(got) != 2 || got[0].Amount != "101.00" || got[1].Amount != "2.00" {
			t.Errorf("the revenue of January and February is %+v", got)
		}
		return nil
	})
	w.passTo("2026-12-15T00:00:00Z")
	w.fee(300)
	w.passTo("2026-12-31T23:00:00Z")
	w.wantIn(invoice.WhatInvoices, "2026-12", `"number":"2027-`)
}

func TestChangeOfTheTimeZoneMovesNoRow(t *testing.T) {
	w := oneAccount(t)
	w.passTo("2026-01-31T20:00:00Z")
	w.fee(100)
	w.changeSettings(func(s *invoice.BillingSettings) { s.TimeZone = "Asia/Tokyo" }) // where February has begun
	w.passTo("2026-01-31T21:00:00Z")
	w.fee(200)
	w.changeSettings(func(s *invoice.BillingSettings) { s.TimeZone = "America/Lima" }) // where it has not
	w.passTo("2026-01-31T22:00:00Z")
	w.fee(400)
	w.closeAt("2026-01-31T22:00:00Z", "2026-01")
	w.passTo("2026-03-01T04:59:59Z")
	w.wantRefusal("not over", "billing_close", `"month": "2026-02"`)
	w.closeAt("2026-03-01T05:00:00Z", "2026-02")
	w.changeSettings(func(s *invoice.BillingSettings) { s.TimeZone = "UTC" })
	w.wantIn(invoice.WhatTotals, "2026-01", `"charges":"101.00"`)
	w.wantIn(invoice.WhatTotals, "2026-02", `"charges":"6.00"`, `"until":"2026-03-01T00:00:00-05:00"`)
}

// TestOffsetsFollowTheZone has zones with odd offsets, and with changes of the clock at midnight.
func TestOffsetsFollowTheZone(t *testing.T) {
	for _, name := range []string{"Europe/Berlin", "Asia/Kathmandu", "America/Havana", "Africa/Casablanca", "Australia/Lord_Howe", "Pacific/Kiritimati"} {
		zone, err := time.LoadLocation(name)
		check(t, err)
		w := newWorld(t)
		w.changeSettings(func(s *invoice.BillingSettings) { s.TimeZone = name })
		w.view(func(tx *store.ReadTx) error {
			calendar := tx.Calendar()
			for month := registry.MonthOf(w.now); month.Begin().Year() < 2124; month++ {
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
	w.passTo("2026-02-02T09:00:00Z")
	w.must("operator", "registrar_update", `"id": "acme", "deposit_minor": 100, "deposit_booked_on": "2026-01-30"`)
	w.must("operator", "billing_import", `"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAA==", "day": "2026-01-31", "currency": "EUR", "amount_minor": 200,
		"reference": "B-1", "creditor_references": [%q]}]`, strings.ReplaceAll(registry.PaymentReference("acme"), " ", ""))
	w.must("operator", "billing_book", pay, 400, "2026-02-01")
	wrong := w.must("operator", "billing_book", pay, 800, "2026-01-29").GetLedgerRow()
	w.must("operator", "billing_book", `"registrar": "acme", "kind": "reversal", "undoes": %d, "text": "wrong"`, wrong)
	w.wantRefusal("still to come", "registrar_update", `"id": "acme", "deposit_minor": 1, "deposit_booked_on": "2026-02-04"`)
	w.wantRefusal("only a payment", "billing_book", `"registrar": "acme", "kind": "fee", "amount_minor": 1, "text": "x", "booked_on": "2026-01-04"`)
	w.closeAt("2026-02-03T09:00:00Z", "2026-01")
	w.must("operator", "billing_book", pay, 1600, "2026-01-31") // too late for January
	w.closeAt("2026-03-03T09:00:00Z", "2026-02")
	w.wantIn("balances", "2026-01", ",EUR,0.00,3.00,100.00,0.00,0.00,0.00,-97.00,")
	w.wantIn("balances", "2026-02", ",EUR,-97.00,20.00,0.00,0.00,0.00,0.00,-77.00,")
	w.wantIn("rows", "2026-01", "2,2026-01-30T00:00:00Z,", "3,2026-01-31T00:00:00Z,", ",-8.00,", ",8.00,", "not -4.00", "not -16.00")
	w.wantIn("rows", "2026-02", "4,2026-02-01T00:00:00Z,", ",-16.00,", "not -1.00", "not -2.00", "not 8.00")
}

func TestDryRunForetellsTheClosing(t *testing.T) {
	w := january(t)
	month := registry.MonthOf(w.now)
	w.passTo("2026-02-01T00:00:00Z")
	var planned, closed invoice.MonthTotals
	check(t, json.Unmarshal([]byte(w.write(invoice.Request{What: invoice.WhatDryRun, Month: month})), &planned))
	w.wantIn(invoice.WhatStatus, "2026-01", `"months":[]`, `"last_number":0`)
	w.closeAt("2026-02-01T00:00:00Z", "2026-01")
	check(t, json.Unmarshal([]byte(w.write(invoice.Request{What: invoice.WhatTotals, Month: month})), &closed))
	// Four registrars owe 10.01 each without tax. The fifth has paid for its 110.51, on which 21 percent are 23.21.
	want := []invoice.CurrencyTotals{{Currency: "EUR", Payments: "200.00", Charges: "150.55", Invoiced: "150.55", Tax: "23.21", Due: "40.04"}}
	if diff := cmp.Diff(want, planned.Totals) + cmp.Diff(closed, planned); diff != "" || planned.Invoices != 5 {
		t.Errorf("%d invoices (-want +got):\n%s", planned.Invoices, diff)
	}
}

func TestDryRunSaysWhatTheClosingWouldWaitFor(t *testing.T) {
	w := oneAccount(t)
	w.must("operator", "registrar_update", `"id": "acme", "billing": {}`)
	w.passTo("2026-02-01T00:00:00Z")
	w.wantIn(invoice.WhatDryRun, "2026-01", `"totals":[]`, "acme lacks a billing address")
}

func TestFirstMonthMustBeLikely(t *testing.T) {
	w := oneAccount(t)
	w.wantIn(invoice.WhatStatus, "2026-01", "2026-01 can be closed from 2026-02-01 on")
	w.wantRefusal("the ledger begins in 2026-01", "billing_close", `"month": "2025-12"`)
	w.passTo("2026-05-01T00:00:00Z")
	w.wantRefusal("the ledger begins in 2026-01", "billing_close", `"month": "2016-04", "long_ago": true`)
	w.wantRefusal("the 3 months since", "billing_close", `"month": "2026-01"`)
	w.wantIn(invoice.WhatDryRun, "2026-01", "first closed month")
	w.must("operator", "billing_close", `"month": "2026-01", "long_ago": true`)
	w.closeAt("2026-09-01T00:00:00Z", "2026-02") // only the first needs it
}

func TestLedgerMayBeginAfterARestore(t *testing.T) {
	w := newWorld(t)
	w.must("offline", "numbers_raise", `"floor": 1000`)
	w.must("operator", "billing_resume", "")
	w.must("operator", "registrar_create", `"id": "acme", "roid": "RA", "name": "Acme", "currency": "EUR", "tlds": ["example"]`)
	w.fee(10000)
	w.passTo("2026-05-01T00:00:00Z")
	w.wantRefusal("the ledger begins in 2026-01", "billing_close", `"month": "2025-12"`)
}

func TestBalancesWithoutInvoicesKeepTheRegistrarsDetails(t *testing.T) {
	w := oneAccount(t)
	w.changeSettings(func(s *invoice.BillingSettings) { s.NoInvoices = true })
	w.closeMonth()
	w.must("operator", "registrar_update", `"id": "acme", "name": "Renamed", "billing": {"party": {"country": "NL"}}`)
	w.wantIn("balances", "2026-01", ",acme,Acme,EUR,", ",AE,DE123456789")
}

func TestClosingWarnsOfMoneyThatIsOnNoAccount(t *testing.T) {
	w := oneAccount(t)
	w.passTo("2026-02-01T00:00:00Z")
	w.must("operator", "billing_import", `"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAQ==", "day": "2026-01-05", "currency": "EUR",
		"amount_minor": 100, "reference": "B-1"}],
		"days": [{"currency": "EUR", "day": "2026-01-05", "closing_minor": 100},
		{"currency": "EUR", "day": "2026-01-15", "opening_minor": 900, "closing_minor": 900}]`)
	w.wantIn(invoice.WhatDryRun, "2026-01", "is missing", "wait for a decision: 1")
	w.closeAt("2026-02-01T00:00:00Z", "2026-01")
	w.wantIn(invoice.WhatTotals, "2026-01", "is missing", "wait for a decision: 1")
}
