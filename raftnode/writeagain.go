package raftnode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"go.etcd.io/bbolt"

	"cadastre/raftnode/segments"
)

// After a sync that failed, the kernel keeps what was to be written in memory and takes it for
// written: the next sync succeeds and writes nothing. A node that was started again would vouch
// to its peers for entries, or keep to a vote, that a power loss then takes away. So at each
// start, what a process before may have failed to write is written once more.

// writeVariablesAgain does that for the file of bbolt at path, before anything is changed in it.
func writeVariablesAgain(path string) (err error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	lock, err := bbolt.Open(path, 0o600, boltOptions(path, false).BoltOptions)
	if err != nil {
		return fmt.Errorf("open the log %s: %w", path, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("open the log %s: %w", path, err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	content, err := segments.ReadAll(file)
	if err != nil {
		return fmt.Errorf("read the log %s: %w", path, err)
	}
	// The two pages that bbolt begins with say which of the others count: they come last.
	heads := min(len(content), 2*lock.Info().PageSize)
	if _, err = file.WriteAt(content[heads:], int64(heads)); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, segments.WriteAgain(file, content[:heads])); err != nil {
		return fmt.Errorf("write the log %s again: %w", path, err)
	}
	return nil
}
