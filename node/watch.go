package node

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/health"
	"cadastre/internal/pause"
	"cadastre/store"
)

// watchMetrics feeds the node's metrics to n.watch, which derives findings from them, until ctx
// ends. It does so whether or not the node serves metrics.
func (n *node) watchMetrics(ctx context.Context) error {
	metrics := prometheus.NewRegistry()
	if err := metrics.Register(newNodeCollector(n)); err != nil {
		return err
	}
	for pause.For(ctx, health.WatchInterval) == nil {
		var registryNow time.Time
		err := n.store.View(func(tx *store.ReadTx) error {
			registryNow = tx.Now()
			return nil
		})
		if err == nil { // it fails while the state is replaced
			families, _ := metrics.Gather() // a series that is wrong is left out, and the others are there
			n.watch.Sample(time.Now(), registryNow, families)
		}
	}
	return nil
}
