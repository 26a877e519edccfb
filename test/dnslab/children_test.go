package dnslab_test

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/test/dnslab"
	"cadastre/zone/probe"
)

// The name servers of the DNS operator "hosting". Each is in a network of its own, but for twin.
const (
	nsd   = "nsd.hosting"
	knot  = "knot.hosting"
	bind  = "bind.hosting"
	twin  = "twin.hosting"  // NSD again, from NSD's network
	slow  = "slow.hosting"  // BIND, 1.2 seconds later
	noTCP = "notcp.hosting" // BIND, but silent on TCP
	dead  = "dead.hosting"  // silent
	off   = "off.hosting"   // nothing listens
)

func addresses() map[string]string {
	return map[string]string{
		nsd: "198.18.1.1", twin: "198.18.1.2", knot: "198.18.2.1", bind: "198.18.3.1", slow: "198.18.4.1", noTCP: "198.18.5.1", dead: "198.18.6.1", off: "198.18.7.1",
	}
}

// child is a delegation with what is known about it from how it was built.
type child struct {
	name    string
	servers []string // HOST or HOST/GLUE
	ds      string
	// want has the code of each finding, with the server that it is about.
	want []string
	// resolves tells whether a validating resolver gets an answer: "yes", "no", or "" if that depends on
	// the server that it picks.
	resolves string
	// zonemaster is a message by which Zonemaster 4.6 names the same fault; "" if it must find none.
	zonemaster string
}

// hosting is the zones that the three real servers have.
type hosting struct {
	lab      *dnslab.Lab
	zones    map[string][]dnslab.Zone
	children []child
	servers  map[string]*dnslab.Server
}

func (h *hosting) put(z dnslab.Zone, servers ...string) {
	for _, server := range servers {
		h.zones[server] = append(h.zones[server], z)
	}
}

// add has NSD, Knot DNS and BIND serve the same zone for a child.
func (h *hosting) add(c child, z dnslab.Zone) {
	h.put(z, nsd, knot, bind)
	h.children = append(h.children, c)
}

func (h *hosting) addUnsigned() {
	same := func(c child) { h.add(c, dnslab.NewZone(c.name, 7, c.servers...)) }
	three, two := []string{nsd, knot, bind}, []string{nsd, knot}
	same(child{name: "good.example", servers: three, resolves: "yes"})
	same(child{name: "glue.example", servers: []string{"a.glue.example/198.18.1.1", "b.glue.example/198.18.3.1"}, resolves: "yes"})
	same(child{name: "slow.example", servers: []string{nsd, slow}, want: []string{"slow " + slow}, resolves: "yes"})
	same(child{name: "notcp.example", servers: []string{nsd, noTCP}, want: []string{"no_tcp " + noTCP}, resolves: "yes", zonemaster: "CN02_NO_RESPONSE_TCP"})
	same(child{name: "silent.example", servers: []string{nsd, dead, off}, want: []string{"no_answer " + dead, "no_answer " + off}, zonemaster: "CN01_NO_RESPONSE_UDP"})
	same(child{name: "typo.example", servers: []string{nsd, "typo.hosting"}, want: []string{"no_address typo.hosting"}, zonemaster: "CAN_NOT_BE_RESOLVED"})
	same(child{name: "twins.example", servers: []string{nsd, twin}, want: []string{"one_network "}, resolves: "yes"})

	h.children = append(h.children,
		child{name: "lame.example", servers: three, want: []string{"not_authoritative " + bind, "not_authoritative " + knot}, zonemaster: "CN01_UNEXPECTED_RCODE_SOA_QUERY_UDP"},
		child{name: "nowhere.example", servers: two, want: []string{"not_authoritative " + knot, "not_authoritative " + nsd}, resolves: "no", zonemaster: "NS_FAILED"},
		child{name: "serial.example", servers: two, want: []string{"serials_differ " + nsd}, resolves: "yes", zonemaster: "MULTIPLE_SOA_SERIALS"},
		child{name: "nsset.example", servers: two, want: []string{"ns_not_listed " + knot}, resolves: "yes", zonemaster: "MULTIPLE_NS_SET"})
	h.put(dnslab.NewZone("lame.example", 7, three...), nsd)
	h.put(dnslab.NewZone("serial.example", 4294967295, two...), nsd)
	h.put(dnslab.NewZone("serial.example", 3, two...), knot) // newer by RFC 1982
	h.put(dnslab.NewZone("nsset.example", 7, two...), nsd, bind)
	h.put(dnslab.NewZone("nsset.example", 7, nsd, bind), knot)
	h.add(child{name: "extra.example", servers: two, want: []string{"ns_extra " + knot, "ns_extra " + nsd}, resolves: "yes", zonemaster: "EXTRA_NAME_CHILD"}, dnslab.NewZone("extra.example", 7, three...))
	h.add(child{
		name: "moved.example", servers: []string{"a.moved.example/198.18.1.1", "b.moved.example/198.18.3.1"},
		want: []string{"wrong_glue b.moved.example"}, resolves: "yes", zonemaster: "IN_BAILIWICK_ADDR_MISMATCH",
	}, dnslab.NewZone("moved.example", 7, "a.moved.example/198.18.1.1", "b.moved.example/198.18.2.1"))
}

