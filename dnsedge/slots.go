package dnsedge

import (
	"net/netip"
	"sync"
)

// connSlots bounds the work that runs at once, such as transfers, in all and for each client.
type connSlots struct {
	mu                sync.Mutex
	max, maxPerClient int
	total             int
	perClient         map[netip.Addr]int
}

func newConnSlots(limit, perClient int) *connSlots {
	return &connSlots{max: limit, maxPerClient: perClient, perClient: make(map[netip.Addr]int)}
}

// bound changes the bounds. What is open above them stays.
func (s *connSlots) bound(limit, perClient int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.max = limit
	s.maxPerClient = perClient
}

// take counts one more for a client, if there is room.
func (s *connSlots) take(client netip.Addr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.total >= s.max || s.perClient[client] >= s.maxPerClient {
		return false
	}
	s.total++
	s.perClient[client]++
	return true
}

func (s *connSlots) release(client netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total--
	s.perClient[client]--
	if s.perClient[client] == 0 {
		delete(s.perClient, client)
	}
}

func (s *connSlots) open() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.total
}
