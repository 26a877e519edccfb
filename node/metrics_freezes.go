package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"cadastre/store"
)

type freezeDescs struct{ zone, everything *prometheus.Desc }

func newFreezeDescs(desc func(name, help string, labels ...string) *prometheus.Desc) freezeDescs {
	return freezeDescs{
		zone:       desc("tld_frozen", "1 for each TLD or second level that staff have frozen, by itself or with its parent.", "tld"),
		everything: desc("registry_frozen", "1 while staff have frozen all TLDs at once, else 0."),
	}
}

func (d freezeDescs) collect(out chan<- prometheus.Metric, n *node) {
	_ = n.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		everything := 0.0
		for _, name := range tx.Frozen() {
			if name == "" {
				everything = 1
			} else if _, exists := tx.TLD(name); exists { // below level 13, a freeze could outlast its TLD
				gauges(out)(d.zone, 1, string(name))
			}
		}
		gauges(out)(d.everything, everything)
		return nil
	})
}
