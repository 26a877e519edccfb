package zone

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// parentWordLifetime is how long the parent's answer that it has no DS record stays valid. It is
// long enough for a few queries to fail in between.
const parentWordLifetime = time.Hour

// zoneDSGone records that the parent no longer has a DS record for any key of the zone. This is the
// first step towards an unsigned zone.
func zoneDSGone(ctx *core.Context, c *fsmpb.ZoneDSGone) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	if guard.DSGoneAt.IsZero() {
		for _, k := range ctx.Tx().ZoneKeys(tld.Name) {
			if ctx.Has(registry.LevelDSLeft) && parentPointsTo(ctx, &k) {
				startDSWait(ctx, &k)
				ctx.Tx().PutZoneKey(&k)
			}
		}
		guard.DSGoneAt = ctx.Now()
		ctx.Tx().PutZoneGuard(tld.Name, &guard)
		ctx.MarkDirty(tld.Name, tld.Name) // the CDS and CDNSKEY records go
	}
	if !ctx.Has(registry.LevelSigningEnd) {
		return core.OK(), nil
	}
	letRestoredGo(ctx, tld, anyKey)
	keys := ctx.Tx().ZoneKeys(tld.Name)
	for i := range keys {
		noteDSRemoved(ctx, &keys[i])
		if k := &keys[i]; !k.DSSeenAt.IsZero() || !k.DSMissingAt.IsZero() {
			k.DSSeenAt = time.Time{}
			k.DSMissingAt = time.Time{}
			ctx.Tx().PutZoneKey(k)
		}
	}
	return core.OK(), nil
}

// noteDSLeft restarts the wait for caches (DSGoneAt) of each TLD whose DS records are removed by
// this publication of its parent zone.
func noteDSLeft(ctx *core.Context, parent *registry.TLD, owners []store.OwnerRecords) {
	for _, tld := range ctx.Tx().TLDs() {
		if tld.Name.Parent() != parent.Name {
			continue
		}
		guard := ctx.Tx().ZoneGuard(tld.Name)
		at := slices.IndexFunc(owners, func(o store.OwnerRecords) bool { return o.Owner == tld.Name })
		if at < 0 || guard.DSGoneAt.IsZero() || !hasPublishedDS(ctx, parent, tld) || store.IsSecure(owners[at].RRs) {
			continue
		}
		guard.DSGoneAt = ctx.Now()
		ctx.Tx().PutZoneGuard(tld.Name, &guard)
	}
}

func hasPublishedDS(ctx *core.Context, parent, tld *registry.TLD) bool {
	rrs, _ := ctx.Tx().Published(parent.Name, tld.Name)
	return store.IsSecure(rrs)
}

