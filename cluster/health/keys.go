package health

import (
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// KeysForParent returns the keys that the parent is to point to now: a new one once it is ready,
// else the active ones. Of an active key that waits for something the parent is not to have the
// record yet.
func KeysForParent(keys []*clusterpb.ZoneKey) (wanted []*clusterpb.ZoneKey) {
	for _, state := range []registry.KeyState{registry.KeyReady, registry.KeyActive} {
		for _, k := range keys {
			if registry.KeyState(k.GetState()) == state && k.GetDs() != "" && len(k.GetHeldBy()) > 0 { // one that is lost is no use to the parent
				wanted = append(wanted, k)
			}
		}
		if len(wanted) > 0 {
			break
		}
	}
	return wanted
}
