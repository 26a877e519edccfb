package e2e

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/escrow/sealed"
	"cadastre/internal/devcluster"
	"cadastre/query/invoice"
	"cadastre/registry/policy"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/tmchtest"
)

// featuresScript has a registry use every feature, over some months of its manual clock.
const featuresScript = "features.txtar"

// featureSession is the session of featuresScript, with the servers on loopback that its node talks to.
type featureSession struct {
	*session
	info     *devcluster.Info
	site     *launchSite
	receiver *webhookReceiver
}

// useEveryFeature starts a registry of one node and plays featuresScript.
func useEveryFeature(t *testing.T, binary string) *session {
	start := time.Date(2027, 1, 11, 9, 0, 0, 0, time.UTC)
	c := devtest.Start(t, binary, "--nodes", "1", "--clock", start.Format(time.RFC3339))
	s := &featureSession{session: newSession(t, binary, c), info: c.Info(), site: &launchSite{t: t, Cluster: c}}
	s.site.nowMs.Store(start.UnixMilli())
	s.writeKeysAndMarks()
	s.connect()
	s.steps = map[string]func(){
		"add-webhook": func() {
			noError(t, s.receiver.Add(t.Context(), "shop", "--type", "domain.*", "--type", "invoice.issued"))
		},
		"await-webhook": func() {
			await.True(t, time.Minute, "a delivery", func() bool {
				got, err := s.receiver.Received("shop")
				noError(t, err)
				return len(got) > 0
			})
		},
		"await-lists":         func() { s.site.awaitOutput("tmch status --json", `"entries": 2`) },
		"await-clearinghouse": func() { s.site.awaitOutput("tmch status --json", `"accepted": 1`) },
		"tell-time": func() { // to the clearinghouse, from $now
			now, err := time.Parse(time.RFC3339, s.values["now"])
			noError(t, err)
			s.site.nowMs.Store(now.UnixMilli())
		},
		"taste":          s.taste,
		"visit-site":     s.visitSite,
		"withdraw":       s.withdrawApplication,
		"apply-directly": s.applyDirectly,
		"give-to-heir":   func() { s.giveContact("direct-heir", "Hanna Heir", "hanna@mail.test") },
		"give-to-buyer":  func() { s.giveContact("direct-buyer", "Bea Buyer", "bea@mail.test") },
		"visit-console":  s.visitConsole,
	}
	s.play(readScript(t, featuresScript))
	return s.session
}

// writeKeysAndMarks writes the files that cannot stand in the script, because they are signed or random.
func (s *featureSession) writeKeysAndMarks() {
	now := s.site.now()
	ca := tmchtest.NewAuthority(now)
	s.write("tmch.crt", string(ca.PEM()))
	s.write("tmch.crl", string(ca.CRL()))
	s.write("mark.smd", tmchtest.MarkFile(ca.Sign(tmchtest.Mark{ID: "1-1", Signer: tmchtest.GoodSigner, Labels: []string{"stone", "salt-stone"}})))
	notAfter := now.Add(24 * time.Hour)
	s.values["notice"] = fmt.Sprintf("%s,%s,%s", tmchtest.NoticeID("salt", notAfter), notAfter.Format(time.RFC3339), now.Add(-time.Hour).Format(time.RFC3339))
	s.values["pgp"] = newPGPKey(s.t)
	s.values["pgp_public"], s.values["deposits"] = publicHalf(s.t, s.values["pgp"]), s.t.TempDir()
	key := &dns.DNSKEY{Hdr: dns.RR_Header{Name: "shop.", Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET, Ttl: 3600}, Flags: 256, Protocol: 3, Algorithm: dns.ECDSAP256SHA256}
	_, err := key.Generate(256)
	noError(s.t, err)
	s.write("other.dnskey", key.String()+"\n")
	s.addJoinAddresses()
}

// connect restarts the node with a clearinghouse, an ICANN, a key for deposits and a receiver of webhooks.
func (s *featureSession) connect() {
	t, now, node := s.t, s.site.now(), s.c.Node("n1")
	db := tmchtest.NewDatabase(t, s.site.now)
	db.Publish("/dnl/dnl-latest", tmchtest.ClaimsList(now, now.AddDate(0, -1, 0), "salt", "pepper"))
	db.Publish("/dnl/surl-latest", tmchtest.KeyList("DNL", now))
	db.Publish("/smdrl/smdrl-latest", tmchtest.KeyList("smd-id", now, "2-1"))
	icann := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `<response><result code="1000"/></response>`) // the node reports a loss
	}))
	t.Cleanup(icann.Close)
	key, err := sealed.Public(db.Keys)
	noError(t, err)
	config, err := os.ReadFile(node.Config)
	noError(t, err)
	config = []byte(strings.Replace(string(config), "interval = '5s'", "interval = '100ms'", 1))
	config = fmt.Appendf(config, "\n[tmch]\nurl = %q\nlogin_dir = %q\npgp_key_file = %q\n[escrow]\npgp_key_file = %q\nicann_url = %q\nicann_password_dir = %[2]q\n",
		db.URL, filepath.Dir(clitest.TempFile(t, "marks", "n1:"+tmchtest.Password)), s.write("tmch.asc", string(key)), s.values["pgp"], icann.URL)
	noError(t, os.WriteFile(node.Config, config, 0o600))
	s.receiver, err = startReceiver(t.Context(), s.c.Running(), s.c.Info())
	noError(t, err)
	t.Cleanup(s.receiver.Close)
	s.values["receiver"] = icann.Listener.Addr().String()
}

