package zone

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// zoneHold stops the publications of a zone, since the next one breaks a limit. A zone that was published since the
// limit was looked at is not held: its publisher looks again.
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
		guard.HeldAt, guard.Limit = ctx.Now(), c.GetLimit()
		ctx.Tx().PutZoneGuard(tld.Name, &guard)
	}
	return core.OK(), nil
}
