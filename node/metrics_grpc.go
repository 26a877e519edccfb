package node

import "github.com/prometheus/client_golang/prometheus"

// grpcDescs describes the numbers about calls of nodes and operators, and about the secrets
// with which nodes know each other.
type grpcDescs struct{ requests, authorities, gossipKeys *prometheus.Desc }

func newGRPCDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *grpcDescs {
	return &grpcDescs{
		requests:    desc("grpc_requests_total", "Admin and peer calls answered.", "service", "method", "code"),
		authorities: desc("trusted_authorities", "CAs that this node trusts; more than 1 while the CA is being replaced."),
		gossipKeys:  desc("gossip_keys", "Gossip keys that this node knows; more than 1 while the key is being replaced."),
	}
}

func (d *grpcDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauge := func(desc *prometheus.Desc, v int) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(v))
	}
	gauge(d.authorities, n.creds.TrustedAuthorities())
	if n.gossip != nil {
		gauge(d.gossipKeys, len(n.gossip.Keys()))
	}
	for _, c := range n.server.Calls() {
		for code, answers := range c.Codes {
			out <- prometheus.MustNewConstMetric(d.requests, prometheus.CounterValue, float64(answers), c.Service, c.Method, code.String())
		}
		out <- c.Seconds
	}
}
