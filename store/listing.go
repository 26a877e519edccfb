package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble keeps the list of the state's files as a log of changes, the manifest. It takes a record
// with a wrong checksum for the end of that log, so that a flipped bit would bring back an older
// list, without what the tables since then hold. Therefore a note beside the manifest says, each
// time that a change is made durable and before it is relied on, how long the manifest is and
// what its sum is. What the note covers must be there; what comes after it may be torn.
//
// The note has two places, written in turn, each in a sector of its own: the length in eight
// octets, the CRC-32C of so much of the manifest and that of the twelve octets before.
const (
	manifestPrefix = "MANIFEST-"
	// manifestMarker begins the name of an empty file whose name ends with a number, a full stop
	// and the name of the manifest in use.
	manifestMarker = "marker.manifest."
	noteSuffix     = ".sum"
	notePlaceBytes = 512
	noteBytes      = 16
)

// errManifestDamaged is the cause of errors about manifests that are not what was written.
var errManifestDamaged = errors.New("the list of the state's files is damaged")

func castagnoli() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) }

// notedFS has the manifests in dir noted. Those of checkpoints, elsewhere, are covered by the
// sums of their files.
type notedFS struct {
	vfs.FS
	dir    string
	faults *faultReporter
	// isScrubbing is that of the store.
	isScrubbing *atomic.Bool
}

func (n *notedFS) isManifest(name string) bool {
	return filepath.Dir(name) == n.dir && strings.HasPrefix(filepath.Base(name), manifestPrefix)
}

// Create creates a file.
func (n *notedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	n.faults.pauseAfterFailure()
	file, err := n.FS.Create(name, category)
	if err != nil || !n.isManifest(name) {
		return n.asVital(name, file, err)
	}
	note, err := os.OpenFile(name+noteSuffix, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return n.asVital(name, nil, errors.Join(err, file.Close()))
	}
	return n.asVital(name, &notedFile{File: file, note: note}, nil)
}

// Remove removes a file, a manifest with its note.
func (n *notedFS) Remove(name string) error {
	if err := n.FS.Remove(name); err != nil || !n.isManifest(name) {
		return err
	}
	if err := os.Remove(name + noteSuffix); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Unwrap returns the file system below.
func (n *notedFS) Unwrap() vfs.FS { return n.FS }

// notedFile is a manifest that is being written.
type notedFile struct {
	vfs.File
	note   *os.File
	length uint64
	sum    uint32
	turn   int64
}

// Write appends to the manifest.
func (f *notedFile) Write(p []byte) (int, error) {
	sum := crc32.Update(f.sum, castagnoli(), p) // before p may change
	written, err := f.File.Write(p)
	if err == nil {
		f.sum, f.length = sum, f.length+uint64(written)
	}
	return written, err
}

// Sync makes the manifest durable, and then its note.
func (f *notedFile) Sync() error {
	if err := f.File.Sync(); err != nil {
		return err
	}
	note := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, f.length), f.sum)
	note = binary.BigEndian.AppendUint32(note, crc32.Checksum(note, castagnoli()))
	if _, err := f.note.WriteAt(note, f.turn%2*notePlaceBytes); err != nil {
		return err
	}
	f.turn++
	return f.note.Sync()
}

// SyncData is Sync.
func (f *notedFile) SyncData() error { return f.Sync() }

// Close closes the manifest and its note.
func (f *notedFile) Close() error { return errors.Join(f.File.Close(), f.note.Close()) }

// checkManifest compares the manifest in use in dir with its note. One that an older program wrote
// has none.
func checkManifest(dir string) error {
	markers, err := filepath.Glob(filepath.Join(dir, manifestMarker+"*"))
	if err != nil || len(markers) == 0 {
		return err // a new state
	}
	_, name, ok := strings.Cut(strings.TrimPrefix(filepath.Base(markers[len(markers)-1]), manifestMarker), ".")
	if !ok {
		return nil // for Pebble to refuse
	}
	path := filepath.Join(dir, name)
	notePath := path + noteSuffix
	note, err := os.ReadFile(notePath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	length, sum, ok := readNote(note)
	if !ok {
		if len(strings.Trim(string(note), "\x00")) == 0 {
			return nil // a crash came before the manifest was relied on
		}
		return &damagedFile{path: notePath, details: errors.New("its sum does not match"), err: errManifestDamaged}
	}
	manifest, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = manifest.Close() }() // only read
	got := crc32.New(castagnoli())
	if _, err := io.CopyN(got, manifest, int64(length)); err != nil && !errors.Is(err, io.EOF) {
		return err
	} else if err != nil || got.Sum32() != sum {
		return &damagedFile{path: path, details: fmt.Errorf("its first %d octets are not what was written", length), err: errManifestDamaged}
	}
	return nil
}

// readNote returns what the later of the two places says.
func readNote(note []byte) (length uint64, sum uint32, ok bool) {
	for from := 0; from+noteBytes <= len(note); from += notePlaceBytes {
		place := note[from : from+noteBytes]
		if at := binary.BigEndian.Uint64(place); crc32.Checksum(place[:12], castagnoli()) == binary.BigEndian.Uint32(place[12:]) && (!ok || at > length) {
			length, sum, ok = at, binary.BigEndian.Uint32(place[8:]), true
		}
	}
	return length, sum, ok
}
