package clustercmd

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/test/clitest"
)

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
		"a server that serves":         {checkServer(servedZone{name: "example"}, "a.nic.example", serves, "udp"), ""},
		"one that refuses":             {checkServer(servedZone{name: "example"}, "a.nic.example", refuses, "udp"), "REFUSED"},
		"one without TCP":              {checkServer(servedZone{name: "example"}, "a.nic.example", serves, "tcp"), "over TCP"},
		"a closed port":                {checkPort("n1", "Raft", serves, "raft.advertise"), "does not answer"},
		"a slow disk":                  {checkDisk(&clusterpb.Member{Id: "n1", AppendMicroseconds: 80000}), "80ms"},
		"a quick disk":                 {checkDisk(&clusterpb.Member{Id: "n1", AppendMicroseconds: 8000}), ""},
		"a node that is not heard":     {checkGossip(&clusterpb.Member{Id: "n1", Reachable: true}), "gossip"},
		"a node that is down, besides": {checkGossip(&clusterpb.Member{Id: "n1"}), ""},
	} {
		got := c.check(context.Background())
		if (got == nil) != (c.want == "") || (got != nil && !strings.Contains(got[0].Text, c.want)) {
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
		{LocalOnly: true, Resolver: "127.0.0.1:1"}: 4, // and the other server, and the parent
	} {
		if got := len(doctorChecks(&health.Reading{}, tlds, scope)); got != want {
			t.Errorf("%+v: %d checks, want %d", scope, got, want)
		}
	}
}

func TestStoryDoctorFindsASerialThatStaysBehind(t *testing.T) {
	t.Parallel()
	serving := func(first, step uint32, isSigned bool) doctorCheck {
		var questions atomic.Uint32
		address := clitest.ServeDNS(t, func(_ uint16, m *dns.Msg) {
			head := dns.RR_Header{Name: "example.", Rrtype: dns.TypeSOA, Class: dns.ClassINET}
			m.Authoritative = true
			m.Answer = []dns.RR{&dns.SOA{Hdr: head, Ns: ".", Mbox: ".", Serial: first + step*questions.Add(1)}}
			if isSigned {
				head.Rrtype = dns.TypeRRSIG
				m.Answer = append(m.Answer, &dns.RRSIG{Hdr: head, TypeCovered: dns.TypeSOA, SignerName: "example."})
			}
		})
		return checkServer(servedZone{name: "example", serial: new(uint32(100))}, "a.nic.example", address, "udp")
	}
	current, catchingUp, behindASigner, stuck := serving(100, 0, false), serving(50, 1, false), serving(7, 0, true), serving(99, 0, false)
	out := examine(t.Context(), nil, []doctorCheck{current, catchingUp, behindASigner, stuck})
	if len(out.ToDo) != 1 || !strings.Contains(out.ToDo[0].Text, "stays at serial 99") {
		t.Errorf("the findings are %+v", out.ToDo)
	}
}

func TestDoctorRepeatsNoFindingOfStatus(t *testing.T) {
	const text = "the parent lists none of its name servers"
	known := []health.Finding{{Key: "ParentServersWrong/example", Urgency: health.Note, About: "example", Text: text}}
	check := func(context.Context) []health.Finding { return finding(health.Soon, "example", text, "") }
	if out := examine(t.Context(), known, []doctorCheck{check}); len(out.ToDo) != 1 || out.ToDo[0].Urgency != health.Soon {
		t.Errorf("the findings are %+v", out.ToDo)
	}
}

func TestCheckupNamesTheResolversFailure(t *testing.T) {
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	refuse := func(w dns.ResponseWriter, query *dns.Msg) {
		_ = w.WriteMsg(new(dns.Msg).SetRcode(query, dns.RcodeRefused))
	}
	go func() { _ = dns.ActivateAndServe(nil, socket, dns.HandlerFunc(refuse)) }()
	t.Cleanup(func() { _ = socket.Close() })
	scope := cli.DNSScope{Resolver: socket.LocalAddr().String(), LocalOnly: true}
	findings := serverChecks(servedZone{name: "example"}, &fsmpb.ApexServer{Name: "ns.provider.test"}, scope)[0](t.Context())
	if len(findings) != 1 || !strings.Contains(findings[0].Text, "REFUSED") {
		t.Errorf("got %+v", findings)
	}
}
