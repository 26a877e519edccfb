package store

// tableWords has this node's texts for the commands that an entry refused: entry → Words. Other
// programs may put it in other words, so that no rule reads it and no hash covers it. A row goes
// with that of the entry in tableResults.
const tableWords table = 0x02

// isLocal reports whether the table's rows are a node's own and not part of the state hash.
func isLocal(t table) bool { return t < tableMeta }

// writeWords writes the refusal texts of the entry's results, if there are any.
func (tx *Tx) writeWords() {
	var all []placedWords
	for i := range tx.results {
		if words := tx.results[i].words; len(words) > 0 {
			all = append(all, placedWords{place: uint64(i), words: words})
		}
	}
	if len(all) > 0 {
		tx.insert(tableWords.key().uint(tx.at.Index), writeRow(&all, wordsFields))
	}
}

// placedWords is the refusal text for the result at a position in its entry.
type placedWords struct {
	place uint64
	words []byte
}

func wordsFields(f *fields, all *[]placedWords) {
	messages(f, 1, all, func(f *fields, w *placedWords) {
		number(f, 1, &w.place)
		f.octets(2, &w.words)
	})
}

// words returns the refusal text for the result at a position in its entry, or nil.
func (tx *ReadTx) words(index uint64, place int) []byte {
	row, _ := tx.get(tableWords.key().uint(index))
	var all []placedWords
	readRow("words for an entry", row, &all, wordsFields)
	for _, w := range all {
		if w.place == uint64(place) {
			return w.words
		}
	}
	return nil
}

// purgeWords removes the words for entries from the first on whose results are gone.
func (tx *Tx) purgeWords(first uint64) {
	var indexes []uint64
	tx.scan(tableWords.key(), tableWords.key().uint(first), func(rest, _ []byte) bool {
		index := decodeUint("words for an entry", rest)
		if index >= tx.requests.oldest {
			return false
		}
		indexes = append(indexes, index)
		return true
	})
	for _, index := range indexes {
		tx.del(tableWords.key().uint(index))
	}
}
