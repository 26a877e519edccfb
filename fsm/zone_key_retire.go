package fsm

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// zoneKeyRetire gives up a key that stands by or is on its way to replace another.
func (r *applier) zoneKeyRetire(c *fsmpb.ZoneKeyRetire) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if r.dropForeignKeys(tld, func(k registry.ZoneKey) bool { return k.ID == c.GetId() }) {
		return ok(), nil
	}
	k, found := r.tx.ZoneKey(tld.Name, c.GetId())
	switch {
	case !found:
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	case r.has(registry.LevelEmergencyRollover):
		return r.giveUp(tld, k)
	case k.State == registry.KeyStandby, k.State == registry.KeyPublished && !policy.IsNewAlgorithm(r.tx.ZoneKeys(tld.Name), k.Algorithm):
	case k.State == registry.KeyActive:
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the zone rests on the key; roll it: cadastre key roll")
	default:
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the key is %s; its rollover goes on by itself", k.State)
	}
	k.State, k.StateAt, k.ObservedAt = registry.KeyRemoved, r.now, time.Time{}
	r.tx.PutZoneKey(k)
	r.markDirty(tld.Name, tld.Name)
	return ok(), nil
}

// giveUp ends the rollover to a key in whatever state it is. Keys of a new algorithm are of use together only, and go
// together.
func (r *applier) giveUp(tld *registry.TLD, k *registry.ZoneKey) (*fsmpb.Result, error) {
	keys := r.tx.ZoneKeys(tld.Name)
	switch {
	case k.State > registry.KeyActive:
		return ok(), nil // it is on its way out, or gone
	case k.State == registry.KeyActive:
		return nil, refuse(registry.CodeStatusProhibits, "id", k.ID,
			"the zone rests on the key; roll it: cadastre key roll %s, with --emergency if its private half is gone", tld.Name)
	case !k.DSSeenAt.IsZero() && r.tx.ZoneGuard(tld.Name).DSGoneAt.IsZero():
		old := keyWithID(keys, k.Replaces)
		if old == nil {
			break
		}
		return nil, refuse(registry.CodeStatusProhibits, "id", k.ID,
			"the parent points to the key: have it point to key %d again, then say so with cadastre key ds-seen %s %d", old.Tag, tld.Name, old.Tag)
	}
	r.abandon(tld, k)
	return ok(), nil
}

// abandon takes a successor out of the zone, with those that are of no use without it.
func (r *applier) abandon(tld *registry.TLD, k *registry.ZoneKey) {
	keys := r.tx.ZoneKeys(tld.Name)
	isNew := policy.IsNewAlgorithm(keys, k.Algorithm)
	for i := range keys {
		o := &keys[i]
		if o.ID != k.ID && (!isNew || !k.IsSuccessor() || !o.IsSuccessor() || o.Algorithm != k.Algorithm || !o.DSSeenAt.IsZero()) {
			continue
		}
		to := registry.KeyRemoved
		if isNew && o.Role.SignsZone() && o.State >= registry.KeyPublished {
			to = registry.KeyWithdrawn // caches have a DNSKEY set with its algorithm: it signs until they forget (RFC 4035 section 2.2)
		}
		o.State, o.StateAt, o.ObservedAt = to, r.now, time.Time{}
		r.tx.PutZoneKey(o)
	}
	r.markDirty(tld.Name, tld.Name)
}

// makeWay gives up the successors on their way when another replaces the same key in an emergency: they were of no use, and
// the zone may have no key that signs it.
func (r *applier) makeWay(tld *registry.TLD, k *registry.ZoneKey) {
	if !r.has(registry.LevelEmergencyRollover) || !k.Emergency || k.Replaces == "" {
		return
	}
	for _, other := range r.tx.ZoneKeys(tld.Name) {
		if other.ID != k.ID && other.Role == k.Role && other.IsSuccessor() {
			r.abandon(tld, &other)
		}
	}
}
