package api_test

import (
	"encoding/base64"
	"regexp"
	"testing"

	"cadastre/registry"
)

func TestStoryBankByAPI(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	staff := s.as("operator")
	table := "date,amount,payer,text,id\n2027-03-01,70.00,A," + registry.PaymentReference("registrar-a") + ",B1\n2027-03-02,30.00,Holding,Domains,B2\n2027-03-03,-3.00,Bank,Charges,B3\n"
	file := func(closing string) string {
		return `{"file": "` + base64.StdEncoding.EncodeToString([]byte(table)) + `", "currency": "EUR", "opening": "0", "closing": "` + closing + `"}`
	}
	staff.call("POST /v1/bank-statements", file("98")).is(400, `{"field": "file"}`)
	staff.call("POST /v1/bank-statements/dry-run", file("97")).is(200,
		`{"booked": 1, "waiting": 2, "payments": [{"amount": "70.00", "registrar": "registrar-a"}, {"doubt": "no_reference"}, {"doubt": "debit"}]}`)
	staff.call("POST /v1/bank-statements", file("97")).is(200, `{"status": "done", "payments": {"booked": 1, "waiting": 2, "known": 0}}`)
	staff.call("POST /v1/bank-statements", file("97")).is(200, `{"payments": {"booked": 0, "waiting": 0, "known": 3}}`)
	staff.call("GET /v1/bank-payments", "").is(200, `{"items": [{"number": 2, "payer": "Holding", "reference": "B2"}, {"number": 3, "amount": "-3.00"}]}`)
	staff.call("POST /v1/bank-payments/2/divide", `{"shares": [{"to": "registrar-b", "amount": "5"}]}`).is(200)
	staff.call("GET /v1/bank-payments/2", "").is(200, `{"state": "waiting", "rest": "25.00", "shares": [{"amount": "5.00"}]}`)
	staff.call("POST /v1/bank-payments/2/unassign", `{}`).is(200)
	// The registrar began with 1000000.00, and has registered one name for 10.00.
	staff.call("POST /v1/bank-payments/2/assign", `{"registrar": "registrar-b"}`).is(200, `{"balance": "1000020.00", "currency": "EUR"}`)
	staff.call("POST /v1/bank-payments/2/assign", `{"registrar": "registrar-a"}`).is(409)
	const byHand = `{"amount": "70.00", "currency": "EUR", "reference": "R-1", "booked_on": "2027-03-02"`
	staff.call("POST /v1/registrars/registrar-a/payments", byHand+`}`).is(409)
	row := regexp.MustCompile(`(?m)^\s*(\d+) .*B1`).FindStringSubmatch(s.run("registrar ledger registrar-a"))[1]
	staff.call("POST /v1/registrars/registrar-a/payments", byHand+`, "differs_from": `+row+`}`).is(201)
	staff.call("POST /v1/bank-payments/3/dismiss", `{}`).is(200)
	staff.call("GET /v1/bank-payments?all=true", "").is(200, `{"items": [{"state": "booked"}, {"registrar": "registrar-b", "payer": null}, {"state": "dismissed", "text": null}]}`)
	quiet := `{"file": "` + base64.StdEncoding.EncodeToString([]byte("date,amount,text\n")) + `", "currency": "EUR", "opening": "97", "closing": "97"`
	staff.call("POST /v1/bank-statements", quiet+`}`).is(200, `{"status": "done"}`)
	staff.call("POST /v1/bank-statements/dry-run", quiet+`}`).is(200, `{"new_days": null}`)
	staff.call("POST /v1/bank-statements/dry-run", quiet+`, "closing_day": "2027-03-04"}`).is(200, `{"new_days": 1}`)
}

func TestStoryPromotionsByAPI(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	staff, a, b := s.as("operator"), s.as("manager-a"), s.as("manager-b")
	const spring, march = "/v1/tlds/example/promotions/Spring", `{"from": "2027-03-01", "until": "2027-03-17", "operations": ["create", "transfer"]`
	before := s.run("tld show example")
	staff.call("PUT "+spring, march+`}`).is(400, `{"field": "price"}`)
	staff.call("PUT "+spring, march+`, "price": "1", "registrars": []}`).is(400, `{"field": "registrars"}`)
	staff.call("PUT "+spring, march+`, "discount_percent": 50}`).is(200)
	b.call("GET /v1/domains/new.example/availability", "").is(200, `{"prices": {"create": "5.00", "renew": "10.00"}}`)
	staff.call("PUT "+spring, march+`, "price": "2.50", "registrars": ["registrar-b"]}`).is(200)
	staff.call("GET /v1/tlds/example/promotions", "").is(200, `{"items": [{"name": "Spring", "price": "2.50", "registrars": ["registrar-b"]}]}`)
	b.call("GET /v1/registrars/registrar-b/promotions", "").is(200, `{"items": [{"name": "Spring", "registrars": null}]}`)
	a.call("GET /v1/registrars/registrar-a/promotions", "").is(200, `{"items": []}`)
	a.call("GET /v1/domains/new.example/availability", "").is(200, `{"prices": {"create": "10.00"}}`)

	const agreed = `.example", "registrant": "holder-b", "fee": {"amount": "2.50", "currency": "EUR"}}`
	b.call("POST /v1/domains", `{"name": "early`+agreed).is(201, `{"charged": "2.50"}`)
	s.run("clock set 2027-03-17") // the promotion ends between the check and the create
	b.call("POST /v1/domains", `{"name": "late`+agreed).is(400, `{"field": "fee"}`)
	staff.call("GET /v1/revenue", "").is(200, `{"revenue": [{"tld": "example", "operation": "create", "amount": "12.50"}, {"tld": "test", "amount": "10.00"}]}`)

	staff.call("DELETE "+spring, "").is(200)
	staff.call("DELETE "+spring, "").is(404)
	if after := s.run("tld show example"); after != before {
		t.Errorf("the policy was\n%s\nand is\n%s", before, after)
	}
}
