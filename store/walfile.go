package store

import (
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// walSuffix ends the names of Pebble's write-ahead logs.
const walSuffix = ".log"

// walFile is a write-ahead log that is being written. Pebble crashes when it cannot begin the next one because writing this
// one failed, with a trace that says nothing to an operator. Therefore the first failure ends the process here, like
// every other of the storage.
type walFile struct {
	vfs.File
	faults *faultReporter
}

func (n *notedFS) isWAL(name string) bool {
	return filepath.Dir(name) == n.dir && strings.HasSuffix(name, walSuffix)
}

// ReuseForWrite makes a file out of an old one, which keeps what is not overwritten. During a scrub
// it deletes the old one instead.
func (n *notedFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if n.isScrubbing.Load() {
		if err := n.FS.Remove(from); err != nil {
			return n.asWAL(to, nil, err)
		}
		return n.Create(to, category)
	}
	file, err := n.FS.ReuseForWrite(from, to, category)
	return n.asWAL(to, file, err)
}

// asWAL returns what creating the file returned, prepared for failures if it is a write-ahead log.
func (n *notedFS) asWAL(name string, file vfs.File, err error) (vfs.File, error) {
	if !n.isWAL(name) {
		return file, err
	}
	if err != nil {
		return nil, n.faults.halted("create "+name, err)
	}
	return &walFile{File: file, faults: n.faults}, nil
}

// Write appends to the log.
func (f *walFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	return n, f.faults.halted("write the write-ahead log", err)
}

// Sync makes the log durable.
func (f *walFile) Sync() error { return f.faults.halted("sync the write-ahead log", f.File.Sync()) }

// SyncData makes the log's content durable.
func (f *walFile) SyncData() error {
	return f.faults.halted("sync the write-ahead log", f.File.SyncData())
}

// SyncTo makes a part of the log durable.
func (f *walFile) SyncTo(length int64) (fullSync bool, err error) {
	fullSync, err = f.File.SyncTo(length)
	return fullSync, f.faults.halted("sync the write-ahead log", err)
}

// Close closes the log.
func (f *walFile) Close() error {
	return f.faults.halted("close the write-ahead log", f.File.Close())
}
