package promises

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/test/devtest"
	"cadastre/test/faults"
	"cadastre/test/nameserver"
)

const (
	// longestPause is the two minutes of promises 3 and 6.
	longestPause = 2 * time.Minute
	// attemptTimeout is how long a client waits for one node before it tries the next.
	attemptTimeout = 5 * time.Second

	registrarA, registrarB, house = "registrar-a", "registrar-b", "house"
	// staff has all roles, and viewer may only read.
	staff, viewer = "admin", "victor"
)

// settings are the services that the cluster has beside EPP, DNS and WHOIS. The story names each visitor of the site as a proxy does.
const settings = `[[dns.transfer]]
from = ["10.0.0.0/8"]
[[dns.secondary]]
name = "nsd"
address = "CALLER:5353"
[whois.rate_limit]
exempt = ["10.0.0.0/8"]
[rdap]
listen = "IP:8443"
[rdap.rate_limit]
exempt = ["10.0.0.0/8"]
[api]
listen = "IP:8445"
requests_per_second = 10000
[portal]
listen = "IP:443"
base_url = "https://IP/"
trusted_proxies = ["10.0.0.0/8"]
[mail]
dir = "../mail"
from = "notices@nic.example"
interval = "200ms"
`

// registry is the cluster as its users reach it.
type registry struct {
	cluster *faults.Cluster
	t       *testing.T
	dir     string
	// program is the command line of staff.
	program string
	now     time.Time
	// failed has the nodes that have a fault.
	failed    []string
	secondary *nameserver.Process
	// commands counts those of staff.
	commands int
	// clients use the API, and are by registrar or member of staff. That of "" has no certificate.
	clients map[string]*http.Client
}

// startRegistry starts a cluster whose manual clock shows start. With a zero time it has the machine's clock.
func startRegistry(t *testing.T, program string, start time.Time) *registry {
	r := &registry{t: t, dir: t.TempDir(), program: program, now: start, clients: map[string]*http.Client{}}
	clock := start.Format(time.RFC3339)
	if start.IsZero() {
		clock = "system"
		r.now = time.Now()
	}
	var err error
	r.cluster, err = faults.Start(t.Context(), faults.Config{
		Binary: program, Dir: r.dir, Layout: faults.Layout{Voters: 3}, MoreTLDs: []string{lapsingTLD}, Signed: true,
		Clock: clock, DiskBytes: 512 << 20, MoreSettings: settings,
	})
	if errors.Is(err, faults.ErrNoMeans) {
		t.Skipf("SKIPPED: %v", err)
	}
	r.require(err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(r.cluster.Logs())
		}
		r.require(r.cluster.Close())
	})
	r.addClient(staff, r.path("certs", staff))
	r.startSecondary()
	return r
}

func (r *registry) require(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *registry) path(elements ...string) string {
	return filepath.Join(append([]string{r.dir}, elements...)...)
}

func (r *registry) file(content string) string {
	path := filepath.Join(r.t.TempDir(), "input.toml")
	r.require(os.WriteFile(path, []byte(content), 0o600))
	return path
}

// addClient takes the path of a certificate and its key without their endings.
func (r *registry) addClient(who, files string) {
	config, err := eppclient.LoadTLS(r.cluster.Info().CA, files+".crt", files+".key")
	r.require(err)
	for id, each := range map[string]*tls.Config{who: config, "": {RootCAs: config.RootCAs}} {
		r.clients[id] = &http.Client{
			Transport: &http.Transport{TLSClientConfig: each}, Timeout: attemptTimeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}
	}
}

// soundNodes returns the nodes that have no fault.
func (r *registry) soundNodes() (nodes []devcluster.Node) {
	for _, n := range r.cluster.Info().Nodes {
		if !slices.Contains(r.failed, n.ID) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// retry calls try with the number of the attempt until it succeeds, for at most the longest pause.
func retry(try func(attempt int) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), longestPause)
	defer cancel()
	for attempt := 0; ; attempt++ {
		if err := try(attempt); err == nil || pause.For(ctx, 100*time.Millisecond) != nil {
			return err
		}
	}
}

