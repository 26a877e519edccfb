package objectcmd

import (
	"context"
	"crypto"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
	"google.golang.org/grpc"

	"cadastre/admin/diagnose"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/test/clitest"
)

// TestProbes asks real name servers: one that is well, one that refuses, one that is silent, and DS
// records that fit or do not.
func TestProbes(t *testing.T) {
	key := &dns.DNSKEY{Hdr: dns.RR_Header{Name: "shop.example.", Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET, Ttl: 60}, Flags: 257, Protocol: 3, Algorithm: dns.ECDSAP256SHA256}
	private, err := key.Generate(256)
	if err != nil {
		t.Fatal(err)
	}
	sig := &dns.RRSIG{Hdr: dns.RR_Header{Name: "shop.example.", Rrtype: dns.TypeRRSIG, Class: dns.ClassINET, Ttl: 60}, KeyTag: key.KeyTag(), SignerName: "shop.example.", Algorithm: key.Algorithm,
		Inception: uint32(time.Now().Add(-time.Hour).Unix()), Expiration: uint32(time.Now().Add(time.Hour).Unix())}
	if err := sig.Sign(private.(crypto.Signer), []dns.RR{key}); err != nil {
		t.Fatal(err)
	}
	soa, err := dns.NewRR("shop.example. 60 IN SOA ns.shop.example. a.shop.example. 1 2 3 4 5")
	if err != nil {
		t.Fatal(err)
	}
	soaSig := *sig
	if err := soaSig.Sign(private.(crypto.Signer), []dns.RR{soa}); err != nil {
		t.Fatal(err)
	}
	serve := func(apex ...dns.RR) string {
		return clitest.ServeDNS(t, func(question uint16, m *dns.Msg) {
			m.Authoritative, m.Answer = true, apex
			if question == dns.TypeDNSKEY {
				m.Answer = []dns.RR{key, sig}
			}
		})
	}
	well, halfSigned := serve(soa, &soaSig), serve(soa)
	refuses := clitest.ServeDNS(t, func(_ uint16, m *dns.Msg) { m.Rcode = dns.RcodeRefused })
	silent, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = silent.Close() }()
	good := strings.Join(strings.Fields(key.ToDS(dns.SHA256).String())[4:], " ")
	for _, c := range []struct {
		name    string
		servers []serverAnswer
		ds      []string
		want    string // the reason
	}{
		{"all answer", []serverAnswer{{address: well}}, nil, ""},
		{"the DS record fits", []serverAnswer{{address: well}}, []string{"1 13 2 00", good}, ""},
		{"no DS record fits", []serverAnswer{{address: well}}, []string{strings.Replace(good, " 13 2 ", " 13 2 0", 1)}, "ds_mismatch"},
		{"only the keys are signed", []serverAnswer{{address: halfSigned}}, []string{good}, "ds_mismatch"},
		{"one of two", []serverAnswer{{address: well}, {address: refuses}}, nil, ""},
		{"one is not asked", []serverAnswer{{address: well}, {skipped: "outside"}}, nil, ""},
		{"none is asked", []serverAnswer{{address: well, skipped: "outside"}}, nil, "not_asked"},
		{"none", []serverAnswer{{address: silent.LocalAddr().String()}, {address: refuses}}, nil, "servers_silent"},
	} {
		e := &diagnose.Explanation{Domain: "shop.example"}
		evaluateProbes(e, &probeResult{servers: probeServers(t.Context(), "shop.example", c.servers, c.ds)})
		if e.Reason != c.want || e.Resolves != (c.want == "") || len(e.Evidence) != len(c.servers) {
			t.Errorf("%s: %+v, want the reason %q", c.name, e, c.want)
		}
	}
}

// refusedMembers is a node that refuses to list the members.
type refusedMembers struct {
	clusterpb.AdminClient
	code registry.Code
}

func (r refusedMembers) Members(context.Context, *clusterpb.MembersRequest, ...grpc.CallOption) (*clusterpb.MembersResponse, error) {
	return nil, &registry.Error{Code: r.code}
}

func TestProbeGoesOnForStaffWhoCannotSeeNodes(t *testing.T) {
	probe := func(code registry.Code) (*probeResult, error) {
		return probeDelegation(t.Context(), &cli.Client{AdminClient: refusedMembers{code: code}}, cli.DNSScope{}, &clusterpb.ExplainNameResponse{Domain: "shop.example"})
	}
	if found, err := probe(registry.CodeAuthorization); err != nil || !found.isNodeHidden {
		t.Errorf("without the right to list members: %+v, %v", found, err)
	}
	if _, err := probe(registry.CodeUnavailable); err == nil {
		t.Error("another failure was passed over")
	}
}

// TestWhyStaysOnTheMachine looks at which addresses would be asked, and asks only its own resolver.
func TestWhyStaysOnTheMachine(t *testing.T) {
	resolver := clitest.ServeDNS(t, func(question uint16, m *dns.Msg) {
		if question == dns.TypeA {
			header := dns.RR_Header{Name: m.Question[0].Name, Rrtype: dns.TypeA, Class: dns.ClassINET}
			m.Answer = []dns.RR{&dns.A{Hdr: header, A: net.IPv4(127, 0, 0, 3)}, &dns.A{Hdr: header, A: net.IPv4(10, 0, 0, 3)}}
		}
	})
	servers := []*clusterpb.DelegatedServer{{Name: "ns.shop.example", Addresses: []string{"127.0.0.2", "10.0.0.2"}}, {Name: "ns.elsewhere.test"}}
	for scope, want := range map[cli.DNSScope]string{
		{LocalOnly: true}:                     "127.0.0.2:53",
		{LocalOnly: true, Resolver: resolver}: "127.0.0.2:53 127.0.0.3:53",
		{Resolver: resolver}:                  "127.0.0.2:53 10.0.0.2:53 127.0.0.3:53 10.0.0.3:53",
	} {
		var asked []string
		for _, s := range serverAddresses(t.Context(), scope, servers) {
			if s.skipped == "" {
				asked = append(asked, s.address+s.problem)
			}
		}
		if got := strings.Join(asked, " "); got != want {
			t.Errorf("%+v: would ask %q, want %q", scope, got, want)
		}
	}
}
