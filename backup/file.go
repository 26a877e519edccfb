package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"cadastre/cluster/seed"
	"cadastre/internal/durable"
	"cadastre/internal/evenwrite"
	"cadastre/internal/tempdir"
	"cadastre/raftnode"
	"cadastre/store"
)

// A backup file is the checkpoint stream of raftnode, which begins the file, and the
// backup's manifest after it, which is known only when the state has been read:
//
//	checkpoint stream   with the SHA-256 of every file in it
//	manifest            JSON: a Info
//	32 octets           SHA-256 of the manifest
//	4 octets            length of the manifest, big endian
//	8 octets            magic
//
// A file that was cut short has no magic at its end.

const (
	backupMagic       = "CADBKUP1"
	backupFooterBytes = int64(sha256.Size + 4 + len(backupMagic))
	backupFormat      = 1
	copyBytes         = 256 << 10
	// maxBackupManifestBytes bounds what a damaged length can make this program read; the
	// manifest names as many files as that of the checkpoint.
	maxBackupManifestBytes = 64 << 20
)

// ErrBad is matched by errors about a backup file that is damaged, cut short or no
// backup at all.
var ErrBad = errors.New("bad backup file")

// Info describes a backup.
type Info struct {
	FormatVersion  int       `json:"format_version"`
	ClusterID      string    `json:"cluster_id"`
	TakenAt        time.Time `json:"taken_at"`
	ProgramVersion string    `json:"program_version"`
	AppliedIndex   uint64    `json:"applied_index"`
	AppliedTerm    uint64    `json:"applied_term"`
	// StateAt is the leader's time of the last entry in the state, whereas TakenAt is when the copy was
	// made. Manifests up to release 0.3.0 lack it; Unpack then reads it from the state.
	StateAt time.Time `json:"state_at,omitzero"`
	// Node is the node whose daily backup this is. It is "" for one that an operator made, and up to
	// release 0.3.0.
	Node string `json:"node,omitempty"`
	// StateHash is the hash over all rows as of AppliedIndex, hexadecimal.
	StateHash    string                    `json:"state_hash"`
	ArchiveBytes int64                     `json:"archive_bytes"`
	Files        []raftnode.CheckpointFile `json:"files"`
	// Increment is set for an incremental backup, whose Files are its parts.
	Increment *Increment `json:"increment,omitempty"`
}

// SaveConfig says what to save and where.
type SaveConfig struct {
	// Archive is a checkpoint stream; its end of file means that it is whole.
	Archive io.Reader
	Path    string
	// ProgramVersion, Node and TakenAt go into the manifest.
	Node           string
	ProgramVersion string
	TakenAt        time.Time
	// Progress is called with the octets received of how many; nil is allowed.
	Progress func(done, total int64)
	// Verifying is called when all has arrived and is being read back; nil is allowed.
	Verifying func()
}

