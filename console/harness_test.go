package console_test

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

// waitTimeout is for a very busy machine.
const waitTimeout = 90 * time.Second

// hostile is text that must stay text wherever it is shown.
const hostile = `=1+1<script>alert("x")</script>'&`

// shared is what the tests of a run have in common.
var shared struct {
	dir    string
	binary func() (string, error)
	once   sync.Once
	site   *site
	atEnd  []func()
}

func TestMain(m *testing.M) {
	var err error
	if shared.dir, err = os.MkdirTemp("", "console"); err != nil {
		panic(err)
	}
	shared.binary = sync.OnceValues(func() (string, error) {
		return devcluster.Build(context.Background(), shared.dir)
	})
	m.Run()
	for _, end := range slices.Backward(shared.atEnd) {
		end()
	}
	_ = os.RemoveAll(shared.dir)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// eventually waits for the condition with this package's timeout.
func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	await.True(t, waitTimeout, what, condition)
}

// site is a dev cluster of real processes whose clock stands at 16 March 2027, with the TLDs
// example and test.
//
// Staff: operator (all roles), keeper, support, policy, finance, auditor (viewer), scoped (support
// and policy for .example). Of registrar-a: manager-a, tech-a, billing-a; meadow.example with the
// contact holder-a and the host ns1.hoster.invalid. Of registrar-b: manager-b; secret-b.test with
// the contact holder-b and the host ns1.secret-b.test.
type site struct {
	*devcluster.Cluster
	config devcluster.Config
	info   *devcluster.Info
}

// sample returns the site that tests share. They add objects of their own, and leave its clock,
// rules and objects as they are.
func sample(t testing.TB) *site {
	t.Helper()
	shared.once.Do(func() {
		shared.site = startSite(t, func(end func()) { shared.atEnd = append(shared.atEnd, end) }, 1)
	})
	if shared.site == nil {
		t.Fatal("the shared site has not started")
	}
	return shared.site
}

// newSite returns a site for one test alone; args are further ones of `cadastre dev`.
func newSite(t testing.TB, nodes int, args ...string) *site {
	t.Helper()
	return startSite(t, t.Cleanup, nodes, args...)
}

func startSite(t testing.TB, atEnd func(func()), nodes int, args ...string) *site {
	t.Helper()
	binary, err := shared.binary()
	must(t, err)
	dir, err := os.MkdirTemp(shared.dir, "")
	must(t, err)
	base, err := devcluster.ReserveBasePort(atEnd)
	must(t, err)
	args = append([]string{"--nodes", strconv.Itoa(nodes), "--tld", "example", "--tld", "test", "--clock", "2027-03-16T09:41:07Z"}, args...)
	s := &site{config: devcluster.Config{Binary: binary, Dir: dir, BasePort: base, Args: args}}
	s.Cluster, err = devcluster.Start(t.Context(), s.config)
	must(t, err)
	atEnd(func() { _ = s.Stop() })
	s.info, err = s.Info()
	must(t, err)
	s.seed(t)
	return s
}

func (s *site) seed(t testing.TB) {
	for _, role := range []string{"keeper", "support", "policy", "finance"} {
		s.addPerson(t, role, "--role", role)
	}
	s.addPerson(t, "auditor", "--role", "viewer")
	s.addPerson(t, "scoped", "--role", "support,policy", "--tld", "example")
	s.addPerson(t, "tech-a", "--role", "technical", "--registrar", "registrar-a")
	s.addPerson(t, "billing-a", "--role", "billing", "--registrar", "registrar-a")
	s.epp(t, "registrar-a", "create", "contact", "holder-a", "--name", "Jane Doe", "--org", hostile, "--city", "Ghent", "--cc", "BE", "--email", "jane@mail.invalid")
	s.epp(t, "registrar-a", "create", "host", "ns1.hoster.invalid")
	s.epp(t, "registrar-a", "create", "domain", "meadow.example", "--registrant", "holder-a", "--ns", "ns1.hoster.invalid")
	s.epp(t, "registrar-b", "create", "contact", "holder-b", "--name", "Bert Hidden", "--city", "Turku", "--cc", "FI", "--email", "bert@mail.invalid")
	s.epp(t, "registrar-b", "create", "domain", "secret-b.test", "--registrant", "holder-b")
	s.epp(t, "registrar-b", "create", "host", "ns1.secret-b.test", "--ip", "10.9.8.7")
}

// Run runs a command line, and returns what it prints. An exit status other than 0 is an error.
func (s *site) Run(ctx context.Context, args ...string) (string, error) {
	return devtest.Output(ctx, s.config.Binary, args...)
}

// run runs the command line as operator, and returns what it prints.
func (s *site) run(t testing.TB, args ...string) string {
	t.Helper()
	out, err := s.Run(t.Context(), slices.Concat(args, []string{"--dev", s.Dir()})...)
	must(t, err)
	return out
}

func (s *site) epp(t testing.TB, registrar string, args ...string) string {
	t.Helper()
	return s.run(t, append([]string{"epp", "-r", registrar}, args...)...)
}

func (s *site) filesOf(person string) identity.Paths {
	return identity.PathsIn(filepath.Join(s.Dir(), "certs"), person)
}

// addPerson makes somebody with a certificate; flags are those of `person set`.
func (s *site) addPerson(t testing.TB, name string, flags ...string) {
	t.Helper()
	kind := identity.KindOperator
	if slices.Contains(flags, "--registrar") {
		kind, flags = identity.KindRequester, append(flags, "--requester-cert", s.filesOf(name).Certificate)
	}
	ca, err := identity.LoadCA(filepath.Join(s.Dir(), "ca"))
	must(t, err)
	bundle, err := ca.Issue(kind, name, nil, identity.DefaultClientLifetime)
	must(t, err)
	must(t, bundle.Write(filepath.Join(s.Dir(), "certs")))
	s.run(t, append([]string{"person", "set", name}, flags...)...)
}

// origin returns the address of a port of a node, from 0, without a slash.
func (s *site) origin(node, service int) string {
	console, _ := url.Parse(s.info.Nodes[node].Console)
	port, _ := strconv.Atoi(console.Port())
	return "https://" + net.JoinHostPort(console.Hostname(), fmt.Sprint(port-devcluster.PortConsole+service))
}
