package dnsedge

import (
	"io"
	"log/slog"
	"net/netip"

	"cadastre/internal/places"
)

// reservedPerSecondary is how many connections from a secondary's address are outside its network's
// share, and never give way. Its further connections count as anybody's.
const reservedPerSecondary = 8

// tcpPlaces bounds the connections of all listeners, and keeps a reserve for each secondary.
type tcpPlaces struct {
	*places.Pool
	max int
	// reserves may take half of the places together.
	reserves *connSlots
}

// tcpPlace is the place of one connection.
type tcpPlace struct {
	*places.Place
	// secondary is the address whose reserve it takes, if any.
	secondary netip.Addr
}

func newTCPPlaces(limit, perClient int, logger *slog.Logger) *tcpPlaces {
	return &tcpPlaces{Pool: places.New(limit, perClient, logger), max: limit, reserves: newConnSlots(limit/2, reservedPerSecondary)}
}

// enter returns nil if the connection gets no place. The client of a proxy's connection is the zero
// address, until assign names it.
func (p *tcpPlaces) enter(conn io.Closer, client netip.Addr, isSecondary bool) *tcpPlace {
	place := &tcpPlace{}
	if isSecondary && p.reserves.take(client) {
		place.secondary = client
		client = netip.Addr{}
	}
	place.Place = p.Enter(client, conn)
	if place.Place == nil {
		p.returnReserve(place)
		return nil
	}
	if place.secondary.IsValid() {
		place.Hold()
	}
	return place
}

// assign counts a proxy's connection for its client, unless that or its network has too many.
func (p *tcpPlaces) assign(place *tcpPlace, client netip.Addr, isSecondary bool) bool {
	if isSecondary && p.reserves.take(client) {
		place.secondary = client
		place.Hold()
		return true
	}
	return place.Assign(client)
}

func (p *tcpPlaces) leave(place *tcpPlace) {
	place.Leave()
	p.returnReserve(place)
}

func (p *tcpPlaces) returnReserve(place *tcpPlace) {
	if place.secondary.IsValid() {
		p.reserves.release(place.secondary)
	}
}

func (p *tcpPlaces) isCrowded() bool { return p.Count() > p.max/2 }

// PortStats returns the counters of the connections over TCP and TLS.
func (s *Server) PortStats() places.Stats { return s.places.Stats() }
