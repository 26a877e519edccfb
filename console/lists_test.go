package console_test

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// disclosed counts what the disclosure log has for a purpose, by requester and object.
func (s *site) disclosed(t testing.TB, purpose string) string {
	var log []struct{ Requester, Object, Purpose string }
	must(t, json.Unmarshal([]byte(s.run(t, "disclosure", "log", "--json")), &log))
	recorded := map[string]int{}
	for _, d := range log {
		if d.Purpose == purpose {
			recorded[d.Requester+" "+d.Object]++
		}
	}
	return fmt.Sprint(recorded)
}

// TestStoryListsSpeakInNames has a registry with two direct customers, and a registrar whose name sorts otherwise than its id.
func TestStoryListsSpeakInNames(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.billCustomers(t)
	s.run(t, "registrar", "set", "registrar-a", "--name", "Zebra Names")
	s.run(t, "house", "create", "contact", "bakery", "--name", "Anna van der Berg", "--street", "Kerkstraat 12", "--pc", "6811 AB", "--city", "Arnhem",
		"--cc", "NL", "--email", "anna.berg@mail.invalid", "--voice", "+31.261234567")
	s.run(t, "house", "create", "contact", "builder", "--name", "Jürg Müller", "--type", "loc", "--city", "Bergen", "--cc", "NO", "--email", "jm@mail.invalid")
	s.run(t, "house", "create", "contact", "namesake", "--name", "Eva Müller", "--type", "loc", "--city", "Bern", "--cc", "CH", "--email", "eva@mail.invalid")
	references := map[string]string{}
	for _, order := range [][2]string{{"bakery-anna.example", "bakery"}, {"mueller-bau.example", "builder"}} {
		references[order[1]] = regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", order[0], "--registrant", order[1]))
	}
	t.Run("requests", func(t *testing.T) { checkRequestsByName(t, s, references["builder"]) })
	t.Run("statement", func(t *testing.T) { checkStatementWithHeadings(t, s, references) })
	t.Run("customers", func(t *testing.T) { checkCustomersByName(t, s) })
	t.Run("search", func(t *testing.T) { checkPastedSearches(t, s) })
	t.Run("registrars", func(t *testing.T) { checkRegistrarsByName(t, s) })
	t.Run("picking", func(t *testing.T) { checkPicking(t, s) })
	t.Run("in a browser", func(t *testing.T) { lookAtLists(t, s, references["builder"]) })
	t.Run("invoices", func(t *testing.T) { checkInvoicesByName(t, s) })
	s.run(t, "check")
}

func checkRequestsByName(t *testing.T, s *site, reference string) {
	clerk, auditor := s.as(t, "support"), s.as(t, "auditor")
	for _, typed := range []string{"muller", "mueller-bau.example", "bau", "Customer+2", reference} {
		clerk.get("/billing/requests?q="+typed).has("Jürg Müller, Bergen", "Register mueller-bau.example").lacks("Anna")
	}
	clerk.get("/billing/requests.csv").has(",builder,").lacks("Müller", "Anna")
	auditor.get("/billing/requests").has("Customer 2").lacks("Müller")
	auditor.get("/billing/requests?q=muller").lacks(reference)
	s.as(t, "finance").get("/billing/requests.csv?q=muller").has(reference).lacks("Müller")
	if got := s.disclosed(t, "list of payment requests"); got != "map[finance builder:1 support builder:1]" {
		t.Errorf("the disclosure log has %s", got)
	}
	details := clerk.get("/billing/requests").follow(reference).has("Amount 24.20 EUR", "NL91 ABNA 0417 1643 00", reference[:4]+" "+reference[4:8])
	if file := details.follow("Print for the customer").is(200); !strings.HasPrefix(file.Body, "%PDF") {
		t.Errorf("the request is %.40q", file.Body)
	}
	auditor.get("/billing/requests/file?reference=" + reference).is(http.StatusForbidden)
	if got := s.disclosed(t, "payment request "+reference); got != "map[support builder:1]" {
		t.Errorf("the disclosure log has %s", got)
	}
}

