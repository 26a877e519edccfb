package console_test

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/console"
	"cadastre/internal/devcluster"
	"cadastre/test/smtptest"
)

// withTable replaces a table of a TOML file.
func withTable(text, name, keys string) string {
	return regexp.MustCompile(`(?m)^\[`+name+`\]\n(([^\[\n].*)?\n)*`).ReplaceAllString(text, "") + "\n[" + name + "]\n" + keys + "\n"
}

func (s *site) openPortal(t testing.TB, keys string) {
	file := filepath.Join(t.TempDir(), "example.toml")
	must(t, os.WriteFile(file, []byte(withTable(s.run(t, "tld", "show", "example"), "portal", keys)), 0o600))
	s.run(t, "tld", "apply", "-f", file, "--yes")
}

func (s *site) visitor(t testing.TB) *client {
	c := s.newClient(t, devcluster.PortPortal)
	c.origin = strings.TrimSuffix(s.info.Nodes[0].Portal, "/")
	return c
}

// askForErasure has holder-a log in to the site for registrants and ask for erasure.
func (s *site) askForErasure(t testing.TB) {
	s.openPortal(t, "enabled = true")
	c, link := s.visitor(t), ""
	c.post("/login", url.Values{"email": {"jane@mail.invalid"}}).is(http.StatusOK)
	eventually(t, "the link is mailed", func() bool {
		files, _ := filepath.Glob(filepath.Join(s.Dir(), "mail", "*.eml"))
		for _, file := range files {
			content, _ := os.ReadFile(file)
			if strings.Contains(string(content), "quoted-printable") {
				content, _ = io.ReadAll(quotedprintable.NewReader(strings.NewReader(string(content))))
			}
			link += regexp.MustCompile(`/enter\?\S+`).FindString(string(content))
		}
		return link != ""
	})
	c.post(link, nil).has("meadow.example")
	c.post("/data/holder-a/erasure", nil).has("We have had your request")
}

func (s *site) waitingRequest(t testing.TB) string {
	t.Helper()
	return regexp.MustCompile(`[2-9A-Z]{10}`).FindString(s.run(t, "portal", "list", "--csv"))
}

// portalStory is a site whose node sends through a real SMTP server, and a browser on its site for registrants.
type portalStory struct {
	*site
	*browser
	relay *smtptest.Server
	inbox []smtptest.Mail
	axe   string
}

const logo = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 36 36" width="36" height="36"><rect width="36" height="36" rx="8" fill="#1d7a50"/>
<path d="M9 9h18v18H9zM9 18h18M18 18v9" fill="none" stroke="#fff" stroke-width="2.5"/></svg>`

func newPortalStory(t *testing.T) *portalStory {
	needPrograms(t, "chromium")
	p := &portalStory{relay: smtptest.Start(t), site: newSite(t, 1)}
	node, logoFile := p.info.Nodes[0], filepath.Join(t.TempDir(), "logo.svg")
	config, err := os.ReadFile(node.Config)
	must(t, err)
	text := withTable(string(config), "mail", fmt.Sprintf("relay = %q\nca_file = %q\nuser = %q\npassword_file = %q\nfrom = 'Example Registry <notices@nic.example>'\ninterval = '1s'",
		p.relay.Address, p.relay.CAFile, p.relay.User, p.relay.PasswordFile))
	must(t, os.WriteFile(logoFile, []byte(logo), 0o600))
	must(t, os.WriteFile(node.Config, []byte(strings.Replace(text, "[portal]\n", fmt.Sprintf("[portal]\nlogo = %q\n", logoFile), 1)), 0o600))
	must(t, p.KillNode(t.Context(), node.ID))
	must(t, p.StartNode(t.Context(), node.ID))
	p.run(t, "registrar", "create", "nic", "--house", "--name", "Example Registry", "--tld", "example")
	p.openPortal(t, "enabled = true\napplications = true\npayment = 'Pay to Example Bank, IBAN XX00 0000 0000 0000.'")
	axe, err := os.ReadFile("testdata/axe-core/axe.min.js")
	must(t, err)
	p.axe, p.browser = string(axe), p.site.browser(t, "")
	p.browser.origin = strings.TrimSuffix(node.Portal, "/")
	return p
}

// mail waits for a mail to the address with the text, and returns its first link.
func (p *portalStory) mail(to, text string) (link string) {
	p.t.Helper()
	eventually(p.t, "a mail to "+to+" with "+text, func() bool {
		p.inbox = append(p.inbox, p.relay.Take()...)
		for i, m := range p.inbox {
			if m.To[0] == to && strings.Contains(m.Body, text) {
				link, p.inbox = regexp.MustCompile(`https://\S+`).FindString(m.Body), append(p.inbox[:i:i], p.inbox[i+1:]...)
				return true
			}
		}
		return false
	})
	return link
}

