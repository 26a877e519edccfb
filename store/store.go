// Package store is the on-disk state of a node: typed tables and indexes over Pebble. The Raft log
// is the durable log, so commits here are not synced; every batch carries the applied index, and a
// crash leaves a prefix of the applied batches. Only fsm writes.
//
// What is kept in memory, with its measured gain in processor time: without the filter of keys a
// create among 400 000 names costs four times as much; the row cache saves 12 % of a create; the
// rows that views share give 1.4 to 1.8 times the look-ups, and their shared snapshot 1.4 times.
// The summaries of contacts spare a search the reading of all their versions.
//
// The past is compressed, not shortened. Each day, ticks move versions, postings and changes into
// blocks (archive_pass.go). Reads and writes of rows find them there (archive.go), so no other code
// knows of blocks.
//
// A backup trusts no list. It reads the rows that a local log names (change_log.go) only if their
// changes lead from the last backup's state hash to the present one. A write that bypasses the log
// costs a reading of all rows.
//
// Start with store.go.
package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Sizes of Pebble's parts; see also Sizes.
const (
	memTableBytes      = 64 << 20
	memTableStopWrites = 4
	// walBytesPerSync has the write-ahead log, which nobody waits for, go to the disk all the
	// time. Left to themselves, tens of megabytes would go at once when the state is made durable,
	// and the Raft log's next entries would wait behind them.
	walBytesPerSync = 1 << 20
	// deletedBytesPerSecond is how fast files that merges have replaced are deleted. A disk that is told what is
	// free is busy with it, and what is deleted at once would be in the way of the Raft log.
	deletedBytesPerSecond = 64 << 20
	// hurryBelowFreeBytes is the free space below which they are deleted faster. Pebble's own 16 GiB
	// would lift the pace for good on a small disk. This is twice the usual disk.low_water_mb.
	hurryBelowFreeBytes = 1 << 30
	// l0CompactionThreshold is twice the number of new files that may lie over one another
	// before they are merged with what is below. Names come in no order, so that each merge writes
	// most of the level below anew, however much is added: the more at once, the fewer merges. Bloom
	// filters keep what a read pays for it small. Writes wait only at l0StopWrites, which
	// leaves time for a merge under load.
	l0CompactionThreshold = 16
	l0StopWrites          = 32
	bloomBitsPerKey       = 10
	// indexBlockBytes keeps the index of a table in one block: a second level would cost every
	// read a block more.
	indexBlockBytes = 256 << 10
	// lBaseMaxBytes is how large the first level below the newest tables may grow before
	// there is another: each level is one more place where a read must look and a row is
	// written once more.
	lBaseMaxBytes = 2 << 30
	// tableFileBytes is about the size of a table file.
	tableFileBytes = 32 << 20
)

// diskFormat is the format of the database's files, that of the first release. It is raised together with a
// feature level only: a program that supports no higher level must still open them.
const diskFormat = pebble.FormatValueSeparation

// Names inside the store's folder. stateNew exists only while a restore is being swapped
// in: its presence is the promise that it is complete.
const (
	stateDirName    = "state"
	stateNewDirName = "state.new"
	stateOldDirName = "state.old"
)

// Fault is a storage failure or corrupted row. A node that meets one must stop: typed
// methods panic with it, View turns it into an error, and Update lets it through.
type Fault struct {
	Op  string
	Err error
}

// Error names the operation and the cause.
func (f *Fault) Error() string { return fmt.Sprintf("store: %s: %v", f.Op, f.Err) }

// EndsNode says that no recovery from a panic may hide it.
func (f *Fault) EndsNode() {}

// Unwrap returns the cause.
func (f *Fault) Unwrap() error { return f.Err }

func fault(op string, err error) *Fault { return &Fault{Op: op, Err: located(err)} }

