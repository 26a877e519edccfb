package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// zoneSerialRaise has the serials of a zone go on behind one that others have seen: after a
// restore, or where the zone was served elsewhere before. A zone that is published already is
// published again, so that its secondaries follow at once.
func (r *applier) zoneSerialRaise(c *fsmpb.ZoneSerialRaise) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if r.tx.RaiseSerial(tld.Name, c.GetBeyond()) {
		r.markDirty(tld.Name, tld.Name)
	}
	return ok(), nil
}
