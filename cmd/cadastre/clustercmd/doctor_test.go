package clustercmd

import (
	"context"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/clitest"
)

// TestParentIsAsked: what a resolver tells of the delegation and the DS records is compared with
// the policy and the keys.
func TestParentIsAsked(t *testing.T) {
	const digest = "2BB183AF5F22588179A53B0A98631FAD1A292118"
	record := func(text string) dns.RR {
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		return rr
	}
	tld := &clusterpb.TLD{Name: "example", Policy: &fsmpb.TLDPolicy{ApexServers: []*fsmpb.ApexServer{{Name: "a.nic.example"}, {Name: "b.nic.example"}}}}
	keys := []*clusterpb.ZoneKey{{State: uint32(registry.KeyActive), Ds: "example. 3600 IN DS 60485 5 1 2BB183AF5F22588179A53B0A 98631FAD1A292118"}}
	good := []dns.RR{record("example. 60 IN NS A.nic.example."), record("example. 60 IN NS b.nic.example."), record("example. 60 IN DS 60485 5 1 " + digest)}
	for _, c := range []struct {
		name    string
		records []dns.RR
		keys    []*clusterpb.ZoneKey
		want    []string
	}{
		{"all is well", good, keys, nil},
		{"a server is missing", good[1:], keys, []string{"soon example"}},
		{"no DS record", good[:2], keys, []string{"soon example"}},
		{"a foreign DS record", append(good[:2:2], record("example. 60 IN DS 1 5 1 00"+digest[2:])), keys, []string{"now example"}},
		{"an unsigned zone", good[:2], nil, nil},
		{"a DS record for an unsigned zone", good, nil, []string{"now example"}},
	} {
		resolver := clitest.ServeDNS(t, func(question uint16, m *dns.Msg) {
			for _, rr := range c.records {
				if rr.Header().Rrtype == question {
					m.Answer = append(m.Answer, rr)
				}
			}
		})
		scope := cli.DNSScope{Resolver: resolver}
		out := examine(t.Context(), nil, []doctorCheck{checkDelegation(tld, scope), checkParentDS(tld, c.keys, scope)})
		var got []string
		for _, f := range out.ToDo {
			got = append(got, f.Urgency+" "+f.About)
		}
		if strings.Join(got, "; ") != strings.Join(c.want, "; ") {
			t.Errorf("%s: %+v, want %v", c.name, out.ToDo, c.want)
		}
	}
}

// TestCheckupsOfNodesAndServers: a port that is closed, a server that does not serve the zone, a
// slow disk.
func TestCheckupsOfNodesAndServers(t *testing.T) {
	serves := clitest.ServeDNS(t, func(_ uint16, m *dns.Msg) {
		m.Authoritative, m.Answer = true, []dns.RR{&dns.SOA{Hdr: dns.RR_Header{Name: "example.", Rrtype: dns.TypeSOA, Class: dns.ClassINET}, Ns: ".", Mbox: "."}}
	})
	refuses := clitest.ServeDNS(t, func(_ uint16, m *dns.Msg) { m.Rcode = dns.RcodeRefused })
	for name, c := range map[string]struct {
		check doctorCheck
		want  string // part of the text, "" for no finding
	}{
		"a server that serves":         {checkServer("example", "a.nic.example", serves, "udp"), ""},
		"one that refuses":             {checkServer("example", "a.nic.example", refuses, "udp"), "REFUSED"},
		"one without TCP":              {checkServer("example", "a.nic.example", serves, "tcp"), "over TCP"},
		"a closed port":                {checkPort("n1", "Raft", serves, "raft.advertise"), "does not answer"},
		"a slow disk":                  {checkDisk(&clusterpb.Member{Id: "n1", AppendMicroseconds: 80000}), "80ms"},
		"a quick disk":                 {checkDisk(&clusterpb.Member{Id: "n1", AppendMicroseconds: 8000}), ""},
		"a node that is not heard":     {checkGossip(&clusterpb.Member{Id: "n1", Reachable: true}), "gossip"},
		"a node that is down, besides": {checkGossip(&clusterpb.Member{Id: "n1"}), ""},
	} {
		got := c.check(context.Background())
		if (got == nil) != (c.want == "") || got != nil && !strings.Contains(got.Text, c.want) {
			t.Errorf("%s: %+v, want %q", name, got, c.want)
		}
	}
	if got := besides("192.0.2.1:7947", ":700"); got != "192.0.2.1:700" {
		t.Errorf("a port of every address is tried at %s", got)
	}
}

// TestDoctorStaysOnTheMachine counts the checks that are planned, and runs none of them.
func TestDoctorStaysOnTheMachine(t *testing.T) {
	tlds := []*clusterpb.TLD{{Name: "example", Policy: &fsmpb.TLDPolicy{ApexServers: []*fsmpb.ApexServer{
		{Name: "a.nic.example", Addresses: [][]byte{{127, 0, 0, 1}, {10, 0, 0, 1}}}, {Name: "ns.elsewhere.test"},
	}}}}
	for scope, want := range map[cli.DNSScope]int{
		{LocalOnly: true}: 2, // UDP and TCP of the loopback address
		{}:                4,
		{LocalOnly: true, Resolver: "127.0.0.1:1"}: 5, // and the other server's address, NS and DS
	} {
		if got := len(doctorChecks(&health.Reading{}, tlds, scope)); got != want {
			t.Errorf("%+v: %d checks, want %d", scope, got, want)
		}
	}
}
