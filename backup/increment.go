package backup

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/smallfile"
	"cadastre/internal/tempdir"
	"cadastre/store"
)

// An incremental backup is a directory. Its first part has all rows as of some day, and each
// further part has the rows that differ from the parts before it. All parts but the last are hard
// links to the parts of the previous backup. So each directory is complete, and can be copied,
// restored or deleted without regard to any other.
//
// Backups compare rows rather than the files of the database, because changes all over a table make
// the database rewrite most of its files.
const (
	incrementalFormat = 2
	// manifestName is the file that holds the manifest and the footer, with which a single-file
	// backup ends.
	manifestName = "manifest"
	// maxParts bounds the parts of a backup. It has all rows written anew after four weeks, so that
	// no file is relied on for ever.
	maxParts = 28
)

// Increment holds the fields that only the manifest of an incremental backup has.
type Increment struct {
	// Rows and RowBytes count the rows of the state, with their keys and values.
	Rows     int64 `json:"rows"`
	RowBytes int64 `json:"row_bytes"`
	// WrittenBytes is the size of the last part, which no earlier backup has.
	WrittenBytes int64 `json:"written_bytes"`
	// ScrubbedIndex is the log index up to which erasures are complete in this backup: the data
	// that they erased is in none of the parts.
	ScrubbedIndex uint64 `json:"scrubbed_index"`
	// RestoreIndex is the entry of the state's last restore or recovery, 0 if there was none.
	RestoreIndex uint64 `json:"restore_index"`
	// QuickBackups counts the backups since the last backup that read all rows, including this one.
	QuickBackups int `json:"quick_backups,omitempty"`
}

// UnpackedBytes returns about how much room the state takes at most when it is unpacked.
func (b *Info) UnpackedBytes() int64 {
	if b.Increment != nil {
		return b.Increment.RowBytes
	}
	return b.ArchiveBytes
}

// Beside returns the directory that contains a backup, even if the backup's path ends with a slash.
func Beside(path string) string { return filepath.Join(path, "..") }

// SaveIncrementConfig says where to save an incremental backup.
type SaveIncrementConfig struct {
	// Path is the directory to make, and Previous an incremental backup beside it, or "".
	Path, Previous string
	ProgramVersion string
	Node           string
	TakenAt        time.Time
	// Unusable is called with the reason if Previous cannot be built on, for example because it is
	// damaged or the file system has no hard links. All rows are written then.
	Unusable func(error)
	// MaxQuick is how many backups in a row may read only the rows that Changes lists. If it is
	// above 0, Changes, Checker and ChangesUnknown must be set. Checker may already have checked
	// the parts of Previous. ChangesUnknown is called with the reason if all rows have to be read
	// after all.
	MaxQuick       int
	Changes        *store.ChangeLog
	Checker        *Checker
	ChangesUnknown func(error)
}

// SaveIncrement writes an incremental backup of a view, reads it back and checks it. The
// directory gets its name only when that went well.
func SaveIncrement(ctx context.Context, tx *store.ReadTx, cfg SaveIncrementConfig) (*Info, error) {
	if cfg.Previous != "" {
		previous, err := readIncrementInfo(cfg.Previous)
		if err == nil && !canBuildOn(tx, previous) {
			return saveIncrement(ctx, tx, cfg, nil)
		}
		var info *Info
		if err == nil {
			info, err = saveIncrement(ctx, tx, cfg, previous)
		}
		if errors.Is(err, store.ErrChangesUnknown) && ctx.Err() == nil {
			cfg.ChangesUnknown(err)
			cfg.MaxQuick = 0
			info, err = saveIncrement(ctx, tx, cfg, previous)
		}
		if err == nil || ctx.Err() != nil {
			return info, err
		}
		cfg.Unusable(fmt.Errorf("build on %s: %w", cfg.Previous, err))
	}
	return saveIncrement(ctx, tx, cfg, nil)
}

// canBuildOn reports whether a new backup should reuse the parts of the previous backup. The parts
// hold everything that the state has held since the first part was written, including data erased
// since. So they are given up once that data must have been scrubbed from the files of the
// database. They are also given up after a restore, because the state then does not know what was
// erased in the time that it lost.
func canBuildOn(tx *store.ReadTx, previous *Info) bool {
	index, _ := tx.Applied()
	isSamePast := previous.ClusterID == tx.ClusterID() && previous.AppliedIndex <= index && previous.Increment.RestoreIndex == lastRestore(tx)
	isWorthIt := len(previous.Files) < maxParts && previous.ArchiveBytes < 2*previous.Files[0].Bytes
	return isSamePast && isWorthIt && !tx.ScrubNeed(previous.Increment.ScrubbedIndex).IsOverdue
}

