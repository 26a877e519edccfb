package epp

import (
	"net"
	"net/netip"
	"sync"

	"cadastre/internal/prefixlimit"
	"cadastre/registry"
)

// slots counts connections and sessions against their limits.
type slots struct {
	limits Limits

	mu          sync.Mutex // guards what follows
	total       int
	byAddress   *prefixlimit.Connections
	byRegistrar map[registry.RegistrarID]int
}

func newSlots(limits Limits) *slots {
	return &slots{limits: limits, byAddress: prefixlimit.NewConnections(limits.ConnectionsPerAddress), byRegistrar: map[registry.RegistrarID]int{}}
}

// addressOf returns the address of the other end.
func addressOf(remote net.Addr) netip.Addr {
	tcp, ok := remote.(*net.TCPAddr)
	if !ok {
		return netip.Addr{}
	}
	return tcp.AddrPort().Addr().Unmap().WithZone("")
}

func (s *slots) takeConnection(client netip.Addr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.total >= s.limits.Connections || !s.byAddress.Enter(client) {
		return false
	}
	s.total++
	return true
}

func (s *slots) releaseConnection(client netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total--
	s.byAddress.Leave(client)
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

// counts returns the open connections and the logged-in sessions.
func (s *slots) counts() (connections, sessions int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byRegistrar {
		sessions += n
	}
	return s.total, sessions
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
