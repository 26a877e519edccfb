package console_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestStoryBankStatement(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	finance, own := s.as(t, "finance"), s.as(t, "billing-a")
	reference := registry.PaymentReference("registrar-a")
	own.get("/registrars/registrar-a/pay-in").has(reference)
	table := "Day;amount;currency;payer;text;balance\n2027-03-01;71,00;EUR;A;" + reference + ";71\n2027-03-02;29,00;EUR;=Somebody;<b>;100\n2027-03-03;-3;EUR;Bank;charges;97\n"
	upload := func(content string) *page {
		return finance.get("/billing").follow("Bank payments").follow("Import a statement").submit(showChanges, "file", content).
			submit(showChanges, "column-date", "0", "opening", "0", "closing", "97")
	}
	upload(strings.Replace(table, ";97", ";98", 1)).has("othing was booked", "line 4")
	upload(table).has("Booked to Registrar registrar-a", "from 0.00 to 97.00 EUR").submit("Import 3 payments").has("1 booked, 2 waiting", "=Somebody", "<b>")
	upload(table).has("Imported before, as payment 3").lacks("Import 3 payments")
	finance.get("/billing/payments").follow("Assign").submit(showChanges, "to", "registrar-a").submit("Assign 1 payment", "reason", "phoned").lacks("=Somebody")
	finance.get("/billing/dismiss?key=3").submit("Dismiss 1 payment", "reason", "charges").has("There is no such payment")
	finance.get("/billing/payments?show=all").has("Dismissed", "Booked to Registrar registrar-a").lacks("=Somebody")
	own.get("/registrars/registrar-a/ledger").has("71.00", "29.00")
	own.get("/billing/payments").is(403)
	s.as(t, "auditor").get("/billing/import").is(403)

	file := filepath.Join(t.TempDir(), "table.csv")
	must(t, os.WriteFile(file, []byte(table+"2027-03-04;5;EUR;B;none;102\n"), 0o600))
	for _, step := range [][2]string{
		{"billing import " + file + " --column date=Day --unchecked --dry-run", "0 booked, 1 waiting for a person, 3 imported before"},
		{"billing payments", "no such payments"}, {"billing import " + file + " --column date=Day --opening 0 --closing 102", "1 waiting"},
		{"billing payments", "waits: no known reference"}, {"billing assign 4 registrar-b", "Booked 5.00 EUR to registrar-b"}, {"check", ""},
		{"registrar set registrar-b --deposit 1000.00", ""},
	} {
		if out := s.run(t, strings.Fields(step[0])...); !strings.Contains(out, step[1]) {
			t.Errorf("%s: %s", step[0], out)
		}
	}

	later := finance.get("/billing/import").submit(showChanges,
		"file", "date;amount;text\n9. 3. 2027;1.000;none\n", "currency", "EUR", "decimal-mark", "comma", "opening", "200", "closing", "1200.00")
	later.has("the balance was 102.00 on 2027-03-04, and the next statement begins with 200.00").submit("Import 1 payment")
	finance.get("/billing/assign?key=5").submit(showChanges, "to", "registrar-b").
		has("It may be booked already, as the 1,000.00 EUR booked on 10 Mar 2027 (entry ").lacks("Assign 1 payment")
	finance.get("/billing/assign?key=5").submit(showChanges, "to", "registrar-b", "differs", "yes").has("--differs-from=").
		submit("Assign 1 payment", "reason", "a second one")
	byHand := func(more ...string) *page {
		return finance.get("/registrars/registrar-b/deposit").submit(showChanges, append([]string{"amount", "1000", "booked-on", "2027-03-08"}, more...)...)
	}
	refusal := regexp.MustCompile(`with (\d+) under “`).FindStringSubmatch(byHand().has("is in the books already").Text)
	byHand("differs-from", refusal[1]).submit("Book", "reason", "a third one").has("Booked")
	s.run(t, "registrar", "set", "registrar-b", "--deposit", "1000.00", "--differs-from", refusal[1])
	finance.get("/billing/payments").has("There is no such payment")
}

func TestStoryPromotionAndRevenue(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	policy := filepath.Join(t.TempDir(), "policy.toml")
	must(t, os.WriteFile(policy, []byte(s.run(t, "tld", "show", "example")+
		"\n[[promotions]]\nname = 'Spring'\nfrom = 2027-03-01\nuntil = 2027-04-01\noperations = ['create']\nregistrars = ['registrar-a']\nprice = '1,23'\n"), 0o600))
	s.run(t, "tld", "apply", "-f", policy, "--yes")
	s.as(t, "billing-a").get("/registrars/registrar-a/prices").follow("Promotions").has("Spring", "1.23 EUR a year for create")
	s.as(t, "manager-b").get("/registrars/registrar-b/promotions").lacks("Spring")
	// The preview of an order is the answer to a fee:check.
	s.as(t, "manager-a").get("/do/domain/create").submit(showChanges, "name", "spring.example", "registrant", "holder-a").has("1.23")
	s.epp(t, "registrar-a", "create", "domain", "spring.example")
	s.as(t, "billing-a").get("/registrars/registrar-a/ledger?q=spring").has("−1.23")

	s.run(t, "clock", "set", "2027-09-10T10:00:00Z")
	s.run(t, "billing", "fee", "registrar-a", "--amount", "15", "--reason", "Lock")
	s.run(t, "clock", "set", "2028-03-20T10:00:00Z")
	eventually(t, "names are renewed", func() bool { return strings.Contains(s.run(t, "registrar", "ledger", "registrar-a"), "auto-renew") })
	s.epp(t, "registrar-a", "delete", "domain", "spring.example")
	if out := s.run(t, "billing", "revenue"); !strings.Contains(out, "15.00 EUR") || !strings.Contains(out, "%") {
		t.Errorf("the revenue is %s", out)
	}
	s.as(t, "auditor").get("/billing").follow("Revenue").has("fees and credits", "auto-renew", "15.00", "%")
	b := s.browser(t, "finance")
	b.open("/billing/revenue")
	b.has("By TLD", "By operation", "Renewal rate")
	b.shoot("revenue")
}
