package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/seed"
	"cadastre/internal/evenwrite"
	"cadastre/internal/pause"
	"cadastre/raftnode"
	"cadastre/store"
)

const (
	// defaultKeptBackups keeps the backups of two weeks.
	defaultKeptBackups = 14
	// backupRetry is the wait after one that failed; backupCheckInterval bounds the sleep until the
	// next, so that a clock that was set is noticed.
	backupRetry         = 15 * time.Minute
	backupCheckInterval = 10 * time.Minute
	// backupDirRetry is the wait for a directory that is not there, or not mounted yet.
	backupDirRetry = time.Minute
	// backupSpaceFactor is the number of times the state must fit into the free space: it is
	// written, and unpacked to be checked.
	backupSpaceFactor = 2

	backupSuffix = ".backup"
	backupStamp  = "20060102T150405Z"
)

// BackupConfig is about copies of the registry that this node saves once a day.
type BackupConfig struct {
	Folder string `toml:"folder" is:"file" doc:"The node saves its backups in this directory, ideally on another machine's disk. The directory must exist and have free space for twice the database. If it is empty, the node saves no backups."`
	Hour   int    `toml:"hour" range:"0 to 23" doc:"The daily backup starts at this hour, in UTC."`
	Keep   int    `toml:"keep" zero:"14" doc:"The node keeps this many backups and deletes older ones."`

	Incremental bool `toml:"incremental" doc:"Each backup is a directory that shares what has not changed with the one before, by hard links. Otherwise each is one file with the whole database."`
}

func (c *BackupConfig) validate() error {
	if c.Hour < 0 || c.Hour > 23 {
		return fmt.Errorf(`key "backup.hour": %d is not an hour from 0 to 23`, c.Hour)
	}
	if c.Keep < 0 {
		return fmt.Errorf(`key "backup.keep": %d is below 0`, c.Keep)
	}
	return nil
}

// backups saves the registry once a day, and catches up what was missed.
type backups struct {
	cfg       BackupConfig
	nodeID    string
	stateDir  string
	writeTo   func(ctx context.Context, w io.Writer) error
	inspect   func(fn func(*store.ReadTx) error) error
	now       func() time.Time
	log       *slog.Logger
	lowWater  func() uint64
	mu        sync.Mutex
	last      time.Time
	lastFile  string
	lastBytes uint64
	lastError string
}

func (n *node) newBackups() *backups {
	if n.cfg.Backup.Folder == "" {
		return nil
	}
	return &backups{
		cfg: n.cfg.Backup, nodeID: n.cfg.NodeID, stateDir: n.cfg.storeDir(), now: time.Now, log: n.logger.With("part", "backup"),
		writeTo: func(ctx context.Context, w io.Writer) error {
			_, err := n.raft.WriteCheckpoint(ctx, w)
			return err
		},
		inspect:  func(fn func(*store.ReadTx) error) error { return n.raft.InspectCheckpoint(fn) },
		lowWater: func() uint64 { return n.raft.Disk().LowWaterBytes },
	}
}

// Run saves backups until ctx ends.
func (b *backups) Run(ctx context.Context) error {
	wait := time.Duration(0)
	for pause.For(ctx, wait) == nil {
		var err error
		if wait, err = b.runOnce(ctx); ctx.Err() == nil {
			b.recordResult(err)
		}
	}
	return nil
}

// runOnce saves a backup if one is due, removes old ones, and returns after what time to look
// again.
func (b *backups) runOnce(ctx context.Context) (wait time.Duration, err error) {
	files, err := b.list()
	if err != nil {
		return backupDirRetry, err
	}
	due := b.dueAt(b.now())
	if len(files) == 0 || files[len(files)-1].at.Before(due) {
		saved, err := b.save(ctx, files)
		if err != nil {
			return backupRetry, err
		}
		files = append(files, *saved)
	}
	newest := files[len(files)-1]
	size, err := newest.bytes()
	if err != nil {
		return backupRetry, fmt.Errorf("look at the last backup: %w", err)
	}
	b.mu.Lock()
	b.last, b.lastFile, b.lastBytes = newest.at, newest.path, uint64(size)
	b.mu.Unlock()
	keep := b.cfg.Keep
	if keep == 0 {
		keep = defaultKeptBackups
	}
	for _, old := range files[:max(0, len(files)-keep)] {
		if err := evenwrite.RemoveAll(old.path); err != nil {
			return backupRetry, fmt.Errorf("remove an old backup: %w", err)
		}
		b.log.Info("old backup removed", "file", old.path)
	}
	return max(time.Second, min(backupCheckInterval, due.AddDate(0, 0, 1).Sub(b.now()))), nil
}

// dueAt returns since when a backup is due: the latest time of the day that is configured.
func (b *backups) dueAt(now time.Time) time.Time {
	now = now.UTC()
	due := time.Date(now.Year(), now.Month(), now.Day(), b.cfg.Hour, 0, 0, 0, time.UTC)
	if due.After(now) {
		due = due.AddDate(0, 0, -1)
	}
	return due
}

// backupFile is a backup that this node made by itself.
type backupFile struct {
	path          string
	at            time.Time
	isIncremental bool
}

