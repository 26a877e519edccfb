package store

import (
	"slices"

	"cadastre/registry"
)

// Place returns where the command that made the version stands in the log.
func (v *Version) Place() registry.LogPlace {
	return registry.LogPlace{Index: v.Index, InEntry: v.InEntry}
}

// FirstVersionOf returns the version with which an object began, nil if there never was one.
func (tx *ReadTx) FirstVersionOf(roid registry.ROID) (first *Version) {
	tx.History(roid, func(v *Version) bool {
		first = v
		return false
	})
	return first
}

// LastVersionOf returns the latest version of an object, nil if there never was one.
func (tx *ReadTx) LastVersionOf(roid registry.ROID) (last *Version) {
	tx.VersionsBack(roid, ^uint64(0), 0, func(v *Version) bool {
		last = v
		return false
	})
	return last
}

func historyKey(roid registry.ROID, at registry.LogPlace) key {
	return tableHistory.key().str(string(roid)).uint(at.Index).uint32(at.InEntry)
}

// versionsFrom calls fn for the versions of an object from a place in the log on, until fn returns
// false.
func (tx *ReadTx) versionsFrom(roid registry.ROID, from registry.LogPlace, fn func(*Version) bool) {
	if index, inEntry, ok := placeOf(roid); ok && !(registry.LogPlace{Index: index, InEntry: inEntry}).Precedes(from) {
		if first := tx.firstVersion(roid); first != nil && !fn(first) {
			return
		}
	}
	tx.scan(tableHistory.key().str(string(roid)), historyKey(roid, from), func(rest, value []byte) bool { return fn(placedVersion(rest, value)) })
}

// rewriteVersion replaces the content and the free texts of a version from an earlier entry, and
// returns how many bytes that wrote. Only erasures change history.
func (tx *Tx) rewriteVersion(roid registry.ROID, v *Version) int {
	v.IsErased = true
	k := historyKey(roid, v.Place())
	row := writeRow(v, versionFields)
	if !tx.has(k) {
		k = tableVersions.key().uint(v.Index)
		packed, _ := tx.get(k)
		row = replaceFirstVersion(packed, roid, v)
	}
	tx.set(k, row)
	if v.Kind == registry.KindContact {
		tx.contactWrites.erased = append(tx.contactWrites.erased, registry.ContactID(v.Key).Key())
	}
	tx.NoteErased(tx.Now())
	return len(row)
}

// replaceFirstVersion takes value, a log entry's row of first versions, and returns it with the
// version of roid replaced by v. The other versions are copied as they are.
func replaceFirstVersion(value []byte, roid registry.ROID, v *Version) (row []byte) {
	decodeRow("first versions of an entry", value, func(d *decoder) {
		for from := 0; row == nil && d.next(); from = len(value) - len(d.b) {
			item := decoder{b: d.raw}
			if d.num != fieldPackedItem || !item.next() || item.num != fieldPackedROID || string(item.raw) != string(roid) {
				continue
			}
			var own packedVersion
			readField(d, &own, packedVersionFields)
			own.row = v.row
			own.CLTRID = v.CLTRID
			own.Reason = v.Reason
			own.Report = v.Report
			own.IsErased = v.IsErased
			var f fields
			message(&f, fieldPackedItem, &own, true, packedVersionFields)
			row = slices.Concat(value[:from], f.out.b, d.b)
		}
	})
	if row == nil {
		corrupt("first versions of an entry", errRow)
	}
	return row
}
