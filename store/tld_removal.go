package store

import (
	"time"

	"cadastre/registry"
)

// TaskRemoveTLD deletes the names and hosts of a TLD, and then the TLD.
const TaskRemoveTLD TaskKind = 168

// taskFrozenChange notes when a domain or host of a frozen TLD was last changed.
const taskFrozenChange TaskKind = 169

// taskRemovedTLD notes the ROID of a TLD that was removed, so that readers of the past can find the
// TLD's history.
const taskRemovedTLD TaskKind = 193

// IsBeingRemoved reports whether ticks are deleting the TLD with its names.
func (tx *ReadTx) IsBeingRemoved(tld registry.DomainName) bool {
	_, found := tx.Task(TaskRemoveTLD, string(tld))
	return found
}

// NoteFrozenChange records that a domain or host has changed although its TLD is frozen.
func (tx *Tx) NoteFrozenChange(tld registry.DomainName, at time.Time) {
	tx.PutTask(taskFrozenChange, string(tld), string(uintRow(uint64(at.UnixMilli()))))
}

// UnchangedSince returns since when a TLD has been under a freeze of its own without a change of its
// domains and hosts. It reports false if there is no such freeze.
func (tx *ReadTx) UnchangedSince(tld registry.DomainName) (since time.Time, isFrozen bool) {
	for _, f := range tx.Freezes() {
		if f.TLD == tld && f.Until.IsZero() && !f.IsAutomatic {
			since = f.From
			isFrozen = true
		}
	}
	if note, found := tx.Task(taskFrozenChange, string(tld)); found {
		if at := time.UnixMilli(int64(decodeUint("change during a freeze", []byte(note)))).UTC(); at.After(since) {
			since = at
		}
	}
	return since, isFrozen
}

// HasNames reports whether anybody has a name under the TLD, or has applied for one. It relies on
// the counts of names (see HasNameCounts).
func (tx *ReadTx) HasNames(tld registry.DomainName) bool {
	return tx.anyRow(tableNameCount.key().str(string(tld)))
}

// CountPublished returns how many owner names the zone has, up to limit.
func (tx *ReadTx) CountPublished(tld registry.DomainName, limit int) int {
	return tx.countRows(tableZone.key().str(string(tld)), limit)
}

// RemoveTLD deletes a TLD and its zone. The zone's last serial is kept, so that the zone continues
// from that serial if the TLD is created again.
func (tx *Tx) RemoveTLD(t *registry.TLD) {
	tx.del(tableTLD.key().tail(string(t.Name)))
	tx.addHistory(registry.KindTLD, t.ROID, string(t.Name), nil)
	tx.PutTask(taskRemovedTLD, string(t.ROID), "")
	for _, part := range []table{tableZone, tableZoneChain, tableResign, tableResignOf, tableJournal, tableForeignKey} {
		tx.delSome(part.key().str(string(t.Name)), journalWindow)
	}
	tx.del(tableJournalSpan.key().tail(string(t.Name)))
	state := tx.ZoneState(t.Name)
	state.SignedAs = ""
	tx.putZoneState(t.Name, &state)
	tx.PutZoneGuard(t.Name, &ZoneGuard{})
}

// TLDBefore returns a TLD as it was before a place in the log, even if the TLD has been removed
// since.
func (tx *ReadTx) TLDBefore(name registry.DomainName, index uint64, inEntry uint32) (tld *registry.TLD, found bool) {
	lookAt := func(roid registry.ROID) {
		tx.VersionsBack(roid, index, inEntry, func(v *Version) bool {
			if !v.Deleted && v.Key == string(name) {
				tld = v.TLD()
			}
			return false
		})
	}
	if present, found := tx.TLD(name); found {
		lookAt(present.ROID)
	}
	if tld == nil {
		tx.scan(taskKey(taskRemovedTLD, ""), nil, func(roid, _ []byte) bool {
			lookAt(registry.ROID(roid))
			return tld == nil
		})
	}
	return tld, tld != nil
}

// ForgetLists deletes part of what a removed TLD has left behind: up to limit rows each of its
// lists of labels, of its zone and of its names that wait for publication, and some rows of a long
// journal. It reports whether there may be more.
func (tx *Tx) ForgetLists(tld registry.DomainName, limit int) (more bool) {
	for _, list := range []table{tablePremium, tablePremiumChanges, tableReserved, tableReservedWas, tableReservedVariant} {
		more = tx.delSome(list.key().str(string(tld)), limit) == limit || more
	}
	if tx.FeatureLevel() >= registry.LevelLargeZones {
		const rows = 100 // of up to 400 kB each
		more = tx.delSome(tableJournal.key().str(string(tld)), rows) == rows || more
		more = tx.forgetDirty(tld, limit) || more
	}
	if tx.FeatureLevel() >= registry.LevelRemovalWithNames {
		tx.EndTask(taskFrozenChange, string(tld))
		for _, part := range []table{tableZone, tableZoneChain, tableResign, tableResignOf} {
			more = tx.delSome(part.key().str(string(tld)), limit) == limit || more
		}
	}
	return more
}

// delSome deletes up to limit rows that begin with the prefix and returns how many it did.
func (tx *Tx) delSome(prefix key, limit int) int {
	var rows []key
	tx.scan(prefix, nil, func(rest, _ []byte) bool {
		rows = append(rows, append(append(key{}, prefix...), rest...))
		return len(rows) < limit
	})
	for _, row := range rows {
		tx.del(row)
	}
	return len(rows)
}
