package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/test/devtest"
	"cadastre/test/nginxtest"
)

// webVisitor is a browser or a program at an address of its own on loopback. It follows no redirects.
type webVisitor struct {
	t      *testing.T
	client *http.Client
	site   string
	header http.Header
}

func newWebVisitor(t *testing.T, site, caFile, source string) *webVisitor {
	t.Helper()
	ca, err := os.ReadFile(caFile)
	noError(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	jar, err := cookiejar.New(nil)
	noError(t, err)
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DialContext: dialer.DialContext}
	t.Cleanup(transport.CloseIdleConnections)
	client := &http.Client{Transport: transport, Jar: jar, Timeout: 2 * time.Minute, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	site = strings.TrimSuffix(site, "/")
	return &webVisitor{t: t, client: client, site: site, header: http.Header{"Origin": {site}, "Content-Type": {"application/x-www-form-urlencoded"}}}
}

// send returns the answer's status and body as one text, or the error.
func (v *webVisitor) send(method, path, body string) string {
	request, err := http.NewRequestWithContext(v.t.Context(), method, v.site+path, strings.NewReader(body))
	if err != nil {
		return err.Error()
	}
	request.Header = v.header.Clone()
	response, err := v.client.Do(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	page, _ := io.ReadAll(response.Body)
	return response.Status + " " + string(page)
}

func (v *webVisitor) get(path string) string { return v.send(http.MethodGet, path, "") }

// post sends pairs of name and value as a form.
func (v *webVisitor) post(path string, pairs ...string) string {
	form := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
	}
	return v.send(http.MethodPost, path, form.Encode())
}

// openSite makes the house registrar, and switches on the site and the mail about transfers for .example.
func openSite(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	c.MustCLI("registrar", "create", "house", "--house", "--name", "Front desk", "--email", "desk@nic.example", "--tld", "example")
	tables := regexp.MustCompile(`(?m)^\[(portal|mail)\]\n(([^\[\n].*)?\n)*`)
	text := tables.ReplaceAllString(c.MustCLI("tld", "show", "example"), "") +
		"\n[portal]\nenabled = true\napplications = true\npayment = 'Pay to Example Bank.'\n[mail]\nregistrants = ['transfer']\n"
	applyPolicy(t, c, text)
}

// TestStoryBehindNginx puts the manual's nginx in front of the site, the API and the console. It
// connects from 127.0.0.1, and its clients come from other addresses of loopback.
func TestStoryBehindNginx(t *testing.T) {
	t.Parallel()
	const ann, bob = "127.0.1.1", "127.0.2.1"
	c := devtest.Start(t, program(t), "--nodes", "1")
	n, ca := c.Node("n1"), c.Info().CA
	site, api, console := nginxtest.Start(t, n.Portal, ca), nginxtest.Start(t, n.API, ca), nginxtest.Start(t, n.Console, ca)
	openSite(t, c)
	token := strings.TrimSpace(c.MustCLI("api", "token", "create", "--person", "operator", "--from", ann+"/32"))
	call := func(address, caFile, source, claimed string) string {
		v := newWebVisitor(t, address, caFile, source)
		v.header = http.Header{"Authorization": {"Bearer " + token}, "X-Forwarded-For": {claimed}}
		return v.get("/v1/events?after=now&wait=1")
	}
	requireLines(t, "a proxy that is not trusted", call(api.URL, api.CAFile, ann, ann), "401", "may not be used from 127.0.0.1")

	o := killAll(t, c)
	config, err := os.ReadFile(n.Config)
	noError(t, err)
	config = regexp.MustCompile(`(?m)^\[(portal|api|console)\]\n`).ReplaceAll(config, []byte("${0}trusted_proxies = ['127.0.0.1/32']\n"))
	noError(t, os.WriteFile(n.Config, config, 0o600))
	o.start("n1")
	o.waitVoters("n1", 1)

	requireLines(t, "the token from its network", call(api.URL, api.CAFile, ann, bob), "200 OK")
	requireLines(t, "a claim through the proxy", call(api.URL, api.CAFile, bob, ann), "401", "may not be used from "+bob)
	requireLines(t, "a claim past the proxy", call(n.API, ca, bob, ann), "401", "may not be used from "+bob)

	visitor := newWebVisitor(t, site.URL, site.CAFile, bob)
	for i := range 10 {
		visitor.header.Set("X-Forwarded-For", fmt.Sprintf("192.0.%d.1", i))
		requireLines(t, "a login within the limit", visitor.post("/login", "email", "bob@mail.test"), "200 OK")
	}
	requireLines(t, "the eleventh login", visitor.post("/login", "email", "bob@mail.test"), "429")
	visitor = newWebVisitor(t, site.URL, site.CAFile, ann)
	requireLines(t, "another visitor's login", visitor.post("/login", "email", "ann@mail.test"), "200 OK")
	requireLines(t, "a link", visitor.get("/enter?id=ann&code=canary"), "404")

	requireLines(t, "a wrong ticket", newWebVisitor(t, console.URL, console.CAFile, bob).post("/login/ticket", "ticket", "wrong"), "Log in")
	c.Eventually(time.Minute, "the node logs the client, and nginx the link without its secret", func() error {
		nodeLog, _ := os.ReadFile(n.Log)
		proxyLog, _ := os.ReadFile(site.AccessLog)
		if !regexp.MustCompile(`login refused.*address=`+bob).Match(nodeLog) || !strings.Contains(string(proxyLog), "GET /enter 404") {
			return fmt.Errorf("nginx has logged:\n%s", proxyLog)
		}
		return nil
	})
}
