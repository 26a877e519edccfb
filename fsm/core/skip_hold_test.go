package core

import (
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func TestATrialFindsEachFailingJobUntilItIsStopped(t *testing.T) {
	failing := func(name, after string) Job {
		return Job{Name: name, After: after, Since: EveryLevel, Run: func(*Tick) { panic("planted") }}
	}
	rules := NewRules(Subject{Jobs: []Job{failing("first", "thaw"), failing("second", "old_plans")}})
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	for i, want := range []string{"first", "second", ""} {
		var job string
		var fails bool
		_ = st.View(func(tx *store.ReadTx) error {
			job, fails = rules.TryTick(tx, time.Unix(1e9, 0))
			return nil
		})
		if job != want || fails != (want != "") {
			t.Fatalf("the trial names %q and fails: %t, want %q", job, fails, want)
		}
		_ = st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(uint64(i+1), 1)
			tx.SetFeatureLevel(registry.MaxFeatureLevel)
			HoldAfterSkip(tx, nil)
			rules.TrialContext(tx, time.Time{}).stopJob(job)
			tx.Keep()
			tx.EndEntry()
			return nil
		})
	}
}
