package probe

import (
	"time"

	"cadastre/registry"
)

const (
	day  = 24 * time.Hour
	week = 7 * day
)

// A domain's place in the schedule follows from its name alone. The name determines a second of the
// week, and with it a second of each day. All nodes therefore agree on the schedule without
// communicating, and nothing is stored for a domain.

// hashOf is FNV-1a with the final mixing of SplitMix64, and the same in every release.
func hashOf[T ~string](text T) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	return mix(h)
}

func mix(h uint64) uint64 {
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// lastTurn returns the latest time up to until at which the domain's daily turn came, and whether
// that was its weekly turn.
func lastTurn(name registry.DomainName, until time.Time) (at time.Time, isWeekly bool) {
	const daySeconds, weekSeconds = int64(day / time.Second), int64(week / time.Second)
	sinceWeekly := ((until.Unix()-int64(hashOf(name)%uint64(weekSeconds)))%weekSeconds + weekSeconds) % weekSeconds
	return time.Unix(until.Unix()-sinceWeekly%daySeconds, 0), sinceWeekly < daySeconds
}

// ownerOf returns which of the nodes visits the domain. When a node comes or goes, only its own
// share changes hands (rendezvous hashing).
func ownerOf(name registry.DomainName, nodes []string) (owner string) {
	var highest uint64
	for _, node := range nodes {
		if weight := mix(hashOf(name) ^ hashOf(node)); owner == "" || weight > highest {
			owner = node
			highest = weight
		}
	}
	return owner
}
