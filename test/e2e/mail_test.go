package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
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

	"cadastre/api"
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
	await.True(t, time.Minute, "the result is recorded", func() bool { return strings.Contains(c.MustCLI("mail", "list", "contact:Jane"), "sent") })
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
	}
	// n3 is to report the loss of the leader, which is no news to a node that has just seen a slow first election.
	o.start("n1")
	o.start("n2")
	await.True(t, time.Minute, "a leader", func() bool {
		answer, err := o.members("n1")
		return err == nil && answer.Leader != ""
	})
	o.start("n3")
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

// checkMailRoutes changes and reads settings over the API, and finds Jane's notice waiting.
func checkMailRoutes(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	info := c.Info()
	client := newFeedClient(t, info, info.Operator)
	call := func(method, path, body string, answer any) {
		t.Helper()
		if status, err := client.call(info.Nodes[0], method, path, body, answer); status != http.StatusOK || err != nil {
			t.Fatalf("%s %s: %d %v", method, path, status, err)
		}
	}
	c.MustCLI("person", "set", "vic", "--role", "viewer", "--tld", "example")
	for _, path := range []string{"/v1/registrars/registrar-b/mail", "/v1/staff/vic/mail"} {
		var got api.MailSettings
		call("PATCH", path, `{"address": "noc@mail.test"}`, &struct{}{})
		call("PATCH", path, `{"language": "en"}`, &struct{}{})
		if call("GET", path, "", &got); got != (api.MailSettings{Address: "noc@mail.test", SentTo: "noc@mail.test", Language: "en"}) {
			t.Errorf("%s: %+v", path, got)
		}
	}
	var token struct{ Token string }
	noError(t, json.Unmarshal([]byte(c.MustCLI("api", "token", "create", "--person", "vic", "--json")), &token))
	c.MustCLI("person", "set", "val", "--role", "viewer")
	vic := newFeedClient(t, info, info.Operator)
	vic.token, vic.Transport.(*http.Transport).TLSClientConfig.Certificates = token.Token, nil
	for path, want := range map[string]int{"/v1/staff/vic/mail": 200, "/v1/staff/val/mail": 403, "/v1/registrars/registrar-b/mail": 403} {
		var got api.MailSettings
		if status, err := vic.call(info.Nodes[0], "GET", path, "", &got); status != want || (got.Address == "noc@mail.test") != (want == 200) {
			t.Errorf("%s for staff of one TLD: %d %+v %v", path, status, got, err)
		}
	}
	var list api.Notices
	if call("GET", "/v1/mail/notices?state=waiting", "", &list); len(list.Items) != 1 || list.Items[0].Recipient != "contact:jane" || list.Items[0].Subject != "jane.example" {
		t.Errorf("the notices: %+v", list)
	}
}

// TestStoryMailAfterARestore holds the outbox, and restores a backup whose waiting mail has gone out since.
func TestStoryMailAfterARestore(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	info, dir := c.Info(), t.TempDir()
	c.MustCLI("outbox", "hold")
	c.MustCLI("webhook", "add", "unused", "--url", "https://127.0.0.1:1/") // so that status reports the hold
	c.MustCLI("webhook", "set", "unused", "--off")
	policy, backup := filepath.Join(dir, "example.toml"), filepath.Join(dir, "backup")
	tables := regexp.MustCompile(`(?m)^\[(mail|verification)\]\n(([^\[\n].*)?\n)*`)
	text := tables.ReplaceAllString(c.MustCLI("tld", "show", "example"), "") + "\n[mail]\nregistrants = ['verification']\n[verification]\non_create = true\nfields = ['email']\n"
	noError(t, os.WriteFile(policy, []byte(text), 0o600))
	c.MustCLI("tld", "apply", "-f", policy, "--yes")
	c.MustCLI("epp", "create", "contact", "jane", "--name", "Jane", "--city", "Bern", "--cc", "CH", "--email", "jane@mail.test")
	c.MustCLI("epp", "create", "domain", "jane.example", "--registrant", "jane")
	checkMailRoutes(t, c)
	c.MustCLI("backup", "--out", backup)

	o := killAll(t, c)
	config, err := os.ReadFile(o.node("n1").Config)
	noError(t, err)
	noError(t, os.WriteFile(o.node("n1").Config, []byte(strings.Replace(string(config), "interval = '5s'", "interval = '100ms'", 1)), 0o600))
	// resume starts the node, lets it run until it reports the hold, and returns the mail that follows the end of that.
	resume := func(name string) string {
		t.Helper()
		noError(t, os.RemoveAll(filepath.Join(c.Dir, "mail")))
		o.start("n1")
		o.waitVoters("n1", 1)
		await.True(t, time.Minute, "the finding", func() bool { return strings.Contains(o.try("n1", "status").Stdout, "cadastre outbox resume") })
		if early := mailIn(c, "Subject:"); len(early) > 0 {
			t.Errorf("%s, mail went out: %q", name, early)
		}
		o.operate("n1", "outbox", "resume")
		await.True(t, time.Minute, name, func() bool { return len(mailIn(c, "<jane@mail.test>")) == 1 })
		return mailIn(c, "<jane@mail.test>")[0]
	}
	first := resume("during a hold")

	o.must("ca", "registrar", "registrar-b", "--dir", filepath.Join(c.Dir, "ca"), "--out", dir, "--lifetime", "240h")
	o.operate("n1", "registrar", "set", "registrar-b", "--add-epp-cert", filepath.Join(dir, "registrar-b.crt"))
	for _, r := range info.Registrars {
		if r.ID == "registrar-b" {
			noError(t, os.WriteFile(filepath.Join(dir, "password"), []byte(r.Password), 0o600))
			o.must("epp", "check", "domain", "jane.example", "--addr", o.node("n1").EPP, "--ca", info.CA, "--id", r.ID, "--password-file", filepath.Join(dir, "password"),
				"--cert", filepath.Join(dir, r.ID+".crt"), "--key", filepath.Join(dir, r.ID+".key"))
		}
	}
	await.True(t, time.Minute, "the mail about the certificate", func() bool { return len(mailIn(c, "certificate with which registrar-b connects")) == 1 })
	o.stop("n1")

	data := o.node("n1").Data
	noError(t, errors.Join(os.Rename(data, data+".lost"), os.Mkdir(data, 0o700), os.Rename(data+".lost/keys", data+"/keys")))
	o.restore("--from", backup, "--config", o.node("n1").Config)
	second := resume("after a restore")
	const warning = "you may have had this mail before"
	id := regexp.MustCompile(`Message-ID: \S+`)
	if strings.Contains(first, warning) || !strings.Contains(second, warning) || id.FindString(first) != id.FindString(second) {
		t.Errorf("only the repeat has a warning, and it has the same id:\n%s\n%s", first, second)
	}
}