func checkStatementWithHeadings(t *testing.T, s *site, references map[string]string) {
	const headings = "Datum;Naam;Af Bij;Bedrag (EUR);Mededelingen\r\n"
	finance := s.as(t, "finance")
	first := headings + "15-03-2027;Ren\xe9e;Bij;24,20;" + references["bakery"] + "\r\n15-03-2027;M;Bij;20,00;" + references["builder"] + "\r\n"
	form := finance.get("/billing/import").submit(showChanges, "file", first).is(200).has("Naam: Renée", "Bedrag (EUR): 24,20", "not in UTF-8")
	form.submit(showChanges, "opening", "0", "closing", "44,20").has("Choose the column of the booking day")
	form.submit(showChanges, "opening", "0", "closing", "44,20", "column-date", "0", "column-direction", "2", "column-amount", "3", "column-text", "4").
		has("Order of dates", "day or the month first. Choose").lacks("dmy or mdy")
	form.submit(showChanges, "opening", "0", "closing", "44,20", "date-order", "dmy",
		"column-date", "0", "column-payer", "1", "column-direction", "2", "column-amount", "3", "column-text", "4").
		has(references["bakery"]+": paid in full", references["builder"]+": 4.20 EUR too little").submit("Import 2 payments").has("2 booked")
	second := headings + "16-03-2027;Caf\xe9;Af;3,00;kosten\r\n"
	finance.get("/billing/import").submit(showChanges, "file", second).has("those of the last import").
		submit(showChanges, "opening", "44,20", "closing", "41,20").has("Café").submit("Import 1 payment")
	finance.get("/billing/payments").follow("Assign").has("Café: kosten")
	s.as(t, "support").get("/billing/payments").has("Café", "kosten")
	for _, address := range []string{"/billing/payments", "/billing/payments.csv"} {
		s.as(t, "auditor").get(address).has("3.00").lacks("Café", "kosten")
	}
	s.as(t, "auditor").get("/billing/payments?q=kosten").has("need the role support or finance").lacks("3.00")
	finance.get("/billing/payments").lacks("/billing/unassign").follow("Dismiss").has("Dismiss 1 payment")
	s.run(t, "clock", "advance", "1m")
}

func checkCustomersByName(t *testing.T, s *site) {
	clerk, auditor := s.as(t, "support"), s.as(t, "auditor")
	clerk.get("/customers?q=kerkstraat").has("Anna van der Berg, Arnhem", "bakery-anna.example").lacks("Müller")
	if got := s.disclosed(t, "list of customers"); got != "map[support bakery:1]" {
		t.Errorf("the disclosure log has %s", got)
	}
	clerk.get("/customers").wantOrder("Eva Müller", "Jürg Müller", "20.00 EUR of credit", "Anna").follow("Anna").has("Customer 1")
	clerk.get("/customers?q=bakery-anna.example").has("Anna").lacks("Müller")
	clerk.get("/customers.csv").has("bakery-anna.example").lacks("Anna", "Müller")
	auditor.get("/customers").has("Customer 3").lacks("Müller")
	auditor.get("/customers?q=muller").lacks("Customer 3")
	s.as(t, "manager-a").get("/customers").is(http.StatusForbidden)
	s.as(t, "scoped").get("/customers").is(http.StatusForbidden)
	s.as(t, "finance").get("/billing/customer/join?from=2&into=3&preview=1").has("Customer 3, with 20.00 EUR of credit")
}

func checkPastedSearches(t *testing.T, s *site) {
	clerk := s.as(t, "support")
	find := func(typed string) *page { return clerk.get("/search?q=" + url.QueryEscape(typed)).is(200) }
	for _, typed := range []string{"Anna van der Berg <Anna.Berg@mail.invalid>", "+31 (0)26 123 4567", "Kerkstraat 12", "6811 AB", "6811ab", "berg arnhem"} {
		find(typed).has("bakery: Anna van der Berg").lacks("Müller")
		s.as(t, "auditor").get("/search?q=" + url.QueryEscape(typed)).lacks("bakery")
	}
	find("berg").has("Anna").lacks("Müller") // who lives in Bergen
	find("J. Müller").has("Jürg").lacks("Eva")
	find("anna bakery").has("bakery-anna.example")
	find("bakery").wantOrder("bakery-anna.example", "bakery.example Available")
	find("2").has("Customer 2")
	report := regexp.MustCompile(`[A-Z2-7]{8}`).FindString(s.run(t, "abuse", "add", "meadow.example", "--category", "spam", "--details", "d", "--reporter", "r"))
	for typed, want := range map[string]string{"customer 2": "/billing/customer?number=2", report: "/abuse/reports/" + report} {
		if got := find(typed).URL.RequestURI(); got != want {
			t.Errorf("%q leads to %s, want %s", typed, got, want)
		}
	}
}

func checkRegistrarsByName(t *testing.T, s *site) {
	clerk := s.as(t, "support")
	sorted := []string{"bakery-anna.example", "secret-b.test", "meadow.example"}
	clerk.get("/domains?sort=sponsor").wantOrder(sorted...).has("with times in UTC").follow("CSV").wantOrder(sorted...).has(",Zebra Names")
	clerk.get("/contacts?sort=-sponsor").wantOrder("holder-a", "holder-b", "builder")
	clerk.get("/people?q=zebra").has("tech-a Zebra Names").lacks("manager-b")
	clerk.get("/people?q=registrar-a").has("tech-a")
	clerk.get("/audit?actor=zebra+names").has("meadow.example").lacks("secret-b")
	clerk.get("/audit?actor=Operator").has("registrar-a")
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--add-status", "clientTransferProhibited")
	clerk.get("/domains?status=active").has("meadow.example").lacks("secret-b") // which has no name servers
	clerk.get("/domains/transfer").has("Zebra Names").submit(showChanges, "names", "secret-b.test", "to", "registrar-a").
		has("Registrar registrar-b", ": Zebra Names")
}

