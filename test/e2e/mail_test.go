package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/test/await"
	"cadastre/test/devtest"
	"cadastre/test/smtptest"
)

// mailIn returns the files of a dev cluster's mail that have the text.
func mailIn(c *devtest.Cluster, text string) (found []string) {
	files, _ := filepath.Glob(filepath.Join(c.Dir, "mail", "*.eml")) // the pattern is valid
	for _, file := range files {
		if content, _ := os.ReadFile(file); strings.Contains(string(content), text) {
			found = append(found, string(content))
		}
	}
	return found
}

// browse opens a page of the console, or posts a form to it, as a stranger.
func browse(t *testing.T, c *devtest.Cluster, address string, form url.Values) string {
	t.Helper()
	ca, _ := os.ReadFile(c.Info().CA)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	response, err := client.Get(address)
	if form != nil && err == nil {
		_ = response.Body.Close()
		response, err = client.PostForm(address, form)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	page, _ := io.ReadAll(response.Body)
	return response.Status + string(page)
}

// TestStoryMail has a registrant confirm an address by a link, and then a cluster with a real relay
// report the loss of its leader.
func TestStoryMail(t *testing.T) {
	t.Parallel()
	relay, c := smtptest.Start(t), devtest.Start(t, program(t), "--nodes", "3")
	policy := filepath.Join(t.TempDir(), "example.toml")
	tables := regexp.MustCompile(`(?m)^\[(mail|verification)\]\n(([^\[\n].*)?\n)*`)
	text := tables.ReplaceAllString(c.MustCLI("tld", "show", "example"), "") + "\n[mail]\nregistrants = ['verification', 'link']\n[verification]\non_create = true\nfields = ['email']\n"
	if err := os.WriteFile(policy, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c.MustCLI("tld", "apply", "-f", policy, "--yes")
	c.MustCLI("epp", "create", "contact", "jane", "--name", "Jane Müller", "--city", "Bern", "--cc", "CH", "--email", "jane@mail.test")
	c.MustCLI("epp", "create", "domain", "jane.example", "--registrant", "jane")
	await.True(t, time.Minute, "the link is mailed", func() bool { return len(mailIn(c, "confirm-email")) == 1 })
	link := regexp.MustCompile(`https://\S+`).FindString(mailIn(c, "confirm-email")[0])
	requireLines(t, "the page", browse(t, c, link, nil), "200 OK", "jane@mail.test", "Confirm the address")
	requireLines(t, "after a GET", c.MustCLI("domain", "list", "--verification", "due"), "jane.example")
	requireLines(t, "the button", browse(t, c, link, url.Values{}), "200 OK", "is confirmed")
	requireLines(t, "again", browse(t, c, link, url.Values{}), "404 Not Found", "not valid any more")
	if due := c.MustCLI("domain", "list", "--verification", "due"); strings.Contains(due, "jane.example") {
		t.Errorf("the deadline stays:\n%s", due)
	}
	requireLines(t, "list", c.MustCLI("mail", "list", "contact:Jane"), "sent", "verification", "jane.example")
	requireLines(t, "export", c.MustCLI("contact", "export", "jane", "--json"), `"mail"`, `"sent"`)
	c.MustCLI("mail", "set", "registrar:registrar-a", "--address", "noc@registrar.test")
	requireLines(t, "show", c.MustCLI("mail", "show", "registrar:registrar-a"), "noc@registrar.test")
	c.MustCLI("check")

	o := killAll(t, c)
	for _, id := range []string{"n1", "n2", "n3"} {
		config, _ := os.ReadFile(o.node(id).Config)
		table := fmt.Sprintf("\n[mail]\nrelay = %q\nca_file = %q\nuser = %q\npassword_file = %q\nfrom = 'notices@nic.example'\noperators = ['ops@nic.example']\ninterval = '1s'\n",
			relay.Address, relay.CAFile, relay.User, relay.PasswordFile)
		if err := os.WriteFile(o.node(id).Config, append(tables.ReplaceAll(config, nil), table...), 0o600); err != nil {
			t.Fatal(err)
		}
		o.start(id)
	}
	o.waitVoters("n1", 3)
	awaitMail := func(text string) {
		t.Helper()
		await.True(t, time.Minute, text, func() (found bool) {
			for _, m := range relay.Take() {
				t.Log(m.Body)
				found = found || strings.Contains(m.Body, text)
			}
			return found
		})
	}
	requireLines(t, "test", o.operate("n2", "mail", "test", "jürg@bücher.test"), relay.Address)
	awaitMail("n2 can send mail")
	o.operate("n1", "contact", "request-verification", "jane", "--fields", "name", "--reason", "a complaint")
	awaitMail("To verify: name")
	o.stop("n1")
	o.stop("n2")
	awaitMail("New (critical): cluster: no leader")
	o.start("n1")
	o.start("n2")
	awaitMail("Ended: cluster: no leader")
}
