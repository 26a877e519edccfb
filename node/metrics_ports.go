package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"cadastre/internal/places"
	"cadastre/internal/webserver"
)

// portDescs describes what all public ports count alike.
type portDescs struct {
	refused, failedHandshakes *prometheus.Desc
}

func newPortDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *portDescs {
	return &portDescs{
		refused:          desc("connections_refused_total", "Connections that were refused, or closed to make room, because a limit was reached.", "service"),
		failedHandshakes: desc("handshakes_failed_total", "TLS handshakes that failed; the log has samples with their reasons.", "service"),
	}
}

func (d *portDescs) collect(counter func(*prometheus.Desc, uint64, ...string), n *node) {
	count := func(service string, stats places.Stats) {
		counter(d.refused, stats.Refused, service)
		counter(d.failedHandshakes, stats.FailedHandshakes, service)
	}
	if n.epp != nil {
		count("epp", n.epp.PortStats())
	}
	if n.tests != nil {
		count("test_registries", n.tests.PortStats())
	}
	if n.dns != nil {
		count("dns", n.dns.PortStats())
	}
	if n.whois != nil {
		count("whois", n.whois.PortStats())
	}
	if n.rdap != nil {
		count("rdap", n.rdap.PortStats())
	}
	for service, port := range map[string]*webserver.Port{"console": &n.consolePort, "portal": &n.portalPort, "api": &n.apiPort} {
		if port.Admission != nil {
			count(service, port.Admission.Stats())
		}
	}
	if len(n.routers) > 0 {
		count("router", n.unrouted.Stats())
	}
}
