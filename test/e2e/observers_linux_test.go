package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/dnslab"
)

var (
	observerSeed   = flag.Uint64("observer-seed", 1, "seed of TestObserversAndStatusAgree")
	observerFaults = flag.Int("observer-faults", 4, "how many faults it draws; every other one is of the public servers")
)

const (
	observedHost = "epp.nic.example"
	// noticeWithin is what the manual promises, and harmlessAfter how long observers must be content with a fault.
	noticeWithin  = 5 * time.Minute
	harmlessAfter = 20 * time.Second
)

// observed is a registry of three nodes below a signed root, with a validating resolver and a registrar that look at it.
type observed struct {
	*offlineCluster
	lab    *dnslab.Lab
	layout layout
	// secondaries are those of the layout, by address.
	secondaries map[string]*dnslab.Server
	root        *dnslab.Root
	random      *rand.Rand
	clocks      map[string]*shiftedClock
	names       int
}

// observedFault breaks something, and returns what repairs it.
type observedFault struct {
	name  string
	cause func(*observed) (repair func())
}

// TestObserversAndStatusAgree draws a layout of name servers, and faults. Whenever Unbound or the registrar keeps
// failing, status must have a new finding. After the repair both must work again, and that finding must end.
func TestObserversAndStatusAgree(t *testing.T) {
	lab := dnslab.Enter(t, dnslab.Programs()...)
	if lab == nil {
		return
	}
	o := startObserved(t, lab)
	o.awaitLive()
	o.awaitWell("at the start", nil)
	requireLines(t, "doctor", o.try("n1", "doctor", "--resolver", dnslab.Resolver).Stdout, "All is well.")
	faults := observedFaults()
	o.random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	public := o.layout.faults()
	o.random.Shuffle(len(public), func(i, j int) { public[i], public[j] = public[j], public[i] })
	for i := range *observerFaults {
		if i%2 == 0 {
			fault := public[i/2%len(public)]
			repair := fault.cause(o)
			explanation := o.watchPublic(fault)
			repair()
			o.awaitWell("after "+fault.name, explanation)
			continue
		}
		fault := faults[i/2%len(faults)]
		before := o.findings()
		repair := fault.cause(o)
		explanation := o.awaitAgreement(fault.name, before)
		if repair == nil {
			return
		}
		repair()
		o.awaitWell("after "+fault.name, explanation)
	}
}

func observedFaults() []observedFault {
	atParent := func(old, wrong string) func(*observed) func() {
		return func(o *observed) func() {
			o.delegate(regexp.MustCompile(old).ReplaceAllString(o.delegation(), wrong))
			return func() { o.delegate(o.delegation()) }
		}
	}
	certificate := func(args ...string) func(*observed) func() {
		return func(o *observed) func() {
			id := fmt.Sprint("n", 2+o.random.IntN(2))
			o.certify(id, args...)
			return func() { o.certify(id) }
		}
	}
	return []observedFault{
		{"the leader's clock is ahead", func(o *observed) func() { return o.setClocksAhead(1) }},
		{"two clocks are ahead", func(o *observed) func() { return o.setClocksAhead(2) }},
		{"a key is replaced without the parent", (*observed).replaceKey},
		{"the parent has a mistyped DS record", atParent(`(DS\s+\d+ \d+ \d+ )\w{8}`, "${1}00000000")},
		{"the parent has one old address", atParent(`198\.18\.0\.[12]2`, "198.18.0.99")},
		{"the parent has only old addresses", atParent(`198\.18\.0\.`, "198.18.9.")},
		{"the parent has dropped the TLD", atParent(`(?s).*`, "")},
		{"a certificate lacks the host name", certificate("--host", "127.0.0.1,localhost")},
		{"a certificate has expired", certificate("--host", "127.0.0.1,localhost,"+observedHost, "--lifetime", "5s")},
		{"the host name is mistyped in the zone", func(o *observed) func() {
			o.editPolicy("epp.nic", "eep.nic")
			return func() { o.editPolicy("eep.nic", "epp.nic") }
		}},
	}
}