// checkSigningChange refuses a change of the signing policy that would break validation. Resolvers
// that have the parent's DS record expect signatures, so signing may end only after that record has
// left the caches.
func checkSigningChange(ctx *core.Context, old, next *registry.TLD) error {
	if err := keepImportedLayout(ctx, old, next); err != nil {
		return err
	}
	inUse := false
	for _, k := range ctx.Tx().ZoneKeys(old.Name) {
		inUse = inUse || (k.State != registry.KeyStandby && k.State != registry.KeyRemoved)
	}
	was := &old.Policy.Signing
	is := &next.Policy.Signing
	if !inUse && ctx.Has(registry.LevelSigningEnd) && was.Denial == registry.DenialNone {
		inUse = ctx.Tx().ZoneState(old.Name).SignedAs != "" // the keys went when signing was to end
	}
	if !inUse {
		return nil
	}
	if was.Denial == registry.DenialNone {
		if is.Denial != registry.DenialNone && ctx.Tx().ZoneState(old.Name).SignedAs != "" {
			return core.Refuse(registry.CodeStatusProhibits, "signing.denial", is.Denial.String(),
				"the last signatures are still leaving the zone: try again in a minute")
		}
		return nil
	}
	if was.Layout != is.Layout {
		return core.Refuse(registry.CodeParameterPolicy, "signing.layout", is.Layout.String(),
			"the zone has keys of the layout %s, and the layout of a signed zone does not change: keep it, or end signing first", was.Layout)
	}
	if is.Denial != registry.DenialNone {
		return nil
	}
	guard := ctx.Tx().ZoneGuard(old.Name)
	gone := guard.DSGoneAt
	if gone.IsZero() {
		return core.Refuse(registry.CodeStatusProhibits, "signing.denial", is.Denial.String(),
			"resolvers expect signatures while the parent has a DS record of the zone: have it removed there, then say so with cadastre key ds-gone %s", old.Name)
	}
	parent, isDelegated := ctx.Tx().TLDOf(old.Name)
	if isDelegated && hasPublishedDS(ctx, parent, old) {
		return core.Refuse(registry.CodeStatusProhibits, "signing.denial", is.Denial.String(),
			"the DS record has not left the zone %s yet: see cadastre zone status", parent.Name)
	}
	if until := policy.CachedUntil(old, gone, policy.LongestDSTTL(old, guard.SeenDSTTLSeconds), guard.DSUntil); ctx.Now().Before(until) {
		return core.Refuse(registry.CodeStatusProhibits, "signing.denial", is.Denial.String(),
			"the DS record at the parent has not left caches until %s", until.Format(time.RFC3339))
	}
	if server := was.ParentServer; server != "" && !isDelegated && ctx.Has(registry.LevelSigningEnd) && ctx.Now().Sub(guard.DSAbsentAt) > parentWordLifetime {
		return core.Refuse(registry.CodeStatusProhibits, "signing.denial", is.Denial.String(),
			"%s, which is asked every ten minutes, has not said within the last hour that the parent has no DS record of the zone: wait for it, or first take parent_server out of the policy", server)
	}
	return nil
}

// changeSigning adjusts the keys of a zone after its signing policy has changed.
func changeSigning(ctx *core.Context, old, tld *registry.TLD) {
	if old == nil || tld == nil {
		return
	}
	was := &old.Policy.Signing
	is := &tld.Policy.Signing
	begins := was.Denial == registry.DenialNone && is.Denial != registry.DenialNone
	if ctx.Has(registry.LevelSigningEnd) && (begins || is.Denial == registry.DenialNone || was.Layout != is.Layout) {
		dropKeys(ctx, tld)
	}
	if ctx.Has(registry.LevelSigningEnd) && was.Denial != registry.DenialNone && is.Denial == registry.DenialNone {
		dropForeignKeys(ctx, tld, func(registry.ZoneKey) bool { return true })
	}
	if begins {
		resumeSigning(ctx, tld)
	}
}

// dropKeys removes the keys of a zone that is unsigned, or that is to be signed by keys of other
// roles. It keeps only unused standby keys with which signing could begin. The parent points to
// none of the removed keys, and keeping them for later would be unsafe, because private keys get
// lost.
func dropKeys(ctx *core.Context, tld *registry.TLD) {
	keys := ctx.Tx().ZoneKeys(tld.Name)
	for i := range keys {
		k := &keys[i]
		isUnused := k.State == registry.KeyStandby && k.Replaces == "" && slices.Contains(tld.Policy.Signing.Layout.Roles(), k.Role)
		if k.State == registry.KeyRemoved || isUnused {
			continue
		}
		k.State, k.StateAt, k.ObservedAt = registry.KeyRemoved, ctx.Now(), time.Time{}
		k.DSSeenAt = time.Time{}
		k.DSMissingAt = time.Time{}
		ctx.Tx().PutZoneKey(k)
	}
}

// resumeSigning prepares the keys of a zone that is to be signed again. The keys ask the parent for
// a DS record as new keys do. Keys of another layout are removed, so that new ones are made. From
// feature level 5 on, only keys that were never used are left at this point.
func resumeSigning(ctx *core.Context, tld *registry.TLD) {
	if !forgetDSGone(ctx, tld) {
		return
	}
	keys := ctx.Tx().ZoneKeys(tld.Name)
	fits := true
	for i := range keys {
		fits = fits && (keys[i].State == registry.KeyRemoved || slices.Contains(tld.Policy.Signing.Layout.Roles(), keys[i].Role))
	}
	for i := range keys {
		k := &keys[i]
		switch {
		case k.State == registry.KeyRemoved:
			continue
		case !fits:
			k.State, k.StateAt, k.ObservedAt = registry.KeyRemoved, ctx.Now(), time.Time{}
		default:
			k.DSSeenAt = time.Time{}
		}
		ctx.Tx().PutZoneKey(k)
	}
}

