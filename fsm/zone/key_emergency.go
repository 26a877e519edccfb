package zone

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// A lost or stolen key that an outside parent points to is replaced safely in three steps: the parent
// adds the DS record of the new key, that key takes over, and the parent removes the old record. The
// state records the parent's two steps, so that the operator can be told the next one.

// hasOutsideDS reports whether a parent that is not served here may have a DS record of the zone.
func hasOutsideDS(ctx *core.Context, tld registry.DomainName) bool {
	_, isDelegated := ctx.Tx().TLDOf(tld)
	return !isDelegated && ctx.Tx().ZoneGuard(tld).DSGoneAt.IsZero()
}

// mayHaveSpareDS reports whether the parent may point to a standby key beside the active one. The zone
// must be signed with each algorithm of the DS set (RFC 4035 section 2.2).
func mayHaveSpareDS(ctx *core.Context, k *registry.ZoneKey) bool {
	if !ctx.Has(registry.LevelKeyEmergencySteps) || k.State != registry.KeyStandby || k.Rolling {
		return false
	}
	return hasOutsideDS(ctx, k.TLD) && !policy.IsNewAlgorithm(ctx.Tx().ZoneKeys(k.TLD), k.Algorithm)
}

// noteSpareDS records that the parent points to a standby key. This changes nothing in the zone.
func noteSpareDS(ctx *core.Context, k *registry.ZoneKey) {
	if k.DSSeenAt.IsZero() {
		k.DSSeenAt = ctx.Now()
		ctx.Tx().PutZoneKey(k)
	}
}

// awaitDSRemovals sets AwaitsDSRemoval on each of the moved keys that another has just replaced in
// an emergency. The caller writes the keys.
func awaitDSRemovals(ctx *core.Context, moved []*registry.ZoneKey) {
	if !ctx.Has(registry.LevelKeyEmergencySteps) {
		return
	}
	for _, k := range moved {
		if !k.Emergency || k.State != registry.KeyActive || !k.Role.IsEntryPoint() {
			continue
		}
		for _, old := range moved {
			if old.ID == k.Replaces {
				old.AwaitsDSRemoval = hasOutsideDS(ctx, k.TLD)
			}
		}
	}
}

// zoneKeyDSRemoved notes that the parent has no DS record of a key that was replaced or stands by.
func zoneKeyDSRemoved(ctx *core.Context, c *fsmpb.ZoneKeyDSRemoved) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	id := c.GetId()
	k, found := ctx.Tx().ZoneKey(tld.Name, id)
	switch {
	case !found:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", id, "the zone has no such key")
	case k.State == registry.KeyStandby && !k.Rolling:
		k.DSSeenAt = time.Time{}
		ctx.Tx().PutZoneKey(k)
	case !k.Role.IsEntryPoint() || k.State <= registry.KeyActive || k.State == registry.KeyRestored:
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", id,
			"%s %d is %s: name a KSK or CSK that has been replaced or stands by; see: cadastre key list %s",
			k.Role, k.Tag, k.State, tld.Name)
	}
	noteDSRemoved(ctx, k)
	return core.OK(), nil
}

func noteDSRemoved(ctx *core.Context, k *registry.ZoneKey) {
	if k.AwaitsDSRemoval {
		k.AwaitsDSRemoval = false
		ctx.Tx().PutZoneKey(k)
	}
}
