package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"cadastre/internal/pause"
	"cadastre/registry"
)

// A row that is deleted or rewritten stays in the database's files until they happen to be merged,
// which for old rows may be never. A scrub writes all files anew.

// tableErasureDay tells each node what it has to scrub, however long it was down.
const tableErasureDay table = 0x79 // day → last entry that removed personal data on it

// localScrubbed is the row that holds the log entry up to which removed data has left the files. It
// is stored as a row, so that checkpoints take it along with the files.
const localScrubbed = "scrubbed"

// The times count from the beginning of the day of an erasure, in registry time.
const (
	// scrubSettle gives the stored results of requests time to expire, and gives nodes that were
	// down time to catch up from the log.
	scrubSettle = 2 * 24 * time.Hour
	// scrubWait gathers the erasures of several days for one scrub, and leaves the scrub two days
	// until registry.ScrubDeadline.
	scrubWait = 5 * 24 * time.Hour
)

const (
	// scrubSliceBytes is about how much data is merged at once. A merge needs the same amount of
	// free space.
	scrubSliceBytes = 256 << 20
	// scrubPoll is how often a scrub checks whether readers have released old files.
	scrubPoll = 20 * time.Millisecond
	// maxScrubRounds bounds the merges of all files. One is enough unless a merge in the background
	// moves a file out of its way.
	maxScrubRounds = 3
)

// NoteErased records that personal data was removed at the given time. The zero time makes a scrub
// due at once.
func (tx *Tx) NoteErased(at time.Time) {
	tx.set(tableErasureDay.key().uint(uint64(max(0, at.Truncate(24*time.Hour).UnixMilli()))), uintRow(tx.at.Index))
}

// ScrubNeed tells whether files have to be scrubbed.
type ScrubNeed struct {
	// Through is the entry up to which a scrub that begins now removes everything.
	Through uint64
	// IsDue is set once a scrub should begin, and IsOverdue once registry.ScrubDeadline may have
	// passed.
	IsDue, IsOverdue bool
}

// ScrubNeed reports whether a set of files needs a scrub. scrubbed is the log entry up to which
// removed data has already left those files.
func (tx *ReadTx) ScrubNeed(scrubbed uint64) (need ScrubNeed) {
	now := tx.Now()
	tx.scan(tableErasureDay.key(), nil, func(rest, value []byte) bool {
		age := now.Sub(decodeTime("day of erasures", rest))
		index := decodeUint("day of erasures", value)
		if age >= scrubSettle && index > scrubbed {
			need.Through = max(need.Through, index)
			need.IsDue = need.IsDue || age >= scrubWait
			need.IsOverdue = need.IsOverdue || age >= registry.ScrubDeadline
		}
		return true
	})
	return need
}

// Scrubbed returns the entry up to which removed data has left the files of this state.
func (tx *ReadTx) Scrubbed() uint64 {
	return tx.uintOrZero(tableLocal.key().tail(localScrubbed), "scrubbed entry")
}

// Scrub rewrites all files if a scrub is due, so that nothing of removed rows is left in them, and
// reports whether it did. Log entries are applied meanwhile. When ctx ends or the state is
// replaced, Scrub ends after its present slice of keys, and has to be repeated. It also ends before
// a slice that needs more space than spareBytes returns: while a checkpoint holds the old files,
// merging them frees nothing.
func (s *Store) Scrub(ctx context.Context, spareBytes func() (uint64, error)) (isDone bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer s.long.add(cancel)()
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.db == nil {
		return false, fault("scrub", errClosed)
	}
	var need ScrubNeed
	tx := newReadTx(s.db) // no snapshot, which would keep old rows alive
	if err := catchFault(func() error { need = tx.ScrubNeed(tx.Scrubbed()); return nil }); err != nil || !need.IsDue {
		return false, s.faults.noted(err)
	}
	s.isScrubbing.Store(true)
	defer s.isScrubbing.Store(false)
	rewrite := func(ctx context.Context) error { return s.rewriteTables(ctx, spareBytes) }
	discard := func(context.Context) error { return s.discardChangeLogs() }
	for _, step := range []func(context.Context) error{s.awaitOlderViews, rewrite, s.replaceLogs, discard} {
		if err := step(ctx); err != nil {
			return false, fmt.Errorf("scrub the database's files: %w", err)
		}
	}
	if err := pebbleDB(s.db).Set(tableLocal.key().tail(localScrubbed), uintRow(need.Through), pebble.Sync); err != nil {
		return false, s.faults.noted(fault("scrub", err))
	}
	s.snapshots.pass()
	return true, nil
}

// touch writes a deletion of range keys between from and to, so that a merge of that range rewrites
// all of its files. The write changes no row, because the store has no range keys. touch returns
// the sequence number of the write.
func (s *Store) touch(from, to []byte) (pebble.SeqNum, error) {
	batch := pebbleDB(s.db).NewBatch()
	err := batch.RangeKeyDelete(from, to, nil)
	if err == nil {
		err = batch.Commit(pebble.NoSync)
	}
	written := batch.SeqNum()
	return written, errors.Join(err, batch.Close())
}

// touchNothing calls touch for a range of keys behind all tables.
func (s *Store) touchNothing() (pebble.SeqNum, error) {
	return s.touch((lastTable + 1).key(), (lastTable + 2).key())
}

// awaitOlderViews waits until the views that are open now have been closed, because a merge keeps
// the rows that an open view shows.
func (s *Store) awaitOlderViews(ctx context.Context) error {
	now, err := s.touchNothing()
	s.snapshots.pass()
	for ; err == nil; err = pause.For(ctx, scrubPoll) {
		if open := pebbleDB(s.db).Metrics().Snapshots; open.Count == 0 || open.EarliestSeqNum > now {
			return nil
		}
	}
	return err
}

