package store

import (
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2"
)

// TestScrubSlicesLargeTables requires that no merge needs room for a whole zone, and that no
// person's name becomes a bound.
func TestScrubSlicesLargeTables(t *testing.T) {
	firsts := []key{tableDomain.key().tail("a"), tableContactName.key().tail("ann"), tableContactName.key().tail("bob"), tableZone.key().tail("a"), tableZone.key().tail("m")}
	files := make([]pebble.SSTableInfo, len(firsts))
	for i := range files {
		files[i].Smallest.UserKey, files[i].Size = firsts[i], scrubSliceBytes
	}
	if got, want := sliceBounds(files), []key{tableLocal.key(), tableContactName.key(), firsts[3], firsts[4]}; !reflect.DeepEqual(got, want) {
		t.Errorf("bounds %q, want %q", got, want)
	}
}
