package probe

import (
	"context"
	"crypto"
	"encoding/hex"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// requireStorable fails unless the findings could be committed.
func requireStorable(t *testing.T, findings []registry.Finding) {
	t.Helper()
	report := &fsmpb.DelegationReport{Name: "shop.example", Digest: make([]byte, 32), Nodes: []string{"n1"}, Findings: core.FindingsToProto(stored(findings))}
	if err := fsm.Lookup(&fsmpb.Command{Body: &fsmpb.Command_DelegationReport{DelegationReport: report}}).Validate(); err != nil {
		t.Errorf("%v: %v", findings, err)
	}
}

func TestOddAnswers(t *testing.T) {
	resolver := netip.MustParseAddrPort(fakeResolver).Addr()
	changed := func(addr netip.Addr, change func(fakeQuery, *dns.Msg)) func(fakeQuery) []byte {
		return except(addr, func(q fakeQuery, m *dns.Msg) []byte { change(q, m); return packed(m) })
	}
	forB := func(change func(*dns.Msg)) func(fakeQuery) []byte {
		return changed(resolver, func(q fakeQuery, m *dns.Msg) {
			if q.Question[0].Name == "b.test." {
				change(m)
			}
		})
	}
	for name, c := range map[string]struct {
		answer func(fakeQuery) []byte
		want   string
	}{
		"all is well":      {allHealthy, ""},
		"another id":       {changed(serverB(), func(_ fakeQuery, m *dns.Msg) { m.Id++ }), "no_answer timeout"},
		"another question": {changed(serverB(), func(_ fakeQuery, m *dns.Msg) { m.Question[0].Name = "other.example." }), "no_answer malformed answer"},
		"a query":          {changed(serverB(), func(_ fakeQuery, m *dns.Msg) { m.Response = false }), "no_answer malformed answer"},
		"cut off":          {except(serverB(), func(_ fakeQuery, m *dns.Msg) []byte { return packed(m)[:45] }), "no_answer malformed answer"},
		"a cache":          {changed(serverB(), func(_ fakeQuery, m *dns.Msg) { m.Authoritative = false }), "not_authoritative not authoritative"},
		"the zone above": {changed(serverB(), func(_ fakeQuery, m *dns.Msg) { m.Answer = records("example. SOA a.test. mail.test. 1 2 3 4 5") }),
			"not_authoritative no such record"},
		"truncated": {changed(serverB(), func(q fakeQuery, m *dns.Msg) {
			if m.Truncated = q.network == "udp"; m.Truncated {
				m.Answer = nil
			}
		}), ""},
		"always truncated": {changed(serverB(), func(_ fakeQuery, m *dns.Msg) { m.Truncated = true }), "no_tcp malformed answer"},
		"huge over TCP": {changed(serverB(), func(q fakeQuery, m *dns.Msg) {
			if q.network == "tcp" {
				m.Extra = slices.Repeat(records("x. TXT "+strings.Repeat("x", 200)), 100)
			}
		}), "no_tcp answer too large"},
		"without EDNS": {changed(serverB(), func(q fakeQuery, m *dns.Msg) {
			if q.IsEdns0() != nil {
				m.Rcode, m.Question, m.Answer = dns.RcodeFormatError, nil, nil
			}
		}), ""},
		"hostile names": {changed(serverB(), func(q fakeQuery, m *dns.Msg) {
			if q.Question[0].Qtype == dns.TypeNS {
				m.Answer = append(m.Answer, records(`shop.example. NS \027[2J\010\255.`+strings.Repeat("long.", 40))...)
			}
		}), `ns_extra \027[2j\010\255.long.`},
		"the server's name fails":      {forB(func(m *dns.Msg) { m.Rcode, m.Answer = dns.RcodeServerFailure, nil }), "no_address SERVFAIL"},
		"the server's name is empty":   {forB(func(m *dns.Msg) { m.Answer = nil }), "no_address no A or AAAA record"},
		"the server is an alias":       {forB(func(m *dns.Msg) { m.Answer = records("b.test. CNAME a.test.", "a.test. A 198.51.100.1") }), "no_address the name is an alias"},
		"the resolver is silent":       {except(resolver, silent), "not_tested the node's resolver does not answer"},
		"the resolver refuses to work": {except(resolver, refusing), "not_tested the node's resolver does not answer"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				result := (&fakeNetwork{answer: c.answer}).client(0).Session(lenientTLD(), registry.Urgent).Test(t.Context(), delegationTo("shop.example", "a.test", "b.test"))
				if (c.want == "" && len(result.Answers) != 2) || (c.want == "") != (len(result.Findings) == 0) {
					t.Errorf("%+v, want %q", result, c.want)
				}
				for _, f := range result.Findings {
					if got := fmt.Sprint(f.Fault, " ", f.Got); !strings.HasPrefix(got, c.want) || (f.Server != "b.test" && result.IsComplete()) {
						t.Errorf("%v, want %q at b.test", f, c.want)
					}
				}
				requireStorable(t, result.Findings)
			})
		})
	}
}

