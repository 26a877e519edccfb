package console_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"cadastre/cluster/identity"
	"cadastre/epp"
	"cadastre/node"
	"cadastre/registry"
)

// busySite has ten weeks of business for registrar-a, a refund, a refused command, and a request
// for its name meadow.example.
func busySite(t *testing.T) *site {
	s := newSite(t, 1, "--clock", "2027-01-05T09:41:07Z")
	s.run(t, "registrar", "set", "registrar-a", "--name", "Acme Ltd", "--credit-limit", "0", "--deposit=-997990", "--low-balance", "300")
	tech := s.as(t, "tech-a")
	for week, word := range strings.Fields("kestrel harbour tidepool larkspur fernhill quarry millrace saltmarsh osier wharf") {
		names := word + ".example\n" + word + ".test\n" + word + "-shop.example"
		tech.order("domain/create", "name", names, "years", "10", "registrant", "holder-a", "ns", "ns1.hoster.invalid").submit("Register").has("Registered 3 of 3")
		if s.run(t, "clock", "advance", "7d"); week == 4 {
			s.run(t, "registrar", "set", "registrar-a", "--deposit", "1500")
		}
	}
	s.epp(t, "registrar-a", "create", "domain", "pilcrow.example", "--registrant", "holder-a")
	s.epp(t, "registrar-a", "delete", "domain", "pilcrow.example")
	const code = "Xq7-long-Enough-code-4Tr9z"
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--auth", code)
	s.epp(t, "registrar-b", "transfer", "request", "domain", "meadow.example", "--auth", code)
	if _, err := s.Run(t.Context(), "epp", "--dev", s.Dir(), "create", "domain", "wharf.test", "--registrant", "holder-a"); err == nil {
		t.Fatal("a name was registered twice")
	}
	return s
}

func TestStoryTasksOfARegistrarsPeople(t *testing.T) {
	s := busySite(t)
	t.Run("pictures", func(t *testing.T) {
		b := s.browser(t, "manager-a")
		b.open("/")
		b.has("500.00 EUR, enough until about 28 March") // 1,200.00 in the last 30 days
		b.picture("account")
		b.shoot("account")
	})
	t.Run("technician", func(t *testing.T) { techniciansTasks(t, s, s.browser(t, "tech-a")) })
	t.Run("accountant", func(t *testing.T) { accountantsTasks(t, s, s.browser(t, "billing-a")) })
}

func techniciansTasks(t *testing.T, s *site, b *browser) {
	b.task("why was my command refused", 1, func() {
		b.shoot("account-technician")
		b.click("Commands")
		b.has("wharf.test 2302 Name is taken")
	})
	b.task("read and acknowledge messages", 2, func() {
		b.click("Messages")
		b.has("registrar-b asks for the transfer of the domain meadow.example")
		b.shoot("messages")
		b.click("Acknowledge")
		b.has("Nothing waits")
	})
	next := s.nextCertificate(t)
	content, err := os.ReadFile(next.Certificate)
	must(t, err)
	b.task("add the next certificate", 3, func() {
		b.upload("Next certificate", string(content))
		b.click("Add")
		b.click("Pin the certificate")
		s.epp(t, "registrar-a", "poll", "--cert", next.Certificate, "--key", next.Key)
	})
	b.task("change networks", 3, func() {
		b.enter("Networks", "127.0.0.1, 192.0.2.7/24")
		b.click("Change the networks")
		b.has("127.0.0.1/32 192.0.2.0/24")
		b.shoot("access")
	})
	b.task("find a name", 1, func() {
		b.enter("Search", "harbour.example")
		b.has("harbour.example", "tech-a")
	})
	b.task("answer a transfer", 2, func() {
		b.click("Reject")
		b.click("Reject the transfer")
		b.has("Rejected the transfer of meadow.example", "No transfer waits")
	})
	b.task("replace a name server on many names", 4, func() {
		b.click("Replace a name server")
		b.fill("Old name server", "ns1.hoster.invalid")
		b.enter("New name server", "ns.better.invalid")
		b.shoot("order-preview")
		b.click("Change 31 names")
		b.has("Changed 31 of 31 names")
	})
	b.task("limits and sessions", 1, func() {
		b.click("Access")
		sessions := epp.DeriveLimits(new(node.Config).DerivePortLimits().EPP).SessionsPerRegistrar // by this machine's memory
		b.has("of " + strings.Replace(strconv.Itoa(sessions), "1000", "1,000", 1) + " 1,000 200")
	})
	b.open("/test")
	b.click("Start one")
	b.task("let test time pass", 2, func() {
		b.click("Test registry")
		b.click("+45 days")
		b.has("It is 30 Apr 2027")
		b.shoot("test")
	})
	b.task("export names", 2, func() {
		b.click("Domains")
		holdsAll(t, b.download("CSV"), "meadow.example", "wharf-shop.example")
	})
}

