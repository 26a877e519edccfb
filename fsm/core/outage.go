package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Ticks come every few seconds while registrars can act. A long gap between them is an outage, whether
// the nodes were down, had no leader or refused all changes. It is recorded like a freeze of everything,
// so periods.go gives its time back. A manual clock has no outages.

// minOutage is the shortest gap that counts. An election or a restart takes far less.
const minOutage = 5 * time.Minute

// outageStart returns when the present outage began, and reports whether there is one.
func outageStart(tx *store.ReadTx) (time.Time, bool) {
	since := tx.OpenAt()
	return since, !since.IsZero() && tx.ClockMode() == registry.ClockSystem && tx.Now().Sub(since) >= minOutage
}

// recordOutage records the present outage up to now. It comes before the commands of each entry, since
// a registrar may be quicker than the first tick.
func recordOutage(tx *store.Tx) {
	if since, isOut := outageStart(&tx.ReadTx); isOut {
		isRecorded := func(f store.Freeze) bool { return f.IsAutomatic && f.From.Equal(since) && !f.Until.IsZero() }
		addFreeze(tx, slices.DeleteFunc(tx.Freezes(), isRecorded), store.Freeze{
			From: since, Until: tx.Now(), IsAutomatic: true,
			IsOutage: tx.FeatureLevel() >= registry.LevelOutageKeepsDrops,
		})
	}
}

// noteOpen notes that registrars can act now, which ends an outage. Unless isWatched is set, no gap after
// this counts as one.
func (r *Context) noteOpen(isWatched bool) {
	if !r.Has(registry.LevelOutages) || r.tx.ClockMode() != registry.ClockSystem {
		return
	}
	if _, wasOut := outageStart(&r.tx.ReadTx); wasOut {
		r.tx.PutTask(store.TaskStoppedTime, "", "")
		r.restartPeriodHold()
	}
	if isWatched {
		r.tx.SetOpenAt(r.now)
	} else {
		r.tx.ForgetOpenAt()
	}
}
