package console_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/test/await"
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

// TestStorySurplusWaitsForAChoice has a baker pay two of three requests with one reference, and ask for the third
// name after its deletion.
func TestStorySurplusWaitsForAChoice(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example")
	s.billCustomers(t)
	s.run(t, "house", "create", "contact", "baker", "--name", "Bea Brot", "--city", "Bern", "--cc", "CH", "--email", "baker@mail.test")
	references := map[string]string{}
	for _, id := range []string{"bread", "cake", "pie"} {
		s.run(t, "house", "create", "domain", id+".example", "--registrant", "baker")
		references[id] = regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", id+".example"))
	}
	table := "date,amount,currency,text\n2027-03-10,25.00,EUR," + references["bread"] + "\n"
	s.run(t, "billing", "import", fileWith(t, "bank.csv", table), "--opening", "0", "--closing", "25.00")
	s.run(t, "clock", "advance", "1s")
	wantMatch(t, s.run(t, "billing", "requests", references["bread"]), `bread.example +12.10 +1y, done`)
	listed := s.run(t, "billing", "payments")
	wantMatch(t, listed, references["pie"]+`=12.10 +pays 12.10 for pie.example`)
	wantMatch(t, listed, references["bread"]+`=12.90 +keeps that amount as credit`)

	await.True(t, time.Minute, "the customer is asked", func() bool {
		files, _ := filepath.Glob(filepath.Join(s.Dir(), "mail", "[^.]*.eml"))
		return slices.ContainsFunc(files, func(file string) bool {
			content, _ := os.ReadFile(file)
			return strings.Contains(string(content), "12.90") && strings.Contains(string(content), "Please tell us which")
		})
	})

	form := s.as(t, "finance").get("/billing/payments").has("a surplus of 12.90").follow("Choose names or credit")
	form.has("12.10 for cake.example", "12.10 for pie.example")
	form.submit(showChanges, "requests", references["cake"], "requests", references["pie"]).has("11.30 EUR more than the surplus")
	form.submit(showChanges, "requests", references["pie"]).has("credit", "Gets 0.80 EUR").submit("Book 2 shares", "reason", "she has called")
	s.run(t, "clock", "advance", "1s")
	wantMatch(t, s.run(t, "billing", "requests", references["pie"]), `pie.example +12.10 +1y, done`)

	s.run(t, "clock", "set", "2028-05-05T10:00:00Z")
	s.as(t, "finance").get("/billing/requests").follow("Waive the fee").submit("Waive 60.50 EUR", "reason", "she was in hospital").
		has("The fee is waived").lacks("Waive the fee")
	wantMatch(t, s.run(t, "billing", "requests"), `11.30`) // the year, less the credit
	s.run(t, "check")
}

// TestStoryClerkAsksWhichNamesToKeep has a baker pay for one of three names, without saying which.
func TestStoryClerkAsksWhichNamesToKeep(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example")
	s.billCustomers(t)
	s.run(t, "house", "create", "contact", "baker", "--name", "Bea Brot", "--city", "Bern", "--cc", "CH", "--email", "baker@mail.test")
	for _, id := range []string{"bread", "cake", "pie"} {
		s.run(t, "house", "create", "domain", id+".example", "--registrant", "baker")
	}
	s.run(t, "clock", "set", "2028-03-01T10:00:00Z")
	reference := regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "requests", "--contact", "baker"))
	s.run(t, "billing", "pay", reference, "--amount", "12.10")
	s.run(t, "clock", "set", "2028-05-05T10:00:00Z")

	operator := s.as(t, "operator")
	held := operator.get("/billing/requests?show=held").has("bread.example is past its deadline", "Ask the holder")
	operator.get("/billing/requests/release").has("No such name waits")
	held.follow("Release").has("bread.example", "Is deleted at its deadline", "Release 3 names")
	form := held.follow("Choose names").has("credit of 12.10 EUR waits")
	form.submit(showChanges).has("Tick at least one name")
	form.submit(showChanges, "names", "cake.example").has("cake.example", "asks for 0.00 EUR").submit("Order 1 name").has("The names are ordered")
	s.run(t, "clock", "advance", "1s")
	wantMatch(t, s.run(t, "billing", "requests", "--contact", "baker"), `done .* cake.example`)
	operator.get("/billing/requests?show=held").lacks("Ask the holder")
	s.run(t, "check")
}

// TestStoryClerkAssignsWrongly has a florist drop a digit, and a clerk give her payment to the baker.
func TestStoryClerkAssignsWrongly(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example")
	s.billCustomers(t)
	references := map[string]string{}
	for id, name := range map[string]string{"baker": "Bea Brot", "florist": "Flo Rose"} {
		s.run(t, "house", "create", "contact", id, "--name", name, "--city", "Bern", "--cc", "CH", "--email", id+"@mail.test")
		s.run(t, "house", "create", "domain", id+".example", "--registrant", id)
		references[id] = regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", id+".example"))
	}
	table := "date,amount,currency,payer,text\n2027-03-09,12.10,EUR,F. Rose," + references["florist"][:19] + "\n"
	s.run(t, "billing", "import", fileWith(t, "bank.csv", table), "--opening", "0", "--closing", "12.10")

	finance := s.as(t, "finance")
	suggestion := "it may mean " + references["florist"] + " for florist.example"
	wantMatch(t, s.run(t, "billing", "payments"), suggestion)
	finance.get("/billing/payments").has(suggestion).follow("Assign").
		has("Flo Rose, Bern", references["florist"]+" asks for 12.10 EUR: renew florist.example")
	finance.get("/billing/divide?key=1").submit(showChanges, "shares", "baker.example = 5").has("baker.example is held by Bea Brot, Bern")
	wantMatch(t, s.run(t, "billing", "assign", "1", "baker.example", "--dry-run"), `(?s)from F. Rose.*held by Bea Brot, Bern.*asks for 12.10 EUR`)
	wantMatch(t, s.run(t, "billing", "divide", "1", references["baker"]+"=5", "--dry-run"), `It is for Bea Brot, Bern`)

	s.run(t, "billing", "assign", "1", "baker.example")
	s.run(t, "clock", "advance", "1s")
	command := regexp.MustCompile(`cadastre (billing credit ` + references["baker"] + ` --invoice \S+) --reason`)
	named := command.FindStringSubmatch(s.run(t, "billing", "unassign", "1", "--dry-run"))
	if named == nil {
		t.Fatal("the preview names no credit note")
	}
	finance.get("/billing/unassign?key=1").has("a credit note cancels 12.10 EUR").lacks("billing credit").submit("Take it back", "reason", "wrong name").
		has("a debt of 12.10 EUR").follow("Credit note for").has("Issue a credit note for 12.10 EUR")
	wantMatch(t, s.run(t, "billing", "assign", "1", references["baker"], "--dry-run"), "with a debt of 12.10 EUR")
	wantMatch(t, s.run(t, append(strings.Fields(named[1]), "--reason", "error")...), "the balance is 0.00 EUR")

	s.run(t, "billing", "assign", "1", "florist.example")
	s.run(t, "clock", "advance", "1s")
	wantMatch(t, s.run(t, "billing", "unassign", "1", "--yes"), "cadastre billing credit "+references["florist"])
	wantMatch(t, s.run(t, "billing", "assign", "1", references["florist"], "--dry-run"), "with a debt of 12.10 EUR")

	finance.get("/billing/import").
		submit(showChanges, "file", "date,amount,text\n", "currency", "EUR", "opening", "12.10", "closing", "12.10", "closing-day", "2027-03-10").
		has("--closing-day=2027-03-10").submit("Record the balances")
	s.run(t, "check")
}
