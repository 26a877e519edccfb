package dnsedge

import (
	"sync"
	"sync/atomic"

	"cadastre/registry"
)

// udpTallies is how many workers count for one zone without sharing a cache line.
const udpTallies = 32

// tally counts queries about one zone, each in one of the two. A nil one, for a query about none of ours, counts nothing.
type tally struct {
	responded, dropped atomic.Uint64
	_                  [48]byte
}

func (t *tally) note(isResponded bool) {
	switch {
	case t == nil:
	case isResponded:
		t.responded.Add(1)
	default:
		t.dropped.Add(1)
	}
}

// noteResponded counts replies that left together, with one write for each run of the same zone.
func noteResponded(tallies []*tally) {
	for len(tallies) > 0 {
		t, run := tallies[0], 1
		for run < len(tallies) && tallies[run] == t {
			run++
		}
		if t != nil {
			t.responded.Add(uint64(run))
		}
		tallies = tallies[run:]
	}
}

// noteDropped counts replies that could not be sent, and takes them off the list.
func noteDropped(tallies []*tally) {
	for _, t := range tallies {
		t.note(false)
	}
	clear(tallies)
}

// zoneTallies outlive the versions of a zone: those of the workers for UDP, and last the one for all streams.
type zoneTallies [udpTallies + 1]tally

// tally returns where queries about the zone are counted.
func (z *Zone) tally(transport Transport, worker int) *tally {
	switch {
	case z == nil || z.tallies == nil:
		return nil
	case transport == UDP:
		return &z.tallies[uint(worker)%udpTallies]
	default:
		return &z.tallies[udpTallies]
	}
}

// tally returns where a query on the slow path is counted.
func (q *slowQuery) tally() *tally {
	var a lookahead
	a.read(q.message, q.view)
	return a.zone.tally(q.transport, 0)
}

// activity has the tallies of all zones that a server ever had.
type activity struct {
	mu    sync.Mutex
	zones map[string]*zoneTallies
}

// attach gives the new zones of a view their tallies, before it is served.
func (a *activity) attach(view *View) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.zones == nil {
		a.zones = map[string]*zoneTallies{}
	}
	for _, z := range view.zones {
		if a.zones[z.tld] == nil {
			a.zones[z.tld] = new(zoneTallies)
		}
		if z.tallies == nil {
			z.tallies = a.zones[z.tld]
		}
	}
}

// DrainActivity hands over how many queries about each zone were received and responded to since the last call.
func (s *Server) DrainActivity(add func(tld string, what registry.Activity, count uint64)) {
	s.activity.mu.Lock()
	defer s.activity.mu.Unlock()
	for tld, all := range s.activity.zones {
		drain := func(tallies []tally, asReceived, asResponded registry.Activity) {
			var responded, dropped uint64
			for i := range tallies {
				responded += tallies[i].responded.Swap(0)
				dropped += tallies[i].dropped.Swap(0)
			}
			if responded+dropped > 0 {
				add(tld, asReceived, responded+dropped)
				add(tld, asResponded, responded)
			}
		}
		drain(all[:udpTallies], registry.ActivityUDPReceived, registry.ActivityUDPResponded)
		drain(all[udpTallies:], registry.ActivityTCPReceived, registry.ActivityTCPResponded)
	}
}
