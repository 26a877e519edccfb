package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Ticks come every few seconds while registrars can act. A long gap between ticks is an outage,
// whether the nodes were down, had no leader or refused all changes. An outage is recorded like a
// freeze of all TLDs, so periods.go extends the running periods by its length. A manual clock has
// no outages.

// minOutage is the shortest gap between ticks that counts as an outage. An election or a restart
// takes far less.
const minOutage = 5 * time.Minute

// outageStart returns when the present outage began, and reports whether there is one.
func outageStart(tx *store.ReadTx) (time.Time, bool) {
	since := tx.OpenAt()
	return since, !since.IsZero() && tx.ClockMode() == registry.ClockSystem && tx.Now().Sub(since) >= minOutage
}

// recordOutage records the current outage, if any, up to now. It runs before the commands of each
// entry, since a registrar's command may arrive before the first tick.
func recordOutage(tx *store.Tx) {
	if since, isOut := outageStart(&tx.ReadTx); isOut {
		isRecorded := func(f store.Freeze) bool { return f.IsAutomatic && f.From.Equal(since) && !f.Until.IsZero() }
		addFreeze(tx, slices.DeleteFunc(tx.Freezes(), isRecorded), store.Freeze{
			From: since, Until: tx.Now(), IsAutomatic: true,
			IsOutage: tx.FeatureLevel() >= registry.LevelOutageKeepsDrops,
		})
	}
}

// noteOpen notes that registrars can act now, which ends an outage. If isWatched is false, the gap
// that follows this moment does not count as an outage.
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
