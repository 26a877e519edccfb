package node

import (
	"github.com/prometheus/client_golang/prometheus"
)

// proberDescs describes the metrics about tests of delegations.
type proberDescs struct{ has, queries, unanswered, visits, suspects, lag, commands *prometheus.Desc }

func newProberDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *proberDescs {
	return &proberDescs{
		has:        desc("prober_enabled", "1 if this node has a prober, else 0."),
		queries:    desc("prober_queries_total", "Queries that the prober sent to name servers and to its resolver."),
		unanswered: desc("prober_unanswered_total", "Queries of the prober that got no usable answer."),
		visits:     desc("prober_visits_total", "Pieces of background work that the prober did for domains."),
		suspects:   desc("prober_suspects", "Delegations that this node tests daily because they failed or could not be tested, and that are not recorded yet."),
		lag:        desc("prober_lag_seconds", "Time by which this node's background work is behind its schedule."),
		commands: desc("delegation_tests_total",
			"Registrars' commands whose delegation was to be tested first, by result: passed, warned, refused or untested.", "result"),
	}
}

func (d *proberDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauge := gauges(out)
	counter := func(desc *prometheus.Desc, value uint64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(value), labels...)
	}
	counter(d.commands, n.delegations.Passed.Load(), "passed")
	counter(d.commands, n.delegations.Warned.Load(), "warned")
	counter(d.commands, n.delegations.Refused.Load(), "refused")
	counter(d.commands, n.delegations.Untested.Load(), "untested")
	gauge(d.has, boolValue(n.prober != nil))
	if n.prober == nil {
		return
	}
	stats := n.prober.Stats()
	counter(d.queries, stats.Queries)
	counter(d.unanswered, stats.Unanswered)
	counter(d.visits, stats.Visits)
	gauge(d.suspects, float64(stats.Suspects))
	gauge(d.lag, stats.Lag.Seconds())
}
