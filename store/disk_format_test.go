package store_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"cadastre/store"
)

// A newer database library must not change the files to what the first release does not open.
func TestDiskFormatIsThatOfTheFirstRelease(t *testing.T) {
	dir := t.TempDir()
	st := open(t, dir)
	write(t, st, 1, func(tx *store.Tx) { tx.SetClusterID("cluster-1") })
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	found, err := pebble.Peek(filepath.Join(dir, "state"), vfs.Default)
	if err != nil || !found.Exists || found.FormatMajorVersion != 24 {
		t.Errorf("%+v, %v; want format 24", found, err)
	}
}

// An interrupted "cluster init" of the first release leaves a state without a cluster, which says
// format 1.
func TestStateBeforeItsFirstCommandOpens(t *testing.T) {
	for cluster, opens := range map[string]bool{"": true, "cluster-1": false} {
		dir := t.TempDir()
		st := open(t, dir)
		write(t, st, 1, func(tx *store.Tx) {
			if cluster != "" {
				tx.SetClusterID(cluster)
			}
		})
		if err := st.Close(); err != nil {
			t.Fatal(err)
		}
		db, err := pebble.Open(filepath.Join(dir, "state"), &pebble.Options{FormatMajorVersion: 24})
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(db.Set([]byte("\x01format"), []byte{0, 0, 0, 0, 0, 0, 0, 1}, pebble.Sync), db.Close()); err != nil {
			t.Fatal(err)
		}
		st, err = store.Open(dir)
		if (err == nil) != opens {
			t.Errorf("a state of cluster %q with format 1: %v", cluster, err)
		}
		if err == nil {
			_ = st.Close()
		}
	}
}