// run runs the program, and returns its output.
func (r *registry) run(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(r.t.Context(), longestPause)
	defer cancel()
	return devtest.Output(ctx, r.program, args...)
}

// operate runs a command of staff. They list all nodes, with those that have failed first and the others in turn.
func (r *registry) operate(args ...string) (string, error) {
	var addresses []string
	for _, n := range r.cluster.Info().Nodes {
		if slices.Contains(r.failed, n.ID) {
			addresses = append(addresses, n.Admin)
		}
	}
	r.commands++
	sound := r.soundNodes()
	for i := range sound {
		addresses = append(addresses, sound[(r.commands+i)%len(sound)].Admin)
	}
	return r.run(append(args, "--dev", r.dir, "--addr", strings.Join(addresses, ","))...)
}

func (r *registry) mustOperate(args ...string) string {
	r.t.Helper()
	out, err := r.operate(args...)
	r.require(err)
	return out
}

type object = map[string]any

// answer is one of the API, or what stands for it in EPP. If none came, its status is 0 and its body the last error.
type answer struct {
	status int
	body   string
}

func (a answer) isOK() bool {
	return a.status >= http.StatusOK && a.status < http.StatusMultipleChoices
}

func exchange(client *http.Client, method, address string, header http.Header, body []byte) (answer, error) {
	request, err := http.NewRequest(method, address, bytes.NewReader(body))
	if err != nil {
		return answer{}, err
	}
	request.Header = header
	response, err := client.Do(request)
	if err != nil {
		return answer{}, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return answer{response.StatusCode, string(content)}, err
}

// send sends a request such as "GET /domains" to the nodes in turn, with one idempotency key, until one answers. It may run
// beside other calls.
func (r *registry) send(nodes []devcluster.Node, who, line string, body object) (a answer) {
	method, path, _ := strings.Cut(line, " ")
	header, content := http.Header{}, []byte(nil)
	if method != http.MethodGet {
		header.Set("Idempotency-Key", rand.Text())
	}
	if body != nil {
		header.Set("Content-Type", "application/json")
		content, _ = json.Marshal(body) // strings and numbers
	}
	err := retry(func(attempt int) (err error) {
		a, err = exchange(r.clients[who], method, "https://"+r.cluster.Address(nodes[attempt%len(nodes)].ID)+":8445/v1"+path, header, content)
		if err == nil && (a.status == http.StatusServiceUnavailable || a.status == http.StatusTooManyRequests) {
			err = errors.New(a.body)
		}
		return err
	})
	if err != nil {
		return answer{body: err.Error()}
	}
	return a
}

// call sends a request to the sound nodes, which must answer it.
func (s *story) call(who, line string, body object) answer {
	s.t.Helper()
	a := s.send(s.soundNodes(), who, line, body)
	s.hold(othersCarryOn, a.status != 0, line, "no answer: %s", a.body)
	return a
}

// must sends a request of staff, which must succeed.
func (s *story) must(line string, body object) string {
	s.t.Helper()
	a := s.call(staff, line, body)
	if !a.isOK() {
		s.t.Fatalf("%s: status %d: %s", line, a.status, a.body)
	}
	return a.body
}

// listAt returns all pages of one node's list. The path ends with "?" or "&".
func listAt[T any](s *story, node devcluster.Node, path string) (all []T) {
	s.t.Helper()
	for after := ""; ; {
		a := s.send([]devcluster.Node{node}, staff, "GET "+path+"limit=1000"+after, nil)
		s.hold(othersCarryOn, a.isOK(), node.ID, "%s: status %d: %s", path, a.status, a.body)
		var page struct {
			Items []T
			Next  string
		}
		s.require(json.Unmarshal([]byte(a.body), &page))
		if all = append(all, page.Items...); page.Next == "" {
			return all
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}

func list[T any](s *story, path string) []T {
	s.t.Helper()
	return listAt[T](s, s.soundNodes()[0], path)
}

func (s *story) setClock(to time.Time) {
	s.holdSoon(othersCarryOn, "the clock", func() error {
		_, err := s.operate("clock", "set", to.Format(time.RFC3339))
		return err
	})
	s.now = to
}
