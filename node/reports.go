package node

import (
	"context"

	"cadastre/admin"
	"cadastre/escrow/icann"
	"cadastre/query/meter"
	"cadastre/query/report"
	"cadastre/registry"
)

func (n *node) openMeter() {
	n.meter = meter.Open(meter.Config{
		NodeID: n.cfg.NodeID, Dir: n.cfg.DataDir, Viewer: n.store, Logger: n.logger.With("part", "meter"),
		Drain: func(add func(string, registry.Activity, uint64)) {
			if n.dns != nil {
				n.dns.DrainActivity(add)
			}
		},
	})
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
