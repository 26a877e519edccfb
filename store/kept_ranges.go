package store

import (
	"cmp"
	"slices"
	"sync"
)

// maxKeptRangesBytes bounds what one view or transaction keeps of blocks, and again of postings.
// That is room for ten of the largest bank statements, or for some hundred usual blocks.
const maxKeptRangesBytes = 8 << 20

// keptRanges has decoded rows of which each answers for a range of keys: blocks of the archive, or
// the postings of entries. Readers of the past ask for one key after the other, and most lie in a
// range that they have read before. At maxKeptRangesBytes the rows are gathered anew.
type keptRanges[K cmp.Ordered, V any] struct {
	mu    sync.Mutex
	all   []keptRange[K, V] // in order, and without overlaps
	bytes int
}

type keptRange[K cmp.Ordered, V any] struct {
	first, last K
	value       V
}

func (r *keptRanges[K, V]) placeOf(k K) (at int, isLast bool) {
	return slices.BinarySearchFunc(r.all, k, func(kept keptRange[K, V], k K) int { return cmp.Compare(kept.last, k) })
}

// find returns the value whose range has the key.
func (r *keptRanges[K, V]) find(k K) (value V, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if at, _ := r.placeOf(k); at < len(r.all) && r.all[at].first <= k {
		return r.all[at].value, true
	}
	return value, false
}

// keep adds a value that takes about size bytes.
func (r *keptRanges[K, V]) keep(first, last K, value V, size int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.bytes+size > maxKeptRangesBytes {
		r.all, r.bytes = nil, 0
	}
	if at, isKept := r.placeOf(last); !isKept {
		r.all = slices.Insert(r.all, at, keptRange[K, V]{first, last, value})
		r.bytes += size
	}
}

// changesPast reports whether the present command may have changed blocks or stored postings, as an
// erasure does. It then does not use the kept ones, which are dropped at its end.
func (tx *ReadTx) changesPast() bool {
	return tx.staged.touched.has(tablePostings) || tx.staged.touched.has(tableArchive)
}
