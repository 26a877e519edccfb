package console_test

import (
	"strings"
	"testing"
)

func TestStoryBillingInTheConsole(t *testing.T) {
	s := newSite(t, 1)
	finance, own, other := s.as(t, "finance"), s.as(t, "billing-a"), s.as(t, "manager-b")
	const home = "/registrars/registrar-a"
	s.run(t, "clock", "set", "2027-06-10T00:00:00Z")
	finance.get("/billing").has("until the registry's details are set").follow("Settings").
		submit(showChanges, "name", hostile, "country", "NL", "tax-number", "NL1", "registration-number", "1", "tax-category", "S", "tax-rate", "21", "accounts", "USD 12345 BANKUS33").
		submit("Change the settings", "reason", "first").has("lack details")
	finance.get(home+"/billing").has("would lack a billing address").submit(showChanges, "country", "NL", "street", "A 1\nB").submit("Change the details", "reason", "contract")
	finance.get(home).follow("Open an account").submit(showChanges, "code", "usd").submit("Open the account", "reason", "contract").has("0.00 USD")
	pay := func() *page {
		return finance.get(home+"/deposit?currency=USD").submit(showChanges, "amount", "21", "reference", "R-1").submit("Book", "reason", "bank")
	}
	pay().has("21.00 USD")
	pay().has("already booked")
	finance.get(home+"/book?currency=USD").submit(showChanges, "amount", "100", "text", hostile).submit("Book 100.00 USD").has("−79.00 USD")
	own.get(home+"/ledger?currency=USD").has("R-1", "Fee")
	own.get(home + "/pay-in").has("USD: 12345")

	s.run(t, "clock", "set", "2027-07-01T00:00:00Z")
	finance.get("/billing").follow("Close a month").submit(showChanges).has("first closing").submit("Close 2027-06")
	eventually(t, "the month is closed", func() bool { return strings.Contains(finance.get("/billing").Text, "2027-07 can be closed") })
	finance.get("/billing").follow("lines.csv").has("registrar-a,USD,INV-000001,,fee").lacks(`,"=1+1`)
	own.get(home+"/statements?currency=USD").follow("July 2027").has("From −79.00 to −100.00 USD", "Tax, INV-000001")
	if file := own.get(home + "/invoices").has("100.00 due by 2027-07-31").follow("INV-000001").is(200); !strings.HasPrefix(file.Body, "%PDF") {
		t.Errorf("the invoice is %.40q", file.Body)
	}
	own.get(home + "/invoices/INV-000001.xml").is(200)
	own.get("/billing/invoices").is(403)
	other.get(home + "/invoices/INV-000001.pdf").is(404)
	other.get("/registrars/registrar-b/invoices/INV-000001.pdf").is(404)

	s.run(t, "clock", "set", "2027-08-02T00:00:00Z")
	finance.get("/billing/unpaid").has("INV-000001", "100.00")
	finance.get("/billing/invoices").follow("Credit note").submit(showChanges, "text", "In error").submit("Book 100.00 USD").has("21.00 USD")
	finance.get("/billing/unpaid").lacks("INV-000001")
	row, _, _ := strings.Cut(strings.Split(own.get(home+"/ledger.csv?currency=USD&kind=deposit").Body, "\n")[1], ",")
	finance.get(home+"/reverse").submit(showChanges, "row", row, "text", "Returned").submit("Book 21.00 USD").has("0.00 USD")
}
