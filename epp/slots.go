package epp

import (
	"net"
	"net/netip"
	"sync"

	"cadastre/registry"
)

// slots counts the sessions of each registrar against their limit.
type slots struct {
	limits Limits

	mu          sync.Mutex // guards what follows
	byRegistrar map[registry.RegistrarID]int
}

func newSlots(limits Limits) *slots {
	return &slots{limits: limits, byRegistrar: map[registry.RegistrarID]int{}}
}

// addressOf returns the address of the other end.
func addressOf(remote net.Addr) netip.Addr {
	tcp, ok := remote.(*net.TCPAddr)
	if !ok {
		return netip.Addr{}
	}
	return tcp.AddrPort().Addr().Unmap().WithZone("")
}

func (s *slots) takeSession(registrar registry.RegistrarID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byRegistrar[registrar] >= s.limits.SessionsPerRegistrar {
		return false
	}
	s.byRegistrar[registrar]++
	return true
}

func (s *slots) countSessions() (sessions int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byRegistrar {
		sessions += n
	}
	return sessions
}

func (s *slots) releaseSession(registrar registry.RegistrarID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byRegistrar[registrar]--; s.byRegistrar[registrar] == 0 {
		delete(s.byRegistrar, registrar)
	}
}

func (s *slots) sessionsOf(registrar registry.RegistrarID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byRegistrar[registrar]
}
