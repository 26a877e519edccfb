package health

import (
	"fmt"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

// Locations holds what each node says about where it is, by node id.
type Locations map[string]*clusterpb.Location

// RoundTrip returns the round trip between two nodes, or 0 if neither has measured it. The shorter
// of their two measurements counts, so that a busy node does not look distant.
func (l Locations) RoundTrip(a, b string) time.Duration {
	there := l[a].GetRoundTripMicroseconds()[b]
	back := l[b].GetRoundTripMicroseconds()[a]
	if there == 0 || (back != 0 && back < there) {
		there = back
	}
	return time.Duration(there) * time.Microsecond
}

// ToMajority returns how long the voter id would wait for a majority if it led a cluster of so many voters,
// and only the answering nodes replied. It returns 0 if the time is not known, or if the voter is a majority
// by itself.
func (l Locations) ToMajority(id string, answering []string, voters int) time.Duration {
	var trips []time.Duration
	for _, other := range answering {
		if trip := l.RoundTrip(id, other); other != id && trip > 0 {
			trips = append(trips, trip)
		}
	}
	slices.Sort(trips)
	if others := voters / 2; others > 0 && others <= len(trips) {
		return trips[others-1]
	}
	return 0
}

// Distance is how far a member is from the others. What is not known, or does not apply, is 0.
type Distance struct {
	ToLeader time.Duration
	// ToMajority is what a commit would take if the member led.
	ToMajority time.Duration
}

// DistanceOf returns how far one of the members is from the others.
func DistanceOf(members *clusterpb.MembersResponse, m *clusterpb.Member) (d Distance) {
	locations := Locations{}
	var answering []string
	voters := 0
	for _, other := range members.GetMembers() {
		locations[other.GetId()] = other.GetLocation()
		if other.GetVotes() {
			voters++
		}
		if other.GetVotes() && other.GetReachable() && !other.GetRaftSilent() {
			answering = append(answering, other.GetId())
		}
	}
	if !m.GetReachable() {
		return d
	}
	d.ToLeader = locations.RoundTrip(members.GetLeaderId(), m.GetId())
	if m.GetVotes() {
		d.ToMajority = locations.ToMajority(m.GetId(), answering, voters)
	}
	return d
}

// FormatRoundTrip returns a round trip in milliseconds, or "" for 0.
func FormatRoundTrip(d time.Duration) string {
	switch {
	case d == 0:
		return ""
	case d < 10*time.Millisecond:
		return fmt.Sprintf("%.1f ms", max(d.Seconds()*1e3, 0.1))
	default:
		return fmt.Sprintf("%.0f ms", d.Seconds()*1e3)
	}
}
