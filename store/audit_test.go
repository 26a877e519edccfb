package store

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

// TestChangesAreFoundByTime: what was made, changed and deleted comes back in the order of the log,
// with what was there before level 5, which ticks find bit by bit.
func TestChangesAreFoundByTime(t *testing.T) {
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() }) // only read by then
	begin := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	entry := func(index uint64, fn func(tx *Tx)) {
		t.Helper()
		err := s.Update(func(tx *Tx) error {
			tx.BeginEntry(index, 1)
			at := begin.Add(time.Duration(index) * time.Hour)
			tx.SetNow(at)
			tx.SetCause(Cause{VerbNumber: uint32(index), ActorKind: 2, Actor: fmt.Sprintf("op-%d", index%2), At: at})
			fn(tx)
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	registrar := func(id string, name string) *registry.Registrar {
		return &registry.Registrar{ID: registry.RegistrarID(id), ROID: registry.ROID("R" + id), Name: name}
	}
	entry(1, func(tx *Tx) { tx.SetFeatureLevel(4) })
	for i := uint64(2); i < 2+auditStep+20; i++ { // old changes, more than one step
		entry(i, func(tx *Tx) { tx.PutRegistrar(registrar("a", fmt.Sprint(i))) })
	}
	raised := uint64(2 + auditStep + 20)
	entry(raised, func(tx *Tx) {
		tx.BeginAudit()
		tx.SetFeatureLevel(5)
	})
	entry(raised+1, func(tx *Tx) {
		tx.PutRegistrar(registrar("a", "later"))
		tx.RecordClusterChange("not told: the command changed an object")
	})
	entry(raised+2, func(tx *Tx) { tx.RecordClusterChange("n4") })
	steps := 0
	for ; !s.isAuditComplete(t); steps++ {
		entry(raised+3+uint64(steps), func(tx *Tx) { tx.BackfillAudit() })
	}
	if steps != 2 {
		t.Errorf("%d old versions took %d steps", auditStep+20, steps)
	}
	var got []string
	var since uint64
	err = s.View(func(tx *ReadTx) error {
		since = tx.EntryAfter(begin.Add(time.Duration(raised-1) * time.Hour))
		tx.ChangesBack(^uint64(0), func(c *Change) bool {
			tx.ReadChange(c)
			got = append(got, fmt.Sprintf("%d %s %s%s", c.Index, c.Actor, c.Key, c.ROID))
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{fmt.Sprintf("%d op-%d n4", raised+2, (raised+2)%2), fmt.Sprintf("%d op-%d aRa", raised+1, (raised+1)%2)}
	for i := raised - 1; i >= 2; i-- {
		want = append(want, fmt.Sprintf("%d op-%d aRa", i, i%2))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%d changes, the latest %s; want %d, %s", len(got), strings.Join(got[:min(3, len(got))], ", "), len(want), strings.Join(want[:3], ", "))
	}
	if since != raised && since != raised+1 {
		t.Errorf("the first entry after that of %d is %d", raised-1, since)
	}
}

func (s *Store) isAuditComplete(t *testing.T) (complete bool) {
	t.Helper()
	if err := s.View(func(tx *ReadTx) error { complete = tx.IsAuditComplete(); return nil }); err != nil {
		t.Fatal(err)
	}
	return complete
}
