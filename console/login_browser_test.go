package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/internal/openid/openidtest"
)

// passkeyAnswer has the authenticator answer the page's challenge, without sending the form.
func (b *browser) passkeyAnswer() string {
	return evaluate[string](b, `navigator.credentials.get({publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(
		JSON.parse(document.querySelector("[data-passkey]").dataset.passkey))}).then(JSON.stringify)`)
}

// sendWithAnswer sends the page's form with another answer than the one that the script would get.
func (b *browser) sendWithAnswer(button, answer string) {
	evaluate[bool](b, "document.querySelector('[name=_passkey]').value = `"+answer+"`; delete document.querySelector('[data-passkey]').dataset.passkey")
	b.click(button)
}

// sharedLink is an address that a colleague might pass on: a preview, with escapes and a repeated parameter.
const sharedLink = "/domains/meadow.example/status?add=serverHold&add=serverRenewProhibited&preview=1&reason=M%C3%BCller+%26+Co%3F"

// returnsToSharedLink opens sharedLink without a session, logs in with the button, and expects its page.
func (b *browser) returnsToSharedLink(button string) {
	b.t.Helper()
	b.open(sharedLink)
	b.click(button)
	b.has("Take meadow.example out of the DNS")
	got := evaluate[string](b, `location.pathname + location.search + " " + document.querySelector("[name=reason]").value`)
	if want := sharedLink + " Müller & Co?"; got != want {
		b.t.Errorf("after %q the browser shows %s, want %s", button, got, want)
	}
}

// addPasskey gives the browser an authenticator, and its person a passkey on it. It returns the
// authenticator's id.
func (b *browser) addPasskey() any {
	b.call("WebAuthn.enable", params{})
	added := b.call("WebAuthn.addVirtualAuthenticator", params{"options": params{
		"protocol": "ctap2", "transport": "internal", "hasResidentKey": true, "hasUserVerification": true, "isUserVerified": true,
	}})
	b.open("/me")
	b.enter("Name of the device", "Laptop")
	b.has("The passkey is added", "Laptop")
	return added["authenticatorId"]
}

// synchronisePasskey sets the flag "backup eligible" of the authenticator's passkey, as password
// managers do when they begin to synchronise it.
func (b *browser) synchronisePasskey(authenticator any) {
	listed := b.call("WebAuthn.getCredentials", params{"authenticatorId": authenticator})
	passkey := listed["credentials"].([]any)[0].(map[string]any)
	if passkey["backupEligibility"] != false {
		b.t.Fatalf("the passkey begins with the flag %v", passkey["backupEligibility"])
	}
	b.call("WebAuthn.setCredentialProperties", params{
		"authenticatorId": authenticator, "credentialId": passkey["credentialId"], "backupEligibility": true, "backupState": true,
	})
}

func TestStoryPasskey(t *testing.T) {
	s := sample(t)
	s.addPerson(t, "petra", "--role", "keeper")
	b := s.browser(t, "petra")
	b.addPasskey()
	b.shoot("me")
	b.click("Log out")
	b.open("/people")
	b.shoot("login")

	answer := b.passkeyAnswer()
	s.newClient(t, devcluster.PortConsole).post("/login/passkey", url.Values{"_passkey": {answer}}).is(http.StatusForbidden) // another browser
	b.sendWithAnswer("Log in with a passkey", answer)
	b.has("petra the registry keeper all certificate, passkey")
	b.open("/login")
	b.sendWithAnswer("Log in with a passkey", answer)
	b.has("has been used")
	b.click("Log in with a passkey")

	b.open("/people/set?name=paul&role=viewer&preview=1&reason=new")
	forViewer := b.passkeyAnswer()
	b.open("/people/set?name=paul&role=keeper&preview=1&reason=new")
	b.shoot("change")
	b.sendWithAnswer("Give paul", "")
	b.has("Not done: this is confirmed with your passkey")
	b.sendWithAnswer("Give paul", forViewer)
	b.has("The passkey was not accepted")
	b.click("Give paul")
	b.has("The roles of paul hold")
	b.shoot("people")

	s.as(t, "keeper").get("/people/show?person=petra").follow("Remove").submit("Remove the passkey", "reason", "lost").has("The passkey is removed")
	b.open("/me")
	b.click("Log in with a passkey")
	b.has("The passkey was not accepted")
}

