package zone

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// A restored state does not say which key the parent points to by now, or which keys resolvers
// know. So every key is published, and stays in the zone until an operator has confirmed which key
// the parent points to.

func checkZoneKeysAdopt(k *core.Checker, c *fsmpb.ZoneKeysAdopt) {
	k.Name("tld", c.GetTld())
	k.Count("keys", len(c.GetKeys()), maxZoneKeys)
	k.Count("missing", len(c.GetMissing()), maxZoneKeys)
	for _, key := range c.GetKeys() {
		checkZoneKeyID(k, "id", key.GetId())
		checkPublicHalf(k, key)
	}
	for _, id := range c.GetMissing() {
		checkZoneKeyID(k, "missing", id)
	}
}

// zoneKeysAdopt gives a restored zone the keys that are on the disk.
func zoneKeysAdopt(ctx *core.Context, c *fsmpb.ZoneKeysAdopt) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if len(forgetRemoved(ctx, tld))+len(c.GetKeys()) > maxZoneKeys {
		return nil, core.Refuse(registry.CodeParameterRange, "tld", c.GetTld(), "a zone has at most %d keys; those removed are forgotten after a month", maxZoneKeys)
	}
	if !ctx.Has(registry.LevelRestoredKeys) {
		return adoptAtLevel7(ctx, tld, c)
	}
	keys := presentKeys(ctx, tld)
	for _, found := range c.GetKeys() {
		k := importedKey(ctx, tld, found, registry.KeyStandby)
		dropForeignKeys(ctx, tld, k.SameAs)
		if err := requireFreeTag(ctx, tld, &k); err != nil {
			return nil, err
		}
		ctx.Tx().PutZoneKey(&k)
		keys = append(keys, k)
	}
	isHere := func(k *registry.ZoneKey) bool { return !slices.Contains(c.GetMissing(), k.ID) }
	entry := signerAmong(keys, func(k *registry.ZoneKey) bool { return isHere(k) && k.Role.IsEntryPoint() })
	if entry == nil {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "keys", c.GetTld(), "none of them is a KSK or a CSK that can be in use")
	}
	signer := entry
	if entry.Role == registry.KeyKSK {
		isZSK := func(k *registry.ZoneKey) bool { return k.Role == registry.KeyZSK && k.Algorithm == entry.Algorithm }
		if signer = signerAmong(keys, func(k *registry.ZoneKey) bool { return isHere(k) && isZSK(k) }); signer == nil {
			signer = signerAmong(keys, func(k *registry.ZoneKey) bool { return k.State == registry.KeyActive && isZSK(k) }) // a lost key
		}
	}
	isSignerKnown := signer != nil && signer.State == registry.KeyActive
	hasMovedOn := len(c.GetKeys()) > 0 || entry.State != registry.KeyActive || !isSignerKnown
	if tld.Policy.Signing.Denial == registry.DenialNone || !slices.Contains(tld.Policy.Signing.Layout.Roles(), entry.Role) {
		signWith(ctx, tld, entry)
	}
	before := slices.Clone(keys)
	for i := range keys {
		switch k := &keys[i]; {
		case k == entry || k == signer:
			activate(ctx, k, before)
		case isHere(k) || hasMovedOn: // Otherwise the key is treated like any other lost key.
			// The file of a missing key may still be supplied.
			k.SignsAll = k.SignsAll || k.Algorithm != entry.Algorithm || (k.Role.SignsZone() && !isSignerKnown) || !isHere(k)
			keepRestored(ctx, k)
			if !isHere(k) && k.Algorithm != entry.Algorithm { // nothing signs with its algorithm, so no DS record may have it (RFC 4035 section 2.2)
				k.DSMissingAt = ctx.Now()
				ctx.Tx().PutZoneKey(k)
			}
		}
	}
	return core.OK(), nil
}

// signerAmong returns the active key among those that fit, or else the newest that is not on its way out.
func signerAmong(keys []registry.ZoneKey, fits func(*registry.ZoneKey) bool) (newest *registry.ZoneKey) {
	for i := range keys {
		switch k := &keys[i]; {
		case !fits(k):
		case k.State == registry.KeyActive:
			return k
		case k.State < registry.KeyActive || k.State == registry.KeyRestored:
			newest = k
		}
	}
	return newest
}

