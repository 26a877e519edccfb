package store

// tableRefusalText maps a log entry to this node's texts for the commands that the entry refused.
// Other builds of the program may word a refusal differently, so no rule reads the table and no
// hash covers it. A row is deleted together with the entry's row in tableResults.
const tableRefusalText table = 0x02

// isLocal reports whether the table's rows are a node's own and not part of the state hash.
func isLocal(t table) bool { return t < tableMeta }

// writeRefusalTexts writes the refusal texts of the entry's results, if there are any.
func (tx *Tx) writeRefusalTexts() {
	var all []refusalText
	for i := range tx.results {
		if text := tx.results[i].words; len(text) > 0 {
			all = append(all, refusalText{place: uint64(i), text: text})
		}
	}
	if len(all) > 0 {
		tx.insert(tableRefusalText.key().uint(tx.at.Index), writeRow(&all, refusalTextFields))
	}
}

// refusalText is the refusal text for the result at a position in its entry.
type refusalText struct {
	place uint64
	text  []byte
}

func refusalTextFields(f *fields, all *[]refusalText) {
	messages(f, 1, all, func(f *fields, w *refusalText) {
		number(f, 1, &w.place)
		f.bytes(2, &w.text)
	})
}

// refusalText returns the refusal text for the result at a position in its entry, or nil.
func (tx *ReadTx) refusalText(index uint64, place int) []byte {
	row, _ := tx.get(tableRefusalText.key().uint(index))
	var all []refusalText
	readRow("words for an entry", row, &all, refusalTextFields)
	for _, w := range all {
		if w.place == uint64(place) {
			return w.text
		}
	}
	return nil
}

// purgeRefusalTexts deletes the refusal texts of the log entries, from the index first on, whose
// results have been deleted.
func (tx *Tx) purgeRefusalTexts(first uint64) {
	var indexes []uint64
	tx.scan(tableRefusalText.key(), tableRefusalText.key().uint(first), func(rest, _ []byte) bool {
		index := decodeUint("words for an entry", rest)
		if index >= tx.requests.oldest {
			return false
		}
		indexes = append(indexes, index)
		return true
	})
	for _, index := range indexes {
		tx.del(tableRefusalText.key().uint(index))
	}
}
