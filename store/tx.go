package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"cadastre/registry"
)

// Consistency says how fresh a read must be.
type Consistency uint8

// The levels. Linearizable sees every command acknowledged anywhere before the read began;
// Local reads whatever this node has applied.
const (
	Local Consistency = iota
	Linearizable
)

// ReadTx reads one consistent state. Its methods panic with a *Fault when the storage
// fails or a row is corrupt; Store.View turns that into an error.
type ReadTx struct {
	source source
	// staged holds the writes of the command being applied.
	staged staged
	// cache answers reads while entries are applied; nil in a view.
	cache *txCache
	// blocks and postings are those that were read lately.
	blocks   keptRanges[string, []storedRow]
	postings keptRanges[uint64, *postings]
	// openBlock is nil while a lookup uses it.
	openBlock atomic.Pointer[openBlock]
	// passEntry is the result of archivedBefore, once that is known.
	passEntry atomic.Uint64
	// recalled is the latest result of RecallInView.
	recalled atomic.Pointer[recalledValue]
	readHelpers
}

// readHelpers are the fields of a ReadTx that another view of the same state takes over.
type readHelpers struct {
	// dirty is what awaits publication, at least as new as the view.
	dirty *dirtyNames
	// requests leads to kept results; nil where none are looked for.
	requests *requestIndex
	// filter knows of many keys that they are not there, which counts if it was full when the
	// view began: it lacks what was deleted before.
	filter     *keyFilter
	isFiltered bool
	// tlds, registrars and pollQueues are rows that views share, and meta those of the meta table; nil where there are none.
	tlds, registrars, pollQueues, meta *viewRows
	// rows are those of objects in memory, and version what they must not be newer than; nil where none are looked
	// for.
	rows    *rowCache
	version uint64
	// summaries let searches skip contacts; nil where they read all.
	summaries *contactSummaries
	// changeIndex lets filters skip changes; nil where they read all.
	changeIndex *changeIndex
	// passed is told of every scan between two keys; nil: nobody is.
	passed func(iter iterator, lower, upper []byte)
	// maxBound is what SetMaxBound has set.
	maxBound int
}

func newReadTx(src source) *ReadTx { return &ReadTx{source: src} }

// get returns the row's value, which must not be changed, and whether the row is there.
func (tx *ReadTx) get(k key) ([]byte, bool) {
	value, found := tx.getStored(k)
	if !found && isArchived(table(k[0])) {
		return tx.getArchived(string(k))
	}
	return value, found
}

// getStored is get without the rows in blocks of the archive.
func (tx *ReadTx) getStored(k key) ([]byte, bool) {
	tx.recordRead()
	if w := tx.staged.find(k); w != nil {
		return w.value, !w.deleted
	}
	return tx.getBase(k)
}

// getBase is get without the writes of the current command.
func (tx *ReadTx) getBase(k []byte) ([]byte, bool) {
	if tx.cache != nil {
		return tx.cache.get(k)
	}
	if rows := tx.viewRowsOf(k); rows != nil {
		return rows.get(tx.source, k)
	}
	isKept := tx.rows != nil && isCached(table(k[0]))
	if isKept {
		if value := tx.rows.get(k, tx.version); value != nil {
			return value, true
		}
	}
	if tx.isFiltered && tx.filter.excludes(k) {
		return nil, false
	}
	value, found := read(tx.source, k)
	if isKept && found {
		tx.rows.keep(k, value, tx.version)
	}
	return value, found
}

func read(src source, k []byte) ([]byte, bool) {
	value, closer, err := src.Get(bytes.Clone(k)) // a copy, so that keys made for reads from memory need no allocation
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false
	}
	if err != nil {
		panic(fault("read", err))
	}
	out := bytes.Clone(value)
	if out == nil {
		out = []byte{}
	}
	if err := closer.Close(); err != nil {
		panic(fault("read", err))
	}
	return out, true
}

func (tx *ReadTx) has(k key) bool {
	_, ok := tx.get(k)
	return ok
}

// scanBack is scan from the last row to the first, for those whose keys come before end, or all if it is nil.
func (tx *ReadTx) scanBack(prefix, end key, fn func(rest, value []byte) bool) {
	upper := prefixEnd(prefix)
	if end != nil {
		upper = end
	}
	if isArchived(table(prefix[0])) {
		tx.scanArchivedBack(prefix, upper, fn)
		return
	}
	tx.scanStoredBack(prefix, prefix, upper, fn)
}

