package console_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestStoryClerkSellsNames(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.billCustomers(t)
	clerk, bookkeeper := s.as(t, "support"), s.as(t, "operator")
	customer := []string{"person", "Jürg Müller", "city", "Bern", "cc", "ch", "email", "juerg@mail.invalid"}

	form := clerk.get("/do").submit("Check the name", "name", "walk-in.example")
	form.lacks("Name servers")
	clerk.get("/do/domain/new?name=walk-in.example&ns=ns.walk-in.invalid").submit(showChanges, customer...).has("add that once the name is paid")
	listed := form.submit(showChanges, customer...).has("24.20 EUR with tax").submit("Send 1 payment request").has("The customer is asked to pay", "walk-in.example")
	reference := regexp.MustCompile(`RF\d{18}`).FindString(listed.Body)
	listed.has("The reference is " + reference + ".")
	clerk.get("/do").submit("Check the name", "name", "walk-in.example").has("walk-in.example is available")
	s.run(t, "billing", "pay", reference, "--amount", "24.20")
	s.run(t, "clock", "advance", "1m")
	clerk.get("/search?q=" + strings.ToLower(reference)).has(reference)
	clerk.get("/search?q=INV-000001").has("INV-000001")

	clerk.get("/domains/walk-in.example").follow("Renew").submit(showChanges).has("12.10 EUR with tax").submit("Send 1 payment request")
	renewal := regexp.MustCompile(`RF\d{18}`).FindString(clerk.get("/domains/walk-in.example").has("Customer 1").Body)
	today := regexp.MustCompile(`\d{4}-\d\d-\d\d`).FindString(s.run(t, "clock", "get"))
	statement := strings.Replace(fmt.Sprintf(camtPayment, today, "12.10", ""), "<Strd><CdtrRefInf><Ref></Ref></CdtrRefInf></Strd>", "<Ustrd>For Walk-In.example, thanks</Ustrd>", 1)
	wantMatch(t, s.run(t, "billing", "import", fileWith(t, "statement.xml", statement)), "1 waiting")
	bookkeeper.get("/billing/payments").follow("Assign to walk-in.example").submit("Assign 1 payment")
	s.run(t, "clock", "advance", "1m")
	wantMatch(t, s.run(t, "billing", "requests", renewal), `(?s)done.*INV-000002`)

	clerk.get("/domains/walk-in.example").follow("Renew").submit(showChanges, "payment", "gift").has("gift").submit("Renew").has("Renewed walk-in.example")
	day, err := time.Parse(time.DateOnly, today)
	must(t, err)
	holdsAll(t, s.run(t, "domain", "list", "--registrar", "nic"), day.AddDate(3, 0, 0).Format(time.DateOnly))

	s.run(t, "house", "create", "contact", "at-work", "--name", "Jürg Müller", "--city", "Bern", "--cc", "CH", "--email", "work@mail.invalid")
	bookkeeper.get("/billing/customer?number=1").lacks("at-work").follow("Join with another customer").
		submit(showChanges, "from", "2", "reason", "the same person").submit("Join them").has("at-work", "INV-000002")

	clerk.get("/do").submit("Check the name", "name", "first.example").submit(showChanges, customer...).submit("Send 1 payment request")
	clerk.get("/billing/requests/new").submit(showChanges, "names", "walk-in.example").submit("Send the request").
		has("The reference is RF", "walk-in.example").lacks("first.example")
	clerk.get("/billing/requests").has("walk-in.example", "first.example")
	s.run(t, "check")
}

func TestStoryPaymentForANameThatTwoRequestsOffer(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.billCustomers(t)
	var references []string
	for _, email := range []string{"juerg@mail.invalid", "work@mail.invalid"} {
		sent := s.as(t, "support").get("/do").submit("Check the name", "name", "twice.example").
			submit(showChanges, "person", "Jürg Müller", "city", "Bern", "cc", "ch", "email", email).submit("Send 1 payment request")
		references = append(references, regexp.MustCompile(`RF\d{18}`).FindString(sent.Body))
	}
	today := regexp.MustCompile(`\d{4}-\d\d-\d\d`).FindString(s.run(t, "clock", "get"))
	statement := fmt.Sprintf(camtPayment, today, "24.20", "")
	statement = strings.Replace(statement, "<Strd><CdtrRefInf><Ref></Ref></CdtrRefInf></Strd>", "<Ustrd>twice.example</Ustrd>", 1)
	s.run(t, "billing", "import", fileWith(t, "statement.xml", statement))
	bookkeeper := s.as(t, "operator")
	bookkeeper.get("/billing/payments").has("twice.example").lacks("Assign to") // either customer may have paid
	bookkeeper.get("/billing/customer?number=1").follow("Join with another customer").
		submit(showChanges, "from", "2", "reason", "the same person").submit("Join them")
	bookkeeper.get("/billing/payments").has("Assign to " + references[0]).lacks("Assign to twice.example").
		follow("Assign to " + references[1]).submit("Assign 1 payment")
}
