package node

import (
	"time"

	"cadastre/query/holds"
	"cadastre/store"
)

// registryTime returns the registry time of the state, which is the time up to which its periods
// have been processed.
func (t *takeover) registryTime() (at time.Time, err error) {
	err = t.store.View(func(tx *store.ReadTx) error {
		at = tx.Now()
		return nil
	})
	return at, err
}

// reportPeriods adds to the report until when periods are held after the restore, and which names
// that protects.
func (t *takeover) reportPeriods(report *RecoveryReport) error {
	return t.store.View(func(tx *store.ReadTx) error {
		report.Periods = holds.ReadPeriods(tx, "")
		return nil
	})
}