func (h *hosting) addSigned() {
	two := []string{knot, bind}
	both := func(code string) []string { return []string{code + " " + bind, code + " " + knot} }
	signed := func(c child, algorithm string, change func(string) string, args ...string) {
		key := h.lab.NewKey(c.name, algorithm)
		z := key.Sign(dnslab.NewZone(c.name, 7, two...), args...)
		if change != nil {
			z.Text = change(z.Text)
		}
		c.servers, c.ds = two, key.DS
		h.add(c, z)
	}
	const p256 = "ECDSAP256SHA256"
	signed(child{name: "p256.example", resolves: "yes"}, p256, nil)
	signed(child{name: "rsa.example", resolves: "yes"}, "RSASHA256", nil)
	signed(child{name: "ed25519.example", resolves: "yes"}, "ED25519", nil)
	signed(child{name: "ed448.example", resolves: "yes"}, "ED448", nil)
	signed(child{name: "expired.example", want: both("expired_signature"), resolves: "no", zonemaster: "DS08_DNSKEY_RRSIG_EXPIRED"}, p256, nil, "-i", "20200101", "-e", "20200201")
	signed(child{name: "edited.example", want: both("bad_signature"), resolves: "no", zonemaster: "DS09_RRSIG_NOT_VALID_BY_DNSKEY"}, p256,
		func(text string) string { return strings.Replace(text, " 7 14400 ", " 8 14400 ", 1) })
	signed(child{name: "stripped.example", want: both("missing_signature"), resolves: "no", zonemaster: "DS09_MISSING_RRSIG_IN_RESPONSE"}, p256,
		func(text string) string {
			return regexp.MustCompile(`(?m)^.*\sRRSIG\sSOA .*\n`).ReplaceAllString(text, "")
		})

	plain := func(name string) dnslab.Zone { return dnslab.NewZone(name, 7, two...) }
	key := func(name string) *dnslab.Key { return h.lab.NewKey(name, p256) }
	h.add(child{name: "wrongds.example", servers: two, ds: key("wrongds.example").DS, want: both("ds_mismatch"), resolves: "no", zonemaster: "DS02_NO_DNSKEY_FOR_DS"},
		key("wrongds.example").Sign(plain("wrongds.example")))
	h.add(child{name: "unsigned.example", servers: two, ds: key("unsigned.example").DS, want: both("no_keys"), resolves: "no", zonemaster: "DS11_DS_BUT_UNSIGNED_ZONE"}, plain("unsigned.example"))
	half := key("half.example")
	h.put(half.Sign(plain("half.example")), knot)
	h.put(plain("half.example"), bind)
	h.children = append(h.children, child{name: "half.example", servers: two, ds: half.DS, want: []string{"no_keys " + bind}, zonemaster: "DS11_INCONSISTENT_SIGNED_ZONE"})
}

