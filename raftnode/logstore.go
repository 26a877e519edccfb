package raftnode

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"cadastre/internal/durable"
	"cadastre/raftnode/segments"
	"cadastre/store"
)

// logLockWait is how long opening the log waits for another process to let go of it.
const logLockWait = 5 * time.Second

// maxLogEntries is far more than any log holds; bounds further apart are damage, not a log.
const maxLogEntries = 1 << 32

// logStore is the durable log and raft's few durable variables (term and vote), which stay in
// a file of bbolt. Writes go through the watchdog; recent entries are answered from memory.
type logStore struct {
	path    string
	bolt    *raftboltdb.BoltStore
	entries *segments.Log
	dog     *watchdog
	cache   *entryCache
	sizes   logSizes
	skips   []Skip
	// installed is answered to raft only.
	installed installedEntry
	stats     *nodeStats
	// queue holds a leader's entries until they are on the disk; leads reports whether this node
	// leads, and is nil where no raft runs.
	queue logQueue
	leads func() bool
	// appended is told how long each append took. It too is nil where no raft runs.
	appended func(time.Duration)
}

func boltOptions(path string, readOnly bool) raftboltdb.Options {
	return raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{
			Timeout:  logLockWait,
			ReadOnly: readOnly,
			// Without these two every append rewrites the list of free pages, which is
			// long after a truncation.
			NoFreelistSync: true,
			FreelistType:   bbolt.FreelistMapType,
		},
		MsgpackUseNewTimeFormat: true,
	}
}

// segmentDir is the folder of the segments that belong to the log at path.
func segmentDir(path string) string { return filepath.Join(filepath.Dir(path), "log") }

// openLogStore opens the log at path, or begins it.
func openLogStore(path string, dog *watchdog) (*logStore, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("create the log's directory: %w", err)
	}
	if err := writeVariablesAgain(path); err != nil {
		return nil, err
	}
	skips, err := readSkips(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	bolt, err := raftboltdb.New(boltOptions(path, false))
	if err != nil {
		return nil, fmt.Errorf("open the log %s: %w", path, err)
	}
	l := &logStore{path: path, bolt: bolt, dog: dog, skips: skips, cache: newEntryCache(), stats: newNodeStats()}
	l.queue.write = l.write
	if err = l.loadStable(); err == nil {
		err = l.openEntries(false)
	}
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	return l, nil
}

// openForReading opens the log at path, changing nothing.
func openForReading(path string) (*logStore, error) {
	l, err := openVariables(path)
	if err != nil {
		return nil, err
	}
	if err := l.openEntries(true); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// openVariables opens only raft's variables, for reading.
func openVariables(path string) (*logStore, error) {
	bolt, err := raftboltdb.New(boltOptions(path, true))
	if err != nil {
		return nil, fmt.Errorf("open the log %s: %w", path, err)
	}
	return &logStore{path: path, bolt: bolt, entries: &segments.Log{}, dog: &watchdog{fatal: func(error) {}}, cache: newEntryCache(), stats: newNodeStats()}, nil
}

// openEntries opens the segments, or begins them.
func (l *logStore) openEntries(readOnly bool) error {
	dir := segmentDir(l.path)
	exists, err := segments.Exists(dir)
	if err == nil && !exists {
		err = l.requireNoEntries(dir)
	}
	if err != nil || !exists && readOnly {
		return err
	}
	if !exists {
		if err := errors.Join(os.Mkdir(dir, 0o700), durable.SyncDir(filepath.Dir(dir))); err != nil {
			return fmt.Errorf("begin the log: %w", err)
		}
	}
	entries, err := segments.Open(dir, readOnly)
	if err == nil {
		l.entries = entries
	}
	return err
}

// requireNoEntries refuses to begin a log beside a file of bbolt that has entries or the mark that they are in
// segments. The first release kept them there if its first start was cut off, until the next.
func (l *logStore) requireNoEntries(dir string) error {
	var last uint64
	err := guardPages(func() (err error) {
		last, err = l.bolt.LastIndex()
		return err
	})
	if err != nil {
		return fmt.Errorf("read the bounds of the log %s: %w", l.path, err)
	}
	if last > 0 {
		return fmt.Errorf("%s belongs to a log whose directory %s is missing: rebuild the node from its peers with `cadastre node rebuild`; if it never was in service, remove its data directory and repeat `cadastre cluster init`", l.path, dir)
	}
	return nil
}

// HasState says whether dir holds a log or st holds a state, that is, whether a cluster
// was bootstrapped or joined here. It may not be called while a node is open on dir.
func HasState(dir string, st *store.Store) (bool, error) {
	applied, err := readPosition(st)
	if err != nil {
		return false, err
	}
	if applied.index > 0 {
		return true, nil
	}
	path := (&Config{Dir: dir}).logPath()
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	l, err := openVariables(path)
	if err != nil {
		return false, err
	}
	term, err := readTerm(l)
	if err != nil || term > 0 { // reading the entries takes longer
		return term > 0, errors.Join(err, l.Close())
	}
	var last uint64
	if err = l.openEntries(true); err == nil {
		_, last, err = l.entries.Bounds()
	}
	return last > 0, errors.Join(err, l.Close())
}

// Close writes what is queued and closes the files.
func (l *logStore) Close() error {
	return errors.Join(l.queue.flush(), l.entries.Close(), l.bolt.Close())
}

// FirstIndex returns the first index in the log, 0 if it is empty.
func (l *logStore) FirstIndex() (uint64, error) {
	first, _, err := l.entries.Bounds()
	return first, err
}

// LastIndex returns the last index in the log, 0 if it is empty.
func (l *logStore) LastIndex() (uint64, error) {
	if _, last := l.queue.bounds(); last > 0 {
		return last, nil
	}
	_, last, err := l.entries.Bounds()
	return last, err
}

// GetLog reads the entry at index, or returns raft.ErrLogNotFound.
func (l *logStore) GetLog(index uint64, out *raft.Log) error {
	if l.cache.get(index, out) {
		l.passOver(out)
		return nil
	}
	err := l.entries.Read(index, out)
	if err == nil {
		l.passOver(out)
	}
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		l.dog.fail(err) // before anyone gets it, least of all another node
	}
	return err
}

