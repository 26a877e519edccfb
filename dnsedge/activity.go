package dnsedge

import (
	"slices"
	"sync"

	"cadastre/registry"
)

// zoneNumber identifies a zone, across all its versions, in a server's query counts. 0 stands for a
// query about none of the server's zones.
type zoneNumber uint32

func (z *Zone) countsAs() zoneNumber {
	if z == nil {
		return 0
	}
	return z.number
}

func (q *slowQuery) countsAs() zoneNumber {
	var a lookahead
	a.read(q.message, q.view)
	return a.zone.countsAs()
}

// zoneCount counts the queries about one zone. It is small, so that the counts of many zones stay
// in the processor's cache. 32 bits are enough because it is drained every second.
type zoneCount struct{ received, responded uint32 }

// tally counts the queries of one socket by zone. One lock for a batch costs less than an atomic
// addition for each query.
type tally struct {
	mu    sync.Mutex
	zones []zoneCount // by zoneNumber
}

// record counts one query for each of the zone numbers. isResponded says whether the queries were
// answered.
func (t *tally) record(isResponded bool, numbers ...zoneNumber) {
	if len(numbers) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, n := range numbers {
		for int(n) >= len(t.zones) {
			t.zones = append(t.zones, zoneCount{})
		}
		count := &t.zones[n]
		count.received++
		if isResponded {
			count.responded++
		}
	}
}

func (t *tally) drain() []zoneCount {
	t.mu.Lock()
	defer t.mu.Unlock()
	counts := slices.Clone(t.zones)
	clear(t.zones)
	return counts
}

// zoneNumbers lists all zones that a server has ever had. The zone tlds[i] has the number i+1.
type zoneNumbers struct {
	mu   sync.Mutex
	tlds []string
}

// assign numbers the new zones of a view, before it is served.
func (n *zoneNumbers) assign(view *View) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, z := range view.zones {
		if z.number != 0 {
			continue
		}
		if !slices.Contains(n.tlds, z.tld) {
			n.tlds = append(n.tlds, z.tld)
		}
		z.number = zoneNumber(1 + slices.Index(n.tlds, z.tld))
	}
}

// DrainActivity calls add with the numbers of queries about each zone that were received and
// responded to since the last call. It may be called at any time after Listen.
func (s *Server) DrainActivity(add func(tld string, activity registry.Activity, count uint64)) {
	s.numbers.mu.Lock()
	defer s.numbers.mu.Unlock()
	drain := func(t *tally, received, responded registry.Activity) {
		for n, count := range t.drain() {
			if n > 0 && count.received > 0 {
				add(s.numbers.tlds[n-1], received, uint64(count.received))
				add(s.numbers.tlds[n-1], responded, uint64(count.responded))
			}
		}
	}
	for _, w := range s.udp {
		drain(&w.counters.tally, registry.ActivityUDPReceived, registry.ActivityUDPResponded)
	}
	for _, t := range s.tcp {
		drain(&t.counters.tally, registry.ActivityTCPReceived, registry.ActivityTCPResponded)
	}
}