// scanStoredBack is scanStored from the last row to the first. What fn gets is good until it returns.
func (tx *ReadTx) scanStoredBack(prefix, lower, upper key, fn func(rest, value []byte) bool) {
	if tx.hasNoRows(prefix) {
		return
	}
	iter := openRange(tx.source, lower, upper)
	defer closeRange(tx.source, iter, lower, upper)
	valid := iter.Last()
	for _, k := range slices.Backward(tx.unwrittenIn(lower, upper)) {
		for ; valid && string(iter.Key()) >= k; valid = iter.Prev() {
			if string(iter.Key()) == k {
				continue // the unwritten row replaces it
			}
			tx.recordRead()
			if !fn(iter.Key()[len(prefix):], iter.Value()) {
				return
			}
		}
		if value, found := tx.getStored(key(k)); found && !fn([]byte(k)[len(prefix):], value) {
			return
		}
	}
	for ; valid; valid = iter.Prev() {
		tx.recordRead()
		if !fn(iter.Key()[len(prefix):], iter.Value()) {
			return
		}
	}
	if err := iter.Error(); err != nil {
		panic(fault("scan", err))
	}
}

// scan calls fn for the rows whose key begins with prefix, in key order, beginning at
// start (nil: the first), until fn returns false. rest is the key after prefix.
func (tx *ReadTx) scan(prefix, start key, fn func(rest, value []byte) bool) {
	lower := []byte(prefix)
	if start != nil {
		lower = start
	}
	if len(prefix) > 0 && isArchived(table(prefix[0])) {
		tx.scanArchived(prefix, lower, prefixEnd(prefix), fn)
		return
	}
	tx.scanStored(prefix, lower, prefixEnd(prefix), fn)
}

// scanStored is scan for the rows from lower on and before upper, without those in blocks of the archive.
func (tx *ReadTx) scanStored(prefix, lower, upper key, fn func(rest, value []byte) bool) {
	if tx.hasNoRows(prefix) {
		return
	}
	iter := openRange(tx.source, lower, upper)
	defer func() {
		if tx.passed != nil {
			tx.passed(iter, lower, upper)
		}
		closeRange(tx.source, iter, lower, upper)
	}()
	unwritten := tx.unwrittenIn(lower, upper)
	valid := iter.First()
	for valid || len(unwritten) > 0 {
		tx.recordRead()
		var k, v []byte
		switch {
		case len(unwritten) > 0 && (!valid || unwritten[0] <= string(iter.Key())):
			if valid && unwritten[0] == string(iter.Key()) {
				valid = iter.Next()
			}
			k = []byte(unwritten[0])
			value, found := tx.getStored(k)
			unwritten = unwritten[1:]
			if !found {
				continue
			}
			v = value
		default:
			k, v = bytes.Clone(iter.Key()), bytes.Clone(iter.Value())
			valid = iter.Next()
		}
		if !fn(k[len(prefix):], v) {
			return
		}
	}
	if err := iter.Error(); err != nil {
		panic(fault("scan", err))
	}
}

