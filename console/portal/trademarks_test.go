package portal

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func TestClaimedLabelsAreNotOffered(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.LaunchPhases = []registry.LaunchPhase{{Phase: registry.Phase{Type: registry.PhaseClaims}}, {Phase: registry.Phase{Type: registry.PhaseOpen}}}
	})
	const load = `staff tmch_load {"list": "dnl", "created_at_ms": 1000, "entries": 2, "load": %d, "step": %s}`
	var begun uint64
	var now time.Time
	w.Must(fmt.Sprintf(load, 0, `"BEGIN"`))
	w.View(func(tx *store.ReadTx) { begun, now = tx.TrademarkList(registry.ClaimsList).Load, tx.Now() })
	entries := fmt.Sprintf(`"CHANGE", "put": [{"key": "claimed", "lookup_key": "k", "listed_at_ms": 1000}, {"key": "recent", "lookup_key": "k", "listed_at_ms": %d}]`, now.UnixMilli())
	w.Must(fmt.Sprintf(load, begun, entries), fmt.Sprintf(load, begun, `"END"`))
	for label, want := range map[string]string{"claimed": "Not available", "recent": "Not available", "unlisted": "Available"} {
		w.client().get("/?q="+label).is(http.StatusOK, label+".example "+want)
	}
}
