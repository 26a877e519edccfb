package store

import (
	"cmp"
	"encoding/binary"
	"slices"

	"cadastre/registry"
)

// metaRestores lists the restores and recoveries that the state has been through.
const metaRestores = "restores"

// Restore records a restore or a recovery, which may have undone log entries that readers of the
// event feed have seen.
type Restore struct {
	// Index is the index of the log entry that recorded the restore.
	Index uint64
	// Floor is the number above which the counters continued (see RaiseNumbers). It is derived from
	// the time of the restore, and so differs between two restores of the same backup.
	Floor uint64
}

// Restores returns the restores and recoveries that the state has been through, the oldest first.
func (tx *ReadTx) Restores() []Restore {
	return valueOrZero(tx, tableMeta.key().tail(metaRestores), "restores", restoresFields)
}

// RecordRestore records a restore at the log entry that is being applied.
func (tx *Tx) RecordRestore(floor uint64) {
	all := append(tx.Restores(), Restore{Index: tx.at.Index, Floor: floor})
	tx.set(tableMeta.key().tail(metaRestores), writeRow(&all, restoresFields))
}

func restoresFields(f *fields, all *[]Restore) {
	messages(f, 1, all, func(f *fields, r *Restore) {
		number(f, 1, &r.Index)
		number(f, 2, &r.Floor)
	})
}

// LastChange returns the index of the latest entry that has changes or invoices, 0 if none has.
func (tx *ReadTx) LastChange() (index uint64) {
	if last, found := tx.InvoiceAt(tx.Books().LastInvoice); found {
		index = last.Index
	}
	for _, t := range [...]table{tableVersions, tableChanges} {
		tx.scanBack(t.key(), nil, func(rest, _ []byte) bool {
			index = max(index, binary.BigEndian.Uint64(rest))
			return false
		})
	}
	return index
}

// ChangesFrom calls fn for each log entry that has changes, from the index from on, until fn
// returns false. The changes of an entry always come in the same order.
func (tx *ReadTx) ChangesFrom(from uint64, fn func(index uint64, changes []Change) bool) {
	made := &entriesOn{tx: tx, table: tableVersions, from: from}
	changed := &entriesOn{tx: tx, table: tableChanges, from: from}
	for {
		index := min(made.index(), changed.index())
		if index == noEntry {
			return
		}
		var changes []Change
		for _, row := range made.take(index) {
			changes = append(changes, firstChanges(index, row.value)...)
		}
		for _, row := range changed.take(index) {
			changes = append(changes, tx.laterChanges(index, row)...)
		}
		slices.SortStableFunc(changes, func(a, b Change) int { return cmp.Compare(a.InEntry, b.InEntry) })
		if !fn(index, changes) {
			return
		}
	}
}

// noEntry is an index greater than that of any log entry.
const noEntry = ^uint64(0)

// entriesOn reads a table whose keys begin with the index of a log entry, in the order of the log
// and some rows at a time. entriesBack does the same backwards.
type entriesOn struct {
	tx    *ReadTx
	table table
	from  uint64
	rows  []entryRow
	ended bool
	ahead int
}

// index returns the index of the first entry that has not been taken yet, or noEntry.
func (e *entriesOn) index() uint64 {
	if len(e.rows) == 0 && !e.ended {
		e.fill()
	}
	if len(e.rows) == 0 {
		return noEntry
	}
	return e.rows[0].index
}

func (e *entriesOn) fill() {
	size := 0
	e.ahead = min(max(2, 8*e.ahead), entriesAtOnce)
	e.ended = true
	e.tx.scan(e.table.key(), e.table.key().uint(e.from), func(rest, value []byte) bool {
		if len(rest) < 8 {
			corrupt("changes", errRow)
		}
		index := binary.BigEndian.Uint64(rest)
		if (len(e.rows) >= e.ahead || size >= bytesAtOnce) && index >= e.from {
			e.ended = false
			return false // an entry is read as a whole
		}
		e.from = index + 1
		size = size + len(value)
		e.rows = append(e.rows, entryRow{index: index, rest: rest[8:], value: value})
		return true
	})
}

// take consumes and returns the rows of the entry with the given index.
func (e *entriesOn) take(index uint64) (taken []entryRow) {
	for e.index() == index {
		taken = append(taken, e.rows[0])
		e.rows = e.rows[1:]
	}
	return taken
}

// OldestPublication returns the number of the first publication that a zone's journal still has, 0
// if it has none.
func (tx *ReadTx) OldestPublication(tld registry.DomainName) (number uint64) {
	tx.scan(tableJournal.key().str(string(tld)), nil, func(rest, _ []byte) bool {
		number = decodeUint("journal", rest)
		return false
	})
	return number
}

// ContentRecords splits rrs into its published records, and leaves out the records that signing
// adds.
func ContentRecords(rrs []byte) (records [][]byte) {
	for record, rest := cutContent(rrs); record != nil; record, rest = cutContent(rest) {
		records = append(records, record)
	}
	return records
}
