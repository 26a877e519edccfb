package node

import "github.com/prometheus/client_golang/prometheus"

type rehearsalDescs struct{ findings *prometheus.Desc }

func newRehearsalDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *rehearsalDescs {
	return &rehearsalDescs{
		findings: desc("rehearsal_findings",
			"Lines that this node's weekly rehearsal adds to the status: trouble in the next 30 days, or that the rehearsal failed."),
	}
}

func (d *rehearsalDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauges(out)(d.findings, float64(n.watch.CountRehearsed()))
}
