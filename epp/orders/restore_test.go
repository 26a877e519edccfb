package orders

import (
	"errors"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func TestRestoreReportFindsTheDeletionAfterALongWait(t *testing.T) {
	const days = 365
	deletedAt := time.Date(2027, 1, 30, 12, 0, 0, 0, time.UTC)
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	var last *registry.Domain
	for day := range days {
		at := deletedAt.AddDate(0, 0, day)
		next := &registry.Domain{Name: "one.example", TLD: "example", Phase: registry.PhaseRedemption}
		next.Provenance = registry.Provenance{ROID: "D1", Sponsor: "house"}
		next.PhaseEndsAt = at.AddDate(0, 0, 1)
		err = st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(uint64(day+1), 1)
			tx.SetCause(store.Cause{At: at})
			tx.PutDomain(last, next)
			tx.Keep()
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		last = next
	}
	restored := *last
	restored.RestoreRequestedAt = deletedAt.AddDate(0, 0, days)
	var got time.Time
	err = st.View(func(tx *store.ReadTx) error {
		got = RestoreReport(tx, &restored, "paid late").DelTime
		return nil
	})
	err = errors.Join(err, st.Close())
	if err != nil || !got.Equal(deletedAt) {
		t.Errorf("deleted at %v, error %v; want %v", got, err, deletedAt)
	}
}
