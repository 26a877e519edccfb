package store

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/registry"
)

// TestDueItemsAreFoundWhereverTheyCome: what was remembered of the first item never hides one, also
// when commands are refused, transactions fail and items come that are due before all others.
func TestDueItemsAreFoundWhereverTheyCome(t *testing.T) {
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	random, domains := rand.New(rand.NewPCG(1, 2)), map[int]*registry.Domain{}
	at := func() time.Time { return time.UnixMilli(1 + random.Int64N(50)*1000).UTC() }
	errUndone := errors.New("undone")
	for step := range 400 {
		staged := map[int]*registry.Domain{}
		fails := random.IntN(20) == 0
		err := s.Update(func(tx *Tx) error {
			tx.BeginEntry(uint64(step+1), 1)
			for command := range 3 {
				tx.BeginCommand(uint32(command))
				for range 1 + random.IntN(3) {
					compareDue(t, tx)
					n := random.IntN(12)
					old, found := staged[n]
					if !found {
						old = domains[n]
					}
					next := &registry.Domain{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("D", n))}, Name: registry.DomainName(fmt.Sprintf("n%d.example", n)), TLD: "example", ExpiresAt: at()}
					if old != nil && random.IntN(3) == 0 {
						tx.DeleteDomain(old)
						next = nil
					} else {
						tx.PutDomain(old, next)
					}
					staged[n] = next
					if next != nil && random.IntN(3) == 0 {
						_ = tx.Try(func() error {
							tx.DeleteDomain(next)
							compareDue(t, tx)
							return errUndone
						})
					}
				}
				compareDue(t, tx)
				if random.IntN(4) == 0 {
					tx.Drop()
				} else {
					tx.Keep()
					if !fails {
						for n, d := range staged {
							domains[n] = d
						}
					}
				}
				clear(staged)
				if fails { // what was kept before is gone with the transaction
					return errUndone
				}
			}
			tx.EndEntry()
			return nil
		})
		if err != nil && !errors.Is(err, errUndone) {
			t.Fatal(err)
		}
	}
}

// compareDue compares with what is found without remembering anything.
func compareDue(t *testing.T, tx *Tx) {
	t.Helper()
	until := time.UnixMilli(30_000)
	got := tx.DueUntil(until, 2)
	floors := tx.cache.floors
	tx.cache.floors = dueFloors{}
	want := tx.DueUntil(until, 2)
	tx.cache.floors = floors
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
}
