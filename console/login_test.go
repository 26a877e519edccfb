package console_test

import (
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cluster/identity"
	"cadastre/internal/devcluster"
)

// loggedIn returns a client with a session, and without a certificate.
func (s *site) loggedIn(t testing.TB, person string) *client {
	t.Helper()
	c := s.newClient(t, devcluster.PortConsole)
	c.get(s.ticket(t, person)).submit("Log in").is(http.StatusOK)
	return c
}

func (c *client) isLoggedIn() bool { return c.get("/me").URL.Path == "/me" }

func TestTicketTakesAClickAndHoldsOnce(t *testing.T) {
	s := sample(t)
	address := s.ticket(t, "scoped")
	first, second := s.newClient(t, devcluster.PortConsole), s.newClient(t, devcluster.PortConsole)
	late := second.get(address).has("Log in as scoped")
	second.header.Set("Cookie", "__Host-session="+late.URL.Query().Get("ticket"))
	if second.isLoggedIn() {
		t.Error("a ticket logs in without the click")
	}
	first.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	answer := first.get(address + "&next=//localhost/").submit("Log in").is(http.StatusSeeOther)
	cookie, err := http.ParseSetCookie(answer.Header.Get("Set-Cookie"))
	must(t, err)
	if !strings.HasPrefix(cookie.Name, "__Host-") || !cookie.Secure || !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || answer.Header.Get("Location") != "/" {
		t.Errorf("the login answers %v", answer.Header)
	}
	late.submit("Log in").is(http.StatusForbidden).has("was used before")
	s.as(t, "auditor").get("/people/refused.csv?q=scoped").has("scoped,command line")

	second.header.Set("Cookie", cookie.Name+"="+cookie.Value)
	second.get("/me").has("as support, policy")
	first.get("/me").submit("Log out")
	if second.isLoggedIn() {
		t.Error("a copy of the cookie outlasts logging out")
	}
}

func TestRightsAreThoseOfNow(t *testing.T) {
	s := sample(t)
	s.addPerson(t, "leaver", "--role", "keeper")
	c, holder := s.loggedIn(t, "leaver"), s.as(t, "leaver")
	preview := c.get("/people/set?name=accomplice&role=keeper&preview=1")
	holder.get("/me").is(http.StatusOK)
	s.run(t, "person", "set", "leaver", "--role", "viewer")
	preview.submit("Give", "reason", "why not").is(http.StatusForbidden).has("needs the keeper role")
	s.run(t, "operator", "revoke", "leaver", "--reason", "has left")
	holder.get("/me").is(http.StatusForbidden).has("revoked")
	if c.isLoggedIn() {
		t.Error("the session outlasts the certificate")
	}
}

func TestFormOutlastsItsSession(t *testing.T) {
	s := sample(t)
	s.addPerson(t, "slow", "--role", "keeper")
	c := s.loggedIn(t, "slow")
	preview := c.get("/people/set?name=awaited&role=viewer&preview=1")
	s.as(t, "keeper").get("/people/sessions?q=slow").follow("End").submit("End the session", "reason", "a test").has("The session has ended")
	kept := preview.submit("Give", "reason", hostile).is(http.StatusForbidden).has("Your login has ended").lacks(hostile)
	c.get(s.ticket(t, "slow")).submit("Log in")
	kept.submit("Then go on").has("Nothing is done yet").submit("Give").has("The roles of awaited hold")
}

func TestFormsOfOtherSitesAreRefused(t *testing.T) {
	s := sample(t)
	for _, header := range []http.Header{{"Sec-Fetch-Site": {"cross-site"}}, {"Sec-Fetch-Site": {"same-site"}}, {"Origin": {"https://other.invalid"}}} {
		c := s.as(t, "keeper")
		preview := c.get("/people/set?name=forged&role=keeper&preview=1")
		c.header = header
		preview.submit("Give", "reason", "forged").is(http.StatusForbidden)
		c.post("/login/certificate", url.Values{}).is(http.StatusForbidden)
		c.get("/people").lacks("forged")
	}
}

func TestHeaders(t *testing.T) {
	c := sample(t).as(t, "keeper")
	for _, address := range []string{"/me", "/login", "/people.csv", "/nowhere"} {
		got := c.get(address).Header
		for name, want := range map[string]string{
			"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; " +
				"base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types console",
			"Cache-Control": "no-store", "X-Content-Type-Options": "nosniff", "Referrer-Policy": "same-origin", "Strict-Transport-Security": "",
		} {
			if got.Get(name) != want {
				t.Errorf("%s has %s: %q, want %q", address, name, got.Get(name), want)
			}
		}
	}
	c.origin = strings.Replace(c.origin, "localhost", "127.0.0.1", 1)
	if c.get("/me").Header.Get("Strict-Transport-Security") == "" {
		t.Error("a host other than localhost gets no HSTS")
	}
}

func TestSlowFormIsJudgedWhenItHasArrived(t *testing.T) {
	s := sample(t)
	s.addPerson(t, "dawdler", "--role", "keeper")
	c := s.as(t, "dawdler")
	body, sender := io.Pipe()
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{Got100Continue: func() {
		_, err := s.Run(t.Context(), "person", "set", "dawdler", "--role", "viewer", "--dev", s.Dir())
		_, _ = io.WriteString(sender, "name=x&role=keeper")
		sender.CloseWithError(err)
	}})
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.origin+"/people/set", body)
	must(t, err)
	request.Header = http.Header{"Expect": {"100-continue"}, "Content-Type": {"application/x-www-form-urlencoded"}}
	response, err := c.http.Do(request)
	must(t, err)
	must(t, response.Body.Close())
	if response.StatusCode != http.StatusForbidden {
		t.Errorf("status %d", response.StatusCode)
	}
}

func TestStoryConnectionDoesNotOutlastItsAuthority(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	c, ca := s.as(t, "keeper"), filepath.Join(s.Dir(), "ca")
	c.get("/me").is(http.StatusOK)
	s.run(t, "ca", "rotate", "--dir", ca)
	files := identity.PathsIn(t.TempDir(), "next")
	for _, line := range [][]string{
		{"ca", "operator", "next", "--dir", ca, "--out", filepath.Dir(files.Key)},
		{"ca", "rotate", "--dir", ca, "--finish", "--addr", s.info.Nodes[0].Admin, "--ca", files.CA, "--cert", files.Certificate, "--key", files.Key},
	} {
		_, err := s.Run(t.Context(), line...)
		must(t, err)
	}
	eventually(t, "the certificate is refused", func() bool { return strings.Contains(c.get("/me").Text, "no longer trusted") })
}