func (s *site) nextCertificate(t *testing.T) identity.Paths {
	ca, err := identity.LoadCA(filepath.Join(s.Dir(), "ca"))
	must(t, err)
	bundle, err := ca.Issue(identity.KindRegistrar, "registrar-a", nil, identity.DefaultClientLifetime)
	must(t, err)
	dir := t.TempDir()
	must(t, bundle.Write(dir))
	return identity.PathsIn(dir, "registrar-a")
}

func accountantsTasks(t *testing.T, s *site, b *browser) {
	b.task("balance, and how long it lasts", 0, func() { b.has("500.00 EUR, enough until about 28 March") })
	b.task("month's statement", 1, func() {
		b.click("February 2027")
		b.has("Opening balance 800.00", "Registrations 12 −1,200.00", "Closing balance 1,100.00")
		b.shoot("statement")
	})
	b.task("CSV", 1, func() { holdsAll(t, b.download("CSV"), "refund,pilcrow.example,1,10.00,500.00") })
	b.call("Page.addScriptToEvaluateOnNewDocument", params{"source": "window.print = () => { window.isPrinted = true }"})
	b.task("print", 1, func() {
		b.click("Print")
		eventually(t, "the statement is printed", func() bool { return evaluate[bool](b, "window.isPrinted === true") })
		b.call("Emulation.setEmulatedMedia", params{"media": "print"})
		b.has("Acme Ltd", "Opening balance 1,100.00", "Closing balance 500.00")
		b.call("Emulation.setEmulatedMedia", params{"media": ""})
	})
	b.task("find a charge", 2, func() {
		b.enter("Find a charge", "kestrel.t")
		b.has("Registration kestrel.test 10 years −100.00 1,800.00")
	})
	b.task("was it refunded", 1, func() {
		b.enter("Find a charge", "pilcrow")
		b.has("Refund of no.", "+10.00")
	})
	b.task("pay in", 2, func() {
		b.click("Pay in")
		b.has("IBAN", "Reference "+registry.PaymentReference("registrar-a"))
	})
	b.task("change the warning", 2, func() {
		b.enter("Warn below", "600")
		b.click("Change the warning")
		holdsAll(t, s.epp(t, "registrar-a", "poll"), "below the threshold of 600.00")
	})
	s.run(t, "clock", "set", "2027-12-01T00:00:00Z")
	rules := filepath.Join(t.TempDir(), "example.toml")
	dearer := "\n[[price_changes]]\nfrom = 2028-01-01T00:00:00Z\ncreate_price = '11.00'\nrenew_price = '12.00'\ntransfer_price = '13.00'\nrestore_price = '44.00'\n"
	must(t, os.WriteFile(rules, []byte(strings.Replace(s.run(t, "tld", "show", "example"), "price_changes = []", "", 1)+dearer), 0o600))
	s.run(t, "tld", "apply", "-f", rules, "--yes")
	b.task("coming renewals", 1, func() {
		b.click("Coming renewals")
		b.has("meadow.example 5 Jan 2028 Renewed automatically 12.00")
	})
	b.task("prices from a date on", 1, func() {
		b.click("Prices")
		b.has("example 1 Jan 2028 standard EUR 11.00 12.00 13.00 44.00")
	})
}
