package zone

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// zoneHold marks a zone as paused, because too many names would be missing. It refuses if the zone
// was published since the publisher checked the limit; the publisher then checks again.
func zoneHold(ctx *core.Context, c *fsmpb.ZoneHold) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if serial := ctx.Tx().ZoneState(tld.Name).Serial; serial != c.GetBaseSerial() {
		return nil, core.Refuse(registry.CodeConflict, "base_serial", fmt.Sprint(c.GetBaseSerial()), "the zone is at serial %d already", serial)
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	if ctx.Now().Before(guard.ReleasedUntil) {
		return nil, core.Refuse(registry.CodeConflict, "tld", string(tld.Name), "the zone is released until %s", guard.ReleasedUntil.Format(time.RFC3339))
	}
	if guard.HeldAt.IsZero() {
		guard.HeldAt, guard.Limit, guard.WithholdsRemovals = ctx.Now(), c.GetLimit(), ctx.Has(registry.LevelWithheldRemovals)
		ctx.Tx().PutZoneGuard(tld.Name, &guard)
	}
	return core.OK(), nil
}

// zoneRelease ends the pause of a zone. The leader sends it when the number of missing names is
// within the limit again. After an operator's release, no removal is withheld for a while.
func zoneRelease(ctx *core.Context, c *fsmpb.ZoneRelease) (*fsmpb.Result, error) {
	isOperator := ctx.Actor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR
	if !isOperator && !ctx.Has(registry.LevelWithheldRemovals) {
		return nil, core.Refuse(registry.CodeAuthorization, "command", "zone_release", "this kind of actor may not send this command")
	}
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	switch {
	case guard.HeldAt.IsZero():
		return nil, core.Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "the zone is not held")
	case isOperator:
		guard.ReleasedUntil = ctx.Now().Add(policy.ReleaseTime)
	case guard.KeepsContent() || core.MustPause(ctx.Read(), tld.Name):
		return nil, core.Refuse(registry.CodeConflict, "tld", string(tld.Name), "only an operator can end this pause")
	}
	guard.HeldAt = time.Time{}
	guard.Limit = ""
	guard.WithholdsRemovals = false
	ctx.Tx().PutZoneGuard(tld.Name, &guard)
	ctx.Effects().Dirty = true
	return core.OK(), nil
}
