package store

import (
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// No field or method of an exported type may lead to Pebble's DB, Snapshot, Batch or Iterator.
// Otherwise the compiler would compile Pebble's generic types again in every package that uses the
// store, which takes a second per package. Fields therefore hold the interfaces below, and plain
// functions convert them back to Pebble's types. TestStoryPebbleIsCompiledOnce checks this.

// source is what a ReadTx reads from: a snapshot, or the database while entries are applied.
type source interface {
	Get(key []byte) ([]byte, io.Closer, error)
	Close() error
}

// pebbleDB converts src, which must be the database, back to Pebble's type.
func pebbleDB(src source) *pebble.DB { return src.(*pebble.DB) }

// newIter returns an iterator over the keys from lower (inclusive) to upper (exclusive). A nil
// bound means no bound.
func newIter(src source, lower, upper []byte) (*pebble.Iterator, error) {
	return src.(pebble.Reader).NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
}

// iterator is the interface in which a *pebble.Iterator is held.
type iterator interface {
	Valid() bool
	Key() []byte
	Stats() pebble.IteratorStats
	Close() error
}

// pebbleIter converts iter back to Pebble's type, which has all the methods.
func pebbleIter(iter iterator) *pebble.Iterator { return iter.(*pebble.Iterator) }
