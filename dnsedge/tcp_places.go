package dnsedge

import (
	"io"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/prefixlimit"
)

// reservedPerSecondary is how many connections from a secondary's address are outside its network's
// share, and never give way. Its further connections count as anybody's.
const reservedPerSecondary = 8

// tcpPlaces bounds the connections of all listeners: in all, for each client and for each network.
type tcpPlaces struct {
	max    int
	shares *prefixlimit.Connections
	// rejected counts the connections that were turned away or gave way.
	rejected atomic.Uint64

	mu   sync.Mutex
	open map[*tcpPlace]struct{}
	// reserved counts by address. All reserves together may take half of the places.
	reserved      map[netip.Addr]int
	totalReserved int
}

// tcpPlace is the place of one connection.
type tcpPlace struct {
	conn io.Closer
	// usedAt is when the connection was accepted or last had a query, in Unix nanoseconds.
	usedAt atomic.Int64

	// The lock of tcpPlaces guards the other fields.
	client              netip.Addr
	hasShare, isReserve bool
	// answering counts its answers on the slow path, such as transfers.
	answering int
}

func newTCPPlaces(limit, perClient int) *tcpPlaces {
	return &tcpPlaces{
		max: limit, shares: prefixlimit.NewConnections(perClient),
		open: map[*tcpPlace]struct{}{}, reserved: map[netip.Addr]int{},
	}
}

// claim counts a connection for its client, unless that or its network has too many.
func (p *tcpPlaces) claim(place *tcpPlace, client netip.Addr, isSecondary bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	place.client = client
	if isSecondary && p.reserved[client] < reservedPerSecondary && p.totalReserved < p.max/2 {
		place.isReserve = true
		p.reserved[client]++
		p.totalReserved++
		return true
	}
	place.hasShare = p.shares.Enter(client)
	if !place.hasShare {
		p.rejected.Add(1)
	}
	return place.hasShare
}

// enter finds room for a connection. If the port is full, it closes the idlest one.
func (p *tcpPlaces) enter(place *tcpPlace) bool {
	place.usedAt.Store(time.Now().UnixNano())
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.open) >= p.max {
		p.rejected.Add(1)
		idlest := p.idlest()
		if idlest == nil {
			return false
		}
		delete(p.open, idlest)
		_ = idlest.conn.Close() // its goroutine notices, and calls leave
	}
	p.open[place] = struct{}{}
	return true
}

// idlest returns nil if no connection may give way.
func (p *tcpPlaces) idlest() (found *tcpPlace) {
	for place := range p.open {
		if place.isReserve || place.answering > 0 {
			continue
		}
		if found == nil || place.usedAt.Load() < found.usedAt.Load() {
			found = place
		}
	}
	return found
}

// beginAnswer keeps a connection from giving way until endAnswer.
func (p *tcpPlaces) beginAnswer(place *tcpPlace) {
	p.mu.Lock()
	defer p.mu.Unlock()
	place.answering++
}

func (p *tcpPlaces) endAnswer(place *tcpPlace) {
	p.mu.Lock()
	defer p.mu.Unlock()
	place.answering--
}

// leave gives back whatever claim and enter have granted.
func (p *tcpPlaces) leave(place *tcpPlace) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.open, place)
	if place.hasShare {
		p.shares.Leave(place.client)
	}
	if !place.isReserve {
		return
	}
	p.totalReserved--
	p.reserved[place.client]--
	if p.reserved[place.client] == 0 {
		delete(p.reserved, place.client)
	}
}

func (p *tcpPlaces) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.open)
}

func (p *tcpPlaces) isCrowded() bool { return p.count() > p.max/2 }
