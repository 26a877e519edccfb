package store

import "cadastre/registry"

// VersionAt returns the version of an object that the command at that place of the log made,
// and the one before it; each nil if there is none.
func (tx *ReadTx) VersionAt(roid registry.ROID, index uint64, inEntry uint32) (before, at *Version) {
	tx.History(roid, func(v *Version) bool {
		switch {
		case v.Index < index || v.Index == index && v.InEntry < inEntry:
			before = v
			return true
		case v.Index == index && v.InEntry == inEntry:
			at = v
		}
		return false
	})
	return before, at
}

// VersionsBack calls fn for the versions of an object from before a place of the log, the latest first and down to the very first,
// until it returns false.
func (tx *ReadTx) VersionsBack(roid registry.ROID, index uint64, inEntry uint32, fn func(*Version) bool) {
	goesOn := true
	tx.scanBack(tableHistory.key().str(string(roid)), tableHistory.key().str(string(roid)).uint(index).uint32(inEntry), func(rest, value []byte) bool {
		goesOn = fn(placedVersion(rest, value))
		return goesOn
	})
	if !goesOn {
		return
	}
	if v := tx.firstVersion(roid); v != nil && (v.Index < index || v.Index == index && v.InEntry < inEntry) {
		fn(v)
	}
}

// PostingsOf returns the rows of the ledger that an entry of the log made. Their numbers grow with the entries, so that it finds
// them by halving.
func (tx *ReadTx) PostingsOf(index uint64) (rows []LedgerRow) {
	for low, high := uint64(1), tx.lastNumber("ledger"); low <= high && rows == nil; {
		middle, isEarlier := low+(high-low)/2, false
		tx.scan(tablePostings.key(), tablePostings.key().uint(middle), func(rest, value []byte) bool {
			last, entry := decodeUint("postings of an entry", rest), entryOfPostings(value)
			if isEarlier = entry < index; isEarlier {
				low = last + 1
			} else if entry == index {
				rows = decodePostings(last, value)
			}
			return false
		})
		if !isEarlier {
			high = middle - 1
		}
	}
	return rows
}

// entryOfPostings reads only what the first postings have in common.
func entryOfPostings(value []byte) uint64 {
	var common LedgerRow
	decodeRow("postings of an entry", value, func(d *decoder) {
		if d.next() {
			readField(d, &common, ledgerFields)
		}
	})
	return common.Index
}
