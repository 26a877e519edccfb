package node

import "github.com/prometheus/client_golang/prometheus"

// tokenDescs describes the metrics about the HSM (the PKCS #11 token) that keeps the zone keys.
type tokenDescs struct{ reached, barred *prometheus.Desc }

func newTokenDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *tokenDescs {
	return &tokenDescs{
		reached: desc("pkcs11_up", "1 while this node is logged in to its HSM, else 0."),
		barred:  desc("pkcs11_login_stopped", "1 while this node tries no more logins because the HSM refused the PIN or would lock, else 0."),
	}
}

func (d *tokenDescs) collect(out chan<- prometheus.Metric, n *node) {
	if n.token == nil {
		return
	}
	gauge := gauges(out)
	state := n.token.State()
	gauge(d.reached, boolValue(state.IsReached))
	gauge(d.barred, boolValue(state.IsBarred))
}
