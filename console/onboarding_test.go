package console_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/internal/devcluster"
	"cadastre/test/smtptest"
)

var httpsLink = regexp.MustCompile(`https://\S+`)

// selfSigned writes a certificate that no CA has issued, and returns it in PEM.
func selfSigned(t *testing.T, end time.Time) (paths identity.Paths, content string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "epp.acme.test"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: end}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	paths, cert := identity.PathsIn(t.TempDir(), "own"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	must(t, os.WriteFile(paths.Certificate, cert, 0o600))
	must(t, os.WriteFile(paths.Key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600))
	return paths, string(cert)
}

// eppClient returns what runs `cadastre epp` against an address, with a certificate and a password.
func (s *site) eppClient(t *testing.T, address, password string, cert identity.Paths) func(id, line string) (string, error) {
	file := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(file, []byte(password), 0o600))
	return func(id, line string) (string, error) {
		return s.Run(t.Context(), slices.Concat([]string{"epp"}, strings.Fields(line),
			[]string{"--addr", address, "--ca", s.info.CA, "--cert", cert.Certificate, "--key", cert.Key, "--id", id, "--password-file", file})...)
	}
}

// sendMailTo restarts the site's node with a real relay.
func (s *site) sendMailTo(t *testing.T, relay *smtptest.Server) {
	node := s.info.Nodes[0]
	must(t, s.KillNode(t.Context(), node.ID))
	config, err := os.ReadFile(node.Config)
	must(t, err)
	config = fmt.Appendf(regexp.MustCompile(`(?m)^\[mail\]\n(([^\[\n].*)?\n)*`).ReplaceAll(config, nil),
		"\n[mail]\nrelay = %q\nca_file = %q\nuser = %q\npassword_file = %q\nfrom = 'Example Registry <notices@nic.example>'\ninterval = '1s'\n", relay.Address, relay.CAFile, relay.User, relay.PasswordFile)
	must(t, os.WriteFile(node.Config, config, 0o600))
	must(t, s.StartNode(t.Context(), node.ID))
	eventually(t, "the node is back", func() bool {
		_, err := s.Run(t.Context(), "registrar", "show", "registrar-a", "--dev", s.Dir())
		return err == nil
	})
}

// inspect checks the page with axe, and saves it to be looked at.
func (b *browser) inspect(name string) {
	axe, err := os.ReadFile("testdata/axe-core/axe.min.js")
	must(b.t, err)
	b.checkAccessible(string(axe))
	b.shoot(name)
	b.resize(320, 640)
	for _, theme := range []string{"dark", "light"} {
		b.theme(theme)
		for _, finding := range user[[]string](b, "findings", params{"rules": params{"target-size": params{"enabled": true}}}) {
			b.t.Errorf("%s at 320 px, %s: %s", name, theme, finding)
		}
	}
	b.shoot(name + "-narrow")
	b.resize(1400, 900)
}

func TestStoryRegistrarFromInvitationToItsFirstName(t *testing.T) {
	t.Parallel()
	needPrograms(t, "chromium")
	relay, s := smtptest.Start(t), newSite(t, 1)
	s.sendMailTo(t, relay)
	staff := s.browser(t, "operator")
	password := addAndInvite(staff)
	link := mailedInvitation(t, relay, "maria@acme.test")

	b := s.newDevice(t)
	b.open(link)
	b.has("maria, you are invited to work for Acme Ltd")
	b.inspect("invitation")
	b.click("Accept the invitation")
	b.inspect("welcome")
	b.enter("Name of the device", "Laptop")
	b.has("maria can log in as its manager", "0 of 12 operations")
	s.newClient(t, devcluster.PortConsole).post(link, nil).is(http.StatusForbidden).has("was used before")

	cert, content := selfSigned(t, time.Now().AddDate(1, 0, 0))
	b.click("Pin a certificate")
	b.upload("Certificate", content)
	b.click(showChanges)
	b.has("CN=epp.acme.test", "for EPP and for nothing else")
	b.inspect("pin")
	b.click("Pin the certificate")
	production := s.eppClient(t, s.info.Nodes[0].EPP, password, cert)
	if out, err := production("acme", "check domain first.example"); err == nil {
		t.Errorf("a registrar in testing has used the real registry: %s", out)
	}
	passTechnicalTest(t, s, b, staff, cert)

	staff.click("Activate")
	staff.inspect("activate")
	staff.fill("Why", "The test is passed")
	staff.click("Activate Acme")
	staff.has("6 of 6 steps are done")
	b.open("/me")
	b.click("Log out")
	b.click("Log in with a passkey")
	b.click("Register a name")
	b.fill("Domain name", "first.example")
	fillCustomer(b)
	b.click("Register first.example for 10.00 EUR")
	b.has("Registered first.example", "maria")
	_, err := production("acme", "renew domain first.example")
	must(t, err)
	s.run(t, "check")
}

// addAndInvite takes the steps of staff up to the invitation, and returns the EPP password.
func addAndInvite(b *browser) (password string) {
	b.open("/new/registrar")
	b.fill("Id", "acme")
	b.fill("Name", "Acme Ltd")
	b.click("example")
	b.enter("E-mail", "noc@acme.test")
	b.fill("Why", "Contract 2027-14")
	b.click("Add Acme")
	password = evaluate[string](b, `document.getElementById("secret").innerText`)
	b.click("Continue")
	b.has("0 of 6 steps are done")
	b.open("/registrars/acme/change?city=Oslo&country=NO&abuse-email=abuse@acme.test&preview=1&reason=contract")
	b.click("Change the registrar")
	b.inspect("registrar")
	b.open("/registrars/acme/deposit?amount=500&preview=1&reason=bank")
	b.click("Book")
	b.open("/registrars/acme/onboarding")
	b.click("Invite a person")
	b.fill("Name", "maria")
	b.enter("E-mail", "maria@acme.test")
	b.inspect("invite")
	b.fill("Why", "First user")
	b.click("Invite maria")
	b.has("2 of 6 steps are done", "maria is invited until")
	return password
}

