package node

import "github.com/prometheus/client_golang/prometheus"

// apiDescs are the metrics of the HTTP API.
type apiDescs struct{ requests, seconds, underWay *prometheus.Desc }

func newAPIDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *apiDescs {
	return &apiDescs{
		requests: desc("api_requests_total", "Requests to the routes of the HTTP API. The result is ok or the code of the error.", "operation", "result"),
		seconds:  desc("api_request_seconds_total", "Time that those requests took together.", "operation", "result"),
		underWay: desc("api_requests_under_way", "Requests that the HTTP API is answering now."),
	}
}

func (d *apiDescs) collect(out chan<- prometheus.Metric, n *node) {
	if n.api == nil {
		return
	}
	answered, underWay := n.api.Usage()
	for use, tally := range answered {
		counters(out)(d.requests, tally.Requests, use.Operation, use.Result)
		out <- prometheus.MustNewConstMetric(d.seconds, prometheus.CounterValue, tally.Took.Seconds(), use.Operation, use.Result)
	}
	gauges(out)(d.underWay, float64(underWay))
}
