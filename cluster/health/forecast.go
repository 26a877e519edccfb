package health

import (
	"slices"
	"time"

	dto "github.com/prometheus/client_model/go"

	"cadastre/cluster/clusterpb"
)

// Forecast gives the findings of "cadastre status" for a state that is run forward without a cluster.
// The zero value is ready.
type Forecast struct{ watch Watch }

// Findings returns the findings that follow from the zones and the metrics of a moment. now gives the moment
// by the machines' clock, and registryNow by the registry's clock. Moments are up to a day apart, so a rule
// that must hold for less than a day counts at once.
func (f *Forecast) Findings(now, registryNow time.Time, zones []*clusterpb.ZoneStatus, metrics []*dto.MetricFamily) []Finding {
	node := &clusterpb.Member{Id: "cluster", Reachable: true, Health: &clusterpb.NodeHealth{}}
	reading := Reading{Members: &clusterpb.MembersResponse{LeaderId: node.GetId(), Members: []*clusterpb.Member{node}}}
	withoutState := reading.Findings(registryNow) // such as that there are too few voters

	f.watch.Sample(now, registryNow, metrics)
	reading.Zones = zones
	node.Health.Findings = f.watch.Findings()
	for _, coming := range f.watch.Coming() {
		countsAtOnce := slices.ContainsFunc(metricRules, func(r metricRule) bool {
			return r.alert == coming.GetAlert() && r.hold < day
		})
		if countsAtOnce {
			node.Health.Findings = append(node.Health.Findings, coming)
		}
	}
	withState := reading.Findings(registryNow)
	return slices.DeleteFunc(withState, func(found Finding) bool { return slices.Contains(withoutState, found) })
}
