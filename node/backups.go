package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"cadastre/backup"
	"cadastre/cluster/health"
	"cadastre/internal/pause"
	"cadastre/raftnode"
	"cadastre/store"
)

const (
	// defaultKeptBackups keeps the backups of two weeks.
	defaultKeptBackups = 14
	// backupRetry is the wait after a failed backup. backupCheckInterval bounds the sleep until the
	// next backup, so that a change of the clock is noticed.
	backupRetry         = 15 * time.Minute
	backupCheckInterval = 10 * time.Minute
	// backupDirRetry is the wait for a directory that is not there, or not mounted yet.
	backupDirRetry = time.Minute
	// backupDirTimeout is the time after which a backup directory that does not answer is reported.
	// backupStopTimeout is how long a stopping node waits for that directory.
	backupDirTimeout, backupStopTimeout = 30 * time.Second, 3 * time.Second
	// backupSpaceFactor is the number of times the state must fit into the free space: it is
	// written, and unpacked to be checked.
	backupSpaceFactor = 2
	// backupCatchUp is how long a backup waits for a node that is far behind, as after a start, and
	// backupCatchUpPoll how often it looks meanwhile.
	backupCatchUp, backupCatchUpPoll = 10 * time.Minute, 5 * time.Second
)

// BackupConfig configures the backups that this node saves once a day, and the copies that it sends
// to a remote storage.
type BackupConfig struct {
	Folder string `toml:"folder" is:"file" doc:"The node saves its backups in this directory, ideally on another machine's disk. The directory must exist and have free space for twice the database. If it is empty, the node saves no backups."`
	Hour   int    `toml:"hour" range:"0 to 23" doc:"The daily backup starts at this hour, in UTC."`
	Keep   int    `toml:"keep" zero:"14" doc:"The node keeps this many backups and deletes older ones."`

	Incremental bool `toml:"incremental" doc:"Each backup is a directory that shares what has not changed with the one before, by hard links. Otherwise each is one file with the whole database."`

	Destination string   `toml:"destination,omitempty" doc:"A voter sends encrypted backups here: https://HOST/BUCKET/PREFIX for S3, sftp://USER@HOST/DIRECTORY, or the absolute path of a directory. The bucket or directory must exist. If it is empty, nothing is sent."`
	LoginFile   string   `toml:"login_file,omitempty" is:"file" doc:"This file has the login for the destination: ACCESS-KEY:SECRET-KEY for S3, or a private SSH key without a passphrase for SFTP. It is read for each copy."`
	HostKey     string   `toml:"host_key,omitempty" doc:"This is the public key of the SFTP server, as ssh-keyscan prints it. It may have several lines."`
	Recipient   string   `toml:"recipient,omitempty" doc:"Backups that are sent are encrypted for this public key of the recovery file. \"cadastre setup\" sets it."`
	Interval    Duration `toml:"interval,omitempty" zero:"5m" range:"100ms to 15m" doc:"A voter sends its changes at this interval."`
	Retain      Duration `toml:"retain,omitempty" zero:"336h" range:"at least ten intervals" doc:"Copies stay in the destination for at least this long, and so does erased data. It must not be shorter than the storage's lock."`

	DestinationRemoved bool `toml:"destination_removed,omitempty" reload:"yes" doc:"If true, there is no destination on purpose, and you take the backups off the machines yourself. Otherwise status warns while no voter sends backups."`
}

func (c *BackupConfig) validate() error {
	if c.Hour < 0 || c.Hour > 23 {
		return fmt.Errorf(`key "backup.hour": %d is not an hour from 0 to 23`, c.Hour)
	}
	if c.Keep < 0 {
		return fmt.Errorf(`key "backup.keep": %d is below 0`, c.Keep)
	}
	return c.validateDestination()
}

// backups saves a backup of the registry once a day, and makes up for a backup that was missed.
type backups struct {
	cfg                  BackupConfig
	nodeID, clusterID    string
	stateDir, damageFile string
	writeTo              func(ctx context.Context, w io.Writer) error
	// view reads the live state, and inspect a checkpoint of it.
	view, inspect func(fn func(*store.ReadTx) error) error
	changes       *store.ChangeLog
	now           func() time.Time
	log           *slog.Logger
	lowWater      func() uint64
	inTurn        func(ctx context.Context, what string, fn func(context.Context) error) error

	// damage says why backups did not match their checksums, by file name. Only Run uses it.
	damage map[string]string
	// behindSince is when a backup began to wait for the node to catch up. Only Run uses it.
	behindSince time.Time

	mu        sync.Mutex
	last      *backupFile
	unusable  map[string][]string
	lastError string
	// listError says why the list of erasures could not be saved, and listBegan is set while it is being saved.
	listError string
	listBegan time.Time
}

