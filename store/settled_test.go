package store_test

import (
	"os"
	"path/filepath"
	"testing"

	"cadastre/store"
)

// TestSettledZonesOutliveTheProcess opens what a killed process would leave: the files as they are
// while it runs.
func TestSettledZonesOutliveTheProcess(t *testing.T) {
	dir := t.TempDir()
	st := open(t, dir)
	for i := range uint32(3) {
		write(t, st, uint64(1+i), func(tx *store.Tx) {
			tx.Publish("example", 100+i, "", []store.OwnerRecords{{Owner: "example", RRs: []byte{byte(i)}}})
		})
		if err := st.SettleZones(); err != nil {
			t.Fatal(err)
		}
		left := filepath.Join(t.TempDir(), "left")
		if err := os.CopyFS(left, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		view(t, open(t, left), func(tx *store.ReadTx) {
			if got := tx.ZoneState("example").Serial; got != 100+i {
				t.Errorf("serial %d is left of %d", got, 100+i)
			}
		})
	}
}
