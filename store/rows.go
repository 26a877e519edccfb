package store

import "time"

// getRow returns the decoded row at k, or the zero value and false if there is none.
func getRow[T any](tx *ReadTx, k key, decode func([]byte) T) (v T, found bool) {
	value, found := tx.get(k)
	if !found {
		return v, false
	}
	return decode(value), true
}

// getValue is getRow for a row that readValue decodes. what names the row if it is corrupt.
func getValue[T any](tx *ReadTx, k key, what string, list func(*fields, *T)) (T, bool) {
	return getRow(tx, k, func(value []byte) T { return readValue(what, value, list) })
}

// valueOrZero is getValue for a row whose absence means the zero value.
func valueOrZero[T any](tx *ReadTx, k key, what string, list func(*fields, *T)) T {
	v, _ := getValue(tx, k, what, list)
	return v
}

// uintOrZero returns the number in the row at k, or 0 if there is none.
func (tx *ReadTx) uintOrZero(k key, what string) uint64 {
	n, _ := getRow(tx, k, func(value []byte) uint64 { return decodeUint(what, value) })
	return n
}

// getTime is getRow for a row that holds a time.
func (tx *ReadTx) getTime(k key, what string) (time.Time, bool) {
	return getRow(tx, k, func(value []byte) time.Time { return decodeTime(what, value) })
}

// allRows returns the decoded rows whose key begins with prefix, in key order; nil if there are none.
func allRows[T any](tx *ReadTx, prefix key, decode func([]byte) T) (all []T) {
	tx.scan(prefix, nil, func(_, value []byte) bool {
		all = append(all, decode(value))
		return true
	})
	return all
}

// countRows counts the rows whose key begins with prefix, and stops once it has reached limit.
func (tx *ReadTx) countRows(prefix key, limit int) (count int) {
	tx.scan(prefix, nil, func(_, _ []byte) bool {
		count++
		return count < limit
	})
	return count
}

// anyRow reports whether the key of any row begins with prefix.
func (tx *ReadTx) anyRow(prefix key) bool { return tx.countRows(prefix, 1) > 0 }
