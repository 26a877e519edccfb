package keptlog_test

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"cadastre/test/keptlog"
)

func TestLargeHistoryBeginsTheNextFile(t *testing.T) {
	var histories []*keptlog.History
	for _, name := range []string{"first", "second"} {
		data := make([]byte, 600<<10)
		_, _ = rand.Read(data) // it never fails
		histories = append(histories, &keptlog.History{Name: name, Entries: []keptlog.Entry{{Index: 1, Data: data}}})
	}
	dir := t.TempDir()
	if err := keptlog.Pack(filepath.Join(dir, "log"), histories); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(dir, keptlog.Pattern)) // the pattern is valid
	var names []string
	for _, file := range files {
		if info, err := os.Stat(file); err != nil || info.Size() > 1_000_000 {
			t.Errorf("%s is above 1 MB: %v", file, err)
		}
		if err := keptlog.Each(file, func(h *keptlog.History) { names = append(names, h.Name) }); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(names, []string{"first", "second"}) {
		t.Errorf("the files have %q", names)
	}
}
