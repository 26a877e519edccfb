package store

// DataBytes returns the size of all rows. Archived rows count with the size of the blocks that they
// are in. The journals of zones, whose size is bounded, are left out. DataBytes reads the whole
// state, and stops early when next returns false.
func (tx *ReadTx) DataBytes(next func() bool) (total uint64) {
	for t := tableMeta; t <= lastTable && next(); t++ {
		if t == tableJournal {
			continue
		}
		tx.scanStored(t.key(), t.key(), prefixEnd(t.key()), func(rest, value []byte) bool {
			total += uint64(1 + len(rest) + len(value))
			return next()
		})
	}
	return total
}

// JournalBytes returns the size of the journals of all zones, from registry.LevelLargeZones on.
func (tx *ReadTx) JournalBytes() (total uint64) {
	for _, tld := range tx.TLDs() {
		total += tx.journalSpan(tld.Name, tx.ZoneState(tld.Name).Publications).bytes
	}
	return total
}
