package store

import "slices"

// Try runs a part of the current command. If part returns an error, its writes are discarded, while
// the command's earlier writes stay. part must not call Try, Keep or Drop.
func (tx *Tx) Try(part func() error) error {
	s := &tx.staged
	p := &tx.cache.packed
	writes := len(s.writes)
	rows := len(p.stagedLedger)
	versions := slices.Clone(p.stagedVersions)
	changes := len(p.stagedChanges)
	left := slices.Clone(tx.leftContacts)
	s.isTrying = true
	err := part()
	replaced := s.replaced
	s.isTrying = false
	s.replaced = nil
	if err == nil {
		return nil
	}
	tx.cache.floors.lowerFor(replaced)
	tx.cache.floors.lowerFor(s.writes[writes:])
	for _, w := range slices.Backward(replaced) {
		*s.find([]byte(w.key)) = w
	}
	for _, w := range slices.Backward(s.writes[writes:]) {
		delete(s.places, w.key)
		s.keys[w.key[0]].remove(w.key)
	}
	s.writes = s.writes[:writes]
	if writes <= searchedRows {
		clear(s.places)
	}
	p.dropLedgerAfter(rows)
	p.stagedVersions, p.stagedChanges, tx.leftContacts = versions, p.stagedChanges[:changes], left
	return err
}
