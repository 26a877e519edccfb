package zone

import (
	"cadastre/fsm/core"
	"cadastre/registry"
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
