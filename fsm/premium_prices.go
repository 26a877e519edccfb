package fsm

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// tickNameLimit bounds the names that one tick looks at after the level was raised.
const tickNameLimit = 1000

// noteAgreed keeps with a new premium name what it costs from now on, whatever is on the list later.
func (r *applier) noteAgreed(d *registry.Domain, prices *policy.Prices) {
	if d.PriceClass != "" && r.has(registry.LevelAgreedPrices) {
		d.Agreed = prices.Agreed(r.now)
	}
}
