package console_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// tapsTwice presses a button, and presses it again while a slow network holds back the answer.
func (p *portalStory) tapsTwice(button string) {
	p.t.Helper()
	delay := func(milliseconds int) {
		p.call("Network.emulateNetworkConditions", params{"offline": false, "latency": milliseconds, "downloadThroughput": -1, "uploadThroughput": -1})
	}
	p.resize(390, 844)
	p.call("Network.enable", params{})
	delay(500)
	evaluate[bool](p.browser, `addEventListener("submit", event => setTimeout(() => event.submitter.click(), 200), {once: true}); true`)
	p.click(button)
	delay(0)
}

// reloads requires that a reload shows the same page, which has the texts.
func (p *portalStory) reloads(texts ...string) {
	p.t.Helper()
	p.has(texts...)
	before := p.text()
	act(p.browser, chromedp.Reload())
	if after := p.text(); after != before {
		p.t.Errorf("a reload turns\n%s\ninto\n%s", before, after)
	}
}

// scans returns what a camera reads in a picture of the page.
func (p *portalStory) scans(theme string) string {
	p.t.Helper()
	file := filepath.Join(p.t.TempDir(), "page.png")
	p.theme(theme)
	p.save(file, chromedp.FullScreenshot(100))
	content, err := exec.Command("zbarimg", "--quiet", "--nodbus", "--raw", file).Output()
	must(p.t, err)
	return strings.TrimSpace(string(content))
}

// TestStoryPortalOnAPhone taps twice on each button, and reloads each result.
func TestStoryPortalOnAPhone(t *testing.T) {
	t.Parallel()
	const customer = "juerg@mail.test"
	needPrograms(t, "zbarimg")
	p := newPortalStory(t)
	p.billCustomers(t)
	p.open("/apply?name=bakery.example")
	p.fillPerson("Jürg Müller")
	p.fill("email", customer)
	p.tapsTwice("Send the application")
	p.reloads("We have mailed a link to " + customer)
	p.open(p.mail(customer, "Somebody has applied"))
	p.tapsTwice("Confirm the application")
	p.reloads("To pay: 24.20 EUR")
	reference := regexp.MustCompile(`RF\d{18}`).FindString(p.text())
	for _, theme := range []string{"dark", "light"} {
		want := "BCD\n002\n1\nSCT\nABNANL2A\nExample Registry\nNL91ABNA0417164300\nEUR24.20\n\n" + reference
		if got := p.scans(theme); got != want {
			t.Errorf("the code of the %s page reads %q, want %q", theme, got, want)
		}
	}
	p.transfers("2027-03-16", "24.20")
	p.mail(customer, "is now registered to you")
	act(p.browser, chromedp.Reload())
	p.sees("pay-application-paid", "Paid")

	p.open("/login")
	p.fill("email", customer)
	p.tapsTwice("Mail me a link")
	p.reloads("If we know this address")
	link := p.mail(customer, "It works once")
	p.open(link)
	p.tapsTwice("Log in")
	p.reloads("bakery.example")
	p.open("/names/bakery.example/code")
	p.tapsTwice("Make a code")
	p.reloads("Copy the code")
	p.savesAfterTheSessionHasEnded(customer, link)

	p.open("/report")
	p.fill("Domain name", "bakery.example")
	p.fill("category", "other")
	p.fill("details", "A false shop.")
	p.tapsTwice("Send the report")
	p.reloads("We have your report about bakery.example")
	if list := p.run(t, "abuse", "list", "--csv"); strings.Count(list, "bakery.example") != 1 {
		t.Errorf("want one report:\n%s", list)
	}
	for _, m := range append(p.inbox, p.relay.Take()...) {
		if strings.Contains(m.Body, "Somebody has applied") || strings.Contains(m.Body, "It works once") {
			t.Errorf("a link was mailed twice:\n%s", m.Body)
		}
	}
}

// savesAfterTheSessionHasEnded sends a form too late, gets a new link through the used one, and goes back.
func (p *portalStory) savesAfterTheSessionHasEnded(customer, usedLink string) {
	p.open("/names/bakery.example/servers")
	p.fill("servers", "ns1.bakery.example 185.12.4.77\nns2.bakery.example 127.0.0.1")
	p.click("Save")
	p.sees("servers-refused", "“127.0.0.1” cannot be used")
	p.fill("servers", "ns1.hoster.invalid\nns2.hoster.invalid")
	p.call("Network.deleteCookies", params{"name": "__Host-registrant", "url": p.browser.origin})
	p.click("Save")
	p.sees("session-ended", "Your session has ended")

	second := *p.browser
	var closeTab func()
	second.ctx, closeTab = chromedp.NewContext(p.browser.ctx)
	defer closeTab()
	tab := &portalStory{browser: &second, axe: p.axe}
	_, err := chromedp.Run(second.ctx, chromedp.Navigate(usedLink))
	must(p.t, err)
	tab.sees("dead-link", "This link no longer works")
	tab.click("Mail me a new link")
	tab.open(p.mail(customer, "It works once"))
	tab.click("Log in")

	p.call("Page.bringToFront", params{})
	p.click("Send it again")
	p.has("Your change is saved", "ns1.hoster.invalid", "ns2.hoster.invalid")
}
