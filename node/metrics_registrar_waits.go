package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/registry"
	"cadastre/store"
)

// longRegistrarWait is how long a name may wait for its registrar before staff are told. Most suspensions
// are over by then.
const longRegistrarWait = 30 * 24 * time.Hour

func newRegistrarWaitsDesc(desc func(name, help string, labels ...string) *prometheus.Desc) *prometheus.Desc {
	return desc("names_awaiting_registrar", "Names that have been kept for 30 days or more, because their registrar cannot renew or restore them.", "registrar")
}

func collectRegistrarWaits(out chan<- prometheus.Metric, desc *prometheus.Desc, n *node) {
	counts := map[registry.RegistrarID]int{}
	_ = n.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		latest := tx.Now().Add(-longRegistrarWait)
		tx.EachRegistrarWait(func(w store.RegistrarWait) bool {
			if w.Since.After(latest) {
				return true
			}
			// The note stays for a while after the registrar has come back.
			if registrar, found := tx.Registrar(w.Registrar); found && !registrar.MayRenewIn(w.Name.Parent()) {
				counts[w.Registrar]++
			}
			return true
		})
		return nil
	})
	for id, count := range counts {
		gauges(out)(desc, float64(count), string(id))
	}
}
