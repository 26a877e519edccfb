package clustercmd

import (
	"cmp"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
)

// locationDocument says where a node is. Round trips that are not known are left out.
type locationDocument struct {
	Site           string  `json:"site,omitempty"`
	LeaderPriority uint32  `json:"leader_priority,omitempty"`
	ToLeaderMs     float64 `json:"to_leader_ms,omitempty"`
	ToMajorityMs   float64 `json:"to_majority_ms,omitempty"`
	// RoundTripsMs are the node's own measurements, by node id.
	RoundTripsMs map[string]float64 `json:"round_trips_ms,omitempty"`

	distance health.Distance
}

func newLocationDocument(members *clusterpb.MembersResponse, m *clusterpb.Member) locationDocument {
	distance := health.DistanceOf(members, m)
	d := locationDocument{
		Site: m.GetLocation().GetSite(), LeaderPriority: m.GetLocation().GetLeaderPriority(), RoundTripsMs: map[string]float64{}, distance: distance,
		ToLeaderMs: float64(distance.ToLeader.Microseconds()) / 1e3, ToMajorityMs: float64(distance.ToMajority.Microseconds()) / 1e3,
	}
	for id, microseconds := range m.GetLocation().GetRoundTripMicroseconds() {
		d.RoundTripsMs[id] = float64(microseconds) / 1e3
	}
	return d
}

// cells returns the columns SITE, TO LEADER and TO MAJORITY.
func (d locationDocument) cells() []string {
	return []string{cmp.Or(d.Site, "-"), cmp.Or(health.FormatRoundTrip(d.distance.ToLeader), "-"), cmp.Or(health.FormatRoundTrip(d.distance.ToMajority), "-")}
}
