package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"cadastre/internal/durable"
)

// The change log lists the keys that entries have written, so that a backup need not read all rows. It
// is only a hint and is never synced: its reader proves with the state hash that nothing is missing.
//
// A file is a sequence of runs. Each has its length and its CRC-32 in four bytes each, and then
// records in the order of compareChanges: the length of the key, the key, and the numbers of a keyChange,
// all as varints.
const (
	changeLogName = "changed-keys"
	unsentLogName = "unsent-keys"
	// the suffix of the previous file, which is kept until a backup has the rows that it lists
	olderLogSuffix = ".older"
	runHeaderBytes = 8
	// changesPerRun is how many records are sorted in memory.
	changesPerRun = 16384
	// maxChangeLogBytes bounds a file. With more changes, reading all rows is about as fast.
	maxChangeLogBytes = 1 << 30
)

// keyChange says that an entry wrote or deleted a row.
type keyChange struct {
	key   string
	index uint64
	// oldBytes is the size of the row with its key before the change, 0 if there was no row.
	// oldHash is the old row's share of the first word of the state hash.
	oldBytes, oldHash uint64
}

func compareChanges(a, b keyChange) int {
	return cmp.Or(strings.Compare(a.key, b.key), cmp.Compare(a.index, b.index))
}

// ChangeLog records which rows change, from Begin until Discard, also across restarts.
type ChangeLog struct {
	dir  string
	name string
	isOn atomic.Bool

	mu      sync.Mutex
	pending []keyChange
	// writing is the run that is being written. Only the goroutine that writer waits for uses it.
	writing []keyChange
	writer  sync.WaitGroup
}

// ChangeLog returns the store's log of changed keys.
func (s *Store) ChangeLog() *ChangeLog { return s.changes }

// UnsentLog returns a second log of changed keys, for backups that are sent away. Those backups
// trim it every few minutes, whereas a local backup needs the changes of a whole day.
func (s *Store) UnsentLog() *ChangeLog { return s.unsent }

func (s *Store) discardChangeLogs() error {
	return errors.Join(s.changes.Discard(), s.unsent.Discard())
}

func openChangeLog(dir, name string) *ChangeLog {
	l := &ChangeLog{dir: dir, name: name}
	_, err := os.Stat(l.path(l.name))
	l.isOn.Store(err == nil)
	return l
}

func (l *ChangeLog) path(name string) string { return filepath.Join(l.dir, name) }

// record notes a row before the state hash takes in its new value. l may be nil.
func (l *ChangeLog) record(row *keptRow, index, oldHash uint64) {
	if l == nil || !l.isOn.Load() {
		return
	}
	change := keyChange{key: row.key, index: index, oldHash: oldHash}
	if row.hashed {
		change.oldBytes = uint64(len(row.key) + len(row.before))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.pending = append(l.pending, change); len(l.pending) >= changesPerRun {
		l.startRun()
	}
}

// startRun writes what is pending in the background. The caller holds mu.
func (l *ChangeLog) startRun() {
	l.writer.Wait()
	if l.writing, l.pending = l.pending, l.writing[:0]; len(l.writing) == 0 {
		return
	}
	l.writer.Go(func() {
		if appendRun(l.path(l.name), l.writing) != nil {
			l.isOn.Store(false) // the next backup notices the gap, says so and reads all rows
		}
		clear(l.writing)
	})
}

// flushThen writes what is pending, and runs fn while nothing else uses the files.
func (l *ChangeLog) flushThen(fn func() error) error {
	if l.dir == InMemory {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.startRun()
	l.writer.Wait()
	return fn()
}

func (l *ChangeLog) flush() { _ = l.flushThen(func() error { return nil }) }

func appendRun(path string, changes []keyChange) (err error) {
	slices.SortFunc(changes, compareChanges)
	run := make([]byte, runHeaderBytes, len(changes)*usualKeyOctets)
	for _, c := range changes {
		run = append(binary.AppendUvarint(run, uint64(len(c.key))), c.key...)
		for _, n := range [...]uint64{c.index, c.oldBytes, c.oldHash} {
			run = binary.AppendUvarint(run, n)
		}
	}
	binary.BigEndian.PutUint32(run, uint32(len(run)-runHeaderBytes))
	binary.BigEndian.PutUint32(run[4:], crc32.ChecksumIEEE(run[runHeaderBytes:]))
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if info, err := f.Stat(); err != nil || info.Size()+int64(len(run)) > maxChangeLogBytes {
		return cmp.Or(err, ErrChangesUnknown)
	}
	_, err = f.Write(run)
	return err
}

// Begin turns the log on. Call it before taking the view for a backup, and Trim when that is saved.
func (l *ChangeLog) Begin() error {
	return l.flushThen(func() error {
		hasOlder, err := exists(l.path(l.name + olderLogSuffix))
		if err == nil && !hasOlder {
			err = os.Rename(l.path(l.name), l.path(l.name+olderLogSuffix))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		f, err := os.OpenFile(l.path(l.name), os.O_WRONLY|os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
		l.isOn.Store(true)
		return f.Close()
	})
}

// Trim removes changes from before the last Begin.
func (l *ChangeLog) Trim() error {
	if l.dir == InMemory {
		return nil
	}
	return os.RemoveAll(l.path(l.name + olderLogSuffix))
}

// Discard turns the log off and removes it. Keys can hold personal data, so a scrub discards the
// log too.
func (l *ChangeLog) Discard() error {
	l.isOn.Store(false)
	return l.flushThen(func() error {
		return errors.Join(l.Trim(), os.RemoveAll(l.path(l.name)), durable.SyncDir(l.dir))
	})
}
