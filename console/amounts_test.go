package console_test

import (
	"regexp"
	"strings"
	"testing"
)

// Jane buys a name for 24.20. A restore costs 60.50 and a year 12.10, all with 21 percent of tax.
func TestStoryAmountsThatAreShownHappen(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.billCustomers(t)
	bookkeeper, b := s.as(t, "operator"), s.browser(t, "operator")
	look := func(name, address string, texts ...string) {
		t.Helper()
		b.open(address)
		b.has(texts...)
		b.shoot(name)
	}
	s.run(t, "house", "create", "contact", "jane", "--name", "Jane", "--city", "Bern", "--cc", "CH", "--email", "jane@mail.invalid")
	s.run(t, "house", "create", "domain", "gift.example", "--registrant", "jane")
	reference := regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", "sold.example", "--registrant", "jane"))
	const customer = "/billing/customer?number=1"

	pay := "/billing/requests/pay?request=" + reference
	look("booking", pay+"&amount=2420&preview=1", "2,395.80 EUR too much")
	bookkeeper.get(pay).submit(showChanges, "amount", "24.20").lacks("too much")
	bookkeeper.get(pay).submit(showChanges, "amount", "2420").submit("Book 2,420.00 EUR", "reason", "cash").
		has("Booked 2,420.00 EUR. Registered sold.example.", "Pay back 2,395.80 EUR")
	s.run(t, "clock", "advance", "1m")
	bookkeeper.get(customer).follow("Take back").submit(showChanges, "text", "Mistyped").
		submit("Take back 2,420.00 EUR").has("Customer 1", "Took back 2,420.00 EUR").lacks("Take back")
	s.run(t, "billing", "pay", reference, "--amount", "24.20")
	s.run(t, "clock", "advance", "1m")

	note := bookkeeper.get(customer).follow("Credit note")
	note.submit(showChanges, "amount", "24.20", "text", "Goodwill").has("most 20.00 EUR").lacks("Issue a credit note for")
	look("credit-note", "/registrars/nic/book?kind=credit&invoice=INV-000001&amount=10&text=Goodwill&preview=1", "customer 1", "2.10 EUR")
	note.submit(showChanges, "amount", "10.00", "text", "Goodwill").submit("Issue a credit note for 12.10 EUR").has("12.10 EUR are to be paid back")
	look("overview-with-gifts", "/overview", "Gifts this month")
	look("revenue-with-gifts", "/billing/revenue", "Gifts")

	s.run(t, "clock", "set", "2028-04-20T00:00:00Z")
	restore := "/do/domain/restore?name=sold.example&preview=1"
	look("restore", restore, "once they have paid", "72.60 EUR with tax: 60.50 restore fee and 12.10 for 1 year")
	look("customer-in-debt", customer, "Waive the fee", "Take back")
	look("deleted-name", "/domains/sold.example", "restore fee of 60.50 EUR")
	bookkeeper.get("/domains/sold.example").follow("Waive the fee").submit("Waive 60.50 EUR", "reason", "goodwill")
	for _, address := range []string{restore, "/billing/requests/new?names=sold.example&preview=1"} {
		bookkeeper.get(address).has("12.10 EUR with tax, after a waiver of 60.50").lacks("72.60")
	}

	for _, id := range []string{"registrar-a", "registrar-b"} {
		s.run(t, "billing", "details", id, "--country", "NL")
	}
	look("closing", "/billing/close?month=2027-03&preview=1", "10.00 EUR are gifts", "No statement of")
	bookkeeper.get("/billing/close").submit(showChanges, "month", "2028-03").has("close 2027-03 first").
		submit(showChanges, "elsewhere", "yes").has("Close 2028-03", "will be on no invoice")
	look("year", "/billing/year?month=2028-02", "From 2027-03 to 2028-02", "By registrar", "Total")
	file := bookkeeper.get("/billing").follow("The year").follow("Download as CSV").Body
	if printed := s.run(t, "billing", "year", "--csv"); strings.TrimSpace(printed) != strings.TrimSpace(file) {
		t.Errorf("the console gives\n%s\nand the command\n%s", file, printed)
	}
	wantMatch(t, s.run(t, "billing", "year", "--month", "2028-02"), `(?m)^nic +0 +2 +0 +0 +0 +2 +0 +10.00 +10.00$`)
}
