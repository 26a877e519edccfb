package dnsedge

import (
	"log/slog"
	"net/netip"
	"sync"
	"time"
)

// maxRefusalLines bounds the refusals in the log for each minute, since anybody can cause one.
const maxRefusalLines = 10

// refusalLog chooses the refusals that are logged: one a minute for each address, so that an eager
// client does not hide the others.
type refusalLog struct {
	mu     sync.Mutex
	since  time.Time
	logged map[netip.Addr]bool
}

func (r *refusalLog) admit(client netip.Addr, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.since) >= time.Minute {
		r.since = now
		r.logged = map[netip.Addr]bool{}
	}
	if r.logged[client] || len(r.logged) >= maxRefusalLines {
		return false
	}
	r.logged[client] = true
	return true
}

// refusalLevel returns the level at which to log the address and key of a refused secondary. It is
// Debug once refusalLog's limits are reached.
func (p *primary) refusalLevel(client netip.AddrPort) slog.Level {
	if p.refusals.admit(client.Addr(), time.Now()) {
		return slog.LevelInfo
	}
	return slog.LevelDebug
}
