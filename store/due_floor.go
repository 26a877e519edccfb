package store

import "bytes"

// dueFloors tells, for each table of what is due, a key below which there is no row. What was done
// is deleted from the front of these tables, and looking for the first row would go through all
// that the database still remembers as deleted: with many items due at once, most of the work.
type dueFloors map[table]key

func isDueTable(t table) bool {
	return t == tableDue || t == tableDueContact || t == tableDueMaint || t == tableDueAddGrace
}

// lower notes that a row is written.
func (f dueFloors) lower(k key) {
	if t := table(k[0]); isDueTable(t) && bytes.Compare(k, f[t]) < 0 {
		delete(f, t)
	}
}

// lowerFor notes that staged writes are discarded, so that the rows which they deleted are back.
func (f dueFloors) lowerFor(discarded []stagedWrite) {
	for i := range discarded {
		if k := discarded[i].key; isDueTable(table(k[0])) {
			f.lower(key(k))
		}
	}
}

// floor returns where to begin to look in the table, nil for its begin.
func (tx *ReadTx) floor(t table) key {
	if tx.cache == nil {
		return nil
	}
	return tx.cache.floors[t]
}

// raiseFloor notes the first row of the table.
func (tx *ReadTx) raiseFloor(t table, first key) {
	if tx.cache != nil {
		tx.cache.floors[t] = first
	}
}
