package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestInOrderAnswersInAnyOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	anyKey := func() key {
		prefixes := []key{tableDomain.key(), tableTask.key(), tableOrg.key(), tableZone.key().str(fmt.Sprint(random.IntN(2 * maxCursors)))}
		return prefixes[random.IntN(len(prefixes))].tail(fmt.Sprint(random.IntN(60)))
	}
	viewAfter(t, func(tx *Tx) {
		for i := range 200 {
			tx.set(anyKey(), uintRow(uint64(i)))
		}
	}, func(tx *ReadTx) {
		tx.InOrder(func(ordered *ReadTx) {
			for range 10000 {
				k := anyKey()
				want, isThere := read(tx.source, k)
				if got, found := ordered.get(k); found != isThere || !bytes.Equal(got, want) {
					t.Fatalf("%q is %q, want %q", k, got, want)
				}
			}
		})
	})
}

// Scans share iterators, also where one ends early, runs backwards or lies within another.
func TestInOrderScansLikeAView(t *testing.T) {
	anyKey := func(random *rand.Rand) key {
		tables := []table{tableDomain, tableOrg}
		return tables[random.IntN(len(tables))].key().tail(fmt.Sprint(random.IntN(300)))
	}
	scanned := func(tx *ReadTx) (rows []string) {
		random := rand.New(rand.NewPCG(3, 4))
		var scanSome func(depth int)
		scanSome = func(depth int) {
			k := anyKey(random)
			prefix := k[:1+random.IntN(2)]
			if random.IntN(10) == 0 {
				tx.scan(prefix, prefixEnd(prefix), func(_, _ []byte) bool { panic("a row beyond its prefix") })
			}
			visit := func(rest, value []byte) bool {
				if depth < 2 && random.IntN(8) == 0 {
					scanSome(depth + 1)
				}
				rows = append(rows, fmt.Sprintf("%q %q %q", prefix, rest, value))
				return random.IntN(10) > 0
			}
			if random.IntN(2) == 0 {
				tx.scan(prefix, k, visit)
			} else {
				tx.scanBack(prefix, k, visit)
			}
		}
		for range 500 {
			scanSome(0)
		}
		return rows
	}
	viewAfter(t, func(tx *Tx) {
		random := rand.New(rand.NewPCG(1, 2))
		for i := range 400 {
			tx.set(anyKey(random), uintRow(uint64(i)))
		}
	}, func(tx *ReadTx) {
		want := scanned(tx)
		tx.InOrder(func(ordered *ReadTx) {
			if got := scanned(ordered); len(want) < 1000 || !slices.Equal(got, want) {
				t.Errorf("the scans give %d rows, want the %d of the view", len(got), len(want))
			}
		})
	})
}