// rewriteTables merges all of Pebble's table files, and returns when the files that existed at the
// start have been deleted.
func (s *Store) rewriteTables(ctx context.Context, spareBytes func() (uint64, error)) error {
	if err := pebbleDB(s.db).Flush(); err != nil {
		return err
	}
	old, err := s.tableFiles()
	if err != nil {
		return err
	}
	names := map[string]bool{}
	for i := range old {
		names[old[i].BackingSSTNum.String()+".sst"] = true
	}
	isOld := func(f pebble.SSTableInfo) bool { return names[f.BackingSSTNum.String()+".sst"] }
	for round := 0; len(old) > 0; round++ {
		if round == maxScrubRounds {
			return fmt.Errorf("%d files were not rewritten", len(old))
		}
		if err := s.mergeAll(ctx, old, spareBytes); err != nil {
			return err
		}
		if old, err = s.tableFiles(); err != nil {
			return err
		}
		old = slices.DeleteFunc(old, func(f pebble.SSTableInfo) bool { return !isOld(f) })
	}
	return s.awaitDeletion(ctx, func(name string) bool { return names[name] }, func() error { return nil })
}

// tableFiles returns the table files of all of Pebble's levels, sorted by their first keys.
func (s *Store) tableFiles() ([]pebble.SSTableInfo, error) {
	levels, err := pebbleDB(s.db).SSTables()
	files := slices.Concat(levels...)
	slices.SortFunc(files, func(a, b pebble.SSTableInfo) int { return bytes.Compare(a.Smallest.UserKey, b.Smallest.UserKey) })
	return files, err
}

// mergeAll merges all keys, one slice at a time. After each slice it pauses for as long as that
// slice took.
func (s *Store) mergeAll(ctx context.Context, files []pebble.SSTableInfo, spareBytes func() (uint64, error)) error {
	bounds := append(sliceBounds(files), (lastTable + 2).key())
	for i := 1; i < len(bounds); i++ {
		if err := s.checkRoom(bounds[i-1], bounds[i], spareBytes); err != nil {
			return err
		}
		began := time.Now()
		if _, err := s.touch(bounds[i-1], bounds[i]); err != nil {
			return err
		}
		if err := compact(ctx, pebbleDB(s.db), bounds[i-1], bounds[i]); err != nil {
			return err
		}
		if err := pause.For(ctx, time.Since(began)); err != nil {
			return err
		}
	}
	return nil
}

// checkRoom returns an error unless a second copy of the keys between from and to fits on the disk.
func (s *Store) checkRoom(from, to key, spareBytes func() (uint64, error)) error {
	needed, err := pebbleDB(s.db).EstimateDiskUsage(from, to)
	if err != nil {
		return err
	}
	spare, err := spareBytes()
	if err == nil && spare < needed {
		return fmt.Errorf("the next step needs %d MiB, and %s has %d MiB to spare: free some space, or wait for a backup or a join to end",
			needed>>20+1, s.baseDir, spare>>20)
	}
	return err
}

// largeTables are the tables that can exceed a slice and whose keys hold nothing that is ever
// erased.
var largeTables = []table{
	tableContact, tableHost, tableDomain, tableContactUse, tableHostUse, tableDue, tableHistory, tableNameROID, tableZone, tableJournal,
	tablePollMessage, tableFormerUse, tableZoneChain, tableResign, tableResignOf, tableVersions, tablePostings, tablePostingsByAcc,
	tableChanges, tableSponsored, tableArchive,
}

// sliceBounds returns the keys at which the slices of the files begin. These keys get written to
// new files, so only keys of largeTables may be used whole. Other keys are cut down to the byte of
// their table.
func sliceBounds(files []pebble.SSTableInfo) []key {
	bounds := []key{tableLocal.key()}
	size := uint64(0)
	for i := range files {
		first := files[i].Smallest.UserKey
		if !slices.Contains(largeTables, table(first[0])) {
			first = first[:1]
		}
		if size >= scrubSliceBytes && bytes.Compare(first, bounds[len(bounds)-1]) > 0 {
			bounds = append(bounds, first)
			size = 0
		}
		size += files[i].Size
	}
	return bounds
}

// replaceLogs returns when the present write-ahead logs and manifests have been deleted.
// Write-ahead logs contain rows, and manifests contain the first and last key of each former file.
// Flushes make Pebble start new ones of both.
func (s *Store) replaceLogs(ctx context.Context) error {
	entries, err := os.ReadDir(filepath.Join(s.baseDir, stateDirName))
	if err != nil {
		return err
	}
	names := map[string]bool{}
	for _, e := range entries {
		names[e.Name()] = strings.HasSuffix(e.Name(), walSuffix) || strings.HasPrefix(e.Name(), manifestPrefix)
	}
	return s.awaitDeletion(ctx, func(name string) bool { return names[name] }, func() error {
		if _, err := s.touchNothing(); err != nil {
			return err
		}
		return compact(ctx, pebbleDB(s.db), (lastTable + 1).key(), (lastTable + 2).key())
	})
}

// awaitDeletion waits until no file for which isOld returns true is left. Meanwhile it calls hasten
// from time to time.
func (s *Store) awaitDeletion(ctx context.Context, isOld func(name string) bool, hasten func() error) error {
	for {
		entries, err := os.ReadDir(filepath.Join(s.baseDir, stateDirName))
		if err != nil || !slices.ContainsFunc(entries, func(e os.DirEntry) bool { return isOld(e.Name()) }) {
			return err
		}
		if err := errors.Join(hasten(), pause.For(ctx, scrubPoll)); err != nil {
			return err
		}
	}
}