// forgetDSGone clears the record that the parent points to no key of the zone, and reports whether
// there was such a record.
func forgetDSGone(ctx *core.Context, tld *registry.TLD) bool {
	guard := ctx.Tx().ZoneGuard(tld.Name)
	if guard.DSGoneAt.IsZero() {
		return false
	}
	guard.DSGoneAt = time.Time{}
	guard.DSAbsentAt = time.Time{}
	ctx.Tx().PutZoneGuard(tld.Name, &guard)
	return true
}

// zoneDSMissing records the parent's answer that it lacks the DS record of a key to which it once
// pointed. The zone then announces the key to its parent again, and a rollover that depends on the
// record waits. Without a key id, the answer is that the parent points to no key at all.
func zoneDSMissing(ctx *core.Context, c *fsmpb.ZoneDSMissing) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if c.GetId() == "" {
		if guard := ctx.Tx().ZoneGuard(tld.Name); !guard.DSGoneAt.IsZero() {
			guard.DSAbsentAt = ctx.Now()
			ctx.Tx().PutZoneGuard(tld.Name, &guard)
		}
		return core.OK(), nil
	}
	k, found := ctx.Tx().ZoneKey(tld.Name, c.GetId())
	if !found {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	}
	noteDSRemoved(ctx, k)
	if k.DSSeenAt.IsZero() || k.State > registry.KeyActive {
		return core.OK(), nil
	}
	startDSWait(ctx, k)
	k.DSSeenAt, k.DSMissingAt = time.Time{}, ctx.Now()
	ctx.Tx().PutZoneKey(k)
	ctx.MarkDirty(tld.Name, tld.Name) // the CDS and CDNSKEY records are back
	return core.OK(), nil
}

// zoneDSTTLSeen records the longest TTL that the parent's DS records have had. A shorter one proves
// nothing, since the answer may come from a resolver's cache.
func zoneDSTTLSeen(ctx *core.Context, c *fsmpb.ZoneDSTTLSeen) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if guard := ctx.Tx().ZoneGuard(tld.Name); c.GetTtlSeconds() > guard.SeenDSTTLSeconds {
		guard.SeenDSTTLSeconds = c.GetTtlSeconds()
		ctx.Tx().PutZoneGuard(tld.Name, &guard)
	}
	return core.OK(), nil
}

// parentPointsTo reports whether the parent has the DS record of k, a successor in a rollover. If
// this registry serves the parent zone too, the record can be there before anybody has reported
// seeing it.
func parentPointsTo(ctx *core.Context, k *registry.ZoneKey) bool {
	if !k.DSSeenAt.IsZero() {
		return true
	}
	_, isDelegated := ctx.Tx().TLDOf(k.TLD)
	return ctx.Has(registry.LevelDSLeft) && isDelegated && slices.ContainsFunc(ctx.Tx().KeysAtParent(k.TLD), k.SameAs)
}

// startDSWait notes that the parent has stopped pointing to a successor. The caller writes the key.
func startDSWait(ctx *core.Context, k *registry.ZoneKey) {
	if ctx.Has(registry.LevelDSLeft) && k.IsSuccessor() {
		k.DSLeftAt = ctx.Now()
	}
}

// requireDSExpired refuses to take a key out of the zone while a cache may have only its DS record.
func requireDSExpired(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey) error {
	if k.DSLeftAt.IsZero() {
		return nil
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	ttl := policy.LongestDSTTL(tld, guard.SeenDSTTLSeconds)
	if until := policy.CachedUntil(tld, core.Later(k.DSLeftAt, guard.DSGoneAt), ttl, guard.DSUntil); ctx.Now().Before(until) {
		return core.Refuse(registry.CodeStatusProhibits, "id", k.ID,
			"resolvers may have the key's DS record in their caches until %s: retire it after that", until.UTC().Format(time.RFC3339))
	}
	return nil
}
