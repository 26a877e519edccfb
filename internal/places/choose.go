package places

import (
	"net/netip"
	"time"
)

const (
	// replyTime is how long an honest client may seem idle while its reply is on the way. It allows
	// for a round trip around the globe and a lost packet.
	replyTime = 3 * time.Second
	// silentDivisor says when silent connections are a flood: from a quarter of those that may give
	// way. Honest newcomers are silent too, but each only for an instant.
	silentDivisor = 4
)

// group sums up places that may give way.
type group struct {
	size   int
	idlest *Place
	usedAt time.Duration // of the idlest
}

func (g *group) add(place *Place, usedAt time.Duration) {
	g.size++
	if g.idlest == nil || usedAt < g.usedAt {
		g.idlest = place
		g.usedAt = usedAt
	}
}

// crowd sums up places that may give way, network by network.
type crowd struct {
	size int
	// largest is the network that has most of them. Among equals, it is the one with the idlest.
	largest group
}

func (c *crowd) add(network netip.Prefix, neighbours group) {
	c.size += neighbours.size
	if !network.IsValid() { // the connections of proxies belong to different clients
		neighbours.size = min(neighbours.size, 1)
	}
	isEqual := neighbours.size == c.largest.size
	if neighbours.size > c.largest.size || isEqual && neighbours.usedAt < c.largest.usedAt {
		c.largest = neighbours
	}
}

// chooseDisplaced returns the place that gives way, or nil if all are held.
//
// That is the idlest one, if it has been idle for replyTime. Otherwise there is a flood, in which
// the idlest may be a distant client in the middle of its handshake. So the idlest of the network
// that has most gives way. If many have sent nothing yet, only those count.
func (p *Pool) chooseDisplaced(now time.Duration) *Place {
	var all group
	var everybody, silent crowd
	for network, taken := range p.byNetwork {
		var neighbours, silentNeighbours group
		for _, place := range taken {
			if place.holds.Load() > 0 {
				continue
			}
			usedAt := time.Duration(place.usedAt.Load())
			all.add(place, usedAt)
			neighbours.add(place, usedAt)
			if !place.hasSpoken.Load() {
				silentNeighbours.add(place, usedAt)
			}
		}
		everybody.add(network, neighbours)
		silent.add(network, silentNeighbours)
	}
	switch {
	case now-all.usedAt >= replyTime:
		return all.idlest
	case silent.size*silentDivisor >= everybody.size:
		return silent.largest.idlest
	default:
		return everybody.largest.idlest
	}
}