// startHosting starts the operator's servers, and returns the records for the root.
func startHosting(lab *dnslab.Lab, fill func(*hosting)) (h *hosting, delegation string) {
	h = &hosting{lab: lab, zones: map[string][]dnslab.Zone{}, servers: map[string]*dnslab.Server{}}
	own := dnslab.NewZone("hosting", 1, "ns.hosting/"+addresses()[nsd])
	for name, address := range addresses() {
		own = own.With(name + ". A " + address)
	}
	h.put(own, nsd)
	fill(h)
	for name, software := range map[string]dnslab.Software{nsd: dnslab.NSD, knot: dnslab.Knot, bind: dnslab.BIND} {
		h.servers[name] = lab.Serve(dnslab.Server{Software: software, Address: addresses()[name], Zones: h.zones[name]})
	}
	behind := addresses()[bind] + ":53"
	lab.Relay(dnslab.Relay{Address: addresses()[twin], To: addresses()[nsd] + ":53"})
	lab.Relay(dnslab.Relay{Address: addresses()[slow], To: behind, Delay: 1200 * time.Millisecond})
	lab.Relay(dnslab.Relay{Address: addresses()[noTCP], To: behind, IsSilentOnTCP: true})
	lab.Relay(dnslab.Relay{Address: addresses()[dead], IsSilentOnUDP: true, IsSilentOnTCP: true})
	return h, dnslab.Delegation("hosting", addresses()[nsd])
}

// startChildren starts all children below a signed TLD, and the resolver.
func startChildren(lab *dnslab.Lab) ([]child, *dnslab.Root) {
	h, operator := startHosting(lab, func(h *hosting) { h.addUnsigned(); h.addSigned() })
	tld := dnslab.NewZone("example", 1, "ns.example/"+dnslab.TLDAddress)
	for _, c := range h.children {
		for _, server := range c.servers {
			host, glue, hasGlue := strings.Cut(server, "/")
			if tld = tld.With(c.name + ". NS " + host + "."); hasGlue {
				tld = tld.With(host + ". A " + glue)
			}
		}
		if c.ds != "" {
			tld = tld.With(c.name + ". DS " + c.ds)
		}
	}
	key := lab.NewKey("example", "ECDSAP256SHA256")
	lab.Serve(dnslab.Server{Software: dnslab.NSD, Address: dnslab.TLDAddress, Zones: []dnslab.Zone{key.Sign(tld)}})
	return h.children, lab.StartResolver(operator, dnslab.Delegation("example", dnslab.TLDAddress, key.DS))
}

func (c *child) delegation() *registry.Delegation {
	d := &registry.Delegation{Name: registry.DomainName(c.name)}
	for _, server := range c.servers {
		host, glue, hasGlue := strings.Cut(server, "/")
		if d.Servers = append(d.Servers, registry.HostAttribute{Name: registry.DomainName(host)}); hasGlue {
			d.Servers[len(d.Servers)-1].Addresses = []netip.Addr{netip.MustParseAddr(glue)}
		}
	}
	if ds, isGiven := eppxml.ParseDS(c.ds); isGiven {
		d.DS = []registry.DelegationSigner{{KeyTag: ds.KeyTag, Algorithm: ds.Alg, DigestType: ds.DigestType, Digest: ds.Digest}}
	}
	return d
}

// testAll has one client test all children at once.
func testAll(ctx context.Context, children []child) []*registry.DelegationTest {
	tld := &registry.TLD{Name: "example", Policy: registry.TLDPolicy{AllowPrivateAddresses: true}}
	session := probe.NewClient(probe.Config{Resolver: dnslab.Resolver, QueriesPerSecond: 1000}).Session(tld, registry.Urgent)
	results := make([]*registry.DelegationTest, len(children))
	var tests sync.WaitGroup
	for i := range children {
		tests.Go(func() { results[i] = session.Test(ctx, children[i].delegation()) })
	}
	tests.Wait()
	return results
}

