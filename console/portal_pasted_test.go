package console_test

import (
	"os"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/test/nginxtest"
)

// putBehindNginx has the browser, and the links in mail, reach the site only through nginx.
func (p *portalStory) putBehindNginx(t *testing.T) *nginxtest.Proxy {
	node := p.info.Nodes[0]
	proxy := nginxtest.Start(t, node.Portal, p.info.CA)
	config, err := os.ReadFile(node.Config)
	must(t, err)
	text := strings.ReplaceAll(string(config), p.browser.origin, proxy.URL)
	must(t, os.WriteFile(node.Config, []byte(strings.Replace(text, "[portal]\n", "[portal]\ntrusted_proxies = ['127.0.0.1/32']\n", 1)), 0o600))
	must(t, p.KillNode(t.Context(), node.ID))
	must(t, p.StartNode(t.Context(), node.ID))
	p.browser.origin = proxy.URL
	return proxy
}

// paste replaces what a field has as the clipboard would, so that the browser treats the text as input.
func (p *portalStory) paste(label, text string) {
	p.t.Helper()
	p.fill(label, "")
	p.call("Input.insertText", params{"text": text})
}

// TestStoryPortalTakesPastedValues fills the site's forms in Chromium, behind nginx, with what address
// books, mail programs and DNS tools put on the clipboard.
func TestStoryPortalTakesPastedValues(t *testing.T) {
	t.Parallel()
	const mailbox = "jürg@xn--bcher-kva.test"
	p := newPortalStory(t)
	proxy := p.putBehindNginx(t)
	p.open("/")
	p.paste("Domain name", "https://WWW.Bakery。example/")
	p.leaveBy("\r")
	p.has("bakery.example Available")
	p.click("Apply")
	p.fillPerson("Jürg Müller")
	p.fill("country", "XK")
	p.paste("Telephone", "\u202a+383\u00a0(0)38\u2011123\u00a0456\u202c")
	p.paste("email", " Jürg Müller <jürg@Bücher.test> ")
	p.leaveBy("\r")
	p.open(p.mail(mailbox, "Somebody has applied"))
	p.has("+383 38123456", "Kosovo")
	p.click("Confirm the application")
	p.run(t, "portal", "approve", p.waitingRequest(t), "--reason", "paid")

	p.open("/login")
	p.paste("E-mail address", "jürg@bücher.test\u00a0")
	p.leaveBy("\r")
	p.open(p.mail(mailbox, "It works once"))
	p.click("Log in")
	p.pastesServersAndRecords(t)
	requests, err := os.ReadFile(proxy.AccessLog)
	must(t, err)
	wantMatch(t, string(requests), `(?s)POST /apply 303.*POST /enter 303.*POST /names/bakery\.example/dnssec 303`)
	p.run(t, "check")
}

func (p *portalStory) pastesServersAndRecords(t *testing.T) {
	submit := func(page, field, text, answer string) {
		t.Helper()
		p.open("/names/bakery.example/" + page)
		p.paste(field, text)
		p.click("Save")
		p.has(answer)
	}
	half := strings.Repeat("a1", 16)
	submit("servers", "servers", "ns1.hoster.invalid and ns2.hoster.invalid", "“and” is not the full name of a name server")
	submit("servers", "servers", "NS1.Hoster.invalid.,\u00a0\n\n\tns2.hoster.invalid.\u200b\n", "Your change is saved")
	submit("dnssec", "records", ";; ANSWER SECTION:\nbakery.example.\t3600 IN\tds 11111 13 2 (\n\t\t"+half+"\n\t\t"+half+" ) ; the new key\n",
		"Your change is saved")
	submit("dnssec", "records", "blog.example. 3600 IN DS 22222 13 2 "+half+half, "belongs to blog.example.")
	eventually(t, "the delegation has what was pasted", func() bool {
		answer, err := dns.Exchange(new(dns.Msg).SetQuestion("www.bakery.example.", dns.TypeA).SetEdns0(1232, true), p.info.Nodes[0].DNS)
		signers, errDS := dns.Exchange(new(dns.Msg).SetQuestion("bakery.example.", dns.TypeDS), p.info.Nodes[0].DNS)
		return err == nil && errDS == nil && strings.Count(answer.String(), ".hoster.invalid.") == 2 &&
			len(signers.Answer) == 1 && strings.HasSuffix(signers.Answer[0].String(), "11111 13 2 "+strings.ToUpper(half+half))
	})

	p.resize(375, 740)
	submit("servers", "servers", "ns1.other.invalid\nns2.other.invalid", "Nothing is saved yet")
	p.shoot("portal-ds-choice")
	p.fill("The present DNSSEC records", "remove")
	p.click("Save")
	p.has("Your change is saved", "ns1.other.invalid")
}
