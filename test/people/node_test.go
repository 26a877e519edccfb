package people

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

const (
	day = 24 * time.Hour
	// moment lies between a text and other acts, so that it is clear whose the name was when the text was written.
	moment = time.Minute
)

// node is the registry as its users reach it.
type node struct {
	*devtest.Cluster
	t       *testing.T
	program string
	now     time.Time
	n1      devcluster.Node
	// clients use the API with the certificates of staff and of the registrars' managers.
	clients   map[string]*http.Client
	anonymous *tls.Config
	visitors  int
	// deliveries has the bodies that the webhook got as its keys.
	deliveries sync.Map
}

func startNode(t *testing.T, program string) *node {
	n := &node{t: t, program: program, now: time.Date(2027, 1, 4, 10, 0, 0, 0, time.UTC), clients: map[string]*http.Client{}}
	receiver := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part is judged too
		n.deliveries.Store(string(body), true)
	}))
	t.Cleanup(receiver.Close)
	policy, _, _ := strings.Cut(n.read("testdata/policy.toml"), "# These need")
	n.Cluster = devtest.Start(t, program, "--nodes", "1", "--clock", n.now.Format(time.RFC3339), "--tld-file", n.file(policy))
	n.n1 = n.Node("n1")
	n.Stop()
	config := strings.NewReplacer("interval = '5s'", "interval = '200ms'", "[api]", "[api]\nrequests_per_second = 10000").Replace(n.read(n.n1.Config))
	config += fmt.Sprintf("\n[webhooks]\nallow_networks = ['127.0.0.1/32']\nca_file = %q\n", n.file(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: receiver.Certificate().Raw}))))
	n.require(os.WriteFile(n.n1.Config, []byte(config), 0o600))
	n.Run()

	n.MustCLI("registrar", "create", house, "--house", "--name", "Front desk", "--email", "desk@nic.example", "--tld", "example")
	n.MustCLI("billing", "settings", "-f", "testdata/billing.toml")
	n.MustCLI("tld", "apply", "--yes", "-f", "testdata/policy.toml")
	n.MustCLI("webhook", "add", "all", "--url", receiver.URL)
	n.MustCLI("person", "set", "operator", "--role", "keeper,support,policy,finance")
	info := n.Info()
	n.logIn(staff, info.Operator.Cert, info.Operator.Key)
	for _, p := range info.People {
		n.logIn(p.Registrar, p.Cert, p.Key)
	}
	return n
}

func (n *node) logIn(who, cert, key string) {
	config, err := eppclient.LoadTLS(n.Info().CA, cert, key)
	n.require(err)
	n.anonymous = &tls.Config{RootCAs: config.RootCAs}
	n.clients[who] = &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: 2 * time.Minute}
}

func (n *node) require(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) file(content string) string {
	path := filepath.Join(n.t.TempDir(), "input")
	n.require(os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (n *node) read(path string) string {
	content, err := os.ReadFile(path)
	n.require(err)
	return string(content)
}

func (n *node) advance(by time.Duration) {
	n.MustCLI("clock", "advance", by.String())
	n.now = n.now.Add(by)
}

// restore replaces the node's data by a backup, and keeps its keys.
func (n *node) restore(backup string) {
	n.Stop()
	entries, err := os.ReadDir(n.n1.Data)
	n.require(err)
	for _, entry := range entries {
		if entry.Name() != "keys" {
			n.require(os.RemoveAll(filepath.Join(n.n1.Data, entry.Name())))
		}
	}
	if r := devtest.Run(n.t, n.program, "restore", "--new-cluster", "--from", backup, "--config", n.n1.Config); r.Code != 0 {
		n.t.Fatal(r.Stdout, r.Stderr)
	}
	n.Run()
	n.logIn(staff, n.Info().Operator.Cert, n.Info().Operator.Key) // the restore holds the earlier login
	for _, client := range n.clients {
		client.CloseIdleConnections()
	}
}

type object = map[string]any

type answer struct {
	status int
	body   string
}

func (n *node) answer(response *http.Response, err error) answer {
	n.require(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	n.require(err)
	return answer{response.StatusCode, string(body)}
}

// call sends a request such as "GET /domains" to the API.
func (n *node) call(who, line string, body object) answer {
	method, path, _ := strings.Cut(line, " ")
	var content bytes.Buffer
	if body != nil {
		n.require(json.NewEncoder(&content).Encode(body))
	}
	request, err := http.NewRequest(method, strings.TrimSuffix(n.n1.API, "/")+"/v1"+path, &content)
	n.require(err)
	request.Header.Set("Content-Type", "application/json")
	return n.answer(n.clients[who].Do(request))
}

func (n *node) must(who, line string, body object) string {
	n.t.Helper()
	a := n.call(who, line, body)
	if a.status >= http.StatusMultipleChoices {
		n.t.Fatalf("%s: %s: status %d: %s", who, line, a.status, a.body)
	}
	return a.body
}

func decode[T any](n *node, body string) (value T) {
	n.require(json.NewDecoder(strings.NewReader(body)).Decode(&value))
	return value
}

func get[T any](n *node, path string) T {
	n.t.Helper()
	return decode[T](n, n.must(staff, "GET "+path, nil))
}

func list[T any](n *node, path string) []T {
	n.t.Helper()
	return get[struct{ Items []T }](n, path).Items
}

// browser is one visitor of the site for registrants, with a loopback address of her own. It follows no redirects.
type browser struct {
	*node
	client *http.Client
}

func (n *node) newBrowser() browser {
	jar, err := cookiejar.New(nil)
	n.require(err)
	n.visitors++
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, byte(1+n.visitors/250), byte(n.visitors%250), 1)}}
	transport := &http.Transport{TLSClientConfig: n.anonymous, DialContext: dialer.DialContext, IdleConnTimeout: time.Second}
	return browser{n, &http.Client{
		Jar: jar, Transport: transport, Timeout: 2 * time.Minute, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

func (b browser) open(path string) answer {
	return b.answer(b.client.Get(strings.TrimSuffix(b.n1.Portal, "/") + path))
}

func (b browser) post(path string, form url.Values) answer {
	return b.answer(b.client.PostForm(strings.TrimSuffix(b.n1.Portal, "/")+path, form))
}

// postAndConfirm sends a form, and then the fields of the link that is mailed to its address.
func (b browser) postAndConfirm(path string, form url.Values, linkPath string) (fields url.Values, a answer) {
	before, link := b.mail(), regexp.MustCompile(linkPath+`\?(\S+)`)
	if a = b.post(path, form); a.status != http.StatusOK {
		b.t.Fatalf("%s %v: status %d: %s", path, form, a.status, a.body)
	}
	await.True(b.t, 2*time.Minute, "a link to "+linkPath+" is mailed to "+form.Get("email"), func() bool {
		for file := range b.mail() {
			if !before[file] {
				if found := link.FindStringSubmatch(b.read(file)); found != nil {
					fields, _ = url.ParseQuery(found[1]) // the site judges them
				}
			}
		}
		return fields != nil
	})
	return fields, b.post(linkPath, fields)
}

// mail returns the files of all mail that was sent.
func (n *node) mail() map[string]bool {
	files, _ := filepath.Glob(filepath.Join(n.Dir, "mail", "[^.]*.eml")) // the pattern is valid
	return setOf(files...)
}
