package api_test

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"testing"
	"time"

	"cadastre/test/await"
)

func rightsOfBilling() []right {
	const registrar = "/v1/registrars/registrar-a"
	const own, details = "billing invoices --registrar registrar-a", "billing details registrar-a"
	return []right{
		{"GET /v1/billing", "", "billing status", ""},
		{"GET /v1/billing/settings", "", "billing settings", ""},
		{"POST /v1/billing/months/2027-02/close", "", "/billing/close", ""},
		{"GET /v1/billing/months/2027-02/dry-run", "", "billing close --month 2027-02 --dry-run", ""},
		{"PUT /v1/billing/settings", `{"no_invoices": true}`, "/billing/settings", ""},
		{"GET /v1/billing/months/2027-02", "", "billing status", ""},
		{"GET /v1/billing/months/2027-03/exports/lines", "", "/billing/export", ""},
		{"POST /v1/billing/resume", `{"last": "none"}`, "/billing/resume", ""},
		{"GET /v1/invoices", "", "/billing/invoices", ""},
		{"GET /v1/unpaid-invoices", "", "billing overdue", ""},
		{"GET " + registrar + "/billing", "", details, ""},
		{"PUT " + registrar + "/billing", `{"terms_days": 5}`, details + " --terms-days 5", ""},
		{"POST " + registrar + "/accounts", `{"currency": "USD"}`, "registrar set registrar-a --add-currency USD", ""},
		{"POST " + registrar + "/bookings", `{"kind": "fee", "amount": "1", "reason": "test"}`, "billing fee registrar-a --amount 1 --reason test", ""},
		{"GET " + registrar + "/invoices", "", own, ""},
		{"GET " + registrar + "/invoices/1", "", own + " 1", ""},
		{"GET " + registrar + "/invoices/1/pdf", "", own + " 1", ""},
		{"GET " + registrar + "/invoices/1/ubl", "", own + " 1", ""},
	}
}

func TestStoryBillingByAPI(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.addPerson("books-b", "--registrar registrar-b --role billing")
	staff, b := s.as("operator"), s.as("books-b")
	const a, pixel = "/v1/registrars/registrar-a", "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
	staff.call("PUT /v1/billing/settings", `{"seller": {"name": "R", "country": "NL", "registration_number": "1"}, "tax": {"category": "O"}, "logo": "`+pixel+`"}`).is(200)
	if got := staff.call("GET /v1/billing/settings", "").is(200).text("logo"); got != pixel {
		t.Errorf("the logo is %q", got)
	}
	for _, registrar := range []string{a, "/v1/registrars/registrar-b"} {
		staff.call("PUT "+registrar+"/billing", `{"party": {"country": "BE"}}`).is(200)
	}
	staff.call("POST "+a+"/accounts", `{"currency": "USD"}`).is(201)
	staff.call("POST "+a+"/bookings", `{"kind": "fee", "amount": "5", "currency": "USD", "reason": "Lock"}`).is(201)
	s.run("clock set 2027-04-01")
	planned := staff.call("GET /v1/billing/months/2027-03/dry-run", "").is(200).raw
	staff.call("GET /v1/billing/months/2027-03", "").is(404)
	staff.call("POST /v1/billing/months/2027-03/close", "").is(200)
	await.True(t, time.Minute, "the month is closed", func() bool { return staff.call("GET /v1/billing", "").text("next_month") == "2027-04" })
	for _, totals := range [][]byte{planned, staff.call("GET /v1/billing/months/2027-03", "").is(200).raw} {
		if !regexp.MustCompile(`"due": ?"5.00"`).Match(totals) {
			t.Errorf("the totals lack the fee: %s", totals)
		}
	}
	unpaid := staff.all("/v1/unpaid-invoices?", "number")
	if len(unpaid) != 1 || len(b.all("/v1/unpaid-invoices?", "number")) != 0 {
		t.Fatalf("unpaid are %v, want one that the other registrar does not see", unpaid)
	}
	for path, want := range map[string]string{
		a + "/invoices/" + unpaid[0]: `"Lock"`, a + "/invoices/" + unpaid[0] + "/pdf": "%PDF", a + "/invoices/" + unpaid[0] + "/ubl": ">5.00</cbc:PayableAmount>",
		"/v1/billing/months/2027-03/exports/lines": "registrar-a,USD," + unpaid[0],
	} {
		if got := staff.call("GET "+path, "").is(200).raw; !bytes.Contains(got, []byte(want)) {
			t.Errorf("%s lacks %q: %.300q", path, want, got)
		}
	}
	file := base64.StdEncoding.EncodeToString(staff.call("GET "+a+"/invoices/"+unpaid[0]+"/ubl", "").raw)
	refusal := staff.call("POST /v1/billing/resume", `{"last": "`+unpaid[0]+`", "files": ["`+file+`"]}`).raw
	if !bytes.Contains(refusal, []byte("invoices are not on hold")) {
		t.Errorf("a real invoice must be read, and refused only for lack of a restore: %s", refusal)
	}
	b.call("GET /v1/registrars/registrar-b/invoices/"+unpaid[0], "").is(404)
	note := staff.call("POST "+a+"/bookings", `{"kind": "credit", "invoice": "`+unpaid[0]+`", "reason": "In error"}`).is(201).text("credit_note")
	if all := staff.all(a+"/invoices?", "number"); len(all) != 3 || all[0] != note {
		t.Errorf("the documents are %v, want %s before one invoice in each currency", all, note)
	}
}
