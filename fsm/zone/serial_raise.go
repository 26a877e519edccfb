package zone

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// zoneSerialRaise makes the serials of a zone continue above a serial that others have seen. This
// is needed after a restore, or if the zone was served elsewhere before. A zone that is already
// published is published again, so that its secondaries follow at once.
func zoneSerialRaise(ctx *core.Context, c *fsmpb.ZoneSerialRaise) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if ctx.Tx().RaiseSerial(tld.Name, c.GetBeyond()) {
		ctx.MarkDirty(tld.Name, tld.Name)
	}
	return core.OK(), nil
}