// sees requires the texts, and has axe judge the page at 320 px in both themes.
func (p *portalStory) sees(name string, texts ...string) {
	p.t.Helper()
	p.has(texts...)
	p.resize(320, 640)
	evaluate[bool](p.browser, p.axe+"; true")
	findings := []string{user[string](p.browser, "overflow")}
	for _, theme := range []string{"dark", "light"} {
		p.theme(theme)
		findings = append(findings, user[[]string](p.browser, "findings", params{"rules": params{"target-size": params{"enabled": true}}})...)
	}
	p.shoot("portal-" + name)
	if evaluate[bool](p.browser, `new Set([...document.querySelectorAll("body > header:has(.site) nav a")].map((a) => a.offsetTop)).size > 1`) {
		p.t.Errorf("%s: the menu takes more than one row", name)
	}
	if text := strings.Join(append(findings, user[[]string](p.browser, "unreachable")...), ""); text != "" {
		p.t.Errorf("%s: %s", name, text)
	}
	evaluate[bool](p.browser, "document.activeElement.blur(); true")
	p.resize(1400, 900)
}

func (p *portalStory) fillPerson(name string) {
	for label, value := range map[string]string{"Full name": name, "Street and number": "Seeweg 3", "Postal code": "8001", "City": "Zürich", "country": "CH"} {
		p.fill(label, value)
	}
}

func (p *portalStory) logIn(address string) {
	p.open("/login")
	p.sees("login")
	p.enter("E-mail address", address)
	p.sees("login-sent", "If we know this address")
	p.open(p.mail(address, "It works once"))
	p.sees("enter", address)
	p.click("Log in")
}

// TestStoryPortal goes from an application to a name that resolves, and then through all other pages.
func TestStoryPortal(t *testing.T) {
	t.Parallel()
	p := newPortalStory(t)
	p.applies()
	p.clerkApproves(t)
	p.mail("juerg@mail.test", "is now registered to you")
	p.logIn("juerg@mail.test")
	p.sees("names", "bakery.example", "it has no name servers")
	p.click("bakery.example")
	p.click("Name servers")
	p.fill("servers", "ns1.hoster.invalid\nns2.hoster.invalid")
	p.sees("servers")
	p.click("Save")
	p.sees("name", "Your change is saved", "Active")
	p.picture("portal-name")
	eventually(t, "the name is delegated", func() bool {
		answer, err := dns.Exchange(new(dns.Msg).SetQuestion("www.bakery.example.", dns.TypeA), p.info.Nodes[0].DNS)
		return err == nil && answer.Rcode == dns.RcodeSuccess && len(answer.Ns) == 2 && strings.Contains(answer.String(), "NS\tns2.hoster.invalid.")
	})
	p.mail("juerg@mail.test", "The name servers were changed")
	wantMatch(t, p.run(t, "history", "bakery.example"), `(?s)support.*contact:w`)
	p.reachesNoStaffPage(t)
	p.reportsAbuse(t)
	p.manages()
	p.run(t, "check")
}

func (p *portalStory) applies() {
	p.open("/")
	p.sees("search")
	p.enter("Domain name", "bakery")
	p.sees("search-result", "bakery.example Available 1 year for 10.00 EUR")
	p.picture("portal-search")
	p.click("Apply")
	p.fillPerson("Jürg Müller")
	p.fill("email", "juerg@mail.test")
	p.enter("Telephone", "044 123")
	p.sees("apply", "the whole telephone number")
	p.enter("Telephone", "044 123 45 67")
	p.sees("apply-sent", "We have mailed a link to juerg@mail.test")
	link := p.mail("juerg@mail.test", "Somebody has applied")
	p.open(link)
	p.sees("confirm", "Jürg Müller", "8001 Zürich")
	p.click("Confirm the application")
	p.sees("confirmed", "Pay to Example Bank")
	p.mail("juerg@mail.test", "Reference: "+p.waitingRequest(p.t))
	p.open(link)
	p.sees("error", "has been used")
}

