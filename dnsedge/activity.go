package dnsedge

import (
	"slices"
	"sync"

	"cadastre/registry"
)

// zoneNumber stands for all versions of a zone in the tallies of a server; 0 for none of its zones.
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

// zoneCount is small, so that those of many zones stay in the processor's cache; it is drained
// every second.
type zoneCount struct{ received, responded uint32 }

// tally counts the queries of one socket by zone. One lock for a batch costs less than an atomic
// addition for each query.
type tally struct {
	mu    sync.Mutex
	zones []zoneCount // by zoneNumber
}

// record counts a query for each number.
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

// zoneNumbers has the zones that a server ever had, from number 1 on.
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

// DrainActivity hands over how many queries about each zone were received and responded to since
// the last call. It may be called at any time after Listen.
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
