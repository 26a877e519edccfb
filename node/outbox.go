package node

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/outbox"
	"cadastre/store"
)

func (n *node) outboxSender() *outbox.Sender {
	return &outbox.Sender{NodeID: n.cfg.NodeID, Store: n.store, Cluster: n.forwarder, Log: n.logger.With("part", "outbox")}
}

// startOutboxJob has this node compete for a job of the outbox.
func (n *node) startOutboxJob(s *stage, job outbox.Job) {
	if job.Wanted == nil {
		n.alwaysSends.Store(true)
	}
	s.start(func(ctx context.Context) error {
		n.keepAt(ctx, job.Name, func(ctx context.Context) { n.outboxSender().Run(ctx, job) })
		return nil
	})
}

// outboxDescs describes the metrics about webhooks and the outbox. They come from the state, so
// every node reports them even if the sending node is dead.
type outboxDescs struct{ held, webhooks, unsent *prometheus.Desc }

func newOutboxDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *outboxDescs {
	return &outboxDescs{
		held: desc("outbox_held", "1 while a restore has stopped webhooks and mail, or an operator has and some are set up; else 0."),
		webhooks: desc("webhooks",
			"Webhooks of the staff or of registrars that are active, failing, off, or abandoned: switched off after failures.", "owner", "state"),
		unsent: desc("webhooks_without_sender", "1 while there are webhooks to serve and no node sends them, else 0."),
	}
}

func (d *outboxDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauge := gauges(out)
	_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		counts := map[[2]string]int{}
		all := tx.Webhooks()
		for _, w := range all {
			labels := [2]string{"registrar", w.State()}
			if w.Registrar == "" {
				labels[0] = "staff"
			}
			if w.IsOff && w.Problem != 0 {
				labels[1] = "abandoned"
			}
			counts[labels]++
		}
		for _, owner := range []string{"staff", "registrar"} {
			for _, state := range []string{"active", "failing", "off", "abandoned"} {
				gauge(d.webhooks, float64(counts[[2]string{owner, state}]), owner, state)
			}
		}
		isHeld := tx.Outbox().IsHeld()
		gauge(d.held, boolValue(isHeld && (tx.Outbox().IsHeldByRestore() || len(all) > 0 || n.alwaysSends.Load())))
		gauge(d.unsent, boolValue(!isHeld && lacksWebhookSender(tx)))
		return nil
	})
}