// observedPolicy has short times from the start, since a zone remembers longer ones until they have passed.
const observedPolicy = `name = 'example'
roid_suffix = 'EXAMPLE'
auto_renew = false
currency = 'EUR'
create_price = '0'
renew_price = '0'
transfer_price = '0'
restore_price = '0'
min_period_years = 1
max_period_years = 10
min_name_servers = 1
apex_ttl_seconds = 1
delegation_ttl_seconds = 1
soa = { mname = 'a.nic.example', rname = 'h.nic.example', refresh_seconds = 10, retry_seconds = 5, expire_seconds = 60, minimum_seconds = 1 }
signing = { denial = 'nsec3', opt_out = true, dnskey_ttl_seconds = 1, ds_ttl_seconds = 1, propagation_seconds = 1 }
apex_servers = [
  { name = 'a.nic.example', addresses = ['%s'] },
  { name = 'b.nic.example', addresses = ['%s'] },
  { name = 'c.nic.example', addresses = ['%s'] },
]
records = [{ name = 'epp.nic', type = 'A', data = '198.18.0.11' }]
`

func startObserved(t *testing.T, lab *dnslab.Lab) *observed {
	binary := buildWithShiftedClock(t)
	o := &observed{lab: lab, random: rand.New(rand.NewPCG(*observerSeed, 0)), clocks: map[string]*shiftedClock{}}
	o.layout = layouts()[*observerSeed%uint64(len(layouts()))]
	t.Logf("seed %d: %s", *observerSeed, o.layout.name)
	lab.Run("", "ip", "rule", "add", "pref", "2", "lookup", "local") // so that rules can drop local packets
	lab.Run("", "ip", "rule", "del", "pref", "0")
	policy := fmt.Sprintf(observedPolicy, o.layout.public[0], o.layout.public[1], o.layout.public[2])
	o.offlineCluster = killAll(t, devtest.Start(t, program(t), "--tld-file", clitest.TempFile(t, "policy.toml", policy)))
	for i, n := range o.info.Nodes {
		o.editSettings(n.ID, func(text string) string {
			text = strings.Replace(text, "[dns]\nlisten = [", fmt.Sprintf("[dns]\nlisten = ['198.18.0.1%d:53', ", i+1), 1)
			text += o.layout.nodeSettings()
			return regexp.MustCompile(`\[epp\]\nlisten = (.)127.0.0.1`).ReplaceAllString(text, "[epp]\nhost = '"+observedHost+"'\nlisten = $1")
		})
		o.certify(n.ID)
		o.clocks[n.ID] = newShiftedClock(t)
		o.startWith(binary, n.ID)
	}
	o.waitVoters("n1", 3)
	o.operate("n1", "tld", "add", secondLevel, "--yes")
	o.startProvider()
	o.root = lab.StartResolver(o.delegation())
	o.operate("n1", "tld", "set", "example", "signing.parent_server="+dnslab.RootAddress+":53", "--yes")
	noError(t, o.order("create", "host", "ns.hoster.test"))
	return o
}

// delegation returns the records that the parent should have.
func (o *observed) delegation() string {
	var ds []string
	noError(o.t, json.Unmarshal([]byte(o.operate("n1", "key", "ds", "example", "--json")), &ds))
	text := strings.Join(ds, "\n")
	for i, letter := range "abc" {
		text += fmt.Sprintf("\nexample. NS %c.nic.example.\n%[1]c.nic.example. A %s", letter, o.layout.public[i])
	}
	return text
}

// delegate changes the parent. A new leader looks there at once, which saves up to ten minutes.
func (o *observed) delegate(records string) {
	o.root.Publish(records)
	o.leadOn(o.followers()[0])
}

func (o *observed) followers() []string {
	leader := o.leaderSeenBy("n1", "")
	return slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(id string) bool { return id == leader })
}

