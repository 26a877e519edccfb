package store

type recalledValue struct{ key, value any }

// RecallInView returns what compute returns, and does not call it again while a view asks for the same key. Only the
// latest key is kept. While a command is applied, the state changes, so it returns the zero value without calling compute.
func RecallInView[K comparable, V any](tx *ReadTx, key K, compute func() V) (value V) {
	if tx.cache != nil {
		return value
	}
	if last := tx.recalled.Load(); last != nil && last.key == any(key) {
		if known, isOfType := last.value.(V); isOfType {
			return known
		}
	}
	value = compute()
	tx.recalled.Store(&recalledValue{key, value})
	return value
}