func activate(ctx *core.Context, k *registry.ZoneKey, before []registry.ZoneKey) {
	if k.State == registry.KeyActive {
		return
	}
	k.Rolling = true
	k.Replaces = ""
	k.SignsAll = false
	if old := activeKey(before, k.Role); old != nil {
		k.Replaces = old.ID
	}
	moveKey(ctx, k, registry.KeyActive)
}

func activeKey(keys []registry.ZoneKey, role registry.KeyRole) *registry.ZoneKey {
	return signerAmong(keys, func(k *registry.ZoneKey) bool { return k.State == registry.KeyActive && k.Role == role })
}

func keepRestored(ctx *core.Context, k *registry.ZoneKey) {
	k.Rolling = false
	k.Replaces = ""
	k.Emergency = false
	k.DSSeenAt = time.Time{}
	k.DSMissingAt = time.Time{}
	k.DSLeftAt = time.Time{}
	moveKey(ctx, k, registry.KeyRestored)
}

func moveKey(ctx *core.Context, k *registry.ZoneKey, to registry.KeyState) {
	k.State, k.StateAt, k.ObservedAt = to, ctx.Now(), time.Time{}
	ctx.Tx().PutZoneKey(k)
	ctx.MarkDirty(k.TLD, k.TLD)
}

// signWith changes the TLD's policy so that the key entry can sign the zone, and returns the
// changed TLD. The lost policy's method of denial (NSEC or NSEC3) is not known. Resolvers accept
// either, so an unsigned zone gets the default of a new TLD.
func signWith(ctx *core.Context, old *registry.TLD, entry *registry.ZoneKey) *registry.TLD {
	tld := *old
	signing := &tld.Policy.Signing
	if signing.Denial == registry.DenialNone {
		signing.Denial = registry.DenialNSEC3
		signing.OptOut = true
	}
	signing.Layout = registry.LayoutSplit
	if entry.Role == registry.KeyCSK {
		signing.Layout = registry.LayoutCSK
		signing.ZSKLifetimeDays = 0
	}
	if policy.ZoneAlgorithm(old) != entry.Algorithm {
		signing.Algorithm = entry.Algorithm
	}
	forgetDSGone(ctx, old)
	if *signing != old.Policy.Signing {
		tld.Revision, tld.UpdatedAt = old.Revision+1, ctx.Now()
		ctx.Tx().PutTLD(&tld)
	}
	return &tld
}

// rollToRestored begins an ordinary rollover to the restored key that the parent points to. If that
// key has a new algorithm, it also begins one to a ZSK of that algorithm. Any rollover that is
// under way is cancelled.
func rollToRestored(ctx *core.Context, tld *registry.TLD, entry *registry.ZoneKey) error {
	keys := presentKeys(ctx, tld)
	successors := []*registry.ZoneKey{entry}
	if entry.Role == registry.KeyKSK && policy.IsNewAlgorithm(keys, entry.Algorithm) {
		isZSK := func(k *registry.ZoneKey) bool { return k.Role == registry.KeyZSK && k.Algorithm == entry.Algorithm }
		if zsk := signerAmong(keys, isZSK); zsk != nil {
			successors = append(successors, zsk)
		}
	}
	for i := range keys {
		if k := &keys[i]; k.IsSuccessor() {
			keepRestored(ctx, k)
		}
	}
	for _, k := range successors {
		old := activeKey(keys, k.Role)
		if old == nil {
			return core.Refuse(registry.CodeStatusProhibits, "id", k.ID,
				"the zone has no active %s that key %d could replace: restore again without the keys of the other layout", k.Role, k.Tag)
		}
		k.Rolling = true
		k.Replaces = old.ID
		k.DSLeftAt = time.Time{}
		moveKey(ctx, k, registry.KeyPublished)
	}
	return nil
}

// letRestoredGo notes that the parent does not point to the restored keys for which goes reports true.
// They leave when caches have forgotten them.
func letRestoredGo(ctx *core.Context, tld *registry.TLD, goes func(*registry.ZoneKey) bool) {
	for _, k := range ctx.Tx().ZoneKeys(tld.Name) {
		if k.AwaitsConfirmation() && goes(&k) {
			k.DSLeftAt = ctx.Now()
			moveKey(ctx, &k, registry.KeyRestored)
		}
	}
}

func anyKey(*registry.ZoneKey) bool { return true }
