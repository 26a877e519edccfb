package console_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// tabTo presses the tabulator until the focus is at what begins with the text.
func (b *browser) tabTo(text string) {
	b.t.Helper()
	for range 60 {
		act(b, chromedp.KeyEvent("\t"))
		if strings.HasPrefix(b.focused(), text) {
			return
		}
	}
	b.t.Fatalf("the tabulator does not reach %q", text)
}

func (b *browser) focused() string {
	return evaluate[string](b, `(e => e.ariaLabel ?? (e.labels?.[0] ?? e).innerText)(document.activeElement)`)
}

func TestStoryKeyboardAloneWithoutScripts(t *testing.T) {
	s := sample(t)
	s.epp(t, "registrar-a", "create", "domain", "keys.example", "--ns", "ns1.hoster.invalid")
	b := s.browser(t, "")
	b.call("Emulation.setScriptExecutionDisabled", params{"value": true})
	b.resize(320, 640)
	b.open(s.ticket(t, "support"))
	b.click("Log in")
	b.open("/cluster")
	if evaluate[bool](b, `document.getElementById("pause").checkVisibility()`) {
		t.Error("the script has run")
	}
	b.tabTo("Search")
	b.leaveBy("keys.example\r")
	b.shoot("narrow")
	b.tabTo("To the content")
	act(b, chromedp.KeyEvent("\r"))
	b.tabTo("Take out of the DNS")
	b.leaveBy("\r")
	b.tabTo("Why")
	b.leaveBy("Abuse\r")
	b.has("Taken out of the DNS by the registry")
}

func TestStoryScript(t *testing.T) {
	b := sample(t).browser(t, "keeper")
	b.open("/people")
	b.fill("Name or role", "")
	act(b, chromedp.KeyEvent("audi"))
	eventually(t, "typing filters the list", func() bool { return strings.HasSuffix(act(b, chromedp.Location()), "/people?q=audi") })
	if shown := b.text(); strings.Contains(shown, "manager-a") || !strings.Contains(shown, "auditor") || b.focused() != "Name or role" {
		t.Errorf("with the focus at %q: %s", b.focused(), shown)
	}

	// Timers are in the test's hands from here on: passTime runs those of the next minute.
	b.call("Page.addScriptToEvaluateOnNewDocument", params{"source": `{
		const due = [];
		window.setTimeout = (run, ms) => ms < 60000 && due.push(run);
		window.passTime = () => Promise.all(due.splice(0).map((run) => run()));
	}`})
	b.open("/cluster")
	isRefreshed := func() bool {
		return evaluate[bool](b, `(part => (part.append("old"), passTime().then(() => !part.isConnected)))(document.activeElement.closest("[data-live]"))`)
	}
	user[params](b, "aim", "n1")
	if !isRefreshed() || b.focused() != "n1" {
		t.Errorf("no refresh, or the focus has gone to %q", b.focused())
	}
	if act(b, chromedp.KeyEvent("p")); isRefreshed() {
		t.Error("a paused page is refreshed")
	}
	if act(b, chromedp.KeyEvent("p")); !isRefreshed() {
		t.Error("the page stays paused")
	}
	if evaluate[bool](b, `Object.defineProperty(document, "hidden", {value: true}).hidden`); isRefreshed() {
		t.Error("a hidden page is refreshed")
	}
	b.open("/overview")
	evaluate[bool](b, `(fetch => window.fetch = (address, how) => (window.isIdle = "Console-Refresh" in how.headers, fetch(address, how)))(window.fetch), true`)
	if user[params](b, "aim", "Names"); !isRefreshed() || !evaluate[bool](b, "isIdle") {
		t.Error("the overview is not refreshed, or its refresh counts as work")
	}
	if act(b, chromedp.KeyEvent("/")); b.focused() != "Search" {
		t.Error("the slash does not lead to the search")
	}
	b.open("/me")
	b.click("Single keys")
	b.open("/people")
	if act(b, chromedp.KeyEvent("/")); b.focused() == "Search" {
		t.Error("single keys cannot be switched off")
	}
}

// Sessions go by the real clock, so the test takes the idle time off what the server tells the
// script.
func TestStoryWarningBeforeTheLoginEnds(t *testing.T) {
	b := sample(t).browser(t, "support")
	b.call("Page.addScriptToEvaluateOnNewDocument", params{"source": `{
		const text = Response.prototype.text;
		Response.prototype.text = async function () {
			return (await text.call(this)).replace(/(?<=data-seconds=")\d+/, (left) => left - 60 * window.idleMinutes);
		};
		window.setTimeout = (run) => window.lookAgain = run;
	}`})
	b.open("/me")
	expect := func(idleMinutes int, want string) {
		shown := evaluate[string](b, fmt.Sprintf(`idleMinutes = %d, lookAgain().then(() => ending.hidden ? "" : ending.innerText)`, idleMinutes))
		if first, _, _ := strings.Cut(shown, "."); first != want {
			t.Errorf("after %d of 30 idle minutes: %q, want %q", idleMinutes, shown, want)
		}
	}
	expect(20, "")
	expect(26, "Your login ends within five minutes")
	expect(0, "") // somebody worked in another tab
	b.call("Network.clearBrowserCookies", nil)
	expect(0, "Your login has ended")
}
