package fsm

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func (k *checker) zoneKeysAdopt(c *fsmpb.ZoneKeysAdopt) {
	k.name("tld", c.GetTld())
	k.count("keys", len(c.GetKeys()), maxZoneKeys)
	k.count("missing", len(c.GetMissing()), maxZoneKeys)
	for _, key := range c.GetKeys() {
		k.zoneKeyID("id", key.GetId())
		k.publicHalf(key)
	}
	for _, id := range c.GetMissing() {
		k.zoneKeyID("missing", id)
	}
}

// zoneKeysAdopt brings the keys of a restored zone to where the private keys on the disk show that
// they had come. A private key is deleted when its rollover has ended, so a missing key with a
// successor on the disk was replaced. Where both are there, the parent may point to either, and both
// sign the DNSKEY set.
func (r *applier) zoneKeysAdopt(c *fsmpb.ZoneKeysAdopt) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	known := len(r.forgetRemoved(tld))
	a := &keyAdoption{now: r.now, keys: r.presentKeys(tld), missing: c.GetMissing(), isSigned: tld.Policy.Signing.Denial != registry.DenialNone}
	before := slices.Clone(a.keys)
	for _, found := range c.GetKeys() {
		if _, exists := r.tx.ZoneKey(tld.Name, found.GetId()); !exists && keyWithID(a.keys, found.GetId()) == nil {
			a.keys, a.found = append(a.keys, r.importedKey(tld, found, registry.KeyStandby)), append(a.found, found.GetId())
		}
	}
	if known+len(a.found) > maxZoneKeys {
		return nil, refuse(registry.CodeParameterRange, "tld", c.GetTld(), "a zone has at most %d keys; those removed are forgotten after a month", maxZoneKeys)
	}
	for _, role := range []registry.KeyRole{registry.KeyCSK, registry.KeyKSK, registry.KeyZSK} {
		if !a.isSigned || slices.Contains(tld.Policy.Signing.Layout.Roles(), role) {
			a.advance(role)
		}
	}
	for i := range a.keys {
		k := &a.keys[i]
		if i >= len(before) {
			r.dropForeignKeys(tld, k.SameAs)
			if err := r.requireFreeTag(tld, k); err != nil {
				return nil, err
			}
		} else if k.State == before[i].State {
			continue
		}
		r.tx.PutZoneKey(k)
		r.markDirty(tld.Name, tld.Name)
	}
	return ok(), nil
}

// keyAdoption is the work on the keys of one zone.
type keyAdoption struct {
	now time.Time
	// keys are those that the state had, followed by those that were found, the oldest first.
	keys           []registry.ZoneKey
	found, missing []string
	isSigned       bool
	// algorithm is that of an entry point that has taken over, 0 if none has.
	algorithm uint8
}

func (a *keyAdoption) isMissing(k *registry.ZoneKey) bool { return slices.Contains(a.missing, k.ID) }

// matching returns the keys of the role for which is reports true.
func (a *keyAdoption) matching(role registry.KeyRole, is func(*registry.ZoneKey) bool) (keys []*registry.ZoneKey) {
	for i := range a.keys {
		if k := &a.keys[i]; k.Role == role && k.State != registry.KeyRemoved && is(k) {
			keys = append(keys, k)
		}
	}
	return keys
}

func (a *keyAdoption) move(k *registry.ZoneKey, to registry.KeyState) {
	k.State, k.StateAt, k.ObservedAt = to, a.now, time.Time{}
}

// advance decides which key of the role signs, and which one follows it. Others stand by.
func (a *keyAdoption) advance(role registry.KeyRole) {
	found := a.matching(role, func(k *registry.ZoneKey) bool { return slices.Contains(a.found, k.ID) })
	coming := a.matching(role, func(k *registry.ZoneKey) bool { return k.Rolling && k.State < registry.KeyActive && !a.isMissing(k) })
	actives := a.matching(role, func(k *registry.ZoneKey) bool { return k.State == registry.KeyActive })
	if len(actives) == 0 || !a.isSigned { // signing began after the backup
		if len(found) > 0 && len(coming) == 0 {
			a.removeMissing(role)
			found[0].Rolling = true
		}
		return
	}
	active := actives[0]
	if a.isMissing(active) || a.algorithm != 0 && a.algorithm != active.Algorithm {
		spares := a.matching(role, func(k *registry.ZoneKey) bool {
			return k.State == registry.KeyStandby && !k.Rolling && !a.isMissing(k) && !k.CreatedAt.Before(active.CreatedAt)
		})
		heirs := slices.Concat(coming, found, spares)
		if len(heirs) == 0 {
			return
		}
		a.removeMissing(role)
		a.takeOver(heirs[0], active)
		active, coming, found = heirs[0], nil, slices.DeleteFunc(found, func(k *registry.ZoneKey) bool { return k == heirs[0] })
	}
	if len(found) > 0 && len(coming) == 0 {
		a.removeMissing(role)
		coming = found[:1]
		coming[0].Rolling, coming[0].Replaces = true, active.ID
	}
	if len(coming) > 0 && coming[0].State < registry.KeyPublished { // the parent may have followed it meanwhile
		a.move(coming[0], registry.KeyPublished)
	}
}

func (a *keyAdoption) removeMissing(role registry.KeyRole) {
	for _, k := range a.matching(role, a.isMissing) {
		a.move(k, registry.KeyRemoved)
	}
}

// takeOver makes a key active in the place of one whose rollover has ended.
func (a *keyAdoption) takeOver(k, old *registry.ZoneKey) {
	a.move(old, registry.KeyRemoved)
	a.move(k, registry.KeyActive)
	k.Rolling, k.Replaces = true, old.ID
	if k.Role.IsEntryPoint() {
		k.DSSeenAt, k.DSMissingAt, a.algorithm = a.now, time.Time{}, k.Algorithm
	}
}
