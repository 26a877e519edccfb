package store

// DataBytes returns the size of all rows before compression, without the journals of zones, which
// are bounded. It reads the whole state, and stops early when next returns false.
func (tx *ReadTx) DataBytes(next func() bool) (total uint64) {
	for t := tableMeta; t <= lastTable && next(); t++ {
		if t == tableJournal {
			continue
		}
		tx.scan(t.key(), nil, func(rest, value []byte) bool {
			total += uint64(1 + len(rest) + len(value))
			return next()
		})
	}
	return total
}
