package places

import (
	"cmp"
	"net/netip"
	"slices"
	"time"
)

const (
	// replyTime is how long an honest client may seem idle while its reply is on the way. It allows
	// for a round trip around the globe and a lost packet.
	replyTime = 3 * time.Second
	// newcomerTime lets a distant client finish its handshake and ask. A longer time would let a
	// slower flood fill the kernel's backlog.
	newcomerTime = 500 * time.Millisecond
	// manyDivisor says when the occupants of a kind are many: from a quarter of what may give way.
	manyDivisor = 4
	// maxOfUsualNetwork is how many places a network may have before it stands out.
	maxOfUsualNetwork = 16
	// maxSampled bounds the networks that one choice looks at. Looking at thousands would make the
	// node accept more slowly than a flood connects.
	maxSampled = 128
)

// group sums up places that may give way.
type group struct {
	count  int
	size   int
	idlest *Place
	usedAt time.Duration // of the idlest
}

func (g *group) add(place *Place, usedAt time.Duration) {
	g.count++
	g.size += place.size
	if g.idlest == nil || usedAt < g.usedAt {
		g.idlest = place
		g.usedAt = usedAt
	}
}

// keepLarger replaces g by the candidates of a network, if that network has more places. Among
// equals, it keeps the one with the idlest.
func (g *group) keepLarger(candidates group, network netip.Prefix, ofNetwork int) {
	if !network.IsValid() { // the connections of proxies belong to different clients
		ofNetwork = 1
	}
	if candidates.idlest != nil && (ofNetwork > g.size || ofNetwork == g.size && candidates.usedAt < g.usedAt) {
		*g = candidates
		g.size = ofNetwork
	}
}

// isNewcomer reports whether the occupant has just come, and has not grown. A trusted proxy gets
// more time, because a burst slows it down as much as the node.
func (place *Place) isNewcomer(now time.Duration) bool {
	if !place.client.IsValid() {
		return now-place.cameAt < replyTime && place.size == 1
	}
	return now-place.cameAt < newcomerTime && place.size == 1
}

// isSilentStranger reports whether the node waits for the first message of a client that is no proxy.
func (place *Place) isSilentStranger() bool { return place.isSilent.Load() && place.client.IsValid() }

// sampleNetworks yields up to maxSampled networks that have a place that may give way. The order of
// a map makes that a random sample.
func (r *Room) sampleNetworks(yield func(netip.Prefix, []*Place) bool) {
	sampled := 0
	for network, taken := range r.byNetwork {
		if !slices.ContainsFunc(taken, (*Place).canGiveWay) {
			continue
		}
		sampled++
		if !yield(network, taken) || sampled == maxSampled {
			return
		}
	}
}

func (place *Place) canGiveWay() bool { return place.holds.Load() == 0 }

// chooseDisplaced returns the place that gives way, or nil if all are held. isWorthWaiting says
// that the room is busy with what seem to be honest clients, who will soon leave.
//
// The idlest gives way, if it has been idle for replyTime. Otherwise it may be a distant client in
// the middle of its handshake, and the first of these gives way:
//
//   - If many are silent, one of those; see chooseSilent.
//   - If many are no newcomers, the idlest of those in the network that has most.
//   - The idlest of the network that has most.
func (r *Room) chooseDisplaced(now time.Duration) (displaced *Place, isWorthWaiting bool) {
	var all, silent, settled, largest, largestSettled group
	for network, taken := range r.sampleNetworks {
		var neighbours, settledNeighbours group
		for _, place := range taken {
			if !place.canGiveWay() {
				continue
			}
			usedAt := time.Duration(place.usedAt.Load())
			all.add(place, usedAt)
			neighbours.add(place, usedAt)
			if place.isSilentStranger() {
				silent.add(place, usedAt)
			}
			if !place.isNewcomer(now) {
				settled.add(place, usedAt)
				settledNeighbours.add(place, usedAt)
			}
		}
		largest.keepLarger(neighbours, network, neighbours.size)
		largestSettled.keepLarger(settledNeighbours, network, neighbours.size)
	}
	switch {
	case all.size == 0:
		return nil, true
	case now-all.usedAt >= replyTime:
		return all.idlest, false
	case silent.size*manyDivisor >= all.size:
		allSilent := silent.count * r.count / all.size // an estimate from the sample
		return cmp.Or(r.chooseSilent(allSilent/2), silent.idlest), false
	case settled.size*manyDivisor >= all.size:
		return largestSettled.idlest, false
	default:
		return largest.idlest, largest.size <= maxOfUsualNetwork
	}
}

// chooseSilent returns the idlest silent place of the network that has most of them. It spares the
// latest arrivals, because a registrar's sessions are all silent for an instant. With latest = 100,
// none of the last 100 connections gives way.
func (r *Room) chooseSilent(latest int) *Place {
	var largest group
	for network, taken := range r.sampleNetworks {
		var candidates group
		silentPlaces := 0
		for _, place := range taken {
			if !place.canGiveWay() || !place.isSilentStranger() {
				continue
			}
			silentPlaces += place.size
			if r.arrivals-place.number >= int64(latest) {
				candidates.add(place, time.Duration(place.usedAt.Load()))
			}
		}
		largest.keepLarger(candidates, network, silentPlaces)
	}
	return largest.idlest
}
