package zone

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// zoneRelease lets a held zone be published again: what waits is published without limits, which count anew afterwards.
func zoneRelease(ctx *core.Context, c *fsmpb.ZoneRelease) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	if guard.HeldAt.IsZero() {
		return nil, core.Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "the zone is not held")
	}
	guard.HeldAt, guard.Limit = time.Time{}, ""
	guard.ReleasedUntil = ctx.Now().Add(policy.ReleaseTime)
	ctx.Tx().PutZoneGuard(tld.Name, &guard)
	ctx.Effects().Dirty = true
	return core.OK(), nil
}
