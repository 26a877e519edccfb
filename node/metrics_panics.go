package node

import "github.com/prometheus/client_golang/prometheus"

// collectPanics reports the number of recovered panics for each service.
func collectPanics(counter func(*prometheus.Desc, uint64, ...string), desc *prometheus.Desc, n *node) {
	counter(desc, n.panics.Count(), "leader")
	counter(desc, n.server.Panics(), "grpc")
	if n.epp != nil {
		counter(desc, n.epp.Stats().Panics, "epp")
	}
	if n.whois != nil {
		counter(desc, n.whois.Stats().Panics, "whois")
	}
	if n.rdap != nil {
		counter(desc, n.rdap.Stats().Panics, "rdap")
	}
	if n.dns != nil {
		counter(desc, n.dns.Stats().Panics, "dns")
	}
}
