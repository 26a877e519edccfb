package api_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestStoryCardPaymentByAPI(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	apply := func(command, content string) {
		file := filepath.Join(t.TempDir(), "settings.toml")
		must(t, os.WriteFile(file, []byte(content), 0o600))
		s.run(command + " -f " + file)
	}
	s.run("registrar create nic --house --tld example")
	s.run("house create contact buyer --name Buyer --city Bern --cc CH --email buyer@mail.test")
	s.run("house create domain card.example --registrant buyer")
	apply("billing settings", `number_prefix = "INV-"
		seller = {name = "Registry", country = "NL", tax_number = "NL000099998B57", registration_number = "1"}
		tax = {category = "S", rate = "21"}`)
	policy := regexp.MustCompile(`(?m)^expiry_(notices|grace_days) =.*\n|^\[direct\]\n(([^\[\n].*)?\n)*`).ReplaceAllString(s.run("tld show example"), "")
	apply("tld apply --yes", "expiry_notices = [30]\nexpiry_grace_days = 20\ndirect.enabled = true\n"+policy)

	staff := s.as("operator")
	request := "/v1/payment-requests/" + staff.call("POST /v1/payment-requests", `{"names": ["card.example"]}`).is(201).text("payment_request")
	staff.call("GET /v1/payment-requests", "").is(200, `{"items": [{"state": "unpaid", "due": "12.10"}]}`)
	staff.call("POST "+request+"/payments", `{"amount": "15.00", "currency": "USD", "reference": "card-0"}`).is(202, `{"waiting_payment": 1}`)
	const payment = `{"amount": "15.00", "currency": "EUR", "reference": "card-1"}`
	staff.call("POST "+request+"/payments", payment).is(201)
	staff.call("POST "+request+"/payments", payment).is(409)
	s.run("clock advance 1h")
	staff.call("GET "+request, "").is(200, `{"state": "done", "balance": "2.90", "invoices": [{"total": "12.10"}]}`)
	staff.call("POST "+request+"/repayments", `{"amount": "2.91", "currency": "EUR", "reference": "back-1"}`).is(400)
	staff.call("POST "+request+"/repayments", `{"amount": "2.90", "currency": "EUR", "reference": "back-1"}`).is(201)
	staff.call("GET /v1/payment-requests?show=credit", "").is(200, `{"items": []}`)
}
