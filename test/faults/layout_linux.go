package faults

import (
	"fmt"
	"time"
)

// Link is the line between two nodes, the same in both directions.
type Link struct {
	A, B      string
	RoundTrip time.Duration
	// BitsPerSecond limits each direction. 0 means no limit.
	BitsPerSecond int64
}

// Layout says which nodes a cluster has and how far apart they are. The nodes are named n1, n2
// and so on, the voters first.
type Layout struct {
	Voters, Replicas int
	// Links go through a router that delays packets. Without links there is no router.
	Links []Link
}

// NamedLayout returns the layout "local", "region" or "planet".
func NamedLayout(name string) (Layout, error) {
	const ms, thinLine = time.Millisecond, 2_000_000
	switch name {
	case "local":
		return Layout{Voters: 3, Replicas: 1}, nil
	case "region":
		return Layout{Voters: 3, Links: []Link{{"n1", "n2", 20 * ms, 0}, {"n1", "n3", 25 * ms, 0}, {"n2", "n3", 30 * ms, 0}}}, nil
	case "planet":
		return Layout{Voters: 3, Replicas: 1, Links: []Link{
			{"n1", "n2", 80 * ms, 0}, {"n1", "n3", 150 * ms, 0}, {"n2", "n3", 220 * ms, 0},
			{"n1", "n4", 300 * ms, thinLine}, {"n2", "n4", 300 * ms, thinLine}, {"n3", "n4", 300 * ms, thinLine},
		}}, nil
	}
	return Layout{}, fmt.Errorf("there is no layout %q: choose local, region or planet", name)
}

// RoundTrip returns the round trip between two nodes, which is 0 if they have no link.
func (l Layout) RoundTrip(a, b string) time.Duration {
	link, _ := l.link(a, b)
	return link.RoundTrip
}

func (l Layout) link(a, b string) (Link, bool) {
	for _, link := range l.Links {
		if (link.A == a && link.B == b) || (link.A == b && link.B == a) {
			return link, true
		}
	}
	return Link{}, false
}
