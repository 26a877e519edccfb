package dnsedge

import (
	"maps"
	"net"
	"testing"

	"github.com/miekg/dns"

	"cadastre/registry"
)

func TestActivityTellsReceivedFromResponded(t *testing.T) {
	s := serve(t, exampleSource(t), func(c *Config) { c.RateLimit = RateLimit{PerSecond: 1, Burst: 3, Slip: -1} })
	exchange(t, s, "tcp", newQuery("a.example.", dns.TypeA))
	exchange(t, s, "tcp", newQuery("a.invalid.", dns.TypeA))
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(s.Addrs()[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	const queries = 100
	for range queries {
		if _, err := conn.Write(pack(t, newQuery("a.example.", dns.TypeA))); err != nil {
			t.Fatal(err)
		}
	}
	got := map[registry.Activity]uint64{}
	eventually(t, "counts", func() bool {
		s.DrainActivity(func(_ string, what registry.Activity, count uint64) { got[what] += count })
		responded := s.Stats().UDP.Responses
		return responded < queries && maps.Equal(got, map[registry.Activity]uint64{
			registry.ActivityUDPReceived: queries, registry.ActivityUDPResponded: responded, registry.ActivityTCPReceived: 1, registry.ActivityTCPResponded: 1,
		})
	})
}
