package store

// Trial returns a transaction that starts from the state of a view and is never committed, so that
// a command can be tried without the log. Its writes are visible only through the transaction
// itself, which changes nothing that it shares with the store. It is valid for as long as the view
// is, and must be used by only one goroutine.
func (tx *ReadTx) Trial() *Tx {
	cache := newTxCache(tx.source, newDirtyNames(), &keyFilter{}, nil) // a filter that is not full excludes no key
	cache.view, cache.work, cache.tlds, cache.floors = tx, &workCounters{}, tx.TLDs(), dueFloors{}
	trial := newTx(tx.source, StateHash{}, cache, &requestIndex{})
	index, term := tx.Applied()
	trial.BeginEntry(index+1, term)
	return trial
}
