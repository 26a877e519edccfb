package events

import "cadastre/store"

// ReadSelected is Read for a page that turns to the store's index after its first entry.
func ReadSelected(tx *store.ReadTx, q Query) *Page {
	r := newReading(tx, q)
	r.inVain = selectAfter
	return r.read()
}
