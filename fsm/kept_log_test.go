package fsm_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
)

// keepLog has the log of the world written when its test ends.
func (w *world) keepLog() {
	dir := keptlog.Dir()
	if dir == "" {
		return
	}
	w.kept.Name = w.t.Name()
	w.t.Cleanup(func() {
		if err := w.kept.Append(dir); err != nil {
			w.t.Error(err)
		}
	})
}

// outcomes counts how often a command was done and refused.
type outcomes struct{ done, refused int }

// isInSample chooses every twentieth history. It leaves out those of stories, which have tens of thousands of names.
func isInSample(number int, h *keptlog.History) bool {
	return number%20 == 0 && !strings.HasPrefix(h.Name, "TestStory")
}

// readLevelOf returns the feature level of the release whose data is in the directory.
func readLevelOf(t *testing.T, release string) uint32 {
	text, err := os.ReadFile(filepath.Join(release, "manifest.json"))
	if err != nil {
		t.Fatal(err)
	}
	var manifest struct {
		Level uint32 `json:"feature_level"`
	}
	if err := json.Unmarshal(text, &manifest); err != nil || manifest.Level == 0 {
		t.Fatalf("the manifest of %s has no feature level: %v", release, err)
	}
	return manifest.Level
}

// TestKeptLogs replays the logs that the program of each release wrote: the state hash, in which
// the results of commands are too, is the same after every entry. At its full size it replays all
// of the last release, and a sample of the others. TestStoryStatesOfReleases compares the hashes of all.
func TestKeptLogs(t *testing.T) {
	releases, err := filepath.Glob(filepath.Join("..", "testdata", "upgrade", "*"))
	if err != nil || len(releases) == 0 {
		t.Fatalf("no logs are kept: %v", err)
	}
	for _, release := range releases {
		t.Run(filepath.Base(release), func(t *testing.T) {
			t.Parallel()
			files, err := filepath.Glob(filepath.Join(release, keptlog.Pattern))
			if err != nil || len(files) == 0 {
				t.Fatalf("no logs are kept: %v", err)
			}
			r, histories := &replayer{seen: map[string]*outcomes{}}, 0
			isWhole := !testing.Short() && readLevelOf(t, release) >= registry.PreviousReleaseLevel
			if !isWhole {
				files = files[:1]
			}
			for _, file := range files {
				err := keptlog.Each(file, func(h *keptlog.History) {
					if histories++; !isWhole && !isInSample(histories, h) {
						return
					}
					if _, difference := r.replay(t, h); difference != "" {
						t.Errorf("%s: %s", h.Name, difference)
					}
				})
				if err != nil {
					t.Fatal(err)
				}
			}
			if isWhole {
				checkOutcomes(t, r.seen, r.level)
			} else if len(r.seen) == 0 {
				t.Error("nothing was replayed")
			}
		})
	}
}

// TestMakeKeptLog is the last step of `make upgrade-data`. Some tests write to the store directly,
// which no log can repeat, so each history is kept up to the first entry that gives another state.
func TestMakeKeptLog(t *testing.T) {
	prefix := os.Getenv("CADASTRE_PACK_LOG")
	if prefix == "" {
		t.Skip("SKIPPED: only for `make upgrade-data` (CADASTRE_PACK_LOG is not set)")
	}
	var histories []*keptlog.History
	r := &replayer{seen: map[string]*outcomes{}}
	err := keptlog.Each(filepath.Join(keptlog.Dir(), keptlog.FileName), func(h *keptlog.History) {
		equal, _ := r.replay(t, h)
		h.Entries = h.Entries[:equal]
		histories = append(histories, h)
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.SortStableFunc(histories, func(a, b *keptlog.History) int { return strings.Compare(a.Name, b.Name) })
	if err := keptlog.Pack(prefix, histories); err != nil {
		t.Fatal(err)
	}
}

// replayer replays histories and notes what was in them.
type replayer struct {
	seen  map[string]*outcomes
	level uint32 // the highest feature level
}

// replay applies the history to an empty state. It returns how many entries gave the kept hash, and
// describes the first that did not.
func (r *replayer) replay(t *testing.T, h *keptlog.History) (equal int, difference string) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := st.Close(); err != nil {
			t.Error(err)
		}
	}()
	machine := fsm.New(st)
	for i, e := range h.Entries {
		results, _ := machine.Apply([]fsm.Entry{{Index: e.Index, Term: 1, Data: e.Data}})
		var envelope fsmpb.Envelope
		if err := proto.Unmarshal(e.Data, &envelope); err != nil {
			t.Fatal(err)
		}
		var hash []byte
		err := st.View(func(tx *store.ReadTx) error {
			hash, r.level = tx.StateHash(), max(r.level, tx.FeatureLevel())
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(hash[:keptlog.HashBytes], e.Hash) {
			return i, fmt.Sprintf("another state after entry %d: %v, answered with %v", e.Index, &envelope, results[0])
		}
		count(r.seen, &envelope, results[0])
	}
	return len(h.Entries), ""
}

func count(seen map[string]*outcomes, envelope *fsmpb.Envelope, results []*fsmpb.Result) {
	for i, c := range envelope.GetCommands() {
		verb := core.Verb(c)
		if seen[verb] == nil {
			seen[verb] = &outcomes{}
		}
		if registry.Code(results[i].GetCode()).IsSuccess() {
			seen[verb].done++
		} else {
			seen[verb].refused++
		}
	}
}

// checkOutcomes wants every command of the release's feature level in the log, done and refused.
func checkOutcomes(t *testing.T, seen map[string]*outcomes, level uint32) {
	levels, err := fsm.NewLevels()
	if err != nil {
		t.Fatal(err)
	}
	bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		command := (&fsmpb.Command{}).ProtoReflect()
		command.Set(bodies.Get(i), command.NewField(bodies.Get(i)))
		if levels.Required(command.Interface().(*fsmpb.Command)) > level {
			continue // it came later
		}
		verb := string(bodies.Get(i).Name())
		if o := seen[verb]; o == nil || o.done == 0 || o.refused == 0 {
			t.Errorf("%s: %+v in the log", verb, o)
		}
	}
}
