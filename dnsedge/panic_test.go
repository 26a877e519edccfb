package dnsedge

import (
	"bytes"
	"net"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/dnswire"
)

// addFaultyZones adds zones about which some or all questions meet a fault of the program, at
// different steps.
func addFaultyZones(t *testing.T, s *Server) []*dns.Msg {
	t.Helper()
	noNames, noChain := *s.view.Load().Zone("example"), *s.view.Load().Zone("example")
	noNames.names = nil                              // found when the query is read
	noChain.chain, noChain.denial = nil, deniesNSEC3 // found when places are looked up for the whole batch
	for tld, z := range map[string]*Zone{"nonames": &noNames, "nochain": &noChain} {
		apex, err := dnswire.Name(tld)
		if err != nil {
			t.Fatal(err)
		}
		z.tld, z.apex = tld, apex
		s.view.Store(s.view.Load().with(z))
	}
	secure := newQuery("a.nochain", dns.TypeA)
	secure.SetEdns0(1232, true)
	return []*dns.Msg{newQuery("a.nonames", dns.TypeA), secure}
}

// TestPanicCostsOneDatagram mixes queries that meet faults with good ones, so that they come in one
// batch.
func TestPanicCostsOneDatagram(t *testing.T) {
	s := serve(t, exampleSource(t), func(c *Config) { c.Workers, c.Published = 1, make(chan struct{}) })
	<-s.Loaded()
	faulty := addFaultyZones(t, s)
	conn, err := net.Dial("udp", s.Addrs()[0].String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }() // the answers are read
	const rounds = 20
	wanted := map[uint16]bool{}
	for range rounds {
		for _, bad := range faulty {
			good := newQuery("www.a.example", dns.TypeA)
			for wanted[good.Id] {
				good.Id++
			}
			wanted[good.Id] = true
			for _, q := range []*dns.Msg{bad, good} {
				if _, err := conn.Write(pack(t, q)); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	if err := conn.SetReadDeadline(time.Now().Add(testDeadline)); err != nil {
		t.Fatal(err)
	}
	reply := make([]byte, 4096)
	for len(wanted) > 0 {
		n, err := conn.Read(reply)
		if err != nil {
			t.Fatalf("%d good queries are not answered: %v", len(wanted), err)
		}
		var m dns.Msg
		if err := m.Unpack(reply[:n]); err != nil || !wanted[m.Id] || len(m.Ns) != 2 {
			t.Fatalf("answer %v %v", &m, err)
		}
		delete(wanted, m.Id)
	}
	if got := s.panics.Count(); got < rounds*uint64(len(faulty)) {
		t.Errorf("%d panics are counted, want %d at least", got, rounds*len(faulty))
	}
}

// TestPanicCostsOneStream meets a fault over TCP, and as often as one client may have connections.
func TestPanicCostsOneStream(t *testing.T) {
	s := serve(t, exampleSource(t), func(c *Config) { c.MaxTCPConns, c.MaxTCPConnsPerClient, c.Published = 1, 1, make(chan struct{}) })
	<-s.Loaded()
	for _, q := range addFaultyZones(t, s) {
		client := dns.Client{Net: "tcp", Timeout: testDeadline}
		if r, _, err := client.Exchange(q, s.Addrs()[0].String()); err == nil {
			t.Errorf("a fault of the program is answered %v", r)
		}
		eventually(t, "the place is free again", func() bool { return s.places.Count() == 0 })
	}
	if r := exchange(t, s, "tcp", newQuery("www.a.example", dns.TypeA)); len(r.Ns) != 2 {
		t.Errorf("after the faults: %v", r)
	}
}

// TestPanicLeavesTheZoneServed has a publication that cannot be taken over for a fault of the
// program.
func TestPanicLeavesTheZoneServed(t *testing.T) {
	t.Parallel() // it waits most of the time
	source := exampleSource(t)
	s := serve(t, source, nil)
	<-s.Loaded()
	source.change(func() { source.zones["nothing"] = nil }) // listing it panics
	eventually(t, "the failure is counted", func() bool { return s.Stats().RefreshFailures > 0 })
	if r := exchange(t, s, "udp", newQuery("www.a.example", dns.TypeA)); len(r.Ns) != 2 {
		t.Errorf("meanwhile: %v", r)
	}
	source.change(func() { delete(source.zones, "nothing") })
	source.publish("example", 8, parseOwners(t, string(bytes.ReplaceAll([]byte(exampleZone+bigDelegation()), []byte(" 7 "), []byte(" 8 ")))))
	eventually(t, "the next publication is served", func() bool { return s.view.Load().Zone("example").Serial() == 8 })
}
