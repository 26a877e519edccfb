package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// freezeAtLevel12 is freeze below registry.LevelReachesSecondLevels, where a zone has at most one freeze.
func (r *Context) freezeAtLevel12(tld registry.DomainName, c *fsmpb.Freeze) (*fsmpb.Result, error) {
	frozen := r.tx.Frozen()
	at := slices.Index(frozen, tld)
	switch {
	case c.GetOn() && at < 0:
		frozen = append(slices.Clone(frozen), tld)
		slices.Sort(frozen)
	case !c.GetOn() && at >= 0:
		frozen = slices.Delete(slices.Clone(frozen), at, at+1)
	case c.GetOn():
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "the freeze is already in effect")
	default:
		return nil, Refuse(registry.CodeStatusProhibits, "tld", c.GetTld(), "there is no freeze to lift")
	}
	r.tx.PutFrozen(frozen)
	switch {
	case !r.Has(registry.LevelPausedPeriods):
	case c.GetOn():
		r.recordFreeze(store.Freeze{TLD: tld, From: r.now})
	default:
		r.endFreeze(func(f store.Freeze) bool { return f.TLD == tld && !f.IsAutomatic })
		if tld == "" {
			r.restartPeriodHold()
		}
	}
	return OK(), nil
}
