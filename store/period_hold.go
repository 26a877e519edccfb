package store

import (
	"time"

	"cadastre/registry"
)

// metaPeriodHold is the row of the PeriodHold. It exists only while periods are held.
const metaPeriodHold = "period-hold"

// PeriodHold stops all periods after a restore, a recovery or a skipped log entry. It works like a
// freeze of everything, except that registrars can still make changes. The hold has an entry among
// the Freezes, through which the periods are extended by its duration.
type PeriodHold struct {
	// From is the time of the restored state or of the halt. Until is when the hold ends by itself,
	// or zero if it never does.
	From, Until time.Time
	// RunningAt is the last time at which the registry is known to have run, below registry.LevelOutages.
	RunningAt time.Time
	// SkippedEntry is the index of the last log entry that was skipped during the hold, or 0.
	// Registrars and Jobs list what is stopped because of the skipping.
	SkippedEntry uint64
	Registrars   []registry.RegistrarID
	Jobs         []string
	// ReviewsRegistrations sends all registrations to manual review, because the restore has
	// knowingly dropped sales.
	ReviewsRegistrations bool
}

// EndsBy reports whether the hold ends by itself no later than at a time.
func (h PeriodHold) EndsBy(t time.Time) bool { return !h.Until.IsZero() && !h.Until.After(t) }

func periodHoldFields(f *fields, h *PeriodHold) {
	f.time(1, &h.From)
	f.time(2, &h.Until)
	f.time(3, &h.RunningAt)
	number(f, 4, &h.SkippedEntry)
	texts(f, 5, &h.Registrars)
	texts(f, 6, &h.Jobs)
	f.flag(7, &h.ReviewsRegistrations)
}

// PeriodHold returns the hold, and reports whether there is one.
func (tx *ReadTx) PeriodHold() (PeriodHold, bool) {
	return getValue(tx, tableMeta.key().tail(metaPeriodHold), "hold of periods", periodHoldFields)
}

// PutPeriodHold begins or changes the hold.
func (tx *Tx) PutPeriodHold(h PeriodHold) {
	tx.set(tableMeta.key().tail(metaPeriodHold), writeRow(&h, periodHoldFields))
}

// DeletePeriodHold removes the hold.
func (tx *Tx) DeletePeriodHold() { tx.del(tableMeta.key().tail(metaPeriodHold)) }

// HoldsPeriods reports whether there is a PeriodHold.
func (tx *ReadTx) HoldsPeriods() bool {
	_, isHeld := tx.PeriodHold()
	return isHeld
}

// IsTimeStopped reports whether the periods under a TLD stand still, because of a freeze or a hold.
func (tx *ReadTx) IsTimeStopped(tld registry.DomainName) bool {
	return tx.IsFrozen(tld) || tx.HoldsPeriods()
}

// ValidityTime returns the time with which the expiry of a transfer code or an allocation token is
// compared. No code or token expires while periods are held, so that a lost command that used one
// can be repeated.
func (tx *ReadTx) ValidityTime() time.Time {
	if hold, isHeld := tx.PeriodHold(); isHeld {
		return hold.From
	}
	return tx.Now()
}
