package health

import (
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// KeysForParent returns the keys that the parent zone is to point to now. This is a new key once it is
// ready or confirmed, and otherwise the active keys. After a restore it may be any published key, until an
// operator has said which. A key without a DS record, or that no node holds, is left out.
func KeysForParent(keys []*clusterpb.ZoneKey) []*clusterpb.ZoneKey {
	successors := usableKeys(keys, func(k *clusterpb.ZoneKey) bool {
		state := registry.KeyState(k.GetState())
		isConfirmed := state == registry.KeyPublished && k.GetDsSeenAtMs() != 0
		return state == registry.KeyReady || isConfirmed
	})
	if len(successors) > 0 {
		next := successors[0]
		// An urgent successor has not waited for caches, so resolvers may know only the old key.
		staying := usableKeys(keys, func(k *clusterpb.ZoneKey) bool {
			return next.GetEmergency() && next.GetReplaces() == k.GetId() && next.GetAlgorithm() == k.GetAlgorithm()
		})
		return append(successors, staying...)
	}
	return usableKeys(keys, func(k *clusterpb.ZoneKey) bool {
		return registry.KeyState(k.GetState()) == registry.KeyActive || k.GetAwaitsConfirmation()
	})
}

// usableKeys returns the keys that fit a condition and that the parent can point to. The parent needs a
// key's DS record, and a lost key is of no use to it.
func usableKeys(keys []*clusterpb.ZoneKey, fits func(*clusterpb.ZoneKey) bool) []*clusterpb.ZoneKey {
	return slices.DeleteFunc(slices.Clone(keys), func(k *clusterpb.ZoneKey) bool {
		isLost := len(k.GetHeldBy()) == 0
		return !fits(k) || k.GetDs() == "" || isLost
	})
}
