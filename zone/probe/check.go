package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/panics"
	"cadastre/registry"
)

const (
	// maxAddresses bounds the addresses of one name server that are asked.
	maxAddresses = 8
	// slowAnswer is several times the longest round trip on Earth.
	slowAnswer = time.Second
)

// Test asks all name servers of a delegation at once, at each of their addresses, and judges the
// answers. It ends when ctx does at the latest, and then reports the rest as not tested.
func (s *Session) Test(ctx context.Context, d *registry.Delegation) *registry.DelegationTest {
	t := &test{Session: s, delegation: d, now: time.Now()}
	for _, server := range d.Servers {
		t.start(server.Name, func() { t.testServer(ctx, server) })
	}
	t.work.Wait()
	slices.SortFunc(t.views, func(a, b *view) int { return cmp.Or(cmp.Compare(a.Server, b.Server), a.Address.Compare(b.Address)) })
	t.compareSerials()
	t.compareKeys()
	t.compareNetworks()
	return t.result()
}

// test is one test of a delegation.
type test struct {
	*Session
	delegation *registry.Delegation
	now        time.Time
	work       sync.WaitGroup

	mu       sync.Mutex
	findings []registry.Finding
	views    []*view
	// addresses are all that the name servers have, whether they answer or not.
	addresses []netip.Addr
}

// view is the domain's zone as the server at one address serves it.
type view struct {
	registry.ServerAnswer
	soa *dns.Msg
	// keys are the zone's keys. They are nil unless the DS records lead to them and they have
	// signed the SOA record.
	keys Keys
}

// start runs a part of the test concurrently with the other parts. Answers come from untrusted
// servers, so a panic over an answer must not end the node.
func (t *test) start(server registry.DomainName, part func()) {
	guarded := func() (err error) {
		defer panics.Return(&err)
		part()
		return nil
	}
	t.work.Go(func() {
		if guarded() != nil {
			t.add(registry.Finding{Fault: registry.FaultNotTested, Server: server, Got: "internal error"})
		}
	})
}

func (t *test) add(f registry.Finding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.findings = append(t.findings, f)
}

func (t *test) addAt(v *view, f registry.Finding) {
	f.Server = v.Server
	f.Address = v.Address
	t.add(f)
}

func (t *test) isInZone(server registry.DomainName) bool {
	return server == t.delegation.Name || server.IsBelow(t.delegation.Name)
}

func (t *test) testServer(ctx context.Context, server registry.HostAttribute) {
	if len(server.Addresses) == 0 && t.isInZone(server.Name) {
		t.add(registry.Finding{Fault: registry.FaultNoAddress, Server: server.Name, Got: "the name is inside the domain, so it needs a glue address"})
		return
	}
	addresses, err := t.Addresses(ctx, server)
	if err != nil {
		fault := registry.FaultNoAddress
		if IsLocal(err) {
			fault = registry.FaultNotTested
		}
		t.add(registry.Finding{Fault: fault, Server: server.Name, Got: err.Error()})
		return
	}
	if len(addresses) > maxAddresses {
		t.add(registry.Finding{
			Fault: registry.FaultAddressNotReached, Server: server.Name, Address: addresses[maxAddresses],
			Got: fmt.Sprintf("only the first %d addresses are asked", maxAddresses),
		})
		addresses = addresses[:maxAddresses]
	}
	t.mu.Lock()
	t.addresses = append(t.addresses, addresses...)
	t.mu.Unlock()
	var glue sync.Once
	for _, addr := range addresses {
		t.start(server.Name, func() {
			v := &view{ServerAnswer: registry.ServerAnswer{Server: server.Name, Address: addr}}
			if !t.testSOA(ctx, v) {
				return
			}
			t.start(server.Name, func() { t.askZone(ctx, v, "tcp", dns.TypeSOA) })
			t.start(server.Name, func() { t.testZone(ctx, v) })
			if t.isInZone(server.Name) {
				glue.Do(func() { t.testGlue(ctx, v, server) })
			}
		})
	}
}

// askZone returns the authoritative answer with the records of the type at the domain's own name.
// If there is none, it adds the finding that says why and returns nil.
func (t *test) askZone(ctx context.Context, v *view, network string, rrtype uint16) (*dns.Msg, time.Duration) {
	name, query := string(t.delegation.Name), dns.Type(rrtype).String()
	answer, took, err := t.ask(ctx, endpoint{v.Address, network}, name, rrtype)
	if err != nil {
		t.addAt(v, findingOf(err, network, query))
		return nil, took
	}
	lame := registry.Finding{Fault: registry.FaultNotAuthoritative, Got: WhyNotServed(answer, name, rrtype), Want: query}
	if lame.Got == "" {
		return answer, took
	}
	if network == "tcp" {
		lame.Want += " over TCP"
	}
	t.addAt(v, lame)
	return nil, took
}

