package raftnode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"go.etcd.io/bbolt"

	"cadastre/raftnode/segments"
)

// After a failed sync, the kernel keeps the unwritten data in memory and treats it as written: the
// next sync succeeds and writes nothing. A restarted node would then confirm entries to its peers,
// or rely on a vote, that a power loss could still take away. So at each start, whatever an earlier
// process may have failed to write is written once more.

// writeVariablesAgain writes the whole bbolt file at path, which holds raft's variables, to disk
// once more. It must run before anything in the file is changed.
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
	// The first two pages of a bbolt file say which of the other pages count, so they are written
	// last.
	heads := min(len(content), 2*lock.Info().PageSize)
	if _, err = file.WriteAt(content[heads:], int64(heads)); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, segments.WriteAgain(file, content[:heads])); err != nil {
		return fmt.Errorf("write the log %s again: %w", path, err)
	}
	return nil
}
