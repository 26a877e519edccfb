package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// clockSet moves a manual clock forward. What falls due on the way is done by ticks, which take
// registry time along.
func (r *Context) clockSet(c *fsmpb.ClockSet) (*fsmpb.Result, error) {
	if r.tx.ClockMode() != registry.ClockManual {
		return nil, Refuse(registry.CodeStatusProhibits, "clock", "", "this cluster runs on real time; only a cluster made with a manual clock can be moved")
	}
	target := time.UnixMilli(c.GetTimeMs()).UTC()
	if target.Before(r.now) {
		return nil, Refuse(registry.CodeParameterRange, "time", target.Format(time.RFC3339), "registry time never goes back; it is %s", r.now.Format(time.RFC3339))
	}
	if goal := r.tx.ClockGoal(); target.Before(goal) {
		return nil, Refuse(registry.CodeParameterRange, "time", target.Format(time.RFC3339), "registry time is on its way to %s", goal.Format(time.RFC3339))
	}
	if hold, _ := r.tx.PeriodHold(); len(r.tx.DueUntil(target, 1)) > 0 || hold.EndsBy(target.Add(-1)) {
		r.tx.SetClockGoal(target)
		return OK(), nil
	}
	r.tx.SetNow(target)
	return OK(), nil
}

// AdvanceClock moves the leaders' time and, under a system clock, registry time; neither
// ever goes back. It returns registry time.
func AdvanceClock(tx *store.Tx, leaderTimeMs int64) time.Time {
	stamp := time.UnixMilli(leaderTimeMs).UTC()
	if stamp.After(tx.LeaderNow()) {
		tx.SetLeaderNow(stamp)
	}
	if tx.ClockMode() == registry.ClockSystem && stamp.After(tx.Now()) {
		tx.SetNow(stamp)
		recordOutage(tx)
	}
	tx.Keep()
	return tx.Now()
}
