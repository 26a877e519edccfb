package node

import (
	"time"

	"cadastre/query/holds"
	"cadastre/store"
)

// registryTime returns the time by which the periods in the state were last judged.
func (t *takeover) registryTime() (at time.Time, err error) {
	err = t.store.View(func(tx *store.ReadTx) error {
		at = tx.Now()
		return nil
	})
	return at, err
}

// reportPeriods adds the hold and its names to the report.
func (t *takeover) reportPeriods(report *RecoveryReport) error {
	return t.store.View(func(tx *store.ReadTx) error {
		report.Periods = holds.ReadPeriods(tx, "")
		return nil
	})
}