// findingOf returns the finding for a query that failed.
func findingOf(err error, network, query string) registry.Finding {
	overTCP, wasTruncated := errors.AsType[tcpError](err)
	if wasTruncated {
		err = overTCP.error
		network = "tcp"
	}
	switch {
	case errors.Is(err, ErrForbidden):
		return registry.Finding{Fault: registry.FaultForbiddenAddress}
	case errors.Is(err, ErrNoIPv6):
		return registry.Finding{Fault: registry.FaultAddressNotReached, Got: err.Error()}
	case IsLocal(err):
		return registry.Finding{Fault: registry.FaultNotTested, Got: err.Error()}
	case network == "tcp":
		return registry.Finding{Fault: registry.FaultNoTCP, Got: cause(err), Want: query}
	default:
		return registry.Finding{Fault: registry.FaultNoAnswer, Got: cause(err), Want: query}
	}
}

// testSOA reports whether the address serves the domain. An address that does not gets no further
// query.
func (t *test) testSOA(ctx context.Context, v *view) bool {
	if v.soa, v.Took = t.askZone(ctx, v, "udp", dns.TypeSOA); v.soa == nil {
		return false
	}
	records, _ := Records(v.soa, string(t.delegation.Name), dns.TypeSOA)
	if soa, is := records[0].(*dns.SOA); is {
		v.Serial = soa.Serial
	}
	if v.Took > slowAnswer {
		t.addAt(v, registry.Finding{Fault: registry.FaultSlow, Got: v.Took.Round(100 * time.Millisecond).String()})
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.views = append(t.views, v)
	return true
}

// testZone looks at the NS records and, if the delegation has DS records, at keys and signatures.
func (t *test) testZone(ctx context.Context, v *view) {
	keys := make(chan *dns.Msg, 1)
	t.start(v.Server, func() {
		defer close(keys)
		if len(t.delegation.DS) > 0 {
			answer, _ := t.askZone(ctx, v, "udp", dns.TypeDNSKEY)
			keys <- answer
		}
	})
	ns, _ := t.askZone(ctx, v, "udp", dns.TypeNS)
	if ns != nil {
		t.compareServers(v, ns)
	}
	if answer := <-keys; answer != nil {
		t.testSignatures(v, answer, ns)
	}
}

func (t *test) compareServers(v *view, answer *dns.Msg) {
	var inZone, delegated []string
	records, _ := Records(answer, string(t.delegation.Name), dns.TypeNS)
	for _, rr := range records {
		if ns, is := rr.(*dns.NS); is {
			inZone = append(inZone, strings.ToLower(strings.TrimSuffix(ns.Ns, ".")))
		}
	}
	for _, server := range t.delegation.Servers {
		delegated = append(delegated, string(server.Name))
	}
	same := func(name string) string { return name }
	if missing := without(delegated, inZone); len(missing) > 0 {
		t.addAt(v, registry.Finding{Fault: registry.FaultServerNotListed, Got: list(inZone, same), Want: list(missing, same)})
	} else if extra := without(inZone, delegated); len(extra) > 0 {
		t.addAt(v, registry.Finding{Fault: registry.FaultExtraServer, Got: list(extra, same)})
	}
}

// testSignatures follows the chain from the DS records to the SOA and NS records. ns may be nil.
func (t *test) testSignatures(v *view, answer, ns *dns.Msg) {
	name := string(t.delegation.Name)
	keys, findings := TrustKeys(t.delegation.Name, answer, t.delegation.DS, t.now)
	for _, f := range findings {
		t.addAt(v, f)
	}
	if keys == nil {
		return
	}
	finding := keys.Verify(v.soa, name, dns.TypeSOA, t.now)
	if finding == nil && ns != nil {
		finding = keys.Verify(ns, name, dns.TypeNS, t.now)
	}
	if finding != nil {
		t.addAt(v, *finding)
		return
	}
	v.keys = keys
}

// testGlue compares the registry's addresses of a name server with those in the domain's zone, as
// that server has it.
func (t *test) testGlue(ctx context.Context, v *view, server registry.HostAttribute) {
	for _, rrtype := range []uint16{dns.TypeA, dns.TypeAAAA} {
		t.start(server.Name, func() {
			answer, err := t.Ask(ctx, v.Address, string(server.Name), rrtype)
			if err != nil {
				t.addAt(v, findingOf(err, "udp", dns.Type(rrtype).String()))
				return
			}
			if !answer.Authoritative { // the name is in a zone further down
				return
			}
			inZone := addressesIn(answer, server.Name, rrtype)
			glue := slices.DeleteFunc(slices.Clone(server.Addresses), func(a netip.Addr) bool { return a.Is4() != (rrtype == dns.TypeA) })
			f := registry.Finding{Server: server.Name, Got: cmp.Or(list(inZone, netip.Addr.String), "none"), Want: cmp.Or(list(glue, netip.Addr.String), "none")}
			if wrong := without(glue, inZone); len(wrong) > 0 {
				f.Fault, f.Address = registry.FaultWrongGlue, wrong[0]
				t.add(f)
			} else if missing := without(inZone, glue); len(missing) > 0 {
				f.Fault, f.Address = registry.FaultMissingGlue, missing[0]
				t.add(f)
			}
		})
	}
}

func (t *test) compareSerials() {
	var newest uint32
	for i, v := range t.views {
		if i == 0 || int32(v.Serial-newest) > 0 { // RFC 1982
			newest = v.Serial
		}
	}
	for _, v := range t.views {
		if v.Serial != newest {
			t.addAt(v, registry.Finding{Fault: registry.FaultSerialsDiffer, Got: fmt.Sprint(v.Serial), Want: fmt.Sprint(newest)})
		}
	}
}

// compareKeys finds servers that each validate on their own, but sign with different keys. A
// resolver may take the keys from one server and the records from another (RFC 8901 section 3).
func (t *test) compareKeys() {
	for _, v := range t.views {
		_, signatures := Records(v.soa, string(t.delegation.Name), dns.TypeSOA)
		lacksKey := func(other *view) bool { return other.keys != nil && !slices.ContainsFunc(signatures, other.keys.has) }
		if at := slices.IndexFunc(t.views, lacksKey); at >= 0 && v.keys != nil {
			t.addAt(v, registry.Finding{Fault: registry.FaultKeysDiffer, Got: list(signatures, signerTagOf), Want: string(t.views[at].Server)})
		}
	}
}

// compareNetworks adds a finding unless the servers are in two different networks, in at least one
// of IPv4 and IPv6 (RFC 2182 section 3.1).
func (t *test) compareNetworks() {
	var networks []netip.Prefix
	for _, addr := range t.addresses {
		network := networkOf(addr)
		if slices.ContainsFunc(networks, func(other netip.Prefix) bool { return other != network && other.Bits() == network.Bits() }) {
			return
		}
		networks = append(networks, network)
	}
	isUnresolved := func(f registry.Finding) bool {
		return f.Fault == registry.FaultNoAddress || (f.Fault == registry.FaultNotTested && !f.Address.IsValid())
	}
	if len(networks) > 0 && !slices.ContainsFunc(t.findings, isUnresolved) {
		t.add(registry.Finding{Fault: registry.FaultOneNetwork, Got: list(networks, netip.Prefix.String)})
	}
}

// result puts the findings in an order that does not depend on which answer came first.
func (t *test) result() *registry.DelegationTest {
	out := &registry.DelegationTest{Findings: t.findings}
	for _, v := range t.views {
		out.Answers = append(out.Answers, v.ServerAnswer)
	}
	if len(out.Answers) == 0 && len(out.Failures()) == 0 && out.IsComplete() { // every address was skipped
		out.Findings = append(out.Findings, registry.Finding{Fault: registry.FaultNotTested, Server: t.delegation.Name, Got: "no address could be asked"})
	}
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Got, f.Want = evidence(f.Got), evidence(f.Want)
	}
	slices.SortFunc(out.Findings, func(a, b registry.Finding) int {
		return cmp.Or(cmp.Compare(a.Fault.Severity(), b.Fault.Severity()), cmp.Compare(a.Fault, b.Fault),
			cmp.Compare(a.Server, b.Server), a.Address.Compare(b.Address), cmp.Compare(b.Want, a.Want))
	})
	out.Findings = slices.CompactFunc(out.Findings, registry.Finding.SameAs)
	return out
}

// evidence shortens a text that may come from an untrusted server, and makes it printable ASCII.
func evidence(text string) string {
	text = strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, text)
	if len(text) > registry.MaxEvidenceBytes {
		return text[:registry.MaxEvidenceBytes-3] + "..."
	}
	return text
}

// without returns the items that are not among the others.
func without[T comparable](items, others []T) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return slices.Contains(others, item) })
}