func lastRestore(tx *store.ReadTx) (index uint64) {
	for _, restore := range tx.Restores() {
		index = restore.Index
	}
	return index
}

func partName(number int) string { return fmt.Sprintf("part-%02d.zst", number) }

// saveIncrement writes a backup that builds on previous, or that has all rows if previous is nil.
func saveIncrement(ctx context.Context, tx *store.ReadTx, cfg SaveIncrementConfig, previous *Info) (_ *Info, err error) {
	info := describeState(tx)
	info.FormatVersion, info.TakenAt, info.ProgramVersion, info.Node = incrementalFormat, cfg.TakenAt.UTC(), cfg.ProgramVersion, cfg.Node
	info.Increment = &Increment{ScrubbedIndex: tx.ScrubNeed(0).Through, RestoreIndex: lastRestore(tx)}
	if previous != nil {
		info.Files = slices.Clone(previous.Files)
		info.ArchiveBytes = previous.ArchiveBytes
		info.Increment.ScrubbedIndex = previous.Increment.ScrubbedIndex
		info.Increment.Rows = previous.Increment.Rows
		info.Increment.RowBytes = previous.Increment.RowBytes
	}
	work, remove, err := tempdir.Make(Beside(cfg.Path), workPattern(cfg.Node))
	if err != nil {
		return nil, fmt.Errorf("make the backup's directory: %w", err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	partial := filepath.Join(work, "backup")
	if err := os.Mkdir(partial, 0o700); err != nil {
		return nil, fmt.Errorf("make the backup's directory: %w", err)
	}
	for _, part := range info.Files {
		if err := os.Link(filepath.Join(cfg.Previous, part.Name), filepath.Join(partial, part.Name)); err != nil {
			return nil, err
		}
	}
	isQuick := previous != nil && previous.Increment.QuickBackups < cfg.MaxQuick
	if isQuick {
		info.Increment.QuickBackups = previous.Increment.QuickBackups + 1
		err = addChanges(ctx, tx, cfg, partial, previous, info)
	} else {
		err = addPart(ctx, partial, info, func(old *layer, put func(store.ChangedRow) bool) error {
			compareRows(tx, old, func([]byte) bool { return ctx.Err() == nil }, put)
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("write the backup: %w", err)
	}
	manifest, err := json.Marshal(info)
	if err == nil {
		err = durable.WriteFile(filepath.Join(partial, manifestName), appendFooter(manifest), 0o600)
	}
	if err != nil {
		return nil, fmt.Errorf("write the backup's manifest: %w", err)
	}
	if info, err = readIncrementInfo(partial); err == nil && !isQuick {
		err = eachRowOfIncrement(partial, info, func(_, _ []byte) bool { return ctx.Err() == nil })
	}
	if err = errors.Join(ctx.Err(), err); err != nil {
		return nil, fmt.Errorf("read the backup back: %w", err)
	}
	if err := errors.Join(os.Rename(partial, cfg.Path), durable.SyncDir(Beside(cfg.Path))); err != nil {
		return nil, fmt.Errorf("name the finished backup: %w", err)
	}
	return info, nil
}

// addPart writes a further part, with the rows that find passes to put, and records it in info.
// find also gets old, a reader of the merged parts so far.
func addPart(ctx context.Context, dir string, info *Info, find func(old *layer, put func(store.ChangedRow) bool) error) error {
	old, err := openLayers(dir, info.Files)
	if err != nil {
		return err
	}
	out, err := createPart(filepath.Join(dir, partName(len(info.Files))))
	if err != nil {
		return errors.Join(err, old.close())
	}
	fault := store.CatchFault(func() {
		err = find(old, func(row store.ChangedRow) bool {
			out.put(row.Key, row.Value, row.IsDeleted)
			info.Increment.count(row)
			return out.err == nil && ctx.Err() == nil
		})
	})
	part, closeErr := out.close()
	info.Files = append(info.Files, part)
	info.ArchiveBytes = info.ArchiveBytes + part.Bytes
	info.Increment.WrittenBytes = part.Bytes
	return errors.Join(err, fault, closeErr, old.close(), ctx.Err())
}

func (i *Increment) count(row store.ChangedRow) {
	if row.OldBytes > 0 {
		i.Rows = i.Rows - 1
		i.RowBytes = i.RowBytes - row.OldBytes
	}
	if !row.IsDeleted {
		i.Rows = i.Rows + 1
		i.RowBytes = i.RowBytes + int64(len(row.Key)+len(row.Value))
	}
}

// compareRows calls put for each row in which the view differs from old. It stops when put returns
// false, or at the first key for which isWanted is false.
func compareRows(tx *store.ReadTx, old *layer, isWanted func(key []byte) bool, put func(store.ChangedRow) bool) {
	hasOld := old.next()
	goesOn := true
	oldBytes := func() int64 { return int64(len(old.key) + len(old.value)) }
	// deleteBefore reports the old rows before key as deleted. A nil key sorts after all keys.
	deleteBefore := func(key []byte) {
		for ; goesOn && hasOld && (key == nil || bytes.Compare(old.key, key) < 0) && isWanted(old.key); hasOld = old.next() {
			goesOn = put(store.ChangedRow{Key: old.key, IsDeleted: true, OldBytes: oldBytes()})
		}
	}
	tx.EachStoredRow(func(key, value []byte) bool {
		deleteBefore(key)
		switch {
		case !goesOn || !isWanted(key):
			return false
		case hasOld && bytes.Equal(old.key, key):
			goesOn = bytes.Equal(old.value, value) || put(store.ChangedRow{Key: key, Value: value, OldBytes: oldBytes()})
			hasOld = old.next()
		default:
			goesOn = put(store.ChangedRow{Key: key, Value: value})
		}
		return goesOn
	})
	deleteBefore(nil)
}

// readIncrementInfo reads the manifest of an incremental backup.
func readIncrementInfo(dir string) (*Info, error) {
	content, err := smallfile.ReadUpTo(filepath.Join(dir, manifestName), maxBackupManifestBytes)
	if err != nil {
		return nil, fmt.Errorf("%w: it is a directory, but not that of an incremental backup: %w", ErrBad, err)
	}
	info, _, err := readManifest(bytes.NewReader(content), int64(len(content)), incrementalFormat)
	if err != nil {
		return nil, err
	}
	isNamedRight := len(info.Files) > 0 && len(info.Files) <= maxParts
	for number, part := range info.Files {
		isNamedRight = isNamedRight && part.Name == partName(number)
	}
	if !isNamedRight || info.Increment == nil {
		return nil, fmt.Errorf("%w: its manifest is not that of an incremental backup", ErrBad)
	}
	return info, nil
}

// eachRowOfIncrement calls fn for each row of the backed-up state, and then compares the rows'
// hash, number and size with the manifest. It returns an error if fn stops it early.
func eachRowOfIncrement(dir string, info *Info, fn func(key, value []byte) bool) error {
	rows, err := openLayers(dir, info.Files)
	if err != nil {
		return err
	}
	var hash store.StateHash
	var count, size int64
	for rows.next() && fn(rows.key, rows.value) {
		hash.AddStored(rows.key, rows.value)
		count = count + 1
		size = size + int64(len(rows.key)+len(rows.value))
	}
	if err := rows.close(); err != nil {
		return err
	}
	if found := hex.EncodeToString(hash.Bytes()); found != info.StateHash || count != info.Increment.Rows || size != info.Increment.RowBytes {
		return fmt.Errorf("%w: the manifest has %d rows with state hash %s, the parts %d with %s", ErrBad, info.Increment.Rows, info.StateHash, count, found)
	}
	return nil
}

// unpackIncrement is Unpack for an incremental backup.
func unpackIncrement(ctx context.Context, path, dir string) (_ *Info, err error) {
	info, err := readIncrementInfo(path)
	if err != nil {
		return nil, err
	}
	if err := new(Checker).Check(ctx, path, info); err != nil { // so that no damaged row gets into a database
		return nil, err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, fmt.Errorf("unpack the backup: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	var readErr error
	if err := store.Build(dir, func(yield func(key, value []byte) bool) { readErr = eachRowOfIncrement(path, info, yield) }); err != nil {
		return nil, err
	}
	if readErr != nil {
		return nil, readErr
	}
	found, err := verifyUnpacked(ctx, dir)
	if err != nil {
		return nil, err
	}
	found.Files = info.Files
	if err := info.compare(found); err != nil {
		return nil, err
	}
	info.StateAt = found.StateAt
	return info, nil
}

// isDirectory reports whether path is a directory. It ignores errors, because opening the path as a
// file will report them.
func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
