package store

import (
	"bytes"
	"context"
	"hash/maphash"
	"sync"
	"sync/atomic"
)

const (
	// firstFilterKeys is what the first part of a filter is made for; each further one holds
	// twice as many as the one before.
	firstFilterKeys = 1 << 20
	// filterKeysPerBlock keys share a block of 512 bits: about one in a thousand that is not
	// there is taken for one that may be.
	filterKeysPerBlock = 32
	filterBitsPerKey   = 6
	// fillPieceRows is how many rows are read in one view while a filter is filled, so that
	// a state that is replaced meanwhile need not wait long.
	fillPieceRows = 20_000
)

// keyFilter knows most keys that are not there without asking the disk: every create of a
// domain asks whether its name is free, and every publication what was published before. Among
// 400 000 names a create costs more than four times as much without it. It
// is a Bloom filter of blocks over all keys of some tables that have been there since it was
// made. Until it is full it says nothing.
type keyFilter struct {
	seed  maphash.Seed
	full  atomic.Bool
	parts atomic.Pointer[[]*filterPart]
	// listParts has the keys of the clearinghouse's lists. Among the others, a million of them would
	// fill a part, which every other lookup would then have to read too.
	listParts atomic.Pointer[[]*filterPart]
	// hasKeys is false for a replicated table, filtered or not, that has had no row. Most tables belong
	// to features that a registry does not use.
	hasKeys [256]atomic.Bool
	mu      sync.Mutex // guards adding
	// maxBytes bounds each of the two sets of parts. Beyond it the last one gets more keys than it is made for, and
	// excludes fewer.
	maxBytes int64
}

type filterPart struct {
	blocks []filterBlock // a power of two
	room   int           // keys that may still come; guarded by keyFilter.mu
}

type filterBlock [8]atomic.Uint64

const filterBlockBytes = 64

func newKeyFilter(maxBytes int64) *keyFilter {
	f := &keyFilter{seed: maphash.MakeSeed(), maxBytes: maxBytes}
	f.parts.Store(&[]*filterPart{newFilterPart(firstFilterKeys)})
	f.listParts.Store(&[]*filterPart{})
	return f
}

func (f *keyFilter) partsOf(t table) *atomic.Pointer[[]*filterPart] {
	if t == tableTrademarkEntry {
		return &f.listParts
	}
	return &f.parts
}

func newFilterPart(keys int) *filterPart {
	return &filterPart{blocks: make([]filterBlock, keys/filterKeysPerBlock), room: keys}
}

// isFiltered reports whether the filter knows the keys of a table: rows that are looked for when they
// are about to be made, and tasks and reserved labels, since every create asks whether hosts wait
// for its name and whether it is reserved. During a claims phase, it asks the claims list too.
func isFiltered(t table) bool {
	switch t {
	case tableAppliedFor, tableDomain, tableHost, tableContact, tableContactName, tableContactAddress,
		tableAddress, tableOfRegistrar, tableSubordinate, tableBillingLine,
		tableZone, tableZoneChain, tableResignOf, tableBacklog, tableTask, tableReserved, tableTrademarkEntry:
		return true
	}
	return false
}

// groupOf returns the beginning that a key shares with the rows that are scanned together with it, in
// the tables where most such scans find nothing. It is nil for other tables, and if k is shorter.
func groupOf(k []byte) []byte {
	fixedBytes, texts := groupShape(table(k[0]))
	if fixedBytes == 0 || len(k) < fixedBytes {
		return nil
	}
	end := fixedBytes
	for range texts {
		length := bytes.IndexByte(k[end:], separator)
		if length < 0 {
			return nil
		}
		end += length + 1
	}
	return k[:end]
}

// groupShape returns the parts of a table's groups, and zeros if it has none.
func groupShape(t table) (fixedBytes, texts int) {
	switch t {
	case tableTask: // of one kind
		return 2, 0
	case tableHistory, tableSubordinate: // of one object
		return 1, 1
	case tableNameROID: // of one kind and name
		return 2, 1
	case tableVariant: // of one TLD and variant key
		return 1, 2
	}
	return 0, 0
}

// excludes says that the key is not there, nor was in any view that began with a full filter.
func (f *keyFilter) excludes(k []byte) bool {
	if isLocal(table(k[0])) || !f.full.Load() {
		return false
	}
	return !f.hasKeys[k[0]].Load() || isFiltered(table(k[0])) && f.lacks(k)
}

// excludesPrefix is excludes for all keys that begin with the prefix.
func (f *keyFilter) excludesPrefix(prefix []byte) bool {
	if len(prefix) == 0 || isLocal(table(prefix[0])) || !f.full.Load() {
		return false
	}
	group := groupOf(prefix)
	return !f.hasKeys[prefix[0]].Load() || group != nil && f.lacks(group)
}