// StoreLog appends one entry.
func (l *logStore) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends entries and returns when they are durable, except for the commands of a leader:
// see logqueue.go.
func (l *logStore) StoreLogs(entries []*raft.Log) error {
	if l.mayQueue(entries) {
		l.remember(entries)
		l.queue.add(entries)
		return nil
	}
	if err := l.queue.flush(); err != nil {
		return err
	}
	if err := l.write(entries); err != nil {
		return err
	}
	l.remember(entries)
	return nil
}

// write makes entries durable.
func (l *logStore) write(entries []*raft.Log) error {
	began := time.Now()
	err := l.dog.guardLog("append to the log", func() error { return l.entries.Append(entries) })
	if err == nil {
		l.stats.AppendSeconds.Observe(time.Since(began).Seconds())
	}
	if l.appended != nil {
		l.appended(time.Since(began))
	}
	return err
}

// remember puts entries into the cache and records their sizes.
func (l *logStore) remember(entries []*raft.Log) {
	l.cache.put(entries)
	for _, entry := range entries {
		l.sizes.put(entry.Index, len(entry.Data)+len(entry.Extensions))
	}
}

// DeleteRange removes the entries from first to last, both included.
func (l *logStore) DeleteRange(first, last uint64) error {
	if err := l.queue.flush(); err != nil {
		return err
	}
	l.cache.drop(first, last)
	if err := l.dog.guard("truncate the log", stateWriteBound, func() error { return l.entries.DeleteRange(first, last) }); err != nil {
		return err
	}
	l.sizes.drop(first, last) // last, so that who finds the log small finds its new beginning
	return nil
}

// Set stores a durable variable of raft.
func (l *logStore) Set(key, value []byte) error { return l.writeVariable(key, value) }

// Get reads a durable variable; the error text "not found" is raft's convention. A damaged
// one ends the node.
func (l *logStore) Get(key []byte) ([]byte, error) {
	value, err := l.readVariable(key)
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		l.dog.fail(err) // before it can be voted or led with
	}
	return value, err
}

// SetUint64 stores a durable number of raft.
func (l *logStore) SetUint64(key []byte, value uint64) error {
	if string(key) == lastVoteTermKey {
		if err := l.forgetCandidate(); err != nil {
			return err
		}
	}
	return l.writeVariable(key, binary.BigEndian.AppendUint64(nil, value))
}

// GetUint64 reads a durable number of raft.
func (l *logStore) GetUint64(key []byte) (uint64, error) {
	value, err := l.Get(key)
	if err != nil {
		return 0, err
	}
	if len(value) != 8 {
		err = l.variableDamage(key, fmt.Errorf("%w: it has %d bytes, not 8", errDamagedVariable, len(value)))
		l.dog.fail(err)
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}

// reconcile makes the log agree with a state that is at the given position, after the state
// was replaced by a checkpoint or when a node starts. Entries that the checkpoint overtook
// may be a stale suffix that was never committed: kept, they would be sent to others by a
// later leader, and one in the checkpoint's own place makes replication to this node
// impossible. It returns conflict if such an entry of another term was at the position;
// raft still has it in memory then, so that a running node must be restarted.
func (l *logStore) reconcile(at position) (conflict bool, err error) {
	first, last, err := l.entries.Bounds()
	if err != nil {
		return false, err
	}
	switch {
	case last == 0 || at.index == 0 || first == at.index+1:
		return false, nil
	case first > at.index+1:
		return false, fmt.Errorf("the log begins at index %d but the state ends at %d: entries between them are missing; rebuild the node from its peers with `cadastre node rebuild`", first, at.index)
	case last < at.index:
		return false, l.DeleteRange(first, last)
	}
	var entry raft.Log
	if err := l.GetLog(at.index, &entry); err != nil {
		return false, fmt.Errorf("read log entry %d, where the state ends: %w", at.index, err)
	}
	if entry.Term == at.term {
		return false, nil
	}
	return true, l.DeleteRange(first, last)
}

// visibleUpTo returns the highest index, at most upTo and at least floor, whose entry
// reaches the state machine. Entries that raft makes for itself never do, so that nobody
// may wait for their index to be applied. Only for committed indexes.
func (l *logStore) visibleUpTo(upTo, floor uint64) (uint64, error) {
	for index := upTo; index > floor; index-- {
		var entry raft.Log
		if err := l.GetLog(index, &entry); err != nil {
			return 0, fmt.Errorf("read committed log entry %d: %w", index, err)
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration {
			return index, nil
		}
	}
	return floor, nil
}