// unwrittenIn returns the keys from lower on and before upper that were written by this
// transaction, sorted. They are those of one table.
func (tx *ReadTx) unwrittenIn(lower, upper []byte) []string {
	if tx.cache == nil {
		return nil
	}
	var keys []string
	add := func(k string) bool {
		keys = append(keys, k)
		return true
	}
	tx.staged.each(lower, upper, add)
	tx.cache.keys[lower[0]].each(lower, upper, add)
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Tx is the transaction in which log entries are applied. The writes of one command are
// staged and then kept or dropped as a whole, so a refused command leaves nothing behind.
// What is kept is written at the end of the transaction, each row once.
type Tx struct {
	ReadTx
	hash  StateHash
	at    Position
	cause Cause
	// results are those of the entry's requests so far; resultsAt is their time.
	results   []keptResult
	resultsAt time.Time
	// leftContacts are those that the present command took out of domains.
	leftContacts []registry.ContactID
	// contactWrites are for the summaries of contacts.
	contactWrites contactWrites
	// changeLog and unsentLog are nil in a trial.
	changeLog, unsentLog *ChangeLog
}

func newTx(db source, hash StateHash, m *txCache, requests *requestIndex) *Tx {
	m.begin()
	tx := &Tx{ReadTx: ReadTx{source: db, cache: m, staged: m.spareStaged}, hash: hash, results: m.spareResults}
	tx.requests = requests
	m.spareStaged, m.spareResults = staged{}, nil
	return tx
}

// release leaves the transaction's buffers to the next one.
func (tx *Tx) release() {
	tx.cache.floors.lowerFor(tx.staged.writes)
	tx.staged.clear()
	clear(tx.results)
	tx.cache.spareStaged, tx.cache.spareResults = tx.staged, tx.results[:0]
}

// set writes a row.
func (tx *Tx) set(k key, value []byte) {
	if isArchived(table(k[0])) && tx.changeArchived(string(k), value, false) {
		return
	}
	tx.cache.floors.lower(k)
	tx.staged.put(k, value, stagedWrite{})
}

// insert writes a row whose key is used for the first time ever, such as one made from the
// entry's index, which saves looking for an older one.
func (tx *Tx) insert(k key, value []byte) {
	tx.cache.floors.lower(k)
	tx.staged.put(k, value, stagedWrite{fresh: true})
}

// del removes a row; removing an absent one does nothing.
func (tx *Tx) del(k key) {
	if !isArchived(table(k[0])) || !tx.changeArchived(string(k), nil, true) {
		tx.staged.put(k, nil, stagedWrite{deleted: true})
	}
}

// Keep makes what the current command staged part of the transaction.
func (tx *Tx) Keep() {
	tx.cache.work.written.Add(uint64(len(tx.staged.writes)))
	for i := range tx.staged.writes {
		tx.cache.put(&tx.staged.writes[i])
	}
	tx.cache.packed.keep()
	tx.endCommand()
}

// Drop forgets what the current command staged.
func (tx *Tx) Drop() {
	tx.cache.floors.lowerFor(tx.staged.writes)
	tx.endCommand()
}

func (tx *Tx) endCommand() {
	if tx.changesPast() {
		tx.blocks = keptRanges[string, []storedRow]{}
		tx.postings = keptRanges[uint64, *postings]{}
	}
	tx.staged.clear()
	tx.leftContacts = tx.leftContacts[:0]
	tx.cache.packed.drop()
	tx.cache.endCommand()
}

// foldHash brings the state hash up to date with the rows that changed since it was called
// last. Nodes put entries together into transactions differently, so that it must be called
// at the same places of the log everywhere: at the end of each entry.
func (tx *Tx) foldHash() {
	for _, at := range tx.cache.changed {
		row := &tx.cache.rows[at]
		withOld := tx.hash[0]
		if row.hashed {
			tx.hash.remove(row.key, row.before)
		}
		tx.changeLog.record(row, tx.at.Index, withOld-tx.hash[0])
		tx.unsentLog.record(row, tx.at.Index, withOld-tx.hash[0])
		row.hashed = !row.deleted
		if row.hashed {
			tx.hash.add(row.key, row.value)
			row.before = row.value
		}
		row.isChanged = false
	}
	tx.cache.changed = tx.cache.changed[:0]
}

// writeRows puts the rows of the transaction into the batch, in the order of their keys,
// which makes inserting them cheaper.
func writeRows(tx *Tx, batch *pebble.Batch) {
	rows := tx.cache.rows
	order := make([]sortedRow, len(rows))
	for i := range rows {
		order[i] = sortedRow{head: keyHead(rows[i].key), at: i}
	}
	slices.SortFunc(order, func(a, b sortedRow) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return strings.Compare(rows[a.at].key, rows[b.at].key)
	})
	for _, o := range order {
		row := &rows[o.at]
		switch {
		case row.inMemory: // see foldDirty
		case !row.deleted:
			op := batch.SetDeferred(len(row.key), len(row.value))
			copy(op.Key, row.key)
			copy(op.Value, row.value)
			if err := op.Finish(); err != nil {
				panic(fault("write", err))
			}
		case !row.isNew: // a row that comes and goes within the transaction leaves no trace
			if err := batch.Delete([]byte(row.key), nil); err != nil {
				panic(fault("write", err))
			}
		}
	}
}

// sortedRow is the place of a row with the beginning of its key, by which most rows are
// told apart at once.
type sortedRow struct {
	head uint64
	at   int
}

// keyHead returns the first eight octets of a key as a number of the same order.
func keyHead(k string) uint64 {
	var head [8]byte
	copy(head[:], k)
	return binary.BigEndian.Uint64(head[:])
}

// corrupt panics because a row cannot be what this program wrote.
func corrupt(what string, err error) {
	panic(fault("decode "+what, fmt.Errorf("the row is corrupt: %w", err)))
}
