package meter

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"time"

	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

func second(n int) time.Time { return time.Date(2027, 3, 1, 12, 0, n, 0, time.UTC) }

// newTestMeter returns a meter of a state on the system's clock, and a function that applies an entry
// at some second.
func newTestMeter(t *testing.T, serves func(registry.Service) bool) (*Meter, func(at int, change func(*store.Tx))) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	index := uint64(0)
	apply := func(at int, change func(*store.Tx)) {
		index++
		err := st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(index, 1)
			tx.SetNow(second(at))
			change(tx)
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	apply(0, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.SetClockMode(registry.ClockSystem)
		tx.PutTLD(&registry.TLD{Name: "example"})
	})
	return Open(Config{NodeID: "n1", Dir: t.TempDir(), Viewer: st, Serves: serves, Logger: slog.New(slog.DiscardHandler)}), apply
}

func TestUptimesEndWhereSamplesFailOrAreMissing(t *testing.T) {
	now := 0
	m, _ := newTestMeter(t, func(s registry.Service) bool { return s == registry.ServiceEPP && now != 130 })
	for ; now <= 200; now++ {
		if now <= 150 || now >= 170 { // between these the process stands still
			m.sample(second(now), now == 200)
		}
	}
	if err := m.save(); err != nil {
		t.Fatal(err)
	}
	batch, _, err := Open(m.cfg).Batch(0) // after a restart
	var got []string
	for _, u := range batch.GetUptimes() {
		got = append(got, fmt.Sprint(time.UnixMilli(u.GetFromMs()).Sub(second(0)).Seconds(), "-", time.UnixMilli(u.GetToMs()).Sub(second(0)).Seconds()))
	}
	if want := []string{"0-129", "131-150", "170-199"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the periods are %v, want %v: %v", got, want, err)
	}
}

func TestEachChangeThatWaitsForAStalledZoneCounts(t *testing.T) {
	m, apply := newTestMeter(t, nil)
	waiting := probes{}
	for i, name := range []registry.DomainName{"a.example", "b.example", "c.example"} {
		apply(100*i, func(tx *store.Tx) { tx.MarkDirty("example", name) })
		m.probe(waiting, true, second(100*i))
	}
	apply(203, func(tx *store.Tx) {
		tx.Publish("example", 1, "", nil)
		tx.Clean("example", "a.example", 100)
		tx.Clean("example", "b.example", 100)
	})
	m.probe(waiting, false, second(203))
	m.probe(waiting, false, second(4000)) // the last one is given up
	key := func(tld registry.DomainName, timing registry.Timing, took time.Duration) subject {
		return subject{month: report.MonthOf(second(0)), tld: tld, activity: timing.Activity(registry.TimingClass(took))}
	}
	want := map[subject]uint64{
		key("", registry.TimingDataUpdate, 0):                     3,
		key("example", registry.TimingZoneUpdate, 10*time.Minute): 2,
		key("example", registry.TimingZoneUpdate, 2*time.Hour):    1,
	}
	if !maps.Equal(m.open, want) || len(waiting) != 0 {
		t.Errorf("counted %v, want %v; still waiting: %v", m.open, want, waiting)
	}
}

func TestNameThatChangesAgainIsNotPublishedByThat(t *testing.T) {
	m, apply := newTestMeter(t, nil)
	waiting := probes{}
	for i := range 3 {
		apply(i, func(tx *store.Tx) { tx.MarkDirty("example", "a.example") })
		m.probe(waiting, true, second(i))
	}
	if len(waiting["example"]) != 3 {
		t.Errorf("of 3 changes, these wait: %v", waiting)
	}
}