// A stolen session is not enough for what takes a name out of the DNS, lifts a protection, or
// changes money, rights or rules. TestStoryPasskeyWithAnOutputThatWasNotAskedFor adds what WebKit does
// for security keys.
func TestStoryPasskeyWithAnOutputThatWasNotAskedFor(t *testing.T) {
	t.Parallel()
	b := newSite(t, 1).browser(t, "support")
	authenticator := b.addPasskey()
	b.click("Log out")
	answer := b.passkeyAnswer()
	withOutput := strings.Replace(answer, `"clientExtensionResults":{}`, `"clientExtensionResults":{"appid":false}`, 1)
	if withOutput == answer {
		t.Fatalf("the answer has no empty outputs: %s", answer)
	}
	b.sendWithAnswer("Log in with a passkey", withOutput)
	b.open("/me")
	b.has("Works for the registry as support")
	b.click("Log out")
	b.synchronisePasskey(authenticator) // nor does a changed flag keep anybody out
	b.returnsToSharedLink("Log in with a passkey")
}

func TestStoryDeedsThatNeedThePasskey(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.addPerson(t, "petra", "--role", "support,policy,finance")
	s.run(t, "domain", "status", "meadow.example", "--add", "serverRenewProhibited", "--reason", "disputed")
	s.run(t, "case", "open", "plain", "--type", "court", "--name", "secret-b.test", "--reason", "asked")
	s.run(t, "case", "open", "held", "--type", "court", "--name", "secret-b.test", "--reason", "asked")
	s.run(t, "case", "act", "held", "hold", "--yes", "--reason", "ordered")
	b := s.browser(t, "petra")
	b.addPasskey()
	const hold = "/domains/meadow.example/status?add=serverHold"
	preview := func(address string) (button string) {
		b.open(address + "&preview=1&reason=decided")
		return evaluate[string](b, `document.querySelector("[name=_do]").innerText`)
	}
	for _, address := range []string{
		hold,
		"/domains/meadow.example/status?remove=serverRenewProhibited",
		"/domains/meadow.example/transfer?to=registrar-b",
		"/domains/meadow.example/delete?",
		"/cases/held/close?",
		"/registrars/registrar-a/deposit?amount=5",
		"/registrars/registrar-a/credit?amount=5",
		"/registrars/registrar-a/change?state=suspended",
		"/registrars/registrar-a/change?state=disabled",
		"/registrars/registrar-a/change?tld=example",
		"/tlds/example/change?part=Life+of+a+name&redemption_days=29",
	} {
		b.sendWithAnswer(preview(address), "")
		b.has("Not done: this is confirmed with your passkey")
	}
	if statuses := s.run(t, "domain", "status", "meadow.example"); strings.Contains(statuses, "serverHold") || !strings.Contains(statuses, "serverRenewProhibited") {
		t.Errorf("changed without the passkey: %s", statuses)
	}
	for _, address := range []string{
		"/domains/meadow.example/status?add=serverDeleteProhibited",
		"/cases/plain/close?",
		"/registrars/registrar-a/warning?amount=5",
		"/registrars/registrar-a/change?city=Ghent",
	} {
		if preview(address); strings.Contains(b.text(), "asks for your passkey") {
			t.Errorf("%s is harmless, and asks for the passkey", address)
		}
	}
	b.click(preview(hold))
	holdsAll(t, s.run(t, "domain", "status", "meadow.example"), "serverHold")
}

