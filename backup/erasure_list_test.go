package backup_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/backup"
	"cadastre/registry"
)

func TestErasureListOnlyGrows(t *testing.T) {
	dir := t.TempDir()
	erasure := func(roid registry.ROID, index uint64) registry.Erasure {
		return registry.Erasure{ROID: roid, At: time.UnixMilli(1500).UTC(), Fields: []registry.ErasedField{{Field: "email", Before: registry.LogPlace{Index: index, InEntry: 2}}}}
	}
	all := []registry.Erasure{erasure("C1-EX", 7), erasure("C2-EX", 8), erasure("C1-EX", 1<<60+1)}
	for _, saved := range [][]registry.Erasure{nil, all[:2], all[1:], nil} { // the last ones are of a state that lacks some
		if _, err := backup.SaveErasureList(dir, "one", saved); err != nil {
			t.Fatal(err)
		}
	}
	path := backup.ErasureListPath(dir, "one")
	if listed, err := backup.ReadErasureList(path, "one"); err != nil || len(listed) != len(all) || len(backup.MissingErasures(listed, all)) > 0 {
		t.Errorf("the list has %+v: %v", listed, err)
	}
	if _, err := backup.ReadErasureList(path, "two"); err == nil || !strings.Contains(err.Error(), "not of two") {
		t.Errorf("the list of another cluster: %v", err)
	}
	if err := os.Truncate(path, 100); err != nil {
		t.Fatal(err)
	}
	if _, err := backup.SaveErasureList(dir, "one", all[:1]); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Errorf("a list that was cut off must not be replaced by a shorter one: %v", err)
	}
}
