package store

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// The names that await publication are kept on disk as one row for each entry that made some
// dirty, without those that are clean or became dirty again since: a row for each name would be
// written and deleted again within a fraction of a second.

// dirtyEntries says which names became dirty last in which entry: the rest of their keys in
// tableDirty, sorted. It changes as entries are applied, ahead of the commit.
type dirtyEntries map[uint64][]string

// foldDirty brings the rows on disk up to date with the names that the entry has made dirty
// or clean.
func (tx *Tx) foldDirty() {
	m := tx.cache
	if len(m.changedDirty) == 0 {
		return
	}
	gone := map[uint64]map[string]bool{}
	var come []string
	for _, at := range m.changedDirty {
		row := &m.rows[at]
		name := row.key[1:]
		row.inMemory = true
		if row.hashed {
			since := decodeUint("dirty name", row.before)
			if gone[since] == nil {
				gone[since] = map[string]bool{}
			}
			gone[since][name] = true
			m.dirtyCount--
		}
		row.hashed, row.before, row.isChanged = !row.deleted, row.value, false
		if !row.deleted {
			come = append(come, name)
			m.dirtyCount++
		}
	}
	m.changedDirty = m.changedDirty[:0]
	for index, names := range gone {
		m.dirtyEntries[index] = slices.DeleteFunc(m.dirtyEntries[index], func(name string) bool { return names[name] })
		if len(m.dirtyEntries[index]) == 0 {
			delete(m.dirtyEntries, index)
			tx.del(tableDirtyEntry.key().uint(index))
			continue
		}
		tx.set(tableDirtyEntry.key().uint(index), encodeDirtyEntry(m.dirtyEntries[index]))
	}
	if len(come) > 0 {
		slices.Sort(come)
		m.dirtyEntries[tx.at.Index] = come
		tx.insert(tableDirtyEntry.key().uint(tx.at.Index), encodeDirtyEntry(come))
	}
}

// CountStillDirty is CountDirty for rules, the same on all nodes whatever they have committed: it
// counts the names that earlier commands made dirty and the present one has not cleaned.
func (tx *Tx) CountStillDirty(tld registry.DomainName) uint64 {
	m, prefix, count := tx.cache, string(tableDirty.key().str(string(tld))), tx.CountBacklog(tld)
	for _, names := range m.dirtyEntries {
		for _, name := range names {
			if strings.HasPrefix(name, prefix[1:]) && tx.has(tableDirty.key().tail(name)) {
				count++
			}
		}
	}
	for _, at := range m.changedDirty { // those that are new with this entry
		if row := &m.rows[at]; !row.hashed && strings.HasPrefix(row.key, prefix) && tx.has(key(row.key)) {
			count++
		}
	}
	return count
}

func encodeDirtyEntry(names []string) []byte {
	octets := 0
	for _, name := range names {
		octets += len(name) + 2
	}
	return appendRow(make([]byte, 0, octets), &names, dirtyEntryFields)
}

func decodeDirtyEntry(value []byte) []string {
	return readValue("dirty names of an entry", value, dirtyEntryFields)
}

func dirtyEntryFields(f *fields, names *[]string) { texts(f, 1, names) }

// loadDirty reads what is dirty into memory.
func loadDirty(tx *ReadTx) (*dirtyNames, dirtyEntries) {
	names, entries := newDirtyNames(), dirtyEntries{}
	tx.scan(tableDirtyEntry.key(), nil, func(rest, value []byte) bool {
		index := decodeUint("dirty names of an entry", rest)
		entries[index] = decodeDirtyEntry(value)
		rows := make([]keptRow, 0, len(entries[index]))
		for _, name := range entries[index] {
			rows = append(rows, keptRow{key: string(tableDirty.key().tail(name)), value: uintRow(index)})
		}
		names.committed(rows)
		return true
	})
	tx.scan(tableBacklogCount.key(), nil, func(_, _ []byte) bool { names.hadBacklog.Store(true); return false })
	return names, entries
}
