package zone

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// adoptAtLevel7 is zoneKeysAdopt below registry.LevelRestoredKeys. It infers from the private keys
// on the disk how far the rollovers of a restored zone had come, and moves the keys to those
// states.
//
// A private key is deleted when its rollover has ended, so a missing key whose successor is on the
// disk was replaced. If both keys are on the disk, the parent may point to either, and both sign
// the DNSKEY set. If the first keys of a zone are on the disk, the zone is signed, because the
// parent may point to them.
func adoptAtLevel7(ctx *core.Context, tld *registry.TLD, c *fsmpb.ZoneKeysAdopt) (*fsmpb.Result, error) {
	a := &keyAdoption{now: ctx.Now(), keys: presentKeys(ctx, tld), missing: c.GetMissing(), isSigned: tld.Policy.Signing.Denial != registry.DenialNone}
	before := slices.Clone(a.keys)
	for _, found := range c.GetKeys() {
		if _, exists := ctx.Tx().ZoneKey(tld.Name, found.GetId()); !exists && keyWithID(a.keys, found.GetId()) == nil {
			a.keys = append(a.keys, importedKey(ctx, tld, found, registry.KeyStandby))
			a.found = append(a.found, found.GetId())
		}
	}
	if first := a.firstKeys(); first != nil {
		tld = signWith(ctx, tld, first[0])
		a.begin(first)
	}
	for _, role := range []registry.KeyRole{registry.KeyCSK, registry.KeyKSK, registry.KeyZSK} {
		if !a.isSigned || slices.Contains(tld.Policy.Signing.Layout.Roles(), role) {
			a.advance(role)
		}
	}
	for i := range a.keys {
		k := &a.keys[i]
		if i >= len(before) {
			dropForeignKeys(ctx, tld, k.SameAs)
			if err := requireFreeTag(ctx, tld, k); err != nil {
				return nil, err
			}
		} else if k.State == before[i].State {
			continue
		}
		ctx.Tx().PutZoneKey(k)
		ctx.MarkDirty(tld.Name, tld.Name)
	}
	return core.OK(), nil
}

// keyAdoption is the work on the keys of one zone.
type keyAdoption struct {
	now time.Time
	// keys are the keys that the restored state had, followed by those found on the disk, oldest
	// first.
	keys           []registry.ZoneKey
	found, missing []string
	isSigned       bool
	// algorithm is the algorithm of a KSK or CSK that has taken over, or 0 if none has.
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
	k.State = to
	k.StateAt = a.now
	k.ObservedAt = time.Time{}
}

// firstKeys returns the keys with which signing began after the backup: the oldest entry point that
// was to sign and, for a KSK, the oldest ZSK of its algorithm. It returns nil if the zone has a key in
// use, or if those that are here cannot sign it.
func (a *keyAdoption) firstKeys() []*registry.ZoneKey {
	if slices.ContainsFunc(a.keys, func(k registry.ZoneKey) bool { return k.State != registry.KeyStandby }) {
		return nil
	}
	wasToSign := func(k *registry.ZoneKey) bool {
		return slices.Contains(a.found, k.ID) || (k.Rolling && !a.isMissing(k))
	}
	if combined := a.matching(registry.KeyCSK, wasToSign); len(combined) > 0 {
		return combined[:1]
	}
	for _, ksk := range a.matching(registry.KeyKSK, wasToSign) {
		if zsks := a.matching(registry.KeyZSK, func(k *registry.ZoneKey) bool { return wasToSign(k) && k.Algorithm == ksk.Algorithm }); len(zsks) > 0 {
			return []*registry.ZoneKey{ksk, zsks[0]}
		}
	}
	return nil
}

// begin makes the first keys active. It gives up other keys that were meant to be the first. Only
// keys that come after an active key in a.found may become its successor.
func (a *keyAdoption) begin(first []*registry.ZoneKey) {
	for _, k := range first {
		a.move(k, registry.KeyActive)
		k.Rolling = true
		a.isSigned = true
		passed := a.found[:slices.Index(a.found, k.ID)+1]
		a.found = slices.DeleteFunc(slices.Clone(a.found), func(id string) bool {
			return slices.Contains(passed, id) && keyWithID(a.keys, id).Role == k.Role
		})
	}
	for i := range a.keys {
		if k := &a.keys[i]; k.State == registry.KeyStandby && k.Rolling {
			a.move(k, registry.KeyRemoved)
		}
	}
}

// advance decides which key of the role signs, and which one follows it. Others stand by.
func (a *keyAdoption) advance(role registry.KeyRole) {
	found := a.matching(role, func(k *registry.ZoneKey) bool { return slices.Contains(a.found, k.ID) })
	coming := a.matching(role, func(k *registry.ZoneKey) bool { return k.Rolling && k.State < registry.KeyActive && !a.isMissing(k) })
	actives := a.matching(role, func(k *registry.ZoneKey) bool { return k.State == registry.KeyActive })
	if len(actives) == 0 || !a.isSigned { // signing began after the backup, and a key is lacking
		if len(found) > 0 && len(coming) == 0 {
			a.removeMissing(role)
			found[0].Rolling = true
		}
		return
	}
	active := actives[0]
	if a.isMissing(active) || (a.algorithm != 0 && a.algorithm != active.Algorithm) {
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
		coming[0].Rolling = true
		coming[0].Replaces = active.ID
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
	k.Rolling = true
	k.Replaces = old.ID
	if k.Role.IsEntryPoint() {
		k.DSSeenAt = a.now
		k.DSMissingAt = time.Time{}
		a.algorithm = k.Algorithm
	}
}