// TestStoryRealChildren has the prober judge zones on NSD, Knot DNS and BIND, each built to have one
// fault or none, and has unbound show what the fault means for users.
func TestStoryRealChildren(t *testing.T) {
	lab := dnslab.Enter(t, dnslab.Programs()...)
	if lab == nil {
		return
	}
	children, root := startChildren(lab)
	for i, result := range testAll(t.Context(), children) {
		c := children[i]
		var got []string
		for _, f := range result.Findings {
			got = append(got, fmt.Sprint(f.Fault, " ", f.Server))
		}
		if t.Log(c.name, registry.FindingsText(result.Findings)); !slices.Equal(got, c.want) {
			t.Errorf("%s: the findings are %q, want %q", c.name, got, c.want)
		}
		if c.resolves == "" {
			continue
		}
		answer, err := dnslab.Ask(dnslab.Resolver, c.name, dns.TypeSOA)
		resolves := err == nil && answer.Rcode == dns.RcodeSuccess && len(answer.Answer) > 0 && answer.AuthenticatedData == (c.ds != "")
		if resolves != (c.resolves == "yes") || (!resolves && len(result.Failures()) == 0) {
			t.Errorf("%s: unbound answers %v, %v; want %s\n%s", c.name, answer, err, c.resolves, root.Log())
		}
	}
}

// zonemasterProfile has the test cases that look at what the prober looks at. The others need the
// internet, or judge the zone's timers, mail and the software of its servers.
const zonemasterProfile = `{"net": {"ipv4": true, "ipv6": false}, "no_network": false, "resolver": {"defaults": {"timeout": 2, "retry": 1, "retrans": 2}}, "test_cases": [
"basic00", "basic01", "basic02", "connectivity01", "connectivity02", "consistency01", "consistency04", "consistency05",
"delegation01", "delegation02", "delegation04", "delegation05", "delegation06", "delegation07",
"dnssec02", "dnssec08", "dnssec09", "dnssec11", "dnssec13", "nameserver06"]}`

// TestStoryZonemasterAgrees has Zonemaster test the same children from the lab's root down. It must
// name each fault that the prober finds, and find nothing wrong where the prober does not. Where
// they differ, docs/reference/delegations.md says why.
func TestStoryZonemasterAgrees(t *testing.T) {
	lab := dnslab.Enter(t, append(dnslab.Programs(), "zonemaster-cli")...)
	if lab == nil {
		return
	}
	children, root := startChildren(lab)
	profile := filepath.Join(t.TempDir(), "profile.json")
	if err := os.WriteFile(profile, []byte(zonemasterProfile), 0o600); err != nil {
		t.Fatal(err)
	}
	message := regexp.MustCompile(`(?m)^\s*[\d.]+\s+(NOTICE|WARNING|ERROR|CRITICAL)\s+(?:\S+\s+)?(?:[A-Z]+:\w+:)?([A-Z][A-Z\d_]+)\b`)
	results := testAll(t.Context(), children)
	var runs sync.WaitGroup
	places := make(chan struct{}, 4)
	for i, c := range children {
		runs.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			out, err := exec.CommandContext(t.Context(), "zonemaster-cli", "--profile", profile, "--hints", root.Hints, "--level", "NOTICE", "--no-progress", "--raw", c.name).CombinedOutput()
			var messages []string
			isBroken, isNamed := false, false
			for _, m := range message.FindAllStringSubmatch(string(out), -1) {
				messages, isBroken, isNamed = append(messages, m[1]+" "+m[2]), isBroken || m[1] != "NOTICE", isNamed || m[2] == c.zonemaster
			}
			slices.Sort(messages)
			t.Logf("%s: prober: %s; Zonemaster: %s", c.name, registry.FaultCodes(results[i].Findings), strings.Join(slices.Compact(messages), ", "))
			if err != nil || (c.zonemaster == "" && (isBroken || len(results[i].Failures()) > 0)) ||
				(c.zonemaster != "" && (!isNamed || len(results[i].Findings) == 0)) {
				t.Errorf("%s: want Zonemaster to report %q: %v\n%s", c.name, c.zonemaster, err, out)
			}
		})
	}
	runs.Wait()
}
