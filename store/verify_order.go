package store

import (
	"bytes"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"cadastre/registry"
)

// maxCursors bounds the iterators of InOrder, each of which holds some blocks in memory.
const maxCursors = 64

// stepsBeforeSeek is how many rows a cursor steps over before it seeks, which takes about as long.
const stepsBeforeSeek = 8

// InOrder runs fn with another view of the same state, for one goroutine that looks up objects and
// published names mostly in the order of their keys. A lookup then costs a step of an iterator, which
// makes a walk with lookups a merge join. The view leaves the row cache alone. Use it instead of seeking
// with an iterator, which forgets the error of a read at its next seek.
func (tx *ReadTx) InOrder(fn func(tx *ReadTx)) {
	if tx.cache != nil { // not all rows of a transaction are in its source
		fn(tx)
		return
	}
	src := &orderedSource{Reader: tx.source.(pebble.Reader), cursors: map[string]*orderedCursor{}}
	defer src.closeCursors()
	fn(&ReadTx{
		source: src, dirty: tx.dirty, requests: tx.requests, passed: tx.passed, maxBound: tx.maxBound,
		tlds: tx.tlds, registrars: tx.registrars, meta: unsharedRows(),
	})
}

// orderedSource answers lookups from one cursor for each table or zone.
type orderedSource struct {
	pebble.Reader
	cursors map[string]*orderedCursor
}

// orderedCursor is an iterator that is positioned at the first row at or after the key sought.
type orderedCursor struct {
	rows   *pebble.Iterator
	sought []byte
}

// cursorPrefix returns the prefix that k shares with the other keys of its cursor, or nil if k is
// looked up without a cursor.
func cursorPrefix(k []byte) []byte {
	switch table(k[0]) {
	case tableDomain, tableHost, tableContact, tablePaymentRequest, tableBacklogCount:
		return k[:1]
	case tableTask: // the same few tasks are looked up for each object
		return k[:min(2, len(k))]
	case tableZone:
		return k[:bytes.IndexByte(k, separator)+1]
	default:
		return nil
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
}

// walk is walkFrom for a whole table.
func (tx *ReadTx) walk(t table, fn func(rest, value []byte) bool) { tx.walkFrom(t.key(), t.key(), fn) }

// walkFrom is like scan, but makes no copies where it can: the arguments of fn are valid only until
// fn returns.
func (tx *ReadTx) walkFrom(prefix, start key, fn func(rest, value []byte) bool) {
	switch {
	case tx.cache != nil || isArchived(table(prefix[0])):
		tx.scan(prefix, start, fn)
	case !tx.hasNoRows(prefix):
		tx.eachStoredRowIn(start, prefixEnd(prefix), func(k, value []byte) bool { return fn(k[len(prefix):], value) })
	}
}

// WalkDomains is like EachDomain, but reuses the domain and its slices for the next call of fn, so
// the caller must keep neither.
func (tx *ReadTx) WalkDomains(fn func(*registry.Domain) bool) {
	d := &registry.Domain{}
	tx.walk(tableDomain, func(_, value []byte) bool { return fn(decodeDomainInto(d, value)) })
}

func decodeDomainInto(d *registry.Domain, value []byte) *registry.Domain {
	*d = registry.Domain{Contacts: d.Contacts[:0], NameServers: d.NameServers[:0], Graces: d.Graces[:0], DS: d.DS[:0]}
	readTextRow("domain", value, d, domainFields)
	return d
}
