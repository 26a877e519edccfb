package zone

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// keepAnnounced notes of keys that parents were told of before feature level 5 that they may point to them.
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

// retireAtLevel4 removes only a key on which nothing rests yet.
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
