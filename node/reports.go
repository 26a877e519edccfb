package node

import (
	"context"
	"time"

	"cadastre/admin"
	"cadastre/escrow/icann"
	"cadastre/query/meter"
	"cadastre/query/report"
	"cadastre/registry"
)

func (n *node) openMeter() {
	n.meter = meter.Open(meter.Config{
		NodeID: n.cfg.NodeID, Dir: n.cfg.DataDir, Viewer: n.store, Serves: n.serves, Logger: n.logger.With("part", "meter"),
		Drain: func(add func(string, registry.Activity, uint64)) {
			if n.dns != nil {
				n.dns.DrainActivity(add)
			}
		},
	})
}

// serves reports whether a client that reaches this node gets the service. EPP needs a leader.
func (n *node) serves(service registry.Service) bool {
	if n.fenced.Load() {
		return false
	}
	switch service {
	case registry.ServiceDNS:
		return n.dns != nil && len(n.dns.Unfit(time.Now())) == 0
	case registry.ServiceEPP:
		leaderID, _ := n.raft.Leader()
		return n.epp != nil && leaderID != "" && !n.raft.Disk().IsLow
	case registry.ServiceWHOIS:
		return n.whois != nil
	default:
		return n.rdap != nil
	}
}

func (n *node) timeUpdates(ctx context.Context) error {
	applied := n.raft.Subscribe()
	defer applied.Close()
	n.meter.TimeUpdates(ctx, applied.Dirty, applied.Published)
	return nil
}

func (n *node) reportConfig() admin.ReportConfig {
	var cfg admin.ReportConfig
	if client := n.cfg.Escrow.icann(); client != nil {
		cfg.Deliver = func(ctx context.Context, r *report.Request, content []byte) error {
			kind := icann.Transactions
			if r.Kind == report.Activity {
				kind = icann.Activity
			}
			return client.Put(ctx, kind, r.TLD, r.Month.String(), content)
		}
	}
	return cfg
}