// Store is the state of one node. Views may run at any time and concurrently; Update is
// for the one goroutine that applies the log.
type Store struct {
	baseDir string
	sizes   Sizes
	faults  faultReporter
	work    workCounters
	changes *ChangeLog
	unsent  *ChangeLog

	// dbMu is held for reading by everyone who uses db and for writing while Restore
	// replaces it.
	dbMu sync.RWMutex
	db   source // see pebbleDB
	long longViews
	// merger works on db, and rests while that is replaced or closed.
	merger merger
	// isScrubbing keeps old write-ahead logs from being used again.
	isScrubbing atomic.Bool

	// updateMu serialises Update and Restore.
	updateMu sync.Mutex
	// hash is the state hash as of the last committed Update, txCache what transactions know
	// without asking the disk; owned by updateMu.
	hash    StateHash
	txCache *txCache
	// What follows is replaced with db; replaced is closed then.
	dirty      *dirtyNames
	requests   *requestIndex
	filter     *keyFilter
	summaries  *contactSummaries
	replaced   chan struct{}
	tlds       viewCache // rows of TLDs
	pollQueues viewCache // rows of the message queues of registrars
	// registrars are their own rows, which change far less often, and with them those of the nodes and the kind of clock.
	registrars viewCache
	snapshots  sharedSnapshots
	settled    settled
	rows       *rowCache
	// changeIndex is replaced with db.
	changeIndex *changeIndex
}

// InMemory in the place of a directory opens an empty state that touches no disk and is lost when it
// is closed. It has neither checkpoints nor restores. No path has this name.
const InMemory = "\x00memory"

// Open opens or creates the state in baseDir and finishes a restore that a crash cut off.
func Open(baseDir string) (*Store, error) { return OpenSized(baseDir, SizesFor(defaultMemoryBytes)) }

// OpenSized is Open with other sizes of the parts in memory.
func OpenSized(baseDir string, sizes Sizes) (*Store, error) {
	if baseDir != InMemory {
		if err := os.MkdirAll(baseDir, 0o700); err != nil {
			return nil, fmt.Errorf("create state folder: %w", err)
		}
		if err := finishSwap(baseDir); err != nil {
			return nil, fmt.Errorf("finish an interrupted restore in %s: %w", baseDir, err)
		}
	}
	s := newStore(baseDir, sizes)
	if err := s.openDB(); err != nil {
		return nil, err
	}
	return s, nil
}

func newStore(baseDir string, sizes Sizes) *Store {
	return &Store{
		baseDir: baseDir, sizes: sizes, rows: newRowCache(sizes.Rows),
		changes: openChangeLog(baseDir, changeLogName), unsent: openChangeLog(baseDir, unsentLogName),
	}
}

func (s *Store) openDB() error { return s.openDBIn(filepath.Join(s.baseDir, stateDirName), false) }

func (s *Store) openDBIn(dir string, isReadOnly bool) error {
	if err := checkManifest(dir); err != nil {
		return fmt.Errorf("open state in %s: %w", s.baseDir, err)
	}
	cache := pebble.NewCache(s.sizes.cache())
	defer cache.Unref()
	opts := &pebble.Options{
		FS:                          &notedFS{FS: vfs.Default, dir: dir, faults: &s.faults, isScrubbing: &s.isScrubbing},
		Cache:                       cache,
		MemTableSize:                uint64(s.sizes.MemTable),
		MemTableStopWritesThreshold: memTableStopWrites,
		WALBytesPerSync:             walBytesPerSync,
		L0CompactionThreshold:       l0CompactionThreshold,
		L0StopWritesThreshold:       l0StopWrites,
		LBaseMaxBytes:               lBaseMaxBytes,
		TargetByteDeletionRate:      deletedBytesPerSecond,
		FreeSpaceThresholdBytes:     hurryBelowFreeBytes,
		MaxManifestFileSize:         1, // a new one whenever it lists more former files than present ones; see replaceLogs
		FormatMajorVersion:          diskFormat,
		Logger:                      quietLogger{faults: &s.faults},
		EventListener:               newListener(&s.faults),
	}
	if s.baseDir == InMemory {
		opts.FS, opts.DisableWAL = vfs.NewMem(), true
	}
	if isReadOnly {
		opts.FS, opts.ReadOnly = unlockedFS{vfs.Default}, true
	}
	for i := range opts.TargetFileSizes {
		opts.TargetFileSizes[i] = tableFileBytes
	}
	// What is new is written again soon: only the last level, where nearly everything ends up,
	// is compressed.
	opts.ApplyCompressionSettings(func() pebble.DBCompressionSettings {
		settings := pebble.DBCompressionNone
		settings.Levels[len(settings.Levels)-1] = block.SnappyCompression
		return settings
	})
	opts.Experimental.SpanPolicyFunc = ownFiles
	for i := range opts.Levels {
		opts.Levels[i].IndexBlockSize = indexBlockBytes
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(bloomBitsPerKey)
	}
	db, err := openDatabase(s, dir, opts)
	if err != nil {
		return fmt.Errorf("open state in %s: %w", s.baseDir, err)
	}
	s.db = db
	if err := catchFault(s.prepare); err != nil {
		s.db = nil
		return errors.Join(err, db.Close())
	}
	return nil
}