// Save writes a backup, reads it back and checks it. The file gets its name only when
// all of that went well; an existing file is an error and stays as it is. Beside the file
// there must be room for the state once more while it is checked.
func Save(ctx context.Context, cfg SaveConfig) (_ *Info, err error) {
	if _, err := os.Lstat(cfg.Path); err == nil {
		return nil, fmt.Errorf("make the backup file %s: %w", cfg.Path, syscall.EEXIST)
	}
	work, remove, err := tempdir.Make(filepath.Dir(cfg.Path), workPattern(cfg.Node))
	if err != nil {
		return nil, fmt.Errorf("make the backup file %s: %w", cfg.Path, err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	partial := filepath.Join(work, "backup")
	if err := writeArchive(cfg, partial); err != nil {
		return nil, fmt.Errorf("write %s: %w", cfg.Path, err)
	}
	if cfg.Verifying != nil {
		cfg.Verifying()
	}
	info, err := completeBackup(ctx, cfg, partial)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(nameFile(partial, cfg.Path), durable.SyncDir(filepath.Dir(cfg.Path))); err != nil {
		return nil, fmt.Errorf("name the finished backup: %w", err)
	}
	return info, nil
}

// writeArchive writes what arrives to a new file, durably.
func writeArchive(cfg SaveConfig, partial string) (err error) {
	f, err := os.OpenFile(partial, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	w := &progressWriter{to: evenwrite.New(f, 0), report: cfg.Progress}
	head, err := raftnode.ReadCheckpointInfo(io.TeeReader(cfg.Archive, w))
	if err != nil {
		return err
	}
	w.total = head.StreamBytes
	if _, err := io.CopyBuffer(w, cfg.Archive, make([]byte, copyBytes)); err != nil {
		return err
	}
	return f.Sync()
}

type progressWriter struct {
	to          io.Writer
	done, total int64
	report      func(done, total int64)
}

func (w *progressWriter) Write(p []byte) (int, error) {
	n, err := w.to.Write(p)
	w.done += int64(n)
	if w.report != nil && w.total > 0 {
		w.report(w.done, w.total)
	}
	return n, err
}

// completeBackup reads the written archive back as a state, and adds the manifest that says
// what it holds.
func completeBackup(ctx context.Context, cfg SaveConfig, partial string) (info *Info, err error) {
	f, err := os.OpenFile(partial, os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("read the backup back: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	end, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, fmt.Errorf("read the backup back: %w", err)
	}
	found, err := unpackArchive(ctx, io.NewSectionReader(f, 0, end), partial+".state")
	if err != nil {
		return nil, fmt.Errorf("read the backup back: %w", err)
	}
	found.FormatVersion, found.TakenAt, found.ProgramVersion, found.Node = backupFormat, cfg.TakenAt.UTC(), cfg.ProgramVersion, cfg.Node
	body, err := json.Marshal(found)
	if err != nil {
		return nil, fmt.Errorf("encode the backup's manifest: %w", err)
	}
	if _, err := f.Write(appendFooter(body)); err != nil {
		return nil, fmt.Errorf("write the backup's manifest: %w", err)
	}
	if err := f.Sync(); err != nil {
		return nil, fmt.Errorf("write the backup's manifest: %w", err)
	}
	if _, err := readBackupFile(f); err != nil {
		return nil, fmt.Errorf("read the backup back: %w", err)
	}
	return found, nil
}

func appendFooter(manifest []byte) []byte {
	sum := sha256.Sum256(manifest)
	out := append(bytes.Clone(manifest), sum[:]...)
	out = binary.BigEndian.AppendUint32(out, uint32(len(manifest)))
	return append(out, backupMagic...)
}

// ReadInfo reads what the backup says about itself. It checks the manifest, not what
// that speaks of; see Unpack.
func ReadInfo(path string) (*Info, error) {
	if isDirectory(path) {
		info, err := readIncrementInfo(path)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return info, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open the backup: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	info, err := readBackupFile(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return info, nil
}

func readBackupFile(f *os.File) (*Info, error) {
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	return readBackup(f, size)
}

// readBackup reads the manifest of a backup file of the size.
func readBackup(f io.ReaderAt, size int64) (*Info, error) {
	info, at, err := readManifest(f, size, backupFormat)
	if err != nil {
		return nil, err
	}
	if info.ArchiveBytes != at {
		return nil, fmt.Errorf("%w: its archive has %d bytes, the manifest says %d", ErrBad, at, info.ArchiveBytes)
	}
	return info, nil
}

// readManifest reads the manifest at the end of a file of the size, and returns where it begins.
func readManifest(f io.ReaderAt, size int64, format int) (*Info, int64, error) {
	footer := make([]byte, backupFooterBytes)
	if size < backupFooterBytes {
		return nil, 0, fmt.Errorf("%w: it has only %d bytes", ErrBad, size)
	}
	if _, err := f.ReadAt(footer, size-backupFooterBytes); err != nil {
		return nil, 0, err
	}
	if string(footer[sha256.Size+4:]) != backupMagic {
		return nil, 0, fmt.Errorf("%w: it does not end as a backup does; it is cut short or something else", ErrBad)
	}
	length := int64(binary.BigEndian.Uint32(footer[sha256.Size:]))
	if length > min(maxBackupManifestBytes, size-backupFooterBytes) {
		return nil, 0, fmt.Errorf("%w: its manifest cannot have %d bytes", ErrBad, length)
	}
	body := make([]byte, length)
	if _, err := f.ReadAt(body, size-backupFooterBytes-length); err != nil {
		return nil, 0, err
	}
	if sum := sha256.Sum256(body); !bytes.Equal(sum[:], footer[:sha256.Size]) {
		return nil, 0, fmt.Errorf("%w: its manifest does not match its SHA-256", ErrBad)
	}
	var info Info
	if err := json.Unmarshal(body, &info); err != nil {
		return nil, 0, fmt.Errorf("%w: its manifest: %w", ErrBad, err)
	}
	if info.FormatVersion == incrementalFormat && format != incrementalFormat {
		return nil, 0, fmt.Errorf("%w: it is the manifest of an incremental backup: give its directory", ErrBad)
	}
	if info.FormatVersion != format {
		return nil, 0, fmt.Errorf("%w: it has format version %d, this program reads version %d", ErrBad, info.FormatVersion, format)
	}
	return &info, size - backupFooterBytes - length, nil
}

// Unpack checks a backup completely and leaves its state in dir, which must not
// exist, as store.Open wants it: every checksum, the position, and the state hash computed
// anew from all rows. On an error dir does not exist after.
func Unpack(path, dir string) (*Info, error) {
	info, err := unpackBackup(context.Background(), path, dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return info, nil
}

func unpackBackup(ctx context.Context, path, dir string) (*Info, error) {
	if isDirectory(path) {
		return unpackIncrement(ctx, path, dir)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // only read
	info, err := readBackupFile(f)
	if err != nil {
		return nil, err
	}
	found, err := unpackArchive(ctx, io.NewSectionReader(f, 0, info.ArchiveBytes), dir)
	if err != nil {
		return nil, err
	}
	if err := info.compare(found); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	info.StateAt = found.StateAt
	return info, nil
}

// compare says where the manifest and what was found differ.
func (b *Info) compare(found *Info) error {
	switch {
	case b.ClusterID != found.ClusterID:
		return fmt.Errorf("%w: the manifest is of cluster %q, the state of cluster %q", ErrBad, b.ClusterID, found.ClusterID)
	case b.AppliedIndex != found.AppliedIndex || b.AppliedTerm != found.AppliedTerm:
		return fmt.Errorf("%w: the manifest says index %d of term %d, the state is at index %d of term %d",
			ErrBad, b.AppliedIndex, b.AppliedTerm, found.AppliedIndex, found.AppliedTerm)
	case b.StateHash != found.StateHash:
		return fmt.Errorf("%w: the manifest has state hash %s, the state %s", ErrBad, b.StateHash, found.StateHash)
	case !b.StateAt.IsZero() && !b.StateAt.Equal(found.StateAt):
		return fmt.Errorf("%w: the manifest says that the state is of %s, but it is of %s", ErrBad, b.StateAt, found.StateAt)
	case !slices.Equal(b.Files, found.Files):
		return fmt.Errorf("%w: the manifest names other files than the archive", ErrBad)
	}
	return nil
}

// unpackArchive unpacks a checkpoint stream into dir and returns what is in it, after
// checking it against itself.
func unpackArchive(ctx context.Context, archive *io.SectionReader, dir string) (_ *Info, err error) {
	head, err := raftnode.ReadCheckpointInfo(archive)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBad, err)
	}
	if _, err := archive.Seek(0, io.SeekStart); err != nil {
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
	err = raftnode.UnpackCheckpoint(&contextReader{ctx: ctx, from: archive}, filepath.Join(dir, seed.StateFolder))
	if errors.Is(err, raftnode.ErrBadCheckpoint) {
		return nil, fmt.Errorf("%w: %w", ErrBad, err)
	}
	if err != nil {
		return nil, err
	}
	found, err := verifyUnpacked(ctx, dir)
	if err != nil {
		return nil, err
	}
	if found.AppliedIndex != head.Index || found.AppliedTerm != head.Term {
		return nil, fmt.Errorf("%w: the archive is labelled index %d of term %d, the state in it is at index %d of term %d",
			ErrBad, head.Index, head.Term, found.AppliedIndex, found.AppliedTerm)
	}
	found.ArchiveBytes, found.Files = head.StreamBytes, head.Files
	return found, nil
}

// VerifiedState is a state whose hash was computed anew from all of its rows and agrees
// with the one that it carries.
type VerifiedState struct {
	ClusterID                 string
	AppliedIndex, AppliedTerm uint64
	StateHash                 []byte
}

// verifyUnpacked verifies the state in dir and describes it. It opens the state read-only: a database
// that is opened for writing on a full disk retries until the process ends, and this runs in nodes too.
func verifyUnpacked(ctx context.Context, dir string) (found *Info, err error) {
	err = store.InspectCheckpoint(filepath.Join(dir, seed.StateFolder), func(tx *store.ReadTx) error {
		found = describeState(tx)
		var hash store.StateHash
		tx.EachStoredRow(func(key, value []byte) bool {
			hash.AddStored(key, value)
			return ctx.Err() == nil
		})
		if err := ctx.Err(); err != nil {
			return err
		}
		return compareHashes(hash.Bytes(), tx.StateHash(), found.AppliedIndex)
	})
	return found, err
}

// describeState returns the fields of a manifest that come from the state.
func describeState(tx *store.ReadTx) *Info {
	info := &Info{ClusterID: tx.ClusterID(), StateAt: tx.LeaderNow(), StateHash: hex.EncodeToString(tx.StateHash())}
	info.AppliedIndex, info.AppliedTerm = tx.Applied()
	return info
}

// ErrBadState is matched by the error about a state that differs from its own hash.
var ErrBadState = errors.New("the state is damaged")

// VerifyOpenState verifies a state. If its rows do not give the hash that it carries, the error
// matches ErrBadState.
func VerifyOpenState(st *store.Store) (*VerifiedState, error) {
	state := &VerifiedState{}
	var recomputed []byte
	err := st.View(func(tx *store.ReadTx) error {
		state.ClusterID, state.StateHash = tx.ClusterID(), tx.StateHash()
		state.AppliedIndex, state.AppliedTerm = tx.Applied()
		recomputed = tx.VerifyStateHash()
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the state: %w", err)
	}
	if err := compareHashes(recomputed, state.StateHash, state.AppliedIndex); err != nil {
		return nil, err
	}
	return state, nil
}

func compareHashes(ofRows, carried []byte, index uint64) error {
	if !bytes.Equal(ofRows, carried) {
		return fmt.Errorf("%w: its rows give hash %x, it carries %x at index %d", ErrBadState, ofRows, carried, index)
	}
	return nil
}
