package faults

import (
	"math/rand/v2"
	"net"
	"testing"

	"github.com/miekg/dns"

	"cadastre/internal/devcluster"
)

func TestSoakPlaysEachChosenFaultFirst(t *testing.T) {
	s := &Soak{Faults: FaultNames(), random: rand.New(rand.NewPCG(1, 1))}
	must(t, s.CheckFaults())
	for i, want := range s.Faults {
		sole, mixed := s.choose(i + 1)
		if isRight := (sole != nil && flagName(sole.name) == want) || (len(mixed) == 1 && flagName(mixed[0].name) == want); !isRight {
			t.Errorf("round %d has %v and %v, want %s", i+1, sole, mixed, want)
		}
	}
	if bad := (&Soak{Faults: []string{"slow"}}); bad.CheckFaults() == nil {
		t.Errorf("%q is accepted", bad.Faults)
	}
}

func TestResolverWantsOneRightAnswerAndNoWrongOne(t *testing.T) {
	answering := func(rcode int, authority ...dns.RR) devcluster.Node {
		conn, err := net.ListenPacket("udp", "127.0.0.1:0")
		must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		go func() {
			_ = dns.ActivateAndServe(nil, conn, dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
				_ = w.WriteMsg((&dns.Msg{Ns: authority}).SetRcode(query, rcode))
			}))
		}()
		return devcluster.Node{ID: dns.RcodeToString[rcode], DNS: conn.LocalAddr().String()}
	}
	delegation, err := dns.NewRR("a.example. NS ns.load.test.")
	must(t, err)
	right, failing := answering(dns.RcodeSuccess, delegation), answering(dns.RcodeServerFailure)
	must(t, resolve([]devcluster.Node{failing, right}, "a.example", true))
	denying, empty := answering(dns.RcodeNameError), answering(dns.RcodeSuccess)
	for _, nodes := range [][]devcluster.Node{{failing, failing}, {right, denying}, {right, empty}} {
		if resolve(nodes, "a.example", true) == nil {
			t.Errorf("%s beside %s is accepted", nodes[1].ID, nodes[0].ID)
		}
	}
}
