package years_test

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// lose destroys the private part of a key on all voters. An operator sees to it within days.
func (z *zone) lose() {
	keys := slices.DeleteFunc(z.keys(), func(k registry.ZoneKey) bool { return k.State > registry.KeyActive || z.w.vault.isLost(k.ID) })
	if len(keys) == 0 {
		return
	}
	k := pick(z.w, keys)
	_ = z.w.vault.Delete(&k)
	z.caches.lose(&k)
	z.w.note("%s: the private half of %s key %s is gone", z.name, k.State, signerName(k.Algorithm, k.Tag))
	z.w.in(time.Duration(z.w.random.IntN(72))*hour, func() { z.replaceLost(k.ID) })
}

// replaceLost does what alarms tell the operator to do about a lost key.
func (z *zone) replaceLost(id string) {
	keys := z.keys()
	at := slices.IndexFunc(keys, func(k registry.ZoneKey) bool { return k.ID == id })
	if at < 0 || keys[at].State > registry.KeyActive {
		return
	}
	switch entry := cmp.Or(policy.EntryPointOf(keys, &keys[at]), &keys[at]); {
	case keys[at].State == registry.KeyActive:
		z.roll(0, 0, true)
	case z.parent.pointsTo(entry):
		z.goBack(entry)
		z.w.in(hour, func() { z.replaceLost(id) })
	default:
		z.retire(&keys[at])
		if !entry.DSLeftAt.IsZero() { // it is refused until the DS record has left caches
			z.w.in(6*hour, func() { z.replaceLost(id) })
		}
	}
}

// goBack has the parent point to the key again that another was to replace, which the operator
// says.
func (z *zone) goBack(from *registry.ZoneKey) {
	for _, k := range z.keys() {
		if k.ID == from.Replaces {
			z.parent.put(dsOf(z, &k))
			z.parent.say(&k)
		}
	}
}

// giveUp ends a rollover, as an operator does whose parent refuses the new DS record, or who has
// changed his mind.
func (z *zone) giveUp() {
	for _, k := range z.keys() {
		if k.State < registry.KeyActive && !z.parent.pointsTo(&k) {
			z.retire(&k)
			return
		}
	}
}

func (z *zone) retire(k *registry.ZoneKey) {
	err := z.w.do(&fsmpb.Command{Body: &fsmpb.Command_ZoneKeyRetire{ZoneKeyRetire: &fsmpb.ZoneKeyRetire{Tld: string(z.name), Id: k.ID}}})
	z.w.note("%s: key retire %d, which is %s: %v", z.name, k.Tag, k.State, err)
}

// isStopped reports whether a key is gone without which the zone cannot be signed, as the manual
// says.
func (z *zone) isStopped() bool {
	return slices.ContainsFunc(z.keys(), func(k registry.ZoneKey) bool { return k.State == registry.KeyActive && z.w.vault.isLost(k.ID) })
}