// The addresses come from the resolver, so a stranger chooses them. The network is one in memory.
func TestSpecialAddressesAreNeverAsked(t *testing.T) {
	never := []string{"127.0.0.1", "0.0.0.0", "169.254.1.1", "224.0.0.1", "255.255.255.255", "240.0.0.1", "192.0.0.8", "::1", "fe80::1", "ff02::1", "::ffff:10.0.0.1", "64:ff9b::a00:1", "2002:a00:1::1", "2001:0:1::1", "2001:1::1", "2001:20::1", "::ffff:198.41.0.4"}
	private := []string{"10.0.0.1", "172.16.0.1", "192.168.0.1", "100.64.0.1", "198.18.0.1", "198.51.100.1", "fd12::1", "2001:db8::1"}
	for _, isLenient := range []bool{false, true} {
		for _, address := range slices.Concat(never, private) {
			addr := netip.MustParseAddr(address)
			n := &fakeNetwork{answer: func(q fakeQuery) []byte {
				m, header := healthy(q), dns.RR_Header{Name: "c.test.", Rrtype: q.Question[0].Qtype, Class: dns.ClassINET}
				if addr.Is4() && header.Rrtype == dns.TypeA {
					m.Answer = []dns.RR{&dns.A{Hdr: header, A: addr.AsSlice()}}
				} else if addr.Is6() && header.Rrtype == dns.TypeAAAA {
					m.Answer = []dns.RR{&dns.AAAA{Hdr: header, AAAA: addr.AsSlice()}}
				}
				return packed(m)
			}}
			tld := &registry.TLD{Name: "example", Policy: registry.TLDPolicy{AllowPrivateAddresses: isLenient}}
			result := n.client(0).Session(tld, registry.Urgent).Test(t.Context(), delegationTo("shop.example", "c.test"))
			wasAsked := slices.ContainsFunc(n.take(), func(q fakeQuery) bool { return !q.isToResolver() })
			if mayAsk := isLenient && slices.Contains(private, address); wasAsked != mayAsk || mayAsk == (result.Findings[0].Fault == registry.FaultForbiddenAddress) {
				t.Errorf("%s with private glue allowed: %v: asked: %v, %v", address, isLenient, wasAsked, result.Findings)
			}
		}
	}
}

func TestOwnTroubleIsNoFailureOfTheDomain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &fakeNetwork{answer: allHealthy}
		failing := func(failure error, fails func(address string) bool) *Session {
			return NewClient(Config{Resolver: fakeResolver, Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
				if fails(address) {
					return nil, &net.OpError{Op: "dial", Err: failure}
				}
				return n.dial(ctx, network, address)
			}}).Session(lenientTLD(), registry.Urgent)
		}
		withoutIPv6 := failing(syscall.ENETUNREACH, func(address string) bool { return address[0] == '[' })
		if r := withoutIPv6.Test(t.Context(), delegationTo("shop.example", "a.test", "b.test/2001:db8::1")); len(r.Failures()) > 0 || !r.IsComplete() {
			t.Errorf("one server on IPv6: %v", r.Findings)
		}
		if r := withoutIPv6.Test(t.Context(), delegationTo("shop.example", "b.test/2001:db8::1")); len(r.Failures()) > 0 || r.IsComplete() {
			t.Errorf("all servers on IPv6: %v", r.Findings)
		}
		if r := failing(syscall.EMFILE, func(string) bool { return true }).Test(t.Context(), delegationTo("shop.example", "a.test", "b.test/203.0.113.1")); len(r.Failures()) > 0 || r.IsComplete() {
			t.Errorf("out of files: %v", r.Findings)
		}
		n.set(except(serverB(), silent))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		start := time.Now()
		if r := withoutIPv6.Test(ctx, delegationTo("shop.example", "a.test", "b.test")); len(r.Failures()) > 0 || r.IsComplete() || time.Since(start) != time.Second {
			t.Errorf("out of time, after %s: %v", time.Since(start), r.Findings)
		}
	})
}

// testKey signs shop.example.
type testKey struct {
	*dns.DNSKEY
	private crypto.Signer
}

func newTestKey(t *testing.T, algorithm uint8) testKey {
	key := &dns.DNSKEY{Hdr: dns.RR_Header{Name: "shop.example.", Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET, Ttl: 3600}, Flags: 257, Protocol: 3, Algorithm: algorithm}
	private, err := key.Generate(256)
	if err != nil {
		t.Fatal(err)
	}
	if key.KeyTag() == 0 { // the library does not sign with it
		return newTestKey(t, algorithm)
	}
	return testKey{key, private.(crypto.Signer)}
}

func (k testKey) digest(digestType uint8) registry.DelegationSigner {
	digest, _ := hex.DecodeString(k.ToDS(digestType).Digest)
	return registry.DelegationSigner{KeyTag: k.KeyTag(), Algorithm: k.Algorithm, DigestType: digestType, Digest: digest}
}