func (n *node) newBackups() *backups {
	if n.cfg.Backup.Folder == "" || !n.cfg.Backup.Incremental {
		warnOfChangeLog(n.logger, n.store.ChangeLog().Discard())
	}
	if n.cfg.Backup.Folder == "" {
		return nil
	}
	return &backups{
		cfg: n.cfg.Backup, nodeID: n.cfg.NodeID, stateDir: n.cfg.storeDir(), now: time.Now, log: n.logger.With("part", "backup"),
		clusterID: n.creds.ClusterID(), damageFile: filepath.Join(n.cfg.DataDir, backupDamageFile), view: n.store.View,
		writeTo: func(ctx context.Context, w io.Writer) error {
			_, err := n.raft.WriteCheckpoint(ctx, w)
			return err
		},
		inspect:  func(fn func(*store.ReadTx) error) error { return n.raft.InspectCheckpoint(fn) },
		lowWater: func() uint64 { return n.raft.Disk().LowWaterBytes },
		inTurn:   n.inTurn,
		changes:  n.store.ChangeLog(),
	}
}

// warnOfChangeLog logs an error, if there is one. Backups work without the change log.
func warnOfChangeLog(log *slog.Logger, err error) {
	if err != nil {
		log.Warn("the list of changed rows could not be updated", "error", err)
	}
}

// Run saves backups until ctx ends.
func (b *backups) Run(ctx context.Context) error {
	b.loadDamage()
	wait := time.Duration(0)
	for pause.For(ctx, wait) == nil {
		var err error
		wait, err = b.runOnce(ctx)
		if ctx.Err() == nil {
			b.recordResult(err)
		}
	}
	return nil
}

// runOnce saves a backup if one is due, removes old ones, and returns after what time to look
// again.
func (b *backups) runOnce(ctx context.Context) (wait time.Duration, err error) {
	// Tidying comes first too, because the next backup may need the room. Its failure prevents no backup.
	found, tidyErr := b.tidy()
	if found == nil {
		return backupDirRetry, tidyErr
	}
	if wait, err = b.untilNext(newestBackup(found.own)); wait > 0 {
		return wait, errors.Join(err, tidyErr)
	}
	err = b.inTurn(ctx, "backup", func(ctx context.Context) error { return b.save(ctx, found) })
	_, tidyErr = b.tidy()
	if err = errors.Join(err, tidyErr); err != nil {
		return backupRetry, err
	}
	return b.untilNextLook(), nil
}

// tidy removes old and interrupted backups, and returns a listing of what is left. The listing is
// nil only if the directory cannot be read.
func (b *backups) tidy() (*backupListing, error) {
	found, err := b.list()
	if err != nil {
		return nil, err
	}
	removed, removeErr := b.removeOld(found.own)
	if removed {
		if found, err = b.list(); err != nil {
			return nil, err
		}
	}
	b.recordListing(found)
	if err := backup.RemoveInterrupted(b.cfg.Folder, b.nodeID); err != nil {
		return found, errors.Join(removeErr, fmt.Errorf("remove what an interrupted backup left: %w", err))
	}
	return found, removeErr
}

// untilNext returns 0 if a backup is to be saved now, or else when to look again. last may be nil.
func (b *backups) untilNext(last *backupFile) (time.Duration, error) {
	var index uint64
	var stateAt, restoredAt time.Time
	if err := b.view(func(tx *store.ReadTx) error {
		index, _ = tx.Applied()
		stateAt = tx.LeaderNow()
		// The floor's field At is not used, because it is registry time, which may be manual.
		if floor := tx.NumberFloor().Floor; floor > 0 {
			restoredAt = timeOfFloor(floor)
		}
		return nil
	}); err != nil {
		return backupRetry, fmt.Errorf("read the state: %w", err)
	}
	now := b.now()
	// The margin makes sure that a stale backup is not replaced by another stale one.
	isBehind := now.Sub(stateAt) > health.StaleBackup/2
	isDue := last == nil || last.TakenAt.Before(b.dueAt(now)) || (last.isStale() && !isBehind)
	// A backup from before a restore holds the history that was given up.
	isDue = isDue || (last.TakenAt.Before(restoredAt.Truncate(time.Second)) && restoredAt.Before(now))
	if !isDue || !isBehind {
		b.behindSince = time.Time{}
	} else if b.behindSince.IsZero() {
		b.behindSince = now
	}
	switch {
	case !isDue:
		return b.untilNextLook(), nil
	case isBehind && now.Sub(b.behindSince) < backupCatchUp:
		return backupCatchUpPoll, nil
	case isBehind && last != nil && last.AppliedIndex == index:
		// Repeated backups of the same state would push out those of earlier days.
		return backupRetry, fmt.Errorf("its data is still that of %s, which its last backup has: check that it reaches the leader",
			stateAt.Format(time.RFC3339))
	}
	return 0, nil
}

