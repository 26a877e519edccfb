package store

import (
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"cadastre/registry"
)

// stepsOf returns how many rows, deleted ones included, the scans of fn step over.
func stepsOf(t *testing.T, s *Store, fn func(tx *ReadTx)) (steps int) {
	t.Helper()
	err := s.View(func(tx *ReadTx) error {
		told := tx.passed
		tx.passed = func(iter iterator, from, to []byte) {
			stats := iter.Stats()
			steps += stats.ForwardStepCount[pebble.InternalIterCall] + stats.ReverseStepCount[pebble.InternalIterCall]
			told(iter, from, to)
		}
		fn(tx)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return steps
}

// TestScansPassFewDeletedRows deletes most of a denial chain, and renews signatures, whose queue
// loses rows at the front. To look for the next row soon costs the same as if they had never been
// there.
func TestScansPassFewDeletedRows(t *testing.T) {
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	const names = 20_000
	start := time.UnixMilli(1_000_000).UTC()
	serial := uint32(0)
	publish := func(owner func(i int) OwnerRecords) {
		t.Helper()
		serial++
		owners := make([]OwnerRecords, 0, names)
		for i := range names {
			owners = append(owners, owner(i))
		}
		err := s.Update(func(tx *Tx) error {
			tx.BeginEntry(uint64(serial), 1)
			tx.BeginCommand(0)
			tx.Publish("example", serial, "", owners)
			tx.Keep()
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	key := func(i int) []byte { return []byte(fmt.Sprintf("%c%08d", byte(registry.DenialNSEC3), i)) }
	publish(func(i int) OwnerRecords {
		return OwnerRecords{Owner: registry.DomainName(fmt.Sprintf("h%d.example", i)), RRs: []byte{1}, NSEC3: true, ChainKey: key(i), ResignAt: start.Add(time.Duration(i) * time.Millisecond)}
	})
	publish(func(i int) OwnerRecords { // all but the last leave
		o := OwnerRecords{Owner: registry.DomainName(fmt.Sprintf("h%d.example", i)), NSEC3: true, ChainKey: key(i)}
		if i == names-1 {
			o.RRs, o.ResignAt = []byte{1}, start.Add(time.Hour)
		}
		return o
	})
	deadline := time.After(time.Minute)
	ticker := time.NewTicker(time.Millisecond)
	defer ticker.Stop()
	for what, look := range map[string]func(tx *ReadTx){
		"the next row of the chain": func(tx *ReadTx) { tx.ChainFrom("example", key(0)) },
		"the row before":            func(tx *ReadTx) { tx.ChainBefore("example", key(names-1)) },
		"the next renewal":          func(tx *ReadTx) { tx.NextResign("example") },
	} {
		first := stepsOf(t, s, look)
		for steps := first; steps >= maxTombstones; steps = stepsOf(t, s, look) {
			select {
			case <-deadline:
				t.Fatalf("%s: %d steps at first, and still %d", what, first, steps)
			case <-ticker.C:
			}
		}
		t.Logf("%s: %d steps at first", what, first)
	}
}
