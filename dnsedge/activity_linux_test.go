package dnsedge

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

// BenchmarkActivity shows which share of a worker's time goes into counting by zone. It times full
// batches from the socket to the socket, on loopback and with small zones, which is as cheap as a
// query gets; and then the counting alone, since a difference would drown in noise.
func BenchmarkActivity(b *testing.B) {
	for _, zones := range []int{1, 100} {
		b.Run(fmt.Sprint(zones, " zones"), func(b *testing.B) { benchActivity(b, zones) })
	}
}

func benchActivity(b *testing.B, zoneCount int) {
	source := newMemSource()
	for i := range zoneCount {
		tld := fmt.Sprint("tld", i)
		source.publish(tld, 1, parseOwners(b, strings.ReplaceAll("Z. 60 SOA a.Z. b.Z. 1 1 1 1 1\nZ. 60 NS ns.test.\nname.Z. 60 NS ns.test.\n", "Z", tld)))
	}
	s, err := New(Config{Listen: []string{"127.0.0.1:0"}, Workers: 1, Source: source, Published: source.signal,
		Logger: slog.New(slog.DiscardHandler), RateLimit: RateLimit{PerSecond: -1}})
	if err == nil {
		err = s.Listen(b.Context())
	}
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	s.view.Store(NewView())
	s.refresh(b.Context(), 0)
	client, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(s.Addrs()[0]))
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = client.Close() }()
	w, view := s.udp[0], s.view.Load()
	var zones []*Zone
	for _, z := range view.zones {
		zones = append(zones, z)
	}
	var serving, counting []time.Duration
	for b.Loop() {
		var asked [udpBatch]*Zone
		for i := range asked {
			asked[i] = zones[rand.IntN(zoneCount)]
			_, _ = client.Write(pack(b, newQuery("name."+asked[i].tld+".", dns.TypeA)))
		}
		start := time.Now()
		for i, z := range asked { // first, so that it finds the caches cold
			w.zones[i] = z.countsAs()
		}
		w.counters.tally.record(true, w.zones[:]...)
		counted := time.Now()
		clock := time.Since(counted)
		_ = w.raw.Read(w.receiveFn)
		w.toSend, w.sent, w.read, w.accepted, w.answered, w.isAhead = 0, 0, 0, 0, 0, true
		w.respond(s, view, start)
		w.flush()
		serving, counting = append(serving, time.Since(counted)), append(counting, counted.Sub(start)-clock)
		for range w.sent {
			_, _ = client.Read(w.slots[0].reply[:])
		}
	}
	median := func(times []time.Duration) float64 {
		slices.Sort(times)
		return float64(times[len(times)/2]) / udpBatch
	}
	b.ReportMetric(median(serving), "ns/query")
	b.ReportMetric(median(counting), "ns/count")
	b.ReportMetric(100*median(counting)/median(serving), "%")
}
