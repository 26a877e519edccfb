package store

import (
	"bytes"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// maxCursors bounds the iterators of InOrder, each of which holds some blocks in memory.
const maxCursors = 64

// stepsBeforeSeek is how many rows a cursor steps over before it seeks, which takes about as long.
const stepsBeforeSeek = 8

// InOrder runs fn with another view of the same state, for one goroutine that makes many lookups
// and short scans, mostly in the order of their keys. Each then moves an iterator instead of making
// one, so a walk with lookups is a merge join. The view leaves the row cache alone. Use it instead of
// seeking with an iterator, which forgets the error of a read at its next seek.
func (tx *ReadTx) InOrder(fn func(tx *ReadTx)) {
	if tx.cache != nil { // not all rows of a transaction are in its source
		fn(tx)
		return
	}
	src := &orderedSource{Reader: tx.source.(pebble.Reader), cursors: map[string]*orderedCursor{}, spare: map[table]*pebble.Iterator{}}
	defer src.closeCursors()
	view := &ReadTx{source: src, readHelpers: tx.readHelpers}
	// A walk leaves the caches of single lookups alone.
	view.rows = nil
	view.pollQueues = nil
	view.isFiltered = false
	view.meta = unsharedRows()
	fn(view)
}

// orderedSource answers lookups from one cursor for each table or zone.
type orderedSource struct {
	pebble.Reader
	cursors map[string]*orderedCursor
	// spare has, for each table, the iterator of a scan that has ended.
	spare map[table]*pebble.Iterator
}

// openRange returns an iterator for a scan within one table. It must be given to closeRange.
func openRange(src source, lower, upper key) *pebble.Iterator {
	if ordered, isOrdered := src.(*orderedSource); isOrdered && len(lower) > 0 {
		if iter := ordered.spare[table(lower[0])]; iter != nil {
			delete(ordered.spare, table(lower[0]))
			iter.SetBounds(lower, upper)
			iter.ResetStats()
			return iter
		}
	}
	iter, err := newIter(src, lower, upper)
	if err != nil {
		panic(fault("scan", err))
	}
	return iter
}

// closeRange ends a scan, and raises the error that it has met.
func closeRange(src source, iter *pebble.Iterator, lower, upper key) {
	ordered, isOrdered := src.(*orderedSource)
	// To move an iterator, Pebble relies on bounds that were in order.
	isReusable := isOrdered && len(lower) > 0 && bytes.Compare(lower, upper) < 0 && iter.Error() == nil
	if isReusable && ordered.spare[table(lower[0])] == nil {
		ordered.spare[table(lower[0])] = iter
	} else if err := iter.Close(); err != nil {
		panic(fault("scan", err))
	}
}

// orderedCursor is an iterator that is positioned at the first row at or after the key sought.
type orderedCursor struct {
	rows   *pebble.Iterator
	sought []byte
}

// cursorPrefix returns the prefix that k shares with the other keys of its cursor.
func cursorPrefix(k []byte) []byte {
	switch table(k[0]) {
	case tableTask: // the same few tasks are looked up for each object
		return k[:min(2, len(k))]
	case tableZone:
		return k[:bytes.IndexByte(k, separator)+1]
	default:
		return k[:1]
	}
}

func (s *orderedSource) Get(k []byte) ([]byte, io.Closer, error) {
	prefix := cursorPrefix(k)
	c := s.cursors[string(prefix)]
	if c == nil {
		if len(prefix) == 0 || len(s.cursors) == maxCursors {
			return s.Reader.Get(k)
		}
		rows, err := newIter(s.Reader, prefix, prefixEnd(prefix))
		if err != nil {
			return nil, nil, err
		}
		c = &orderedCursor{rows: rows}
		s.cursors[string(prefix)] = c
	}
	if err := c.seek(k); err != nil {
		return nil, nil, err
	}
	if !c.rows.Valid() || !bytes.Equal(c.rows.Key(), k) {
		return nil, nil, pebble.ErrNotFound
	}
	value, err := c.rows.ValueAndErr()
	return value, c, err
}

func (c *orderedCursor) seek(k []byte) error {
	isBefore := func() bool { return c.rows.Valid() && bytes.Compare(c.rows.Key(), k) < 0 }
	switch {
	case c.sought == nil || bytes.Compare(k, c.sought) < 0 || c.rows.Error() != nil:
		c.rows.SeekGE(k)
	case !isBefore():
		return nil
	default:
		for steps := 0; steps < stepsBeforeSeek && isBefore(); steps++ {
			c.rows.Next()
		}
		if isBefore() {
			c.rows.SeekGE(k)
		}
	}
	c.sought = append(c.sought[:0], k...)
	return c.rows.Error()
}

// Close implements the io.Closer that Get returns with a value. There is nothing to release.
func (*orderedCursor) Close() error { return nil }

func (s *orderedSource) closeCursors() {
	for _, c := range s.cursors {
		_ = c.rows.Close() // Get has returned its error
	}
	for _, iter := range s.spare {
		_ = iter.Close() // it has met no error
	}
}