func (o *observed) certify(id string, args ...string) {
	if len(args) == 0 {
		args = []string{"--host", "127.0.0.1,localhost," + observedHost}
	}
	settings, err := node.LoadConfig(o.node(id).Config)
	noError(o.t, err)
	dir := o.t.TempDir()
	o.must(append([]string{"ca", "node", id, "--dir", filepath.Join(o.c.Dir, "ca"), "--out", dir}, args...)...)
	noError(o.t, os.Rename(filepath.Join(dir, id+".key"), settings.TLS.Key))
	noError(o.t, os.Rename(filepath.Join(dir, id+".crt"), settings.TLS.Cert))
}

func (o *observed) editPolicy(old, next string) {
	policy := strings.Replace(o.operate("n1", "tld", "show", "example"), old, next, 1)
	o.operate("n1", "tld", "apply", "--yes", "-f", clitest.TempFile(o.t, "policy.toml", policy))
}

// setClocksAhead begins with the leader's.
func (o *observed) setClocksAhead(count int) (repair func()) {
	ahead := time.Duration(30+o.random.IntN(40)) * time.Hour // Unbound forgives a day
	wrong := []string{o.leaderSeenBy("n1", ""), o.followers()[o.random.IntN(2)]}[:count]
	move := func(by time.Duration) {
		for _, id := range wrong {
			noError(o.t, o.clocks[id].advance(by))
		}
	}
	move(ahead)
	return func() { move(-ahead) }
}

// replaceKey has the operator confirm a DS record that the parent does not have. That ends the story:
// status rightly stays urgent through the further steps, which TestStoryStatusLeadsThroughAStolenAndALostKey takes.
func (o *observed) replaceKey() (repair func()) {
	old := strings.Fields(o.delegation())[4]
	o.operate("n1", "key", "roll", "example", "--emergency", "--role", "csk", "--yes", "--reason", "stolen")
	await.NoError(o.t, time.Minute, "the new key is confirmed", func() error {
		tag := strings.Fields(o.delegation())[4]
		if tag == old {
			return errors.New("it is not ready")
		}
		if r := o.try("n1", "key", "ds-seen", "example", tag); r.Code != cli.ExitOK {
			return errors.New(r.Stderr)
		}
		return nil
	})
	o.leadOn(o.followers()[0]) // who looks at the parent at once
	return nil
}

func (o *observed) order(args ...string) error {
	registrar := o.info.Registrars[0]
	r := devtest.Run(o.t, program(o.t), append([]string{
		"epp", "--addr", o.node("n1").EPP, "--id", registrar.ID, "--password-file", clitest.TempFile(o.t, "password", registrar.Password),
		"--ca", o.info.CA, "--cert", registrar.Cert, "--key", registrar.Key,
	}, args...)...)
	if r.Code != cli.ExitOK {
		return errors.New(r.Stdout + r.Stderr)
	}
	return nil
}

// resolve has Unbound validate the SOA record, and the DS record of the name that was registered last.
func (o *observed) resolve() error {
	for name, rrtype := range map[string]uint16{"example": dns.TypeSOA, fmt.Sprintf("d%d.example", o.names): dns.TypeDS} {
		answer, err := dnslab.Ask(dnslab.Resolver, name, rrtype)
		if err != nil {
			return err
		}
		if !answer.AuthenticatedData || len(answer.Answer) == 0 {
			return fmt.Errorf("%s %s is %s, and not validated", name, dns.Type(rrtype), dns.RcodeToString[answer.Rcode])
		}
	}
	return nil
}

