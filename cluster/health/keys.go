package health

import (
	"slices"
	"strconv"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// KeysForParent returns the keys that the parent is to point to now: a new one once it is ready or
// confirmed, else the active ones. After a restore it may be any that is published, until an operator has
// said which. Of an active key that waits for something the parent is not to have the record yet.
func KeysForParent(keys []*clusterpb.ZoneKey) []*clusterpb.ZoneKey {
	among := func(fits func(*clusterpb.ZoneKey, registry.KeyState) bool) []*clusterpb.ZoneKey {
		return slices.DeleteFunc(slices.Clone(keys), func(k *clusterpb.ZoneKey) bool {
			return !fits(k, registry.KeyState(k.GetState())) || k.GetDs() == "" || len(k.GetHeldBy()) == 0 // one that is lost is no use to the parent
		})
	}
	successors := among(func(k *clusterpb.ZoneKey, state registry.KeyState) bool {
		return state == registry.KeyReady || state == registry.KeyPublished && k.GetDsSeenAtMs() != 0
	})
	if len(successors) > 0 {
		next := successors[0]
		// An urgent successor has not waited for caches, so resolvers may know only the old key.
		staying := among(func(k *clusterpb.ZoneKey, _ registry.KeyState) bool {
			return next.GetEmergency() && next.GetReplaces() == k.GetId() && next.GetAlgorithm() == k.GetAlgorithm()
		})
		return append(successors, staying...)
	}
	return among(func(k *clusterpb.ZoneKey, state registry.KeyState) bool {
		return state == registry.KeyActive || k.GetAwaitsConfirmation()
	})
}

// keyProblems returns the problems with a zone's keys. A node before 0.6.0 sends only their texts.
func keyProblems(z *clusterpb.ZoneStatus) []*clusterpb.KeyProblem {
	problems := z.GetKeyProblems()
	if len(problems) == 0 {
		for i, text := range z.GetKeyTroubles() {
			problems = append(problems, &clusterpb.KeyProblem{Id: strconv.Itoa(i + 1), Text: text})
		}
	}
	return problems
}