func checkPicking(t *testing.T, s *site) {
	clerk := s.as(t, "support")
	form := clerk.get("/do/domain/new?name=again.example")
	form.submit(showChanges, "registrant", "nobody").has("No customer fits")
	form.submit(showChanges, "registrant", "holder-a").has("No customer fits").lacks("Jane")
	for _, typed := range []string{"anna.berg@mail.invalid", "customer 1", "bakery-anna.example"} {
		form.submit(showChanges, "registrant", typed).has("Anna van der Berg, Arnhem (bakery, customer 1)", "Send 1 payment request")
	}
	form.submit(showChanges, "registrant", "müller").has("Several fit", "Eva Müller, Bern").lacks("Send 1").
		submit(showChanges, "picked", "builder").has("customer 2, with 20.00 EUR of credit").
		submit("Send 1 payment request").has("Jürg Müller", "Register again.example", "How the customer pays")
	s.as(t, "scoped").order("domain/new", "name", "other.example", "registrant", "müller").has("No customer fits").lacks("Eva")
	s.as(t, "tech-a").order("domain/new", "name", "other.example", "registrant", "jane").has("Jane Doe, Ghent (holder-a)")
	clerk.get("/domains/bakery-anna.example").follow("Give to a new holder").submit(showChanges, "registrant", "eva").
		has("Eva Müller, Bern (namesake, customer 3)", "taken from Anna").submit("Hand over").has("Handed over bakery-anna.example", "Customer 3")
}

func lookAtLists(t *testing.T, s *site, reference string) {
	b := s.browser(t, "operator")
	for _, p := range [][2]string{
		{"customers", "/customers"}, {"request", "/billing/requests?reference=" + reference}, {"requests", "/billing/requests"}, {"invoices", "/billing/invoices"},
		{"payments", "/billing/payments?show=all"}, {"picking", "/do/domain/new?name=third.example&registrant=muller&preview=1"}, {"found", "/search?q=bakery"},
	} {
		b.open(p[1])
		b.shoot("lists-" + p[0])
	}
	b.open("/billing/requests?reference=" + reference)
	b.inspect("lists-transfer")
	b.open("/billing/import")
	b.upload("Statement", "Dag;Wie;Som;Tekst\n16-03-2027;Anna;3,00;dank\n")
	b.click(showChanges)
	b.has("Tekst: dank")
	b.inspect("lists-import")
}

func checkInvoicesByName(t *testing.T, s *site) {
	finance, auditor := s.as(t, "finance"), s.as(t, "auditor")
	for _, typed := range []string{"berg", "bakery-anna"} {
		finance.get("/billing/invoices?q="+typed).has("INV-000001", "Anna van der Berg")
	}
	auditor.get("/billing/invoices").has("Customer 1").lacks("Anna")
	auditor.get("/billing/invoices?q=berg").lacks("INV-000001")
	finance.get("/billing/invoices.csv").lacks("Anna")
	finance.get("/billing/invoices").follow("Credit note").submit(showChanges, "amount", "10.00", "text", "Goodwill").submit("Issue a credit note")
	finance.get("/billing/invoices").has("A refund is owed")
	finance.get("/billing/archive?month=2027-03").is(http.StatusNotFound).has("not closed")
	for _, id := range []string{"registrar-a", "registrar-b"} {
		s.run(t, "billing", "details", id, "--country", "NL")
	}
	s.run(t, "clock", "set", "2027-04-02T00:00:00Z")
	s.run(t, "billing", "close", "--month", "2027-03")
	finance = s.as(t, "finance")
	finance.get("/billing/invoices?q=zebra").has("Zebra Names").lacks("registrar-b", "INV-000001")
	file := finance.get("/billing").follow("invoices.zip").is(200).Body
	archive, err := zip.NewReader(strings.NewReader(file), int64(len(file)))
	must(t, err)
	var names []string
	for _, f := range archive.File {
		names = append(names, f.Name)
	}
	// one direct sale, its credit note, and one invoice for each of two registrars
	if len(names) != 8 || names[0] != "INV-000001.pdf" || names[7] != "INV-000004.xml" {
		t.Errorf("the archive has %q", names)
	}
	auditor = s.as(t, "auditor")
	auditor.get("/registrars/nic/invoices/INV-000001.xml").is(http.StatusForbidden).lacks("Anna")
	auditor.get("/billing/invoices").has("Needs the role support or finance")
	file = auditor.get("/billing/archive?month=2027-03").is(200).Body
	archive, err = zip.NewReader(strings.NewReader(file), int64(len(file)))
	must(t, err)
	if got := archive.File; len(got) != 5 || got[0].Name != "INV-000003.pdf" || got[4].Name != "read-me.txt" {
		t.Errorf("a viewer's archive has %d files, and not only the registrars' invoices and a note", len(got))
	}
}