// connect looks the host name up, and awaits the greeting of each node as a registrar's client does.
func (o *observed) connect() error {
	answer, err := dnslab.Ask(dnslab.Resolver, observedHost, dns.TypeA)
	if err != nil {
		return err
	}
	if len(answer.Answer) == 0 {
		return errors.New(observedHost + " has no address")
	}
	own, err := tls.LoadX509KeyPair(o.info.Registrars[0].Cert, o.info.Registrars[0].Key)
	noError(o.t, err)
	authorities, err := os.ReadFile(o.info.CA)
	noError(o.t, err)
	config := &tls.Config{ServerName: observedHost, RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{own}}
	config.RootCAs.AppendCertsFromPEM(authorities)
	for _, n := range o.info.Nodes {
		_, port, _ := net.SplitHostPort(n.EPP)
		conn, err := (&tls.Dialer{Config: config}).DialContext(o.t.Context(), "tcp", net.JoinHostPort(dns.Field(answer.Answer[0], 1), port))
		if err != nil {
			return fmt.Errorf("%s: %w", n.ID, err)
		}
		_, err = conn.Read(make([]byte, 4))
		noError(o.t, conn.Close())
		if err != nil {
			return fmt.Errorf("%s: %w", n.ID, err)
		}
	}
	return nil
}

// look registers a signed name, as far as that works, and returns what the two observers then say.
func (o *observed) look() (resolver, registrar error) {
	name := fmt.Sprintf("d%d.example", o.names+1)
	err := o.order("create", "domain", name, "--ns", "ns.hoster.test", "--ds", "12345 13 2 "+strings.Repeat("ab", 32))
	if err == nil || strings.Contains(err.Error(), "2302") {
		o.names++
	}
	<-time.After(3 * time.Second) // Unbound's cache lasts for a second
	return o.resolve(), o.connect()
}

func (o *observed) findings() []health.Finding {
	var status struct {
		ToDo []health.Finding `json:"to_do"`
	}
	_ = json.Unmarshal([]byte(o.try("n1", "status", "--json").Stdout), &status) // no answer is no finding
	return status.ToDo
}

// explains reports whether a finding is grave enough.
func explains(f health.Finding, hasResolverFailed bool) bool {
	if hasResolverFailed {
		return f.Urgency == health.Now
	}
	return f.Urgency != health.Note && !strings.HasPrefix(f.Key, "Elections/") // the test causes those
}

// awaitAgreement returns the keys of the new findings that explain the observers' failure, or none if they are content.
func (o *observed) awaitAgreement(fault string, before []health.Finding) (keys []string) {
	began := time.Now()
	lastFailure := began
	for time.Since(lastFailure) < harmlessAfter {
		resolver, registrar := o.look()
		if resolver == nil && registrar == nil {
			continue
		}
		lastFailure = time.Now()
		findings := o.findings()
		o.requireNoFalseAlarm(fault, findings)
		for _, f := range findings {
			isNew := !slices.ContainsFunc(before, func(old health.Finding) bool { return old.Key == f.Key })
			if isNew && explains(f, resolver != nil) {
				keys = append(keys, f.Key)
			}
		}
		if len(keys) > 0 {
			o.t.Logf("%s: after %s, status has %v for %v and %v", fault, time.Since(began).Round(time.Second), keys, resolver, registrar)
			return keys
		}
		if time.Since(began) > noticeWithin {
			o.t.Fatalf("%s: the resolver says %v, the registrar %v, and status %+v\n%s", fault, resolver, registrar, findings, o.root.Log())
		}
	}
	o.t.Logf("%s: the observers are content", fault)
	return nil
}

// awaitWell waits until the observers are content, nothing is urgent, and the findings with the keys have ended.
func (o *observed) awaitWell(when string, keys []string) {
	await.NoError(o.t, noticeWithin, "all is well "+when, func() error {
		if err := errors.Join(errors.Join(o.look()), resolveZone(secondLevel)); err != nil {
			return err
		}
		findings := o.findings()
		if slices.ContainsFunc(findings, func(f health.Finding) bool { return f.Urgency == health.Now || slices.Contains(keys, f.Key) }) {
			return fmt.Errorf("status has %+v", findings)
		}
		return nil
	})
}