// ownFiles ends a file where a table ends. Rows of history, results and journals only ever come after
// those that are there: in files of their own they lie over nothing and are not written again
// whenever names, which come in no order, are merged.
func ownFiles(first []byte) (policy pebble.SpanPolicy, end []byte, err error) {
	return pebble.SpanPolicy{}, prefixEnd(first[:1]), nil
}

// prepare reads what is kept in memory.
func (s *Store) prepare() error {
	tx := newReadTx(s.db)
	if err := tx.checkFormat(); err != nil {
		return err
	}
	s.hash = tx.storedHash()
	names, entries := loadDirty(tx)
	s.dirty, s.requests, s.filter = names, &requestIndex{}, newKeyFilter(s.sizes.Filter)
	s.summaries = &contactSummaries{db: s.db, maxBytes: s.sizes.Summaries, long: &s.long}
	s.rows.reset()
	s.txCache = newTxCache(s.db, names, s.filter, s.rows)
	s.txCache.work = &s.work
	if s.replaced != nil {
		close(s.replaced)
	}
	s.replaced = make(chan struct{})
	s.tlds.reset()
	s.pollQueues.reset()
	s.registrars.reset()
	s.changeIndex = &changeIndex{maxBytes: int(s.sizes.Changes)}
	s.requests.load(tx)
	s.txCache.load(entries)
	return nil
}

// Close closes the state; views that are still running must have ended.
func (s *Store) Close() error {
	s.updateMu.Lock()
	defer s.updateMu.Unlock()
	defer s.long.end()()
	defer s.merger.pause()()
	s.dbMu.Lock()
	defer s.dbMu.Unlock()
	if s.db == nil {
		return nil
	}
	s.snapshots.pass()
	s.rows.reset()
	s.changes.flush()
	s.unsent.flush()
	err := s.db.Close()
	s.db = nil
	return err
}

// View runs fn over a consistent snapshot of the applied state. A storage fault inside fn
// comes back as a *Fault error. What fn got from tx stays valid after it returned.
func (s *Store) View(fn func(tx *ReadTx) error) error {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.db == nil {
		return fault("view", errClosed)
	}
	snapshot := s.snapshots.enter(s.snapshot)
	defer s.snapshots.leave(snapshot)
	tx := newReadTx(snapshot.source)
	tx.dirty, tx.requests, tx.filter, tx.passed = s.dirty, s.requests, s.filter, s.passed
	tx.isFiltered, tx.tlds, tx.registrars, tx.pollQueues, tx.meta = snapshot.isFiltered, snapshot.tlds, snapshot.registrars, snapshot.pollQueues, snapshot.meta
	tx.summaries = s.summaries
	if tx.tlds == nil {
		tx.tlds = unsharedRows()
	}
	tx.changeIndex = s.changeIndex
	if snapshot.version != 0 {
		tx.rows, tx.version = s.rows, snapshot.version
	}
	return s.faults.noted(catchFault(func() error { return fn(tx) }))
}

