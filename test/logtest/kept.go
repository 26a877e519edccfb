package logtest

import (
	"bytes"
	"testing"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
)

// maxKeptBytes bounds the total size of the entries of a history that is kept. Longer histories
// repeat a few commands, and would fill the repository.
const maxKeptBytes = 128 << 10

// startRecording has the log written when the test ends, if `make upgrade-data` asks for that.
func (r *Registry) startRecording() {
	dir := keptlog.Dir()
	if dir == "" || r.Index() > 0 { // a replay begins with an empty state
		return
	}
	t := r.T
	r.kept = &keptlog.History{Name: t.Name()}
	t.Cleanup(func() {
		if r.kept != nil {
			Check(t, r.kept.Append(dir))
		}
	})
}

func (r *Registry) record(e fsm.Entry) {
	r.keptBytes += len(e.Data)
	if r.keptBytes > maxKeptBytes {
		r.kept = nil
	}
	if r.kept == nil {
		return
	}
	r.View(func(tx *store.ReadTx) {
		hash := tx.StateHash()[:keptlog.HashBytes]
		r.kept.Entries = append(r.kept.Entries, keptlog.Entry{Index: e.Index, Data: e.Data, Hash: hash})
	})
}

// Replay returns the registry at the end of a kept history, and does not record it again. It fails the test
// unless each entry gives the kept state hash. The caller closes its store, since one test replays thousands.
func Replay(t testing.TB, h *keptlog.History) *Registry {
	r := open(t, store.InMemory)
	for _, e := range h.Entries {
		r.machine.Apply([]fsm.Entry{{Index: e.Index, Term: 1, Data: e.Data}})
		var hash []byte
		r.View(func(tx *store.ReadTx) { hash = tx.StateHash() })
		if !bytes.Equal(hash[:keptlog.HashBytes], e.Hash) {
			t.Fatalf("%s: another state after entry %d than the release had", h.Name, e.Index)
		}
	}
	r.View(func(tx *store.ReadTx) { r.Now = tx.LeaderNow() })
	return r
}

// RaiseLevel has the operator raise the feature level to the latest, on whatever nodes there are.
func (r *Registry) RaiseLevel(operator string) {
	r.T.Helper()
	c := r.Build("operator", "feature_level_raise", `"level": %d`, registry.MaxFeatureLevel)
	c.Actor.Id = operator
	raise := c.GetFeatureLevelRaise()
	r.View(func(tx *store.ReadTx) {
		for _, node := range tx.Nodes() {
			raise.NodeIds = append(raise.NodeIds, node.ID)
		}
	})
	r.MustApply(c)
}
