package zone

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// keepAnnounced runs when the feature level is raised from below 5. It marks the active KSKs and
// CSKs as announced, because their parents were already told of them and may point to them.
func keepAnnounced(ctx *core.Context, formerLevel uint32) {
	if formerLevel >= registry.LevelTickTasks {
		return
	}
	for _, tld := range ctx.Tx().TLDs() {
		for _, k := range ctx.Tx().ZoneKeys(tld.Name) {
			if k.State == registry.KeyActive && k.Role.IsEntryPoint() {
				k.AnnouncedAt = k.StateAt
				ctx.Tx().PutZoneKey(&k)
			}
		}
	}
}

// retireAtLevel4 is zoneKeyRetire at feature level 4. It removes only a key on which nothing
// depends yet.
func retireAtLevel4(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey, c *fsmpb.ZoneKeyRetire) (*fsmpb.Result, error) {
	switch {
	case k.State == registry.KeyStandby, k.State == registry.KeyPublished && !policy.IsNewAlgorithm(ctx.Tx().ZoneKeys(tld.Name), k.Algorithm):
	case k.State == registry.KeyActive:
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the zone rests on the key; roll it: cadastre key roll")
	default:
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the key is %s; its rollover goes on by itself", k.State)
	}
	k.State, k.StateAt, k.ObservedAt = registry.KeyRemoved, ctx.Now(), time.Time{}
	ctx.Tx().PutZoneKey(k)
	ctx.MarkDirty(tld.Name, tld.Name)
	return core.OK(), nil
}