// untilNextLook returns how long to sleep when no backup is due.
func (b *backups) untilNextLook() time.Duration {
	now := b.now()
	return max(time.Second, min(backupCheckInterval, b.dueAt(now).AddDate(0, 0, 1).Sub(now)))
}

// dueAt returns the latest time, not after now, at which a daily backup became due.
func (b *backups) dueAt(now time.Time) time.Time {
	now = now.UTC()
	due := time.Date(now.Year(), now.Month(), now.Day(), b.cfg.Hour, 0, 0, 0, time.UTC)
	if due.After(now) {
		due = due.AddDate(0, 0, -1)
	}
	return due
}

// save does all the heavy work of a day: it checks earlier backups, writes a new one and reads it
// back.
func (b *backups) save(ctx context.Context, found *backupListing) (err error) {
	if err := b.requireDiskSpace(); err != nil {
		return err
	}
	checker := &backup.Checker{}
	if err := b.checkEarlier(ctx, checker, found.own); err != nil {
		return err
	}
	at := b.now().UTC().Truncate(time.Second)
	var info *backup.Info
	if b.cfg.Incremental {
		info, err = b.saveIncrement(ctx, at, checker, cmp.Or(newestBackup(found.own), newestBackup(found.renamed)))
	} else {
		info, err = b.saveWhole(ctx, at)
	}
	if err != nil {
		return fmt.Errorf("save the daily backup: %w", err)
	}
	log := b.log.With("file", b.pathAt(at), "state_at", info.StateAt, "applied_index", info.AppliedIndex, "bytes", info.ArchiveBytes)
	if info.Increment != nil {
		log = log.With("written_bytes", info.Increment.WrittenBytes, "read_all_rows", info.Increment.QuickBackups == 0)
	}
	log.Info("backup saved and read back")
	return nil
}

func (b *backups) saveIncrement(ctx context.Context, at time.Time, checker *backup.Checker, previous *backupFile) (info *backup.Info, err error) {
	cfg := backup.SaveIncrementConfig{Path: b.pathAt(at), ProgramVersion: BuildVersion(), Node: b.nodeID, TakenAt: at}
	cfg.Unusable = func(err error) {
		b.log.Warn("the last backup cannot be built on, so all rows are written", "error", err)
	}
	if previous != nil && previous.Increment != nil {
		cfg.Previous = previous.path
	}
	// One of the backups that are kept has always been read in full.
	cfg.MaxQuick = min(backup.MaxQuickBackups, cmp.Or(b.cfg.Keep, defaultKeptBackups)-1)
	cfg.Changes = b.changes
	cfg.Checker = checker
	cfg.ChangesUnknown = func(err error) { b.log.Info("the backup reads all rows", "reason", err) }
	warnOfChangeLog(b.log, b.changes.Begin())
	err = b.inspect(func(tx *store.ReadTx) (err error) {
		info, err = backup.SaveIncrement(ctx, tx, cfg)
		return err
	})
	if err == nil {
		warnOfChangeLog(b.log, b.changes.Trim())
	}
	return info, err
}

func (b *backups) saveWhole(ctx context.Context, at time.Time) (*backup.Info, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	archive, from := io.Pipe()
	written := make(chan struct{})
	go func() {
		defer close(written)
		_ = from.CloseWithError(b.writeTo(ctx, from)) // it never fails
	}()
	info, err := backup.Save(ctx, backup.SaveConfig{
		Archive: archive, Path: b.pathAt(at), ProgramVersion: BuildVersion(), Node: b.nodeID, TakenAt: at,
	})
	cancel()
	_ = archive.Close() // it never fails; a writer that still waits goes on to its end
	<-written
	return info, err
}

// stateBytes returns the size of the files of a state.
func stateBytes(dir string) (size uint64, _ error) {
	err := filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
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
		return 0, fmt.Errorf("measure the state: %w", err)
	}
	return size, nil
}

// requireDiskSpace refuses a backup that would fill the disk, which may be the disk that holds the
// state.
func (b *backups) requireDiskSpace() error {
	size, err := stateBytes(b.stateDir)
	if err != nil {
		return err
	}
	free, err := raftnode.FreeBytes(b.cfg.Folder)
	if err != nil {
		return fmt.Errorf("measure the free space for backups: %w", err)
	}
	needed := backupSpaceFactor*size + b.lowWater()
	why := "the state twice, to check it,"
	if b.cfg.Incremental {
		needed = size + b.lowWater()
		why = "the state, in case all of it is written,"
	}
	if free < needed {
		return fmt.Errorf("%s has %d MiB free, a backup needs %d MiB: %s and the low-water mark of the data directory; "+
			"make room, or lower backup.keep", b.cfg.Folder, free>>20, needed>>20+1, why)
	}
	return nil
}
