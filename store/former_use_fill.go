package store

import (
	"slices"

	"cadastre/registry"
)

// formerUseStep bounds the rows from before registry.LevelErasure that one tick indexes.
const formerUseStep = 500

// formerUseSources are the tables from which the indexes are filled, in the order of their keys.
var formerUseSources = []table{tableHistory, tableApplication, tableChanges}

// BeginFormerUses starts the task that fills the indexes of former_use.go from the rows that
// earlier feature levels wrote. In a small registry, the task finishes within this call.
func (tx *Tx) BeginFormerUses() {
	tx.PutTask(TaskFormerUses, "", "")
	tx.BackfillFormerUses()
}

// KnowsFormerUses reports whether the indexes of former_use.go are complete.
func (tx *ReadTx) KnowsFormerUses() bool {
	_, isUnderway := tx.Task(TaskFormerUses, "")
	return tx.indexesFormerUses() && !isUnderway
}

// BackfillFormerUses indexes up to formerUseStep more rows. The cursor of TaskFormerUses is the key
// of the next row to index.
func (tx *Tx) BackfillFormerUses() {
	cursor, found := tx.Task(TaskFormerUses, "")
	if !found {
		return
	}
	left := formerUseStep
	for _, t := range formerUseSources {
		if cursor != "" && table(cursor[0]) > t {
			continue
		}
		next := ""
		tx.scan(t.key(), key(max(cursor, string(t.key()))), func(rest, value []byte) bool {
			if left--; left < 0 {
				next = string(t.key().bytes(rest))
				return false
			}
			tx.indexOlderRow(t, rest, value)
			return true
		})
		if next != "" {
			tx.PutTask(TaskFormerUses, "", next)
			return
		}
	}
	tx.EndTask(TaskFormerUses, "")
}

func (tx *Tx) indexOlderRow(t table, rest, value []byte) {
	switch {
	case t == tableHistory:
		roid, place := cutVersionKey(rest)
		tx.indexOlderVersion(roid, placedVersion(place, value))
	case t == tableApplication:
		a := decodeApplication(string(rest), value)
		tx.noteApplied(a, a.StatusAt)
	case len(value) > 0:
		var entry entryChanges
		readRow("changes", value, &entry, entryChangesFields)
		tx.noteReasons(decodeUint("changes", rest), entry.changes)
	}
}

// indexOlderVersion compares a version with the one before it, and records the former uses of
// contacts that the comparison shows.
func (tx *Tx) indexOlderVersion(roid registry.ROID, v *Version) {
	if v.Kind != registry.KindDomain && v.Kind != registry.KindOrg && v.Kind != registry.KindApplication {
		return
	}
	tx.VersionsBack(roid, v.Index, v.InEntry, func(older *Version) bool {
		use := FormerUse{Kind: v.Kind, Name: v.Key, ROID: roid, Until: v.At}
		switch v.Kind {
		case registry.KindApplication:
			tx.noteApplied(older.Application(string(roid)), v.At)
		case registry.KindOrg:
			use.Name = registry.OrgID(v.Key).Key()
			tx.noteFormerUse(use, missingContacts(contactsOfOrg(older.Org()), contactsOfOrg(v.Org())))
		default:
			before := contactsOfDomain(older.Domain())
			after := contactsOfDomain(v.Domain())
			left := missingContacts(before, after)
			tx.noteFormerUse(use, left)
			tx.inferCopies(left, missingContacts(after, before), v.Place())
		}
		return false
	})
}

// inferCopies finds the copies among the contacts that replaced others in a domain: earlier levels
// did not record what a copy was made from.
func (tx *Tx) inferCopies(left, added []registry.ContactID, at registry.LogPlace) {
	for _, id := range added {
		copied, isCopy := tx.contactAsOf(id, at, func(first *Version) bool { return first.Contact().IsCopy })
		if !isCopy {
			continue
		}
		data := tx.FirstVersionOf(copied).Contact()
		for _, other := range left {
			original, found := tx.contactAsOf(other, at, func(*Version) bool { return true })
			if found && tx.everHad(original, data) {
				tx.NoteCopy(original, copied)
			}
		}
	}
}

// contactAsOf returns the ROID of the contact that had the id at a place in the log. The boolean
// reports whether there was such a contact and fits accepts its first version.
func (tx *ReadTx) contactAsOf(id registry.ContactID, at registry.LogPlace, fits func(first *Version) bool) (registry.ROID, bool) {
	for _, roid := range slices.Backward(tx.ROIDsOf(registry.KindContact, id.Key())) {
		if first := tx.FirstVersionOf(roid); first != nil && !at.Precedes(first.Place()) {
			return roid, fits(first)
		}
	}
	return "", false
}

// everHad reports whether one of the latest maxComparedVersions versions of a contact has the same
// personal data as data.
func (tx *ReadTx) everHad(roid registry.ROID, data *registry.Contact) (had bool) {
	seen := 0
	tx.VersionsBack(roid, ^uint64(0), 0, func(v *Version) bool {
		seen++
		had = v.Contact().SameValuesIn(data, registry.AllFields)
		return !had && seen < maxComparedVersions
	})
	return had
}
