package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"cadastre/registry"
)

// TestCachedRowsAreThoseOfTheView: whatever is written, deleted, filled in or replaced meanwhile, a view finds in memory
// what its own state has on disk, and so does who applies entries.
func TestCachedRowsAreThoseOfTheView(t *testing.T) {
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	const names, commits = 300, 900
	keyOf := func(i int) key { return tableDomain.key().tail(string(nameOf(i))) }
	compare := func(tx *ReadTx, i int) error {
		stored, isStored := read(tx.source, keyOf(i))
		if got, found := tx.getBase(keyOf(i)); found != isStored || !bytes.Equal(got, stored) {
			return fmt.Errorf("%s is found %t in memory and %t on disk, or differs", nameOf(i), found, isStored)
		}
		return nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	var others sync.WaitGroup
	defer others.Wait()
	defer cancel()
	others.Go(func() {
		for ctx.Err() == nil { // fills once, and again after the state was replaced
			if _, err := s.fillFilter(ctx); err != nil {
				t.Error(err)
			}
		}
	})
	for seed := range uint64(4) {
		others.Go(func() {
			random := rand.New(rand.NewPCG(seed, 0))
			for ctx.Err() == nil {
				if err := s.View(func(tx *ReadTx) error {
					for range random.IntN(200) { // the longer ones see commits go by
						if err := compare(tx, random.IntN(names)); err != nil {
							return err
						}
					}
					return nil
				}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	random := rand.New(rand.NewPCG(9, 9))
	for n := uint64(1); n <= commits && !t.Failed(); n++ {
		if n%300 == 0 {
			dir := t.TempDir() + "/checkpoint"
			if err := s.Checkpoint(dir); err != nil {
				t.Fatal(err)
			}
			writeSome(t, s, random, n, names, compare)
			if err := s.Restore(dir); err != nil {
				t.Fatal(err)
			}
		}
		writeSome(t, s, random, n, names, compare)
	}
}

func nameOf(i int) registry.DomainName { return registry.DomainName(fmt.Sprintf("d%d.example", i)) }

// writeSome changes some domains and deletes others, after reading each.
func writeSome(t *testing.T, s *Store, random *rand.Rand, n uint64, names int, compare func(*ReadTx, int) error) {
	t.Helper()
	if err := s.Update(func(tx *Tx) error {
		tx.BeginEntry(n, 1)
		onlyNew := random.IntN(2) == 0
		for range random.IntN(10) { // entries that change no object too
			tx.BeginCommand(0)
			i := random.IntN(names)
			if onlyNew && tx.HasDomain(nameOf(i)) {
				continue
			}
			if err := compare(&ReadTx{source: tx.source, cache: tx.cache}, i); err != nil && len(tx.cache.rows) == 0 {
				return err
			}
			before, found := tx.Domain(nameOf(i))
			if found && random.IntN(3) == 0 {
				tx.DeleteDomain(before)
			} else {
				tx.PutDomain(before, &registry.Domain{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("D", i, "-EX")), Sponsor: "reg-a"}, Name: nameOf(i), TLD: "example", ExpiresAt: time.Unix(int64(n), 0).UTC()})
			}
			tx.Keep()
		}
		tx.EndEntry()
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

func TestCachedBillingLinesAreThoseOfTheView(t *testing.T) {
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	line := BillingLine{Product: Product{Registrar: "reg-a", Currency: "EUR"}, Quantity: 1}
	add := func(index uint64) error {
		return s.Update(func(tx *Tx) error {
			tx.BeginEntry(index, 1)
			tx.AddBillingLine(line)
			tx.Keep()
			tx.EndEntry()
			return nil
		})
	}
	quantity := func(row []byte) int64 { return readValue("billing line", row, billingLineFields).Quantity }
	err = errors.Join(add(1), s.View(func(earlier *ReadTx) error {
		err := errors.Join(add(2), add(3))
		row, _ := earlier.get(line.key())
		if got := quantity(row); got != 1 {
			t.Errorf("a view from before two additions has the quantity %d, want 1", got)
		}
		return err
	}))
	if err != nil {
		t.Fatal(err)
	}
	if got := quantity(s.rows.get(line.key(), s.rows.version.Load())); got != 3 {
		t.Errorf("the line in memory has the quantity %d, want 3", got)
	}
}

func TestRowsThatDoNotFitAreNotKept(t *testing.T) {
	c := newRowCache(32 << 20)
	defer c.reset()
	k := tableContact.key().tail("c1")
	c.keep(k, []byte("small"), 2)
	if got := c.get(k, 2); string(got) != "small" {
		t.Fatalf("kept %q", got)
	}
	m := &txCache{rows: []keptRow{{key: string(k), value: make([]byte, 70_000)}}}
	m.byTable[tableContact] = []int{0}
	if err := c.commit(m, func() error {
		c.keep(k, []byte("small"), 2) // by a view that began before
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if got := c.get(k, c.version.Load()); got != nil {
		t.Errorf("%d octets are kept of a row that another took the place of", len(got))
	}
}

// TestNoMemoryForRows: whoever reads learns of it as of a disk that fails, so that the node stops instead of hanging.
func TestNoMemoryForRows(t *testing.T) {
	c := newRowCache(32 << 20)
	c.rows = nil // as good as memory that the kernel refuses
	err := catchFault(func() error {
		c.keep([]byte("k"), []byte("v"), 2)
		return nil
	})
	if _, ok := errors.AsType[*Fault](err); !ok || !c.mu.TryLock() {
		t.Errorf("the reader gets %v, or holds a lock", err)
	}
}