// snapshot takes a snapshot of the database for the views to come.
func (s *Store) snapshot() *sharedSnapshot {
	isFiltered := s.filter.full.Load()
	taken := &sharedSnapshot{meta: &viewRows{known: map[string]viewRow{}}, isFiltered: isFiltered}
	take := func() { taken.source = pebbleDB(s.db).NewSnapshot() }
	takeRegistrars := func() { taken.registrars = s.registrars.snapshot(take) }
	takePollQueues := func() { taken.pollQueues = s.pollQueues.snapshot(takeRegistrars) }
	taken.version = s.rows.snapshot(func() { taken.tlds = s.tlds.snapshot(takePollQueues) })
	return taken
}

// Update runs fn and commits what it wrote in one batch, unless fn returns an error. It
// panics with a *Fault on a storage failure: the caller must then stop the process.
func (s *Store) Update(fn func(tx *Tx) error) error {
	s.updateMu.Lock()
	defer s.updateMu.Unlock()
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.db == nil {
		panic(fault("update", errClosed))
	}
	tx := newTx(s.db, s.hash, s.txCache, s.requests)
	tx.passed, tx.changeLog = s.passed, s.changes
	tx.unsentLog = s.unsent
	if err := fn(tx); err != nil {
		base := newReadTx(s.db)
		_, entries := loadDirty(base)
		s.requests.load(base)
		s.txCache.load(entries)
		return err
	}
	tx.writeHash()
	batch := pebbleDB(s.db).NewBatch()
	defer func() { _ = batch.Close() }() // the batch is committed or abandoned by now
	writeRows(tx, batch)
	commit := func() error {
		return s.summaries.commit(&tx.contactWrites, func() error { return batch.Commit(pebble.NoSync) })
	}
	changes := func(t table) bool { return len(tx.cache.byTable[t]) > 0 }
	_, setsClock := tx.cache.pending[clockKey]
	_, setsLevel := tx.cache.pending[levelKey]
	shown := func() error {
		return s.tlds.commit(changes(tableTLD), func() error {
			return s.registrars.commit(changes(tableRegistrar) || changes(tableNode) || setsClock || setsLevel, func() error {
				return s.pollQueues.commit(changes(tablePollQueue), func() error { return s.rows.commit(tx.cache, commit) })
			})
		})
	}
	if err := s.settled.commit(tx.cache, shown); err != nil {
		panic(fault("commit", err))
	}
	s.snapshots.pass()
	s.hash = tx.hash
	tx.cache.committed()
	s.dirty.committed(tx.cache.rows)
	tx.release()
	return nil
}

// Flush makes everything applied so far durable.
func (s *Store) Flush() error {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	return s.flush()
}

// flush is Flush for those who hold dbMu.
func (s *Store) flush() error {
	if s.db == nil {
		return fault("flush", errClosed)
	}
	if err := pebbleDB(s.db).LogData(nil, pebble.Sync); err != nil {
		return s.faults.noted(fault("flush", err))
	}
	return nil
}

// Checkpoint writes a durable, self-contained copy of the applied state into dir, which
// must not exist. The applied index of the copy is inside it. Tables are linked, while the
// write-ahead log would be copied at once, in the way of all who wait for the disk: so that little
// is in it, what is in memory goes to tables first.
func (s *Store) Checkpoint(dir string) error {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.db == nil {
		return fault("checkpoint", errClosed)
	}
	if err := pebbleDB(s.db).Flush(); err != nil {
		return s.faults.noted(fault("checkpoint", err))
	}
	if err := pebbleDB(s.db).Checkpoint(dir, pebble.WithFlushedWAL()); err != nil {
		return fault("checkpoint", err)
	}
	return nil
}

// errClosed is returned when the store is used after Close.
var errClosed = errors.New("the store is closed")

// catchFault runs fn and returns a *Fault that it panicked with as an error.
func catchFault(fn func() error) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *Fault:
			err = r
		default:
			panic(r)
		}
	}()
	return fn()
}
