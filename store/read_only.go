package store

import (
	"io"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// OpenReadOnly opens the state that OpenSized would, but changes no file and takes no lock. If a node
// runs on it, any step may fail because the node has just replaced a file, and is then worth repeating.
func OpenReadOnly(baseDir string, sizes Sizes) (*Store, error) {
	for _, name := range []string{stateNewDirName, stateDirName} { // as finishSwap chooses
		dir := filepath.Join(baseDir, name)
		found, err := exists(dir)
		if err != nil {
			return nil, err
		}
		if found {
			s := newStore(baseDir, sizes)
			if err := s.openDBIn(dir, true); err != nil {
				return nil, err
			}
			return s, nil
		}
	}
	return OpenSized(InMemory, sizes)
}

// unlockedFS is a file system whose Lock does nothing, which leaves the lock of the database to the
// node.
type unlockedFS struct{ vfs.FS }

func (unlockedFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }
