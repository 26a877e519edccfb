package fsm

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// clockSet moves a manual clock forward. What falls due on the way is done by ticks, which take
// registry time along.
func (r *applier) clockSet(c *fsmpb.ClockSet) (*fsmpb.Result, error) {
	if r.tx.ClockMode() != registry.ClockManual {
		return nil, refuse(registry.CodeStatusProhibits, "clock", "", "this cluster runs on real time; only a cluster made with a manual clock can be moved")
	}
	target := time.UnixMilli(c.GetTimeMs()).UTC()
	if target.Before(r.now) {
		return nil, refuse(registry.CodeParameterRange, "time", target.Format(time.RFC3339), "registry time never goes back; it is %s", r.now.Format(time.RFC3339))
	}
	if goal := r.tx.ClockGoal(); target.Before(goal) {
		return nil, refuse(registry.CodeParameterRange, "time", target.Format(time.RFC3339), "registry time is on its way to %s", goal.Format(time.RFC3339))
	}
	if hold, isHeld := r.tx.PeriodHold(); len(r.tx.DueUntil(target, 1)) > 0 || isHeld && hold.Until.Before(target) {
		r.tx.SetClockGoal(target)
		return ok(), nil
	}
	r.tx.SetNow(target)
	return ok(), nil
}
