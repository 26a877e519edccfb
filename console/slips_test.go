package console_test

import (
	"regexp"
	"testing"
)

// TestStoryDeskCorrectsItsSlips has Jane buy a name for 24.20, which John has ordered too.
func TestStoryDeskCorrectsItsSlips(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example", "--name", "Example Registry")
	s.billCustomers(t)
	bookkeeper, b := s.as(t, "operator"), s.browser(t, "operator")
	look := func(name, address string, texts ...string) {
		t.Helper()
		b.open(address)
		b.has(texts...)
		b.shoot(name)
	}
	references := map[string]string{}
	for _, id := range []string{"jane", "john"} {
		s.run(t, "house", "create", "contact", id, "--name", id+" Miller", "--city", "Bern", "--cc", "CH", "--email", id+"@mail.test")
		references[id] = regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", "shop.example", "--registrant", id))
	}
	const customer = "/billing/customer?number=1"

	table := "date,amount,currency,text\n2027-03-10,24.20,EUR,for shop.example\n"
	s.run(t, "billing", "import", fileWith(t, "bank.csv", table), "--unchecked")
	bookkeeper.get("/billing/import").submit(showChanges, "file", table, "opening", "0", "closing", "24.20").
		has("1 imported before").submit("Record the balances")
	bookkeeper.get("/billing/payments").has("it may mean", references["jane"]+" for shop.example", references["john"]+" for shop.example")
	assign := bookkeeper.get("/billing/assign?key=1").lacks(`value="house"`)
	assign.submit(showChanges, "request", "Nobody").refusesAt("request")
	assign.submit(showChanges, "request", "2").lacks("Customer 1").follow("john Miller").has("register shop.example (1 year, 24.20)", "Assign 1 payment")
	look("assign-to-a-surname", "/billing/assign?key=1&request=Miller&preview=1", "Customer 1", "Customer 2")
	bookkeeper.get("/billing/divide?key=1").submit(showChanges, "shares", references["john"]+" 20,80").has("Gets 20.80 EUR")

	row := regexp.MustCompile(`row (\d+)`).FindStringSubmatch(s.run(t, "billing", "pay", references["jane"], "--amount", "2.42"))[1]
	wantMatch(t, s.run(t, "billing", "reverse", references["jane"], row, "--amount", "2420", "--reason", "Mistyped", "--dry-run"), "would be 2420.00 EUR")
	wantMatch(t, s.run(t, "billing", "reverse", references["jane"], row, "--amount", "2420", "--reason", "Mistyped"), "Took back 2.42 EUR, and booked 2420.00 EUR")
	s.run(t, "clock", "advance", "1s")
	b.open(customer)
	b.click("Take back")
	b.shoot("take-back")
	form := bookkeeper.get(customer).follow("Take back")
	form.submit(showChanges, "amount", "24.20", "text", "Mistyped", "booked-on", "2027-03-10").refusesAt("booked-on")
	form.submit(showChanges, "amount", "24.20", "text", "Mistyped").submit("Take back 2,420.00 EUR and book 24.20 EUR").
		has("Took back 2,420.00 EUR, and booked 24.20 EUR", "has nothing to pay").lacks("Pay back")

	look("credit-note-form", "/registrars/house/book?kind=credit&invoice=INV-000001", "Issue a credit note")
	bookkeeper.get(customer).follow("Credit note").lacks(`value="fee"`).submit(showChanges, "text", "Goodwill").submit("Issue a credit note for 24.20 EUR")
	wantMatch(t, bookkeeper.get("/billing/invoices.csv").Body, `(?s)state,customer_number.*refund_owed,1.*settled,1`)

	look("year-by-its-number", "/billing/year?month=2027", "From 2027-01 to 2027-12", "Example Registry")
	bookkeeper.get("/billing/year?month=soon").has("is no month", "Twelve months up to")
	wantMatch(t, s.run(t, "billing", "year", "--month", "2027"), "From 2027-01 to 2027-12")

	s.run(t, "clock", "set", "2028-03-15T00:00:00Z")
	s.run(t, "house", "delete", "domain", "shop.example", "--why", "not paid")
	look("restore-as-a-gift", "/do/domain/restore?name=shop.example&payment=gift&preview=1", "is sent too", "10 Mar 2029")
	s.as(t, "support").get("/do/domain/restore?name=shop.example&payment=gift&preview=1").
		submit("Restore shop.example as a gift", "reason", "She was ill").has("Restored shop.example", "10 Mar 2029").lacks("Send the report")
	s.run(t, "check")
}