// serve answers with the published keys, and signs with k.
func (k testKey) serve(q fakeQuery, published ...testKey) []byte {
	m := healthy(q)
	if q.Question[0].Qtype == dns.TypeDNSKEY {
		for _, key := range published {
			m.Answer = append(m.Answer, dns.Copy(key.DNSKEY))
		}
	}
	sig := &dns.RRSIG{KeyTag: k.KeyTag(), SignerName: "shop.example.", Algorithm: k.Algorithm, Inception: uint32(time.Now().Unix() - 60), Expiration: uint32(time.Now().Unix() + 60)}
	if len(m.Answer) > 0 && !q.isToResolver() {
		if err := sig.Sign(k.private, m.Answer); err != nil {
			panic(err)
		}
		m.Answer = append(m.Answer, sig)
	}
	return packed(m)
}

func TestRolloversAndSeveralSigners(t *testing.T) {
	one, two, other := newTestKey(t, dns.ECDSAP256SHA256), newTestKey(t, dns.ECDSAP256SHA256), newTestKey(t, dns.ED25519)
	wrong := one.digest(dns.SHA256)
	wrong.Digest[0]++
	type set = []registry.DelegationSigner
	both := set{one.digest(dns.SHA256), two.digest(dns.SHA384)}
	for name, c := range map[string]struct {
		ds       set
		atA, atB []testKey // the first one signs
		want     string
	}{
		"a spare DS record":               {both, []testKey{one}, []testKey{one}, ""},
		"two signers (RFC 8901)":          {both, []testKey{one, two}, []testKey{two, one}, ""},
		"two signers that do not share":   {both, []testKey{one}, []testKey{two}, "keys_differ"},
		"a key that does not sign yet":    {both[1:], []testKey{one, two}, []testKey{one, two}, "ds_mismatch"},
		"SHA-1 alone":                     {set{one.digest(dns.SHA1)}, []testKey{one}, []testKey{one}, ""},
		"SHA-1 beside a wrong SHA-256":    {set{one.digest(dns.SHA1), wrong}, []testKey{one}, []testKey{one}, "ds_mismatch"},
		"an algorithm that does not sign": {set{both[0], other.digest(dns.SHA256)}, []testKey{one}, []testKey{one}, "ds_algorithm_unused"},
	} {
		n := &fakeNetwork{answer: func(q fakeQuery) []byte {
			if q.addr == serverB() {
				return c.atB[0].serve(q, c.atB...)
			}
			return c.atA[0].serve(q, c.atA...)
		}}
		d := delegationTo("shop.example", "a.test", "b.test")
		d.DS = c.ds
		if found := n.client(0).Session(lenientTLD(), registry.Urgent).Test(t.Context(), d).Findings; registry.FaultCodes(found) != c.want {
			t.Errorf("%s: %v, want %q", name, found, c.want)
		}
	}
}

// FuzzAnswer has a server answer every query of one type with any records.
func FuzzAnswer(f *testing.F) {
	for rrtype, lines := range map[uint16][]string{
		dns.TypeSOA:    {"shop.example. SOA a. b. 1 2 3 4 5", "shop.example. RRSIG SOA 13 2 60 20400101000000 20000101000000 1 shop.example. AAAA"},
		dns.TypeNS:     {"shop.example. NS ns.shop.example.", `shop.example. NS \000.`},
		dns.TypeA:      {"ns.shop.example. A 192.0.2.1"},
		dns.TypeDNSKEY: {"shop.example. DNSKEY 257 3 8 AQ==", "shop.example. RRSIG DNSKEY 8 2 60 20400101000000 20000101000000 1289 shop.example. AAAA"},
	} {
		m := new(dns.Msg).SetQuestion(records(lines[0])[0].Header().Name, rrtype)
		m.Response, m.Authoritative, m.Answer = true, true, records(lines...)
		f.Add(rrtype, packed(m)[2:])
	}
	f.Fuzz(func(t *testing.T, rrtype uint16, message []byte) {
		synctest.Test(t, func(t *testing.T) {
			n := &fakeNetwork{answer: except(serverA(), func(q fakeQuery, m *dns.Msg) []byte {
				if q.Question[0].Qtype != rrtype {
					return packed(m)
				}
				return append(packed(m)[:2], message...)
			})}
			d := delegationTo("shop.example", "ns.shop.example/"+serverA().String())
			d.DS = []registry.DelegationSigner{testKey{DNSKEY: records("shop.example. DNSKEY 257 3 8 AQ==")[0].(*dns.DNSKEY)}.digest(dns.SHA256)}
			result := n.client(0).Session(lenientTLD(), registry.Urgent).Test(t.Context(), d)
			if requireStorable(t, result.Findings); !result.IsComplete() || len(result.Failures()) == 0 {
				t.Errorf("the zone has no valid signature, and the findings are %v", result.Findings)
			}
		})
	})
}
