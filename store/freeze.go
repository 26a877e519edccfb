package store

import (
	"slices"
	"time"

	"cadastre/registry"
)

// metaFrozen is the row that lists the frozen TLDs. The empty name stands for everything.
const metaFrozen = "frozen"

// metaFreezes is the row that records when TLDs were frozen, from registry.LevelPausedPeriods on.
const metaFreezes = "freezes"

// tableParked has the objects that fell due while they were frozen. A parked object has no row in
// the due table, so that it does not hold up other objects.
const tableParked table = 0xe2 // kind, name or key

// Freeze is a time in which registrars could change nothing under a TLD.
type Freeze struct {
	// TLD is empty for a freeze of all TLDs, which also covers the objects that belong to no TLD.
	TLD registry.DomainName
	// Until is zero while the freeze lasts.
	From, Until time.Time
	// IsAutomatic marks an outage or the time of a PeriodHold. Such a freeze stops periods, but
	// causes no command to be refused.
	IsAutomatic bool
	// IsOutage distinguishes an outage from a PeriodHold, from registry.LevelOutageKeepsDrops on.
	IsOutage bool
	// CoversLevels is set if a second level that is made during the freeze is frozen with it.
	CoversLevels bool
	// With is the TLD above, if this freeze only follows that TLD's. It is empty for a TLD's own freeze.
	With registry.DomainName
}

// metaOpenAt is the time of the last tick at which registrars could act, from registry.LevelOutages on.
const metaOpenAt = "open-at"

// OpenAt returns the time of the last tick at which registrars could act. It is zero under a manual
// clock.
func (tx *ReadTx) OpenAt() time.Time { return tx.metaTime(metaOpenAt) }

// SetOpenAt sets the time that OpenAt returns.
func (tx *Tx) SetOpenAt(t time.Time) { tx.setMetaTime(metaOpenAt, t) }

// ForgetOpenAt resets the time that OpenAt returns to zero.
func (tx *Tx) ForgetOpenAt() {
	if !tx.OpenAt().IsZero() {
		tx.del(tableMeta.key().tail(metaOpenAt))
	}
}

// Frozen returns the TLDs that are frozen. The empty name stands for all TLDs, and for the objects
// that belong to no TLD.
func (tx *ReadTx) Frozen() []registry.DomainName {
	value, found := tx.get(tableMeta.key().tail(metaFrozen))
	if !found {
		return nil
	}
	var frozen []registry.DomainName
	readRow("frozen TLDs", value, &frozen, func(f *fields, tlds *[]registry.DomainName) { texts(f, 1, tlds) })
	return frozen
}

// PutFrozen replaces the list of frozen TLDs.
func (tx *Tx) PutFrozen(tlds []registry.DomainName) {
	k := tableMeta.key().tail(metaFrozen)
	if len(tlds) == 0 {
		tx.del(k)
		return
	}
	tx.set(k, writeRow(&tlds, func(f *fields, tlds *[]registry.DomainName) { texts(f, 1, tlds) }))
}

// IsFrozen reports whether the TLD is frozen, by itself or with all others, or follows another registry.
func (tx *ReadTx) IsFrozen(tld registry.DomainName) bool {
	frozen := tx.Frozen()
	return slices.Contains(frozen, "") || slices.Contains(frozen, tld) || tx.IsMirror(tld)
}

// Freezes returns the present and the recent freezes, in the order in which they began.
func (tx *ReadTx) Freezes() []Freeze {
	return valueOrZero(tx, tableMeta.key().tail(metaFreezes), "freezes", freezesFields)
}

// FrozenTimes returns when the TLD was frozen since the given time, in order and without overlaps.
// A freeze that has not ended counts until now. No freeze counts for the time in which another
// registry ran the TLD.
func (tx *ReadTx) FrozenTimes(tld registry.DomainName, since, now time.Time) []Freeze {
	return tx.frozenTimesAmong(tx.Freezes(), tld, since, now)
}

// StoppedTimes returns the frozen times by which the periods of a domain have not been extended
// yet. Nobody can act on a name in pending delete, so an outage counts for such a name only if its
// purge fell within the outage.
func (tx *ReadTx) StoppedTimes(d *registry.Domain, now time.Time) []Freeze {
	since := d.CreatedAt
	if d.PeriodsAsOf.After(since) {
		since = d.PeriodsAsOf
	}
	var counted []Freeze
	for _, f := range tx.Freezes() {
		if !f.Until.IsZero() && !f.Until.After(since) {
			continue
		}
		if f.IsOutage && d.Phase == registry.PhasePendingDelete {
			purge := Postpone(d.PhaseEndsAt, tx.frozenTimesAmong(counted, d.TLD, since, now))
			if purge.After(f.Until) {
				continue
			}
		}
		counted = append(counted, f)
	}
	return tx.frozenTimesAmong(counted, d.TLD, since, now)
}

// PostponedPhaseEnd returns when the phase of a deleted domain ends once it is extended by the
// domain's StoppedTimes. The boolean reports whether there are any such times.
func (tx *ReadTx) PostponedPhaseEnd(d *registry.Domain) (time.Time, bool) {
	stops := tx.StoppedTimes(d, tx.Now())
	return Postpone(d.PhaseEndsAt, stops), len(stops) > 0
}