func (f *backupFile) bytes() (int64, error) {
	if f.isIncremental {
		info, err := seed.ReadBackupInfo(f.path)
		if err != nil {
			return 0, err
		}
		return info.ArchiveBytes, nil
	}
	info, err := os.Stat(f.path)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// list returns the node's backups, the oldest first. What an interrupted one left is removed.
func (b *backups) list() ([]backupFile, error) {
	entries, err := os.ReadDir(b.cfg.Folder)
	if err != nil {
		return nil, fmt.Errorf(`look into the directory of backups (key "backup.folder"): %w`, err)
	}
	var files []backupFile
	for _, entry := range entries {
		rest, own := strings.CutPrefix(entry.Name(), b.prefix())
		stamp, leftover, isBackup := strings.Cut(rest, backupSuffix)
		at, err := time.Parse(backupStamp, stamp)
		if !own || !isBackup || err != nil {
			continue
		}
		path := filepath.Join(b.cfg.Folder, entry.Name())
		info, err := entry.Info()
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, fmt.Errorf("look at a backup: %w", err)
		case leftover != "" || info.Size() == 0 && !info.IsDir(): // its name was taken, and the node ended
			if err := evenwrite.RemoveAll(path); err != nil {
				return nil, fmt.Errorf("remove what an interrupted backup left: %w", err)
			}
		default:
			files = append(files, backupFile{path: path, at: at, isIncremental: info.IsDir()})
		}
	}
	slices.SortFunc(files, func(a, b backupFile) int { return a.at.Compare(b.at) })
	return files, nil
}

func (b *backups) prefix() string { return "cadastre-" + b.nodeID + "-" }

// save writes a backup, reads it back and checks it.
func (b *backups) save(ctx context.Context, earlier []backupFile) (*backupFile, error) {
	if err := b.requireDiskSpace(); err != nil {
		return nil, err
	}
	at := b.now().UTC().Truncate(time.Second)
	saved := &backupFile{path: filepath.Join(b.cfg.Folder, b.prefix()+at.Format(backupStamp)+backupSuffix), at: at, isIncremental: b.cfg.Incremental}
	var err error
	if saved.isIncremental {
		err = b.saveIncrement(ctx, saved, earlier)
	} else {
		err = b.saveWhole(ctx, saved)
	}
	if err != nil {
		return nil, fmt.Errorf("save the daily backup: %w", err)
	}
	return saved, nil
}

func (b *backups) saveIncrement(ctx context.Context, to *backupFile, earlier []backupFile) error {
	cfg := seed.SaveIncrementConfig{Path: to.path, ProgramVersion: BuildVersion(), TakenAt: to.at, Unusable: func(err error) {
		b.log.Warn("the last backup cannot be built on, so all rows are written; if it is damaged, earlier ones may be too", "error", err)
	}}
	if last := len(earlier) - 1; last >= 0 && earlier[last].isIncremental {
		cfg.Previous = earlier[last].path
	}
	return b.inspect(func(tx *store.ReadTx) error {
		info, err := seed.SaveIncrement(ctx, tx, cfg)
		if err == nil {
			b.log.Info("backup saved and read back", "file", to.path, "applied_index", info.AppliedIndex, "bytes", info.ArchiveBytes, "written_bytes", info.Increment.WrittenBytes)
		}
		return err
	})
}

func (b *backups) saveWhole(ctx context.Context, to *backupFile) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	archive, from := io.Pipe()
	written := make(chan struct{})
	go func() {
		defer close(written)
		_ = from.CloseWithError(b.writeTo(ctx, from)) // it never fails
	}()
	info, err := seed.SaveBackup(seed.SaveBackupConfig{Archive: archive, Path: to.path, ProgramVersion: BuildVersion(), TakenAt: to.at})
	cancel()
	_ = archive.Close() // it never fails; a writer that still waits goes on to its end
	<-written
	if err == nil {
		b.log.Info("backup saved and read back", "file", to.path, "applied_index", info.AppliedIndex, "bytes", info.ArchiveBytes)
	}
	return err
}

// requireDiskSpace refuses a backup that would fill the disk: it may be that of the state.
func (b *backups) requireDiskSpace() error {
	var size uint64
	err := filepath.WalkDir(b.stateDir, func(_ string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // the store replaces its files
		}
		if err != nil || entry.IsDir() {
			return err
		}
		if info, err := entry.Info(); err == nil {
			size += uint64(info.Size())
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("measure the state: %w", err)
	}
	free, err := raftnode.FreeBytes(b.cfg.Folder)
	if err != nil {
		return fmt.Errorf("measure the free space for backups: %w", err)
	}
	needed, why := backupSpaceFactor*size+b.lowWater(), "the state twice, to check it,"
	if b.cfg.Incremental {
		needed, why = size+b.lowWater(), "the state, in case all of it is written,"
	}
	if free < needed {
		return fmt.Errorf("%s has %d MiB free, a backup needs %d MiB: %s and the low-water mark of the data directory", b.cfg.Folder, free>>20, needed>>20+1, why)
	}
	return nil
}

func (b *backups) recordResult(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastError = ""
	if err != nil {
		b.lastError = err.Error()
		b.log.Error("no backup could be saved", "error", err, "again_within", backupRetry)
	}
}

// state returns the status of the backups, or nil if none are configured.
func (b *backups) state() *clusterpb.BackupState {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	out := &clusterpb.BackupState{Problem: b.lastError, File: b.lastFile, Bytes: b.lastBytes, NextAtMs: b.dueAt(b.now()).AddDate(0, 0, 1).UnixMilli()}
	if !b.last.IsZero() {
		out.LastAtMs = b.last.UnixMilli()
	}
	return out
}
