package node

import (
	"context"
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// numberTick is the time in which numberFloor grows by one. No counter grows that fast, and for
// three centuries the numbers stay within the 15 digits that spreadsheets keep.
const numberTick = 10 * time.Microsecond

// numberFloor returns a number that is higher than any that the registry's counters have given out
// by now. It depends only on the clock, so it is also higher than the numbers given out after an
// earlier restore from any backup.
func numberFloor(now time.Time) uint64 {
	return uint64(max(0, now.Sub(timeOfFloor(0))/numberTick))
}

// timeOfFloor is the inverse of numberFloor.
func timeOfFloor(floor uint64) time.Time {
	return time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(floor) * numberTick)
}

// raiseNumbers raises the counters, so that the numbers of lost ledger rows, messages, proposals
// and deposits are not used again. The same command begins the holds that follow a restore. The
// hold of the periods counts from lostFrom.
func (t *takeover) raiseNumbers(ctx context.Context, lostFrom time.Time) error {
	stamped, err := t.stateTime()
	if err != nil {
		return err
	}
	raise := &fsmpb.NumbersRaise{Floor: max(numberFloor(time.Now()), numberFloor(stamped))} // this machine's clock may be behind
	raise.Periods = &fsmpb.PeriodsHold{FromMs: lostFrom.UnixMilli(), Hours: core.RestoreHoldHours, ReviewsRegistrations: t.terms.lost.fault != nil}
	if from := t.terms.loginsFrom; !from.IsZero() {
		raise.LoginsFromMs = from.Truncate(time.Second).UnixMilli() // certificates are dated in whole seconds
	}
	if err := t.commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_NumbersRaise{NumbersRaise: raise}}); err != nil {
		return fmt.Errorf("raise the numbers of ledger rows and messages above %d: %w", raise.GetFloor(), err)
	}
	return nil
}

// stateTime returns the time of the last entry that the state has.
func (t *takeover) stateTime() (at time.Time, err error) {
	err = t.store.View(func(tx *store.ReadTx) error {
		at = tx.LeaderNow()
		return nil
	})
	return at, err
}
