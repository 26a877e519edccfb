package api_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

var rewrite = flag.Bool("rewrite", false, "write testdata/rights.md anew")

// program builds the program once for all tests.
var program func() (string, error)

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "api")
	if err != nil {
		panic(err)
	}
	program = sync.OnceValues(func() (string, error) {
		return devcluster.Build(context.Background(), dir)
	})
	m.Run()
	_ = os.RemoveAll(dir)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// site is a dev cluster whose clock stands at 16 March 2027, with the TLDs example and test. Of
// registrar-a it has meadow.example, ns1.meadow.example and holder-a, and of registrar-b
// secret-b.test, ns1.secret-b.test and holder-b.
type site struct {
	*devtest.Cluster
	t           *testing.T
	binary      string
	info        *devcluster.Info
	description *description
}

func newSite(t *testing.T, nodes int) *site {
	t.Helper()
	binary, err := program()
	must(t, err)
	s := &site{t: t, binary: binary}
	s.Cluster = devtest.Start(t, binary, "--nodes", strconv.Itoa(nodes), "--tld", "example", "--tld", "test", "--clock", "2027-03-16T09:41:07Z")
	s.info = s.Info()
	s.description = readDescription(t, s.client("").call("GET /v1/openapi.json", "").is(200).raw)
	for registrar, names := range map[string][2]string{"registrar-a": {"holder-a", "meadow.example"}, "registrar-b": {"holder-b", "secret-b.test"}} {
		s.run("epp -r " + registrar + " create contact " + names[0] + " --name Jane-of-" + registrar + " --city Ghent --cc BE --email jane@mail.invalid")
		s.run("epp -r " + registrar + " create domain " + names[1] + " --registrant " + names[0])
		s.run("epp -r " + registrar + " create host ns1." + names[1] + " --ip 198.51.100.7")
	}
	return s
}

// run runs the command line as the operator.
func (s *site) run(line string) string {
	s.t.Helper()
	return strings.TrimSpace(s.MustCLI(strings.Fields(line)...))
}

// runAs runs the command line with a person's certificate.
func (s *site) runAs(person, line string) devcluster.Result {
	s.t.Helper()
	files := s.filesOf(person)
	return devtest.Run(s.t, s.binary, append(strings.Fields(line), "--addr", s.info.Nodes[0].Admin, "--ca", s.info.CA, "--cert", files.Certificate, "--key", files.Key)...)
}

func (s *site) filesOf(person string) identity.Paths {
	return identity.PathsIn(filepath.Join(s.Dir, "certs"), person)
}

// addPerson makes somebody with a certificate; flags are those of `person set`.
func (s *site) addPerson(name, flags string) {
	s.t.Helper()
	kind := identity.KindOperator
	if strings.Contains(flags, "--registrar") {
		kind, flags = identity.KindRequester, flags+" --requester-cert "+s.filesOf(name).Certificate
	}
	ca, err := identity.LoadCA(filepath.Join(s.Dir, "ca"))
	must(s.t, err)
	bundle, err := ca.Issue(kind, name, nil, identity.DefaultClientLifetime)
	must(s.t, err)
	must(s.t, bundle.Write(filepath.Join(s.Dir, "certs")))
	s.run("person set " + name + " " + flags)
}

// client calls one node, and holds every answer against the OpenAPI file.
type client struct {
	*site
	http       *http.Client
	url, token string
}

func (s *site) client(token string, certificates ...tls.Certificate) *client {
	authority, err := os.ReadFile(s.info.CA)
	must(s.t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: certificates}}
	s.t.Cleanup(transport.CloseIdleConnections)
	return &client{site: s, http: &http.Client{Transport: transport, Timeout: time.Minute}, url: strings.TrimSuffix(s.info.Nodes[0].API, "/"), token: token}
}

// as returns a client with a new token of the person.
func (s *site) as(person string) *client {
	return s.client(s.run("api token create --person " + person))
}

func (s *site) withCertificate(person string) *client {
	certificate, err := tls.LoadX509KeyPair(s.filesOf(person).Certificate, s.filesOf(person).Key)
	must(s.t, err)
	return s.client("", certificate)
}

// at returns the same client at another node.
func (c *client) at(node int) *client {
	other := *c
	other.url = strings.TrimSuffix(c.info.Nodes[node].API, "/")
	return &other
}

type answer struct {
	*http.Response
	t       *testing.T
	request string
	raw     []byte
	body    map[string]any
}

// call sends a request such as "GET /v1/me"; headers are pairs of name and value.
func (c *client) call(line, body string, headers ...string) *answer {
	c.t.Helper()
	method, path, _ := strings.Cut(line, " ")
	request, err := http.NewRequest(method, c.url+path, strings.NewReader(body))
	must(c.t, err)
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	if body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	a := &answer{t: c.t, request: line}
	a.Response, err = c.http.Do(request)
	must(c.t, err)
	defer a.Body.Close()
	a.raw, err = io.ReadAll(a.Body)
	must(c.t, err)
	_ = json.Unmarshal(a.raw, &a.body) // not every answer is JSON
	if c.description != nil {
		for _, fault := range c.description.check(request, a) {
			c.t.Errorf("%s: %d: %s", line, a.StatusCode, fault)
		}
	}
	return a
}

// is checks the status and, given as JSON, some members of the answer.
func (a *answer) is(status int, members ...string) *answer {
	a.t.Helper()
	var want any = map[string]any{}
	if len(members) > 0 {
		must(a.t, json.Unmarshal([]byte(members[0]), &want))
	}
	if a.StatusCode != status || !contains(a.body, want) {
		a.t.Errorf("%s: %d %.900s\nwant %d %s", a.request, a.StatusCode, a.raw, status, members)
	}
	return a
}

func (a *answer) text(member string) string { return fmt.Sprint(a.body[member]) }

// contains reports whether got equals want, apart from further members of objects.
func contains(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		object, isObject := got.(map[string]any)
		for name, value := range want {
			isObject = isObject && contains(object[name], value)
		}
		return isObject
	case []any:
		list, isList := got.([]any)
		return isList && slices.EqualFunc(list, want, contains)
	default:
		return got == want
	}
}

// all walks a list with pages of two items, and returns a member of each item.
func (c *client) all(path, member string) (values []string) {
	c.t.Helper()
	const maxPages = 100
	for after, pages := "", 0; pages < maxPages; pages++ {
		page := c.call("GET "+path+"limit=2&after="+after, "").is(200)
		items, _ := page.body["items"].([]any)
		for _, item := range items {
			values = append(values, fmt.Sprint(item.(map[string]any)[member]))
		}
		if after, _ = page.body["next"].(string); after == "" {
			return values
		}
	}
	c.t.Fatalf("%s does not end", path)
	return nil
}
