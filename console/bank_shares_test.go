package console_test

import (
	"regexp"
	"testing"
)

// TestStoryPaymentForSeveralCustomers has an agency pay for two of three clients, less a bank's fee.
func TestStoryPaymentForSeveralCustomers(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example")
	s.billCustomers(t)
	references := map[string]string{}
	for _, id := range []string{"baker", "florist", "garage"} {
		s.run(t, "house", "create", "contact", id, "--name", id, "--city", "Bern", "--cc", "CH", "--email", id+"@mail.test")
		s.run(t, "house", "create", "domain", id+".example", "--registrant", id)
		references[id] = regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", id+".example"))
	}
	table := "date,amount,currency,text\n2027-03-10,23.70,EUR," + references["baker"] + " " + references["florist"]
	s.run(t, "billing", "import", fileWith(t, "bank.csv", table+"\n"), "--opening", "0", "--closing", "23.70")

	finance := s.as(t, "finance")
	form := finance.get("/billing/payments").follow("Divide")
	form.submit(showChanges).has("0.50 EUR more than is left")
	form.submit(showChanges, "shares", references["baker"]+" = 12.10").
		has("baker.example", "The rest of 11.60 EUR waits").submit("Book 1 share", "reason", "their list")
	s.run(t, "clock", "advance", "1s")
	finance.get("/billing/payments").follow("Take back").has("a debt of 12.10 EUR")
	wantMatch(t, s.run(t, "billing", "unassign", "1", "--dry-run"), "a debt of 12.10 EUR")
	wantMatch(t, s.run(t, "billing", "divide", "1", "garage.example=11.60"), "11.60 to "+references["garage"])
	finance.get("/billing/unassign?key=1").submit(showChanges, "from", references["garage"]).lacks("a debt").
		submit("Take it back", "reason", "wrong client").has("the rest of 11.60")
	wantMatch(t, s.run(t, "billing", "assign", "1", "florist.example"), "11.60 to "+references["florist"])
	finance.get("/billing/requests").follow("Waive").submit("Waive 0.50 EUR", "reason", "fee of the bank")

	s.run(t, "clock", "set", "2028-06-15T10:00:00Z")
	wantMatch(t, s.run(t, "billing", "requests", references["florist"]), `florist.example +11.60 +1y, done`)
	finance = s.as(t, "finance")
	finance.get("/billing/requests?show=held").has("garage.example stays in redemption", "NL91ABNA0417164300").
		follow("Release names").submit("Release 1 name", "reason", "nothing came").lacks("garage.example")
	s.run(t, "check")
}
