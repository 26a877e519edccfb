package store

import (
	"time"

	"cadastre/registry"
)

// tableChangeCount counts the changes of registrars that have a limit.
const tableChangeCount table = 0x9F // registrar → since when, and how many

// ChangeCount counts a registrar's changes within an hour.
type ChangeCount struct {
	Since   time.Time
	Changes uint64
}

// ChangeCount returns the count of a registrar.
func (tx *ReadTx) ChangeCount(id registry.RegistrarID) ChangeCount {
	return valueOrZero(tx, tableChangeCount.key().tail(string(id)), "count of changes", changeCountFields)
}

// PutChangeCount writes the count of a registrar.
func (tx *Tx) PutChangeCount(id registry.RegistrarID, count ChangeCount) {
	tx.set(tableChangeCount.key().tail(string(id)), writeRow(&count, changeCountFields))
}

// RecentChanges returns the counts of a registrar by the minute, the oldest first. They replace
// ChangeCount from registry.LevelGate on. If the row still holds a ChangeCount, that is returned as
// the only count.
func (tx *ReadTx) RecentChanges(id registry.RegistrarID) []ChangeCount {
	value, found := tx.get(tableChangeCount.key().tail(string(id)))
	if !found {
		return nil
	}
	row := readValue("counts of changes", value, recentChangesFields)
	if row.former.Changes > 0 {
		return []ChangeCount{row.former}
	}
	return row.counts
}

// PutRecentChanges writes the counts of a registrar by the minute.
func (tx *Tx) PutRecentChanges(id registry.RegistrarID, counts []ChangeCount) {
	tx.set(tableChangeCount.key().tail(string(id)), writeRow(&recentChanges{counts: counts}, recentChangesFields))
}

type recentChanges struct {
	former ChangeCount
	counts []ChangeCount
}

func recentChangesFields(f *fields, row *recentChanges) {
	changeCountFields(f, &row.former)
	messages(f, 3, &row.counts, changeCountFields)
}

func changeCountFields(f *fields, c *ChangeCount) {
	f.time(1, &c.Since)
	number(f, 2, &c.Changes)
}
