package node

import (
	"context"
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// numberTick is the time in which the floor of numbers grows by one. No counter keeps up with that,
// and the numbers stay within the 15 digits that spreadsheets keep for three centuries.
const numberTick = 10 * time.Microsecond

// numberFloor returns a number above all that counters have given out by that time. It follows from
// the clock alone, so it also lies above those of an earlier restore, of whatever backup.
func numberFloor(now time.Time) uint64 {
	return uint64(max(0, now.Sub(timeOfFloor(0))/numberTick))
}

// timeOfFloor is the inverse of numberFloor.
func timeOfFloor(floor uint64) time.Time {
	return time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(floor) * numberTick)
}

// raiseNumbers keeps the numbers of lost ledger rows, messages, proposals and deposits from naming
// other things. The same command begins the holds, that of the periods as of lostFrom.
func (t *takeover) raiseNumbers(ctx context.Context, lostFrom time.Time) error {
	stamped, err := t.stateTime()
	if err != nil {
		return err
	}
	raise := &fsmpb.NumbersRaise{Floor: max(numberFloor(time.Now()), numberFloor(stamped))} // this machine's clock may be behind
	raise.Periods = &fsmpb.PeriodsHold{FromMs: lostFrom.UnixMilli(), Hours: core.RestoreHoldHours}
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
