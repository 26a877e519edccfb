package core

import (
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// After a restore or a recovery, a hold stops all periods, from the time of the restored state
// until registrars have had time to repeat the changes that were lost. periods.go treats that time
// like a freeze.

const (
	// RestoreHoldHours is how long a restore holds periods: long enough to span a weekend.
	RestoreHoldHours = 72
	// MaxHoldHours keeps a typing error from stopping all renewals for more than 30 days.
	MaxHoldHours = 30 * 24
	// PeriodsResumed is the subject in the audit log of the change that ends a hold. A change that
	// begins or moves a hold has the hold's end time as its subject.
	PeriodsResumed = "periods"
)

func (k *Checker) periodsHold(c *fsmpb.PeriodsHold) {
	k.TimeInRange("from", c.GetFromMs())
	k.Require(c.GetFromMs() > 0, "from", "", "give the time of the restored state")
	k.Require(c.GetHours() > 0 && c.GetHours() <= MaxHoldHours, "hours", fmt.Sprint(c.GetHours()), "a hold lasts 1 to %d hours", MaxHoldHours)
}

// holdPeriods begins the hold. If the restored state was saved during an earlier hold, the hold
// keeps that beginning, and any later end that an operator had set.
func (r *Context) holdPeriods(c *fsmpb.PeriodsHold) {
	hold, isHeld := r.tx.PeriodHold()
	if !isHeld {
		hold.From = Earlier(time.UnixMilli(c.GetFromMs()).UTC(), r.now)
		r.recordFreeze(store.Freeze{From: hold.From, IsAutomatic: true})
	}
	if c.GetReviewsRegistrations() && r.Has(registry.LevelRestoredAccess) {
		hold.ReviewsRegistrations = true
		r.tx.PutPeriodHold(hold)
	}
	if hold.SkippedEntry == 0 {
		r.holdUntil(hold, Later(hold.Until, r.now.Add(time.Duration(c.GetHours())*time.Hour)))
	}
	r.noteOpen(true) // so that the time until the node is started counts as an outage
}

func (k *Checker) periodsResume(c *fsmpb.PeriodsResume) {
	k.Require(c.GetInHours() <= MaxHoldHours, "in_hours", fmt.Sprint(c.GetInHours()),
		"give at most %d hours; the hold can be extended again later", MaxHoldHours)
	if c.GetRegistrar() != "" {
		k.Require(c.GetInHours() == 0, "in_hours", fmt.Sprint(c.GetInHours()), "a registrar goes on at once: leave it out")
	}
	k.Require(k.Reason != "", "reason", "", "give a reason; it is recorded in the history")
}

// periodsResume ends the hold, or sets when it ends.
func (r *Context) periodsResume(c *fsmpb.PeriodsResume) (*fsmpb.Result, error) {
	hold, isHeld := r.tx.PeriodHold()
	if !isHeld {
		return nil, Refuse(registry.CodeStatusProhibits, "periods", "", "no restore holds the periods; to stop them, see: cadastre freeze --help")
	}
	if c.GetRegistrar() != "" {
		return OK(), r.resumeRegistrar(hold, registry.RegistrarID(c.GetRegistrar()))
	}
	if c.GetInHours() > 0 {
		return r.holdUntil(hold, r.now.Add(time.Duration(c.GetInHours())*time.Hour)), nil
	}
	r.endPeriodHold()
	return OK(), nil
}

func (r *Context) holdUntil(hold store.PeriodHold, until time.Time) *fsmpb.Result {
	hold.Until = until
	hold.RunningAt = r.now
	r.tx.PutPeriodHold(hold)
	r.tx.RecordEffect(until.Format(time.RFC3339))
	result := OK()
	result.ExpiresAtMs = until.UnixMilli()
	return result
}

func (r *Context) endPeriodHold() {
	r.tx.DeletePeriodHold()
	r.tx.RecordEffect(PeriodsResumed)
	r.endFreeze(func(f store.Freeze) bool { return f.IsAutomatic })
}

// endPeriodHoldIfOver ends the hold when its time is up, and reports whether it did.
func (r *Context) endPeriodHoldIfOver() (hasEnded bool) {
	hold, isHeld := r.tx.PeriodHold()
	if !isHeld {
		return false
	}
	if !r.Has(registry.LevelOutages) {
		hold = r.withOutageAtLevel7(hold)
	}
	if r.tx.IsFrozen("") {
		r.restartPeriodHold()
		return false
	}
	if !hold.EndsBy(r.now) {
		return false
	}
	r.endPeriodHold()
	return true
}

// restartPeriodHold gives a hold its full length again, because nobody can repeat a change during a
// freeze of all TLDs or an outage.
func (r *Context) restartPeriodHold() {
	if hold, _ := r.tx.PeriodHold(); !hold.Until.IsZero() {
		hold.Until = Later(hold.Until, r.now.Add(RestoreHoldHours*time.Hour))
		r.tx.PutPeriodHold(hold)
	}
}
