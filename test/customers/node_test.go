package customers

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/test/await"
	"cadastre/test/devtest"
)

const day = 24 * time.Hour

// node is the registry as its users reach it.
type node struct {
	*devtest.Cluster
	t       *testing.T
	program string
	now     time.Time
	tls     *tls.Config
	api     *http.Client
	// apiURL and siteURL end without a slash.
	apiURL, siteURL string
	// tokens are by registrar, and that of staff is under "". They are made anew each year.
	tokens     map[string]string
	tokensYear int
	readMail   map[string]bool
}

func startNode(t *testing.T, program, policy string) *node {
	n := &node{t: t, program: program, now: time.Date(2027, 1, 4, 10, 0, 0, 0, time.UTC), readMail: map[string]bool{}}
	n.Cluster = devtest.Start(t, program, "--nodes", "1", "--clock", n.now.Format(time.RFC3339), "--tld-file", n.file(policy))
	ca, err := os.ReadFile(n.Info().CA)
	n.require(err)
	n.tls = &tls.Config{RootCAs: x509.NewCertPool()}
	n.tls.RootCAs.AppendCertsFromPEM(ca)
	n.api = &http.Client{Transport: &http.Transport{TLSClientConfig: n.tls}, Timeout: 2 * time.Minute}
	n.apiURL, n.siteURL = strings.TrimSuffix(strings.TrimSuffix(n.Node("n1").API, "/"), "/v1"), strings.TrimSuffix(n.Node("n1").Portal, "/")
	return n
}

func (n *node) require(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) file(content string) string {
	path := filepath.Join(n.t.TempDir(), "input.toml")
	n.require(os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (n *node) today() time.Time { return n.now.Truncate(day) }

func (n *node) advance(by time.Duration) {
	n.MustCLI("clock", "advance", by.String())
	n.now = n.now.Add(by)
}

func (n *node) token(registrar string) string {
	if n.tokensYear != n.now.Year() {
		n.tokens, n.tokensYear = map[string]string{}, n.now.Year()
	}
	if n.tokens[registrar] == "" {
		who := []string{"--person", "operator"}
		if registrar != "" {
			who = []string{"--person", "manager-a", "--registrar", registrar}
		}
		var made struct{ Token string }
		n.require(json.NewDecoder(strings.NewReader(n.MustCLI(append([]string{"api", "token", "create", "--expires", "1y", "--json"}, who...)...))).Decode(&made))
		n.tokens[registrar] = made.Token
	}
	return n.tokens[registrar]
}

type object = map[string]any

// answer is one of the API.
type answer struct {
	status int
	body   []byte
	// location is where a redirect leads.
	location string
}

func (a answer) isOK() bool { return a.status < http.StatusMultipleChoices }

// callAs sends a request such as "GET /domains", and repeats it while the rate limit refuses it.
func (n *node) callAs(registrar, line string, body object) (a answer) {
	method, path, _ := strings.Cut(line, " ")
	var content []byte
	if body != nil {
		var err error
		content, err = json.Marshal(body)
		n.require(err)
	}
	await.True(n.t, time.Minute, "the rate limit admits "+line, func() bool {
		request, err := http.NewRequest(method, n.apiURL+"/v1"+path, bytes.NewReader(content))
		n.require(err)
		request.Header.Set("Authorization", "Bearer "+n.token(registrar))
		request.Header.Set("Content-Type", "application/json")
		a = n.read(n.api.Do(request))
		return a.status != http.StatusTooManyRequests
	})
	return a
}

func (n *node) read(response *http.Response, err error) answer {
	n.require(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	n.require(err)
	return answer{response.StatusCode, body, response.Header.Get("Location")}
}

func (n *node) call(line string, body object) answer { return n.callAs("", line, body) }

func (n *node) must(line string, body object) []byte {
	n.t.Helper()
	a := n.call(line, body)
	if !a.isOK() {
		n.t.Fatalf("%s: status %d: %s", line, a.status, a.body)
	}
	return a.body
}

func decode[T any](n *node, body []byte) (value T) {
	n.require(json.Unmarshal(body, &value))
	return value
}

func get[T any](n *node, path string) T {
	n.t.Helper()
	return decode[T](n, n.must("GET "+path, nil))
}

// list returns all pages of a list. The query is "" or ends with "&".
func list[T any](n *node, path, query string) (all []T) {
	for after := ""; ; {
		page := get[struct {
			Items []T
			Next  string
		}](n, path+"?"+query+"limit=1000"+after)
		if all = append(all, page.Items...); page.Next == "" {
			return all
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}

// browser visits the site for registrants from an address of its own, and follows no redirects.
type browser struct {
	*node
	client *http.Client
}

func (n *node) newBrowser(from net.IP) browser {
	jar, err := cookiejar.New(nil)
	n.require(err)
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: from}}
	return browser{n, &http.Client{
		Jar: jar, Transport: &http.Transport{TLSClientConfig: n.tls, DialContext: dialer.DialContext, DisableKeepAlives: true}, Timeout: 2 * time.Minute,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

func (b browser) post(path string, form url.Values) answer {
	return b.read(b.client.PostForm(b.siteURL+path, form))
}

// mailedLink waits for a new mail to the address with a link to the path, and returns the link's fields.
func (n *node) mailedLink(address, path string) (fields url.Values) {
	link := regexp.MustCompile(`(?s)\nTo: [^\n]*\b` + regexp.QuoteMeta(address) + `.*` + path + `\?(\S+)`)
	await.True(n.t, 2*time.Minute, "a link to "+path+" is mailed to "+address, func() bool {
		files, err := filepath.Glob(filepath.Join(n.Dir, "mail", "[^.]*.eml"))
		n.require(err)
		for _, file := range files {
			if n.readMail[file] {
				continue
			}
			n.readMail[file] = true
			content, err := os.ReadFile(file)
			n.require(err)
			if found := link.FindStringSubmatch("\n" + string(content)); found != nil {
				fields, err = url.ParseQuery(found[1])
				n.require(err)
			}
		}
		return fields != nil
	})
	return fields
}

// restore replaces the node's data by a backup, and keeps its keys.
func (n *node) restore(backup string) {
	member := n.Node("n1")
	n.Stop()
	entries, err := os.ReadDir(member.Data)
	n.require(err)
	for _, entry := range entries {
		if entry.Name() != "keys" {
			n.require(os.RemoveAll(filepath.Join(member.Data, entry.Name())))
		}
	}
	if r := devtest.Run(n.t, n.program, "restore", "--new-cluster", "--from", backup, "--config", member.Config); r.Code != 0 {
		n.t.Fatal(r.Stdout, r.Stderr)
	}
	n.Run()
	n.api.CloseIdleConnections()
	n.tokensYear = 0
}
