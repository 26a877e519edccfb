package store

import (
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// walSuffix ends the names of Pebble's write-ahead logs.
const walSuffix = ".log"

// vitalFile wraps a write-ahead log, a manifest, the manifest's marker file or their directory.
// When a call on one of these fails, Pebble either panics, or reports the failure while it holds
// the lock that every reader needs. vitalFile therefore reports the failure itself, and the call
// never returns to Pebble.
type vitalFile struct {
	vfs.File
	name   string
	faults *faultReporter
}

func (n *notedFS) isWAL(name string) bool {
	return filepath.Dir(name) == n.dir && strings.HasSuffix(name, walSuffix)
}

// ReuseForWrite recycles an old file, which keeps the bytes that are not overwritten. During a
// scrub, it deletes the old file and creates a new one instead.
func (n *notedFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if n.isScrubbing.Load() {
		if err := n.FS.Remove(from); err != nil {
			return n.asVital(to, nil, err)
		}
		return n.Create(to, category)
	}
	file, err := n.FS.ReuseForWrite(from, to, category)
	return n.asVital(to, file, err)
}

// asVital takes the results of creating a file. If the file is vital, it wraps the file in a
// vitalFile, or reports the error as a vitalFile would. For other files it returns the results
// unchanged.
func (n *notedFS) asVital(name string, file vfs.File, err error) (vfs.File, error) {
	isMarker := filepath.Dir(name) == n.dir && strings.HasPrefix(filepath.Base(name), manifestMarker)
	if !n.isWAL(name) && !n.isManifest(name) && !isMarker {
		return file, err
	}
	if err != nil {
		return nil, n.faults.halted("create "+name, err)
	}
	return &vitalFile{File: file, name: name, faults: n.faults}, nil
}

// OpenDir opens a directory, so that it can be synced.
func (n *notedFS) OpenDir(name string) (vfs.File, error) {
	dir, err := n.FS.OpenDir(name)
	if err != nil || name != n.dir {
		return dir, err
	}
	return &vitalFile{File: dir, name: name, faults: n.faults}, nil
}

func (f *vitalFile) halted(verb string, err error) error {
	if err == nil {
		return nil
	}
	return f.faults.halted(verb+" "+f.name, err)
}

// Stat describes the file.
func (f *vitalFile) Stat() (vfs.FileInfo, error) {
	info, err := f.File.Stat()
	return info, f.halted("stat", err)
}

// Write appends to the file.
func (f *vitalFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	return n, f.halted("write", err)
}

// Sync makes the file durable.
func (f *vitalFile) Sync() error { return f.halted("sync", f.File.Sync()) }

// SyncData makes the file's content durable.
func (f *vitalFile) SyncData() error {
	return f.halted("sync", f.File.SyncData())
}

// SyncTo makes a part of the file durable.
func (f *vitalFile) SyncTo(length int64) (fullSync bool, err error) {
	fullSync, err = f.File.SyncTo(length)
	return fullSync, f.halted("sync", err)
}

// Close closes the file.
func (f *vitalFile) Close() error {
	return f.halted("close", f.File.Close())
}