func (tx *ReadTx) frozenTimesAmong(freezes []Freeze, tld registry.DomainName, since, now time.Time) []Freeze {
	switch t, found := tx.TLD(tld); {
	case found && t.IsFollowing():
		return nil
	case found && t.FollowedUntil.After(since):
		since = t.FollowedUntil
	}
	return mergeFreezes(freezes, func(frozen registry.DomainName) bool { return frozen == tld }, since, now)
}

// FrozenTimesOf is like FrozenTimes, but merges the freezes of all TLDs for which counts returns
// true.
func (tx *ReadTx) FrozenTimesOf(counts func(tld registry.DomainName) bool, since, now time.Time) []Freeze {
	return mergeFreezes(tx.Freezes(), counts, since, now)
}

// mergeFreezes selects the freezes of everything and of the TLDs for which counts returns true. It
// cuts off what lies before since, lets unfinished freezes end now, and joins those that overlap.
func mergeFreezes(freezes []Freeze, counts func(tld registry.DomainName) bool, since, now time.Time) []Freeze {
	var times []Freeze
	for _, f := range freezes {
		if f.Until.IsZero() {
			f.Until = now
		}
		if since.After(f.From) {
			f.From = since
		}
		switch last := len(times) - 1; {
		case f.TLD != "" && !counts(f.TLD), !f.Until.After(f.From):
		case last < 0 || f.From.After(times[last].Until):
			times = append(times, f)
		case f.Until.After(times[last].Until):
			times[last].Until = f.Until
		}
	}
	return times
}

// Postpone returns the end of a period that did not run during the freezes.
func Postpone(end time.Time, freezes []Freeze) time.Time {
	for _, f := range freezes {
		if end.After(f.From) {
			end = end.Add(f.Until.Sub(f.From))
		}
	}
	return end
}

// Postponed calls Postpone with the TLD's freezes since the given time. The boolean reports whether
// there were any freezes.
func (tx *ReadTx) Postponed(tld registry.DomainName, since, end time.Time) (time.Time, bool) {
	freezes := tx.FrozenTimes(tld, since, tx.Now())
	return Postpone(end, freezes), len(freezes) > 0
}

// PutFreezes replaces the list that Freezes returns.
func (tx *Tx) PutFreezes(freezes []Freeze) {
	tx.set(tableMeta.key().tail(metaFreezes), writeRow(&freezes, freezesFields))
}

func freezesFields(f *fields, freezes *[]Freeze) {
	messages(f, 1, freezes, func(f *fields, freeze *Freeze) {
		text(f, 1, &freeze.TLD)
		f.time(2, &freeze.From)
		f.time(3, &freeze.Until)
		f.flag(4, &freeze.IsAutomatic)
		f.flag(5, &freeze.IsOutage)
		f.flag(6, &freeze.CoversLevels)
		text(f, 7, &freeze.With)
	})
}

// NextDue returns the first item that is due by the time until, as a list of one element. The list
// is empty if nothing is due.
func (tx *ReadTx) NextDue(until time.Time) []Due {
	if frozen := tx.Frozen(); len(frozen) > 0 && tx.FeatureLevel() < registry.LevelPausedPeriods {
		return tx.nextUnfrozenDue(until, frozen)
	}
	return tx.DueUntil(until, 1)
}

func parkedKey(due Due) key {
	if due.Contact != "" {
		return tableParked.key().bytes([]byte{byte(registry.KindContact)}).tail(due.Contact.Key())
	}
	return tableParked.key().bytes([]byte{byte(registry.KindDomain)}).tail(string(due.Domain))
}

// Park moves a domain or contact from the due table to tableParked, until Unpark brings it back.
func (tx *Tx) Park(due Due) {
	if due.Contact != "" {
		tx.del(dueContactKey(due.At, due.Contact))
	} else {
		tx.del(dueKey(due.At, due.Domain))
	}
	tx.set(parkedKey(due), nil)
}

// standsParked reports whether a parked row stands in the place of an object's due row.
func (tx *ReadTx) standsParked(row key, due Due) bool {
	hasFollowed := func(t *registry.TLD) bool { return t.IsFollowing() || !t.FollowedUntil.IsZero() }
	return (len(tx.Freezes()) > 0 || slices.ContainsFunc(tx.TLDs(), hasFollowed)) && tx.has(parkedKey(due)) && !tx.has(row)
}

// Unpark looks at up to limit parked objects after the cursor, and makes those due again whose TLD
// is not frozen. It returns the next cursor, "" after the last object.
func (tx *Tx) Unpark(cursor string, limit int) string {
	var parked []string
	tx.eachRowAfter(tableParked, cursor, func(rest string, _ []byte) bool {
		parked = append(parked, rest)
		return len(parked) < limit
	})
	for _, rest := range parked {
		name := registry.DomainName(rest[1:])
		if registry.ObjectKind(rest[0]) == registry.KindContact {
			if c, found := tx.Contact(registry.ContactID(name)); found {
				tx.moveContactDue(nil, c)
			}
		} else if tx.IsTimeStopped(name.Parent()) {
			continue
		} else if d, found := tx.Domain(name); found && !d.FirstDueAt().IsZero() {
			tx.set(dueKey(d.FirstDueAt(), name), nil)
		}
		tx.del(tableParked.key().tail(rest))
	}
	if len(parked) < limit {
		return ""
	}
	return parked[len(parked)-1]
}

// ForgetDue removes a row of the due table that no longer matches its domain.
func (tx *Tx) ForgetDue(due Due) { tx.del(dueKey(due.At, due.Domain)) }
