package core

import (
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxNumberFloor keeps numbers exact for programs that read JSON into floating-point numbers.
const maxNumberFloor = 1 << 52

func (k *Checker) numbersRaise(c *fsmpb.NumbersRaise) {
	k.Require(c.GetFloor() <= maxNumberFloor, "floor", fmt.Sprint(c.GetFloor()),
		"numbers go on above at most %d; check this machine's clock", uint64(maxNumberFloor))
	if c.GetPeriods() != nil {
		k.periodsHold(c.GetPeriods())
	}
	if c.GetLoginsFromMs() != 0 {
		k.TimeInRange("logins_from", c.GetLoginsFromMs())
	}
}

// numbersRaise runs after a restore. It skips the numbers that the lost part of the log may have
// given out, and begins the holds that follow a restore. Each hold has a row in the table of
// query/holds.
func (r *Context) numbersRaise(c *fsmpb.NumbersRaise) (*fsmpb.Result, error) {
	if !r.tx.RaiseNumbers(c.GetFloor(), r.now) {
		return nil, Refuse(registry.CodeConflict, "floor", fmt.Sprint(c.GetFloor()), "the ledger is being written in the same entry; send the command alone")
	}
	if c.GetPeriods() != nil && r.Has(registry.LevelRestoreHolds) {
		r.holdPeriods(c.GetPeriods())
	}
	r.tx.RecordRestore(c.GetFloor()) // this invalidates the cursors of the event feed
	r.suspendAPITokens(true)         // the lost part of the log may have revoked some
	if c.GetLoginsFromMs() != 0 && r.Has(registry.LevelRestoredAccess) {
		r.holdAccess(time.UnixMilli(c.GetLoginsFromMs()))
	}
	r.endInvitations()
	r.stopRestoredPlans()
	r.onRestored()
	return OK(), nil
}