func (p *portalStory) clerkApproves(t *testing.T) {
	id := p.waitingRequest(t)
	wantMatch(t, p.run(t, "portal", "show", id), `Name +Jürg Müller`)
	wantMatch(t, p.run(t, "disclosure", "log"), `operator.*bakery\.example|bakery\.example.*operator`)
	p.as(t, "auditor").get("/portal-requests").has("bakery.example for 1 year", "10.00 EUR").lacks("Approve the", "Müller")
	p.as(t, "auditor").get("/portal-requests/" + id + "/approve").is(http.StatusForbidden)
	p.as(t, "support").get("/portal-requests").follow(id).submit("Put on record").has("Jürg Müller", "juerg@mail.test")
	clerk := &portalStory{browser: p.site.browser(t, "support"), axe: p.axe}
	clerk.click("Applications")
	clerk.sees("staff-list", id)
	clerk.picture("applications")
	clerk.click("Approve")
	clerk.sees("staff-approve", "was asked to pay 10.00 EUR")
	clerk.click("Register the name")
	clerk.has("The application is approved")
}

// reachesNoStaffPage tries every route of the console with a registrant's cookie, on both ports.
func (p *portalStory) reachesNoStaffPage(t *testing.T) {
	var value string
	for _, cookie := range p.call("Network.getCookies", params{})["cookies"].([]any) {
		if c := cookie.(params); c["name"] == "__Host-registrant" {
			value = c["value"].(string)
		}
	}
	onSite, onConsole := p.visitor(t), p.newClient(t, devcluster.PortConsole)
	onSite.header.Set("Cookie", "__Host-registrant="+value)
	onConsole.header.Set("Cookie", "__Host-registrant="+value+"; __Host-session="+value)
	onSite.get("/names").has("bakery.example")
	onSite.get("/names/meadow.example").is(http.StatusNotFound)
	onSite.get("/domains/meadow.example").is(http.StatusNotFound)
	for _, r := range console.Routes() {
		if address := fillPath(r.Path, "example"); !r.IsPublic {
			onConsole.get(address).has("cadastre console login")
			onConsole.post(address, nil).is(http.StatusForbidden)
		}
	}
}

func (p *portalStory) manages() {
	visit := func(link, name string) {
		p.open("/names/bakery.example")
		p.click(link)
		p.sees(name)
	}
	visit("DNSSEC", "dnssec")
	visit("Contacts", "contacts-none")
	p.fillPerson("Tess Technik")
	p.enter("email", "tess@mail.test")
	visit("Contacts", "contacts")
	p.has("Tess Technik Technical contact")
	visit("Transfer code", "code")
	p.click("Make a code")
	p.sees("code-made", "Copy the code now")
	code := evaluate[string](p.browser, `document.querySelector("main code").textContent`)
	p.run(p.t, "epp", "transfer", "request", "domain", "bakery.example", "--auth", code)
	p.open(p.mail("juerg@mail.test", "To reject it"))
	p.sees("name-leaving", "unless you reject the transfer")
	p.click("Transfer code")
	p.sees("code-leaving", "Ending the code does not stop this transfer")
	p.click("Reject the transfer")
	p.has("You have rejected a transfer")
	visit("Delete the name", "delete")
	p.open("/apply?name=pastry.example")
	p.sees("apply-again", "We have filled in the details of Jürg Müller")
	p.open("/lookup?name=pastry.example")
	p.sees("lookup-free", "It is available", "Apply")
	p.open("/lookup?name=bakery.example")
	p.sees("lookup", "Report abuse")
	p.click("Your data")
	p.sees("data", "E-mail address confirmed Yes")
	p.click("What we keep about you")
	p.sees("copy", "Your details over time", "Seeweg 3", "bakery.example Holder")
	p.click("Your data")
	p.click("Change address or telephone")
	p.sees("details")
	p.click("Your data")
	p.click("Ask for erasure")
	p.sees("erasure", "only your former ones")
	visit("Give the name away", "handover")
	p.enter("email", "anna@mail.test")
	p.sees("handover-open", "You have offered this name to anna@mail.test")
	p.click("Deutsch")
	p.open("/names/bakery.example")
	p.sees("name-german", "Läuft ab am 16. März 2028", "Angebot zurückziehen")
	p.click("Abmelden")
	p.click("English")
	p.open(p.mail("anna@mail.test", "wants to give"))
	p.fillPerson("Anna Meier")
	p.sees("accept")
	p.click("Accept the name")
	p.sees("accepted", "bakery.example is yours")
	p.mail("juerg@mail.test", "given to a new holder")
	p.mail("anna@mail.test", "You are now the holder")
}
