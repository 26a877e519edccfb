package store

// SetMaxBound lowers what Bound returns in this transaction to at most limit. Zero lowers nothing.
func (tx *Tx) SetMaxBound(limit int) { tx.maxBound = limit }

// Bound returns how many objects a piece of work may look at or change, given its usual bound.
// Only tests get a lower number.
func (tx *ReadTx) Bound(usual int) int {
	if tx.maxBound > 0 {
		return min(usual, tx.maxBound)
	}
	return usual
}
