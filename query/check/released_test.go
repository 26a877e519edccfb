package check_test

import (
	"path/filepath"
	"testing"

	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
	"cadastre/test/logtest"
)

// TestStoryStatesOfReleases replays the histories that the released programs wrote, to the same state hashes. Whatever is
// wrong at their end is repairable, and nothing is after the feature level was raised. The
// histories publish made-up records, so zones are left out.
func TestStoryStatesOfReleases(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("..", "..", "testdata", "upgrade", "*", keptlog.Pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no logs are kept: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(filepath.Dir(file))+" "+filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			if err := keptlog.Each(file, func(h *keptlog.History) { raiseHistory(t, h) }); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func raiseHistory(t *testing.T, h *keptlog.History) {
	w := &world{Registry: logtest.Replay(t, h)}
	defer func() { logtest.Check(t, w.Store.Close()) }()
	for _, p := range w.problems(check.PartZones) {
		if !p.IsRepairable {
			t.Errorf("%s: %s", h.Name, p)
		}
	}
	var level uint32
	w.View(func(tx *store.ReadTx) { level = tx.FeatureLevel() })
	if level >= registry.LevelErasure { // an erasure that is under way is meant to change the past
		w.tickWhile((*store.ReadTx).IsErasing)
	}
	past, inBlocks := w.rowsOfThePast()
	if level < registry.LevelArchive { // the raise begins a pass; a later state has had that of the day
		inBlocks = len(past)
	}
	w.raise()
	w.expectArchived(t, h.Name, past, inBlocks)
	for _, p := range w.problems(check.PartZones) {
		t.Errorf("%s, at level %d: %s", h.Name, registry.MaxFeatureLevel, p)
	}
}