// hasNoRows reports whether it is known without the disk that no key begins with the prefix.
func (tx *ReadTx) hasNoRows(prefix key) bool {
	if tx.cache == nil {
		return tx.isFiltered && tx.filter.excludesPrefix(prefix)
	}
	return tx.cache.filter.excludesPrefix(prefix) && !tx.staged.hasPrefix(prefix)
}

// lacks reports whether a key or group was never added.
func (f *keyFilter) lacks(k []byte) bool {
	hash := maphash.Bytes(f.seed, k)
	for _, part := range *f.partsOf(table(k[0])).Load() {
		if part.mayContain(hash) {
			return false
		}
	}
	return true
}

// add makes the key known. It comes before the commit of the key's row.
func (f *keyFilter) add(k []byte) {
	if has := &f.hasKeys[k[0]]; !has.Load() {
		has.Store(true)
	}
	if group := groupOf(k); group != nil {
		f.addOne(group)
	}
	if isFiltered(table(k[0])) {
		f.addOne(k)
	}
}

func (f *keyFilter) addOne(k []byte) {
	hash := maphash.Bytes(f.seed, k)
	f.mu.Lock()
	defer f.mu.Unlock()
	own := f.partsOf(table(k[0]))
	if len(*own.Load()) == 0 {
		own.Store(&[]*filterPart{newFilterPart(firstFilterKeys)})
	}
	parts := *own.Load()
	for _, part := range parts {
		if part.mayContain(hash) {
			return
		}
	}
	last := parts[len(parts)-1]
	if last.room == 0 && 4*int64(len(last.blocks))*filterBlockBytes <= f.maxBytes { // all parts together
		last = newFilterPart(2 * filterKeysPerBlock * len(last.blocks))
		grown := append(append([]*filterPart{}, parts...), last)
		own.Store(&grown)
	}
	last.room--
	last.add(hash)
}

// The upper half of a hash chooses the block, six bits at a time of the lower the bits in
// it; each bit lies in another word or another place of it.
func (p *filterPart) block(hash uint64) *filterBlock {
	return &p.blocks[(hash>>40)&uint64(len(p.blocks)-1)]
}

func (p *filterPart) mayContain(hash uint64) bool {
	block := p.block(hash)
	for i := range filterBitsPerKey {
		bit := hash >> (6 * i) & 63
		if block[i].Load()&(1<<bit) == 0 {
			return false
		}
	}
	return true
}

func (p *filterPart) add(hash uint64) {
	block := p.block(hash)
	for i := range filterBitsPerKey {
		bit := hash >> (6 * i) & 63
		block[i].Or(1 << bit)
	}
}

// FillFilter reads the keys of the state into memory and, as far as they fit, the objects, which spares
// commands and lookups many reads, and does so again when the state was replaced. It ends with ctx. Without
// it everything works, more slowly.
func (s *Store) FillFilter(ctx context.Context) error {
	for {
		filter, err := s.fillFilter(ctx)
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-filter:
		}
	}
}

// fillFilter fills the filter of the present state and returns a channel that is closed when
// the state is replaced.
func (s *Store) fillFilter(ctx context.Context) (replaced <-chan struct{}, err error) {
	var current *keyFilter
	for _, t := range fillOrder() {
		next := t.key()
		for len(next) > 0 && ctx.Err() == nil {
			err := s.View(func(tx *ReadTx) error {
				if current != nil && tx.filter != current {
					current, next = nil, nil
					return nil
				}
				current, replaced = tx.filter, s.replaced
				next = tx.addKeys(t, next)
				return nil
			})
			if err != nil {
				return nil, err
			}
			if current == nil { // replaced meanwhile
				return s.fillFilter(ctx)
			}
		}
	}
	if ctx.Err() == nil {
		current.full.Store(true)
	}
	return replaced, nil
}

// fillOrder returns all replicated tables. Objects come last, so that their files are the ones that
// stay in the kernel's cache.
func fillOrder() (tables []table) {
	for t := tableMeta; t <= lastTable; t++ {
		if !isObjectTable(t) {
			tables = append(tables, t)
		}
	}
	return append(tables, tableDomain, tableHost, tableContact)
}

// addKeys adds a piece of the table's keys from the given one on to the filter, and the rows of objects to those
// in memory, and returns where the next piece begins, nil at the end.
func (tx *ReadTx) addKeys(t table, from key) (next key) {
	rows, isKept := 0, isObjectTable(t) && tx.rows != nil
	groupBytes, _ := groupShape(t)
	k := t.key()
	tx.scanStored(t.key(), from, prefixEnd(t.key()), func(rest, value []byte) bool {
		k = k[:1].bytes(rest)
		if rows++; rows > fillPieceRows {
			next = k
			return false
		}
		tx.filter.add(k)
		if isKept {
			tx.rows.keep(k, value, tx.version)
		}
		return isFiltered(t) || groupBytes > 0 // of another table it is enough to know that it has a row
	})
	return next
}