func TestStoryOpenID(t *testing.T) {
	t.Parallel()
	s, provider := newSite(t, 1), openidtest.New(t)
	provider.User = openidtest.Claims{"sub": "4711"}
	ca, secret := filepath.Join(s.Dir(), "provider.crt"), filepath.Join(s.Dir(), "provider.secret")
	must(t, os.WriteFile(ca, provider.CertificatePEM(), 0o600))
	must(t, os.WriteFile(secret, []byte(openidtest.ClientSecret), 0o600))
	config, err := os.ReadFile(s.info.Nodes[0].Config)
	must(t, err)
	config = fmt.Appendf(config, "\n[[console.openid]]\nissuer = %q\nname = 'Company login'\nca = %q\nclient_id = %q\nclient_secret_file = %q\n", provider.Issuer, ca, openidtest.ClientID, secret)
	must(t, os.WriteFile(s.info.Nodes[0].Config, config, 0o600))
	must(t, s.KillNode(t.Context(), "n1"))
	must(t, s.StartNode(t.Context(), "n1"))
	s.run(t, "person", "set", "mallory", "--role", "keeper", "--openid-issuer", "https://other.invalid", "--openid-subject", "4711")

	b := s.browser(t, "")
	b.open("/me")
	b.shoot("login")
	b.click("Log in with Company login")
	b.has("The registry does not know you", "4711")
	s.as(t, "auditor").get("/people/refused").has("4711 at " + provider.Issuer + " OpenID Has no access")

	s.run(t, "person", "set", "olga", "--registrar", "registrar-b", "--role", "billing", "--openid-issuer", provider.Issuer, "--openid-subject", "4711")
	b.click("Log in with Company login")
	b.has("olga", "Works for registrar-b as billing")
	b.has("your provider has not said when you logged in", "auth_time")
	provider.User = openidtest.Claims{"sub": "4711", "auth_time": time.Now().Add(-8 * time.Hour).Unix()}
	b.open("/login/openid?next=/me")
	b.has("Log in again to add one")
	b.click("Log in again")
	b.addPasskey()
	b.open("/login/callback?code=x&state=y")
	b.has("has begun no login")

	s.run(t, "registrar", "set", "registrar-b", "--state", "disabled", "--reason", "unpaid")
	b.open("/me")
	b.click("Log in with Company login")
	b.has("the registrar is disabled")
	s.as(t, "manager-b").get("/me").is(http.StatusForbidden)

	provider.User = openidtest.Claims{"sub": "4712"}
	s.run(t, "person", "set", "sam", "--role", "support", "--openid-issuer", provider.Issuer, "--openid-subject", "4712")
	b.returnsToSharedLink("Log in with Company login")
}

func TestStoryCertificateInBrowser(t *testing.T) {
	needPrograms(t, "chromium", "openssl", "certutil", "pk12util")
	s, home := sample(t), filepath.Join(shared.dir, "holder")
	database, profile, bundle := filepath.Join(home, ".pki", "nssdb"), filepath.Join(home, "profile", "Default"), filepath.Join(home, "support.p12")
	must(t, os.MkdirAll(database, 0o700))
	must(t, os.MkdirAll(profile, 0o700))
	for _, line := range [][]string{
		{"openssl", "pkcs12", "-export", "-in", s.filesOf("support").Certificate, "-inkey", s.filesOf("support").Key, "-out", bundle, "-passout", "pass:test"},
		{"certutil", "-N", "-d", database, "--empty-password"},
		{"pk12util", "-i", bundle, "-d", database, "-W", "test"},
	} {
		if out, err := exec.CommandContext(t.Context(), line[0], line[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", line[0], err, out)
		}
	}
	const choosesByItself = `{"profile": {"content_settings": {"exceptions": {"auto_select_certificate": {"https://localhost:*,*": {"setting": {"filters": [{}]}}}}}}}`
	must(t, os.WriteFile(filepath.Join(profile, "Preferences"), []byte(choosesByItself), 0o600))
	ctx, err := startChromium(home, t.Cleanup)
	must(t, err)
	b := &browser{t: t, ctx: ctx, origin: s.origin(0, devcluster.PortConsole)}
	b.open("/me")
	b.click("Log in with a certificate")
	b.has("Log in as support")
	b.click("Log in")
	b.open("/me") // on the port that asks for none
	b.has("Works for the registry as support", "this browser")
}
