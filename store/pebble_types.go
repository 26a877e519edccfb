package store

import (
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// No field or method of an exported type may lead to Pebble's DB, Snapshot, Batch or Iterator. The
// compiler would compile Pebble's generic types again in every package that uses the store, for a
// second each. So fields hold the interfaces below, and functions give the types back.
// TestStoryPebbleIsCompiledOnce checks this.

// source is what a ReadTx reads from: a snapshot, or the database while entries are applied.
type source interface {
	Get(key []byte) ([]byte, io.Closer, error)
	Close() error
}

// pebbleDB returns the database that src is.
func pebbleDB(src source) *pebble.DB { return src.(*pebble.DB) }

// newIter returns an iterator over the keys from lower on and before upper. Nil is no bound.
func newIter(src source, lower, upper []byte) (*pebble.Iterator, error) {
	return src.(pebble.Reader).NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
}

// iterator is a *pebble.Iterator.
type iterator interface {
	Valid() bool
	Key() []byte
	Stats() pebble.IteratorStats
	Close() error
}

// pebbleIter returns the iterator with all its methods.
func pebbleIter(iter iterator) *pebble.Iterator { return iter.(*pebble.Iterator) }