func passTechnicalTest(t *testing.T, s *site, b, staff *browser, cert identity.Paths) {
	b.click("Open the test registry")
	b.click("Start one")
	found := regexp.MustCompile(`Address (\S+), on node.* Password (\S+)`).FindStringSubmatch(b.text())
	test := s.eppClient(t, found[1], found[2], cert)
	send := func(id string, lines ...string) {
		for _, line := range lines {
			_, err := test(id, line)
			must(t, err)
		}
	}
	const code = " --auth Xq7-long-Enough-code-4Tr9z"
	send("acme", "create contact jane --name Jane --city Oslo --cc NO --email jane@mail.invalid", "update contact jane --email j@mail.invalid", "create host ns.acme.invalid",
		"check domain one.example", "create domain one.example --registrant jane", "info domain one.example")
	if _, err := test("acme", "delete domain missing.example"); err == nil {
		t.Error("a missing name was deleted")
	}
	staff.open("/registrars/acme/onboarding")
	staff.has("7 of 12 operations", "Delete a domain Not yet")
	staff.inspect("onboarding")
	staff.picture("onboarding")
	holdsAll(t, s.run(t, "registrar", "show", "acme"), "[x] domain:create", "[ ] domain:delete", "CN=epp.acme.test", "cadastre registrar set acme --state active")
	b.click("+45 days")
	b.click("+45 days")
	send("acme", "update domain one.example --add-ns ns.acme.invalid"+code, "renew domain one.example", "create domain two.example --registrant jane", "delete domain two.example")
	send("partner", "transfer request domain one.example"+code)
	send("acme", "poll ack 1")
	staff.open("/registrars/acme/onboarding")
	staff.has("12 of 12 operations")
}

func fillCustomer(b *browser) {
	for pair := range slices.Chunk([]string{"Name servers", "ns1.hoster.invalid ns2.hoster.invalid", "Registrant's name", "Jürg Müller", "Street",
		"Marktgasse 5", "City", "Bern", "Country", "CH"}, 2) {
		b.fill(pair[0], pair[1])
	}
	b.enter("E-mail", "juerg@mail.invalid")
}

func TestInvitationLink(t *testing.T) {
	s := sample(t)
	invite := func() string {
		return httpsLink.FindString(s.run(t, "registrar", "invite", "registrar-a", "ines", "--role", "technical"))
	}
	first, second, c := invite(), invite(), s.newClient(t, devcluster.PortConsole)
	c.post(first, nil).is(http.StatusForbidden).has("was replaced")
	c.get(second[:len(second)-1]).is(http.StatusForbidden)
	c.get(second).has("ines, you are invited")
	c.get("/me").has("cadastre console login") // a GET logs nobody in
	c.get(second).submit("Accept").has("Welcome, ines")
	c.get("/me").has("Works for registrar-a as technical", "invitation")
	s.newClient(t, devcluster.PortConsole).post(second, nil).is(http.StatusForbidden)
	s.as(t, "tech-a").get("/registrars/registrar-a/invite").is(http.StatusForbidden)
	s.as(t, "manager-a").post("/registrars/registrar-b/invite", url.Values{"name": {"x"}}).is(http.StatusNotFound)
}

func TestOwnCertificateIsForEPPOnly(t *testing.T) {
	s := sample(t)
	cert, _ := selfSigned(t, time.Now().AddDate(1, 0, 0))
	other, _ := selfSigned(t, time.Now().AddDate(1, 0, 0))
	password := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(password, []byte("a-long-password"), 0o600))
	s.run(t, "registrar", "create", "own-cert", "--own-cert", cert.Certificate, "--password-file", password, "--tld", "example")
	try := func(cert identity.Paths, id string) error {
		_, err := s.eppClient(t, s.info.Nodes[0].EPP, "a-long-password", cert)(id, "check domain a.example")
		return err
	}
	must(t, try(cert, "own-cert"))
	s.epp(t, "registrar-a", "poll") // issued certificates go on working
	if try(other, "own-cert") == nil || try(cert, "registrar-a") == nil {
		t.Error("EPP accepts a certificate that is not pinned for the registrar")
	}
	if _, err := s.Run(t.Context(), "registrar", "list", "--addr", s.info.Nodes[0].Admin, "--ca", s.info.CA, "--cert", cert.Certificate, "--key", cert.Key); err == nil {
		t.Error("the admin port accepts a registrar's own certificate")
	}
	pair, err := tls.LoadX509KeyPair(cert.Certificate, cert.Key)
	must(t, err)
	c := s.newClient(t, devcluster.PortConsoleCert)
	c.http.Transport.(*http.Transport).TLSClientConfig.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	for _, address := range []string{c.origin + "/me", s.info.Nodes[0].API} {
		if response, err := c.http.Get(address); err == nil {
			_ = response.Body.Close()
			t.Errorf("%s accepts a registrar's own certificate: %s", address, response.Status)
		}
	}
	s.run(t, "registrar", "set", "own-cert", "--remove-epp-cert", fmt.Sprintf("%x", identity.Fingerprint(pair.Leaf)))
	if try(cert, "own-cert") == nil {
		t.Error("EPP accepts a certificate that was removed")
	}
}
