package node

import (
	"time"

	"cadastre/query/holds"
	"cadastre/registry"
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

// reportHolds adds to the report until when periods are held after the restore, which names that
// protects, and who can end a hold on logins.
func (t *takeover) reportHolds(report *RecoveryReport) error {
	return t.store.View(func(tx *store.ReadTx) error {
		report.Periods = holds.ReadPeriods(tx, "")
		report.LostTime = holds.ReadLostTime(tx, "")
		report.SalesUnknown = t.terms.lost.fault
		_, report.HoldsLogins = tx.LoginHold()
		for _, p := range tx.People() {
			if p.Registrar == "" && p.Name != registry.Others && p.Has(registry.KeeperRole) && len(p.TLDs) == 0 {
				report.Administrators = append(report.Administrators, p.Name)
			}
		}
		return nil
	})
}
