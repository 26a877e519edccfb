package store

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble cannot bear a failed sync of these files, so each must become a fault of the store.
func TestFailuresOfVitalFilesAreFaults(t *testing.T) {
	fs := &notedFS{FS: vfs.Default, dir: t.TempDir(), faults: &faultReporter{}}
	for _, name := range []string{".", "000001.log", "MANIFEST-000002", "marker.manifest.000001.MANIFEST-000002"} {
		open := func(path string) (vfs.File, error) { return fs.Create(path, vfs.WriteCategoryUnspecified) }
		if name == "." {
			open = fs.OpenDir
		}
		file, err := open(filepath.Join(fs.dir, name))
		if err != nil {
			t.Fatal(err)
		}
		file.Close()
		if _, isFault := errors.AsType[*Fault](file.Sync()); !isFault {
			t.Errorf("a failed sync of %s is no fault", name)
		}
	}
}