// taste deletes more names in their add grace period than are refunded in any case.
func (s *featureSession) taste() {
	for range policy.AddGraceRefundsInAnyCase + 1 {
		s.c.MustCLI("epp", "-r", "registrar-b", "create", "domain", "tasted.shop")
		s.c.MustCLI("epp", "-r", "registrar-b", "delete", "domain", "tasted.shop")
	}
}

// newBrowser returns a function that opens a page, or posts a form to it, with cookies of its own.
func (s *featureSession) newBrowser() func(address string, form url.Values) int {
	trusted := newFeedClient(s.t, s.info, s.info.Operator).Transport.(*http.Transport).TLSClientConfig.RootCAs
	jar, err := cookiejar.New(nil)
	noError(s.t, err)
	client := &http.Client{Jar: jar, Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted}, DisableKeepAlives: true}}
	return func(address string, form url.Values) int {
		s.t.Helper()
		response, err := client.PostForm(address, form)
		noError(s.t, err)
		noError(s.t, response.Body.Close())
		return response.StatusCode
	}
}

// takeLink waits for a mail with a link to the path, and removes that mail.
func (s *featureSession) takeLink(path string) (link string) {
	s.t.Helper()
	pattern := regexp.MustCompile(`https://[^/\s]+` + path + `\?\S+`)
	await.NoError(s.t, time.Minute, "a mail with a link to "+path, func() error {
		files, _ := filepath.Glob(filepath.Join(s.values["dev"], "mail", "*.eml")) // the pattern is valid
		for _, file := range files {
			content, _ := os.ReadFile(file) // it is read again
			if link = pattern.FindString(string(content)); link != "" {
				return os.Remove(file)
			}
		}
		return errors.New("none has come")
	})
	return link
}

// newVisitor returns a function that posts a form in a browser of its own, and wants it accepted.
func (s *featureSession) newVisitor() func(address, form string) {
	browser := s.newBrowser()
	return func(address, form string) {
		s.t.Helper()
		values, err := url.ParseQuery(form)
		noError(s.t, err)
		if status := browser(address, values); status != http.StatusOK {
			s.t.Errorf("%s with %s: status %d", address, form, status)
		}
	}
}

// applyDirectly has two people apply for names that are billed. $request becomes the second one's reference.
func (s *featureSession) applyDirectly() {
	site, post := s.c.Node("n1").Portal, s.newVisitor()
	for _, label := range []string{"unpaid", "paid"} {
		post(site+"apply", "name="+label+".direct&years=1&kind=person&person=Applicant&street=Seeweg+3&city=Bern&country=CH&terms=2027-01&email="+label+"@mail.test")
		post(s.takeLink("/confirm"), "")
	}
	var open []invoice.PaymentRequest
	decodeJSON(s.t, s.c.MustCLI("billing", "requests", "--show", "open", "--json"), &open)
	at := slices.IndexFunc(open, func(r invoice.PaymentRequest) bool { return r.Items[0].Name == "paid.direct" })
	if at < 0 {
		s.t.Fatalf("the applicant has no request among %+v", open)
	}
	s.values["request"] = open[at].Reference
}

// giveContact makes a contact another person's. The command line cannot change a name, so it uses the API.
func (s *featureSession) giveContact(id, name, address string) {
	body := fmt.Sprintf(`{"email": %q, "postal": [{"name": %q, "city": "Bern", "country": "CH"}]}`, address, name)
	_, err := newFeedClient(s.t, s.info, s.info.Operator).call(s.c.Node("n1"), http.MethodPatch, "/v1/contacts/"+id, body, nil)
	noError(s.t, err)
}

// visitSite has the public apply for names and report abuse, and a registrant verify her address, log
// out of one session and ask for erasure in another.
func (s *featureSession) visitSite() {
	site, post := s.c.Node("n1").Portal, s.newVisitor()
	for _, label := range []string{"granted", "refused", "undecided"} {
		post(site+"apply", "name="+label+".site&years=1&kind=person&person=Applicant&street=Seeweg+3&city=Bern&country=CH&email="+label+"@mail.test")
		post(s.takeLink("/confirm"), "")
	}
	post(site+"report", "name=direct.site&category=spam&details=It+sends+spam.&reporter=cert@bank.test")
	post(s.takeLink("/confirm-email"), "")
	for _, last := range []string{"logout", "data/direct-1/erasure"} {
		post(site+"login", "email=direct@mail.test")
		post(s.takeLink("/enter"), "")
		post(site+last, "")
	}
}

// withdrawApplication has an applicant log in and withdraw her application.
func (s *featureSession) withdrawApplication() {
	site, post := s.c.Node("n1").Portal, s.newVisitor()
	post(site+"apply", "name=withdrawn.site&years=1&kind=person&person=Applicant&street=Seeweg+3&city=Bern&country=CH&email=withdrawn@mail.test")
	post(s.takeLink("/confirm"), "")
	post(site+"login", "email=withdrawn@mail.test")
	post(s.takeLink("/enter"), "")
	var waiting []struct{ ID, Name string }
	decodeJSON(s.t, s.c.MustCLI("portal", "list", "--json"), &waiting)
	at := slices.IndexFunc(waiting, func(r struct{ ID, Name string }) bool { return r.Name == "withdrawn.site" })
	if at < 0 {
		s.t.Fatalf("the application is not among %+v", waiting)
	}
	post(site+"names", "withdraw="+waiting[at].ID)
}

// visitConsole logs in with the link in $ticket, and is refused when it tries the same link again.
func (s *featureSession) visitConsole() {
	link, err := url.Parse(s.values["ticket"])
	noError(s.t, err)
	for _, isFirst := range []bool{true, false} {
		if status := s.newBrowser()(link.String(), link.Query()); (status == http.StatusOK) != isFirst {
			s.t.Errorf("the login at %s: status %d", link, status)
		}
	}
}
