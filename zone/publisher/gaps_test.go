package publisher

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// TestNeighboursAreThoseOfTheState asks for neighbours in the chain at random, again and again, and
// compares with the state.
func TestNeighboursAreThoseOfTheState(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	random := rand.New(rand.NewPCG(3, 4))
	key := func() []byte {
		return append([]byte{byte(registry.DenialNSEC3)}, fmt.Sprint(random.IntN(60))...)
	}
	for _, rows := range []int{0, 1, 12} {
		err := st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(uint64(rows+1), 1)
			tx.BeginCommand(0)
			var owners []store.OwnerRecords
			for range rows {
				k := key()
				owners = append(owners, store.OwnerRecords{Owner: registry.DomainName(k[1:]) + ".example", RRs: k, NSEC3: true, ChainKey: k})
			}
			tx.Publish("example", uint32(rows), "", owners)
			tx.Keep()
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		err = st.View(func(tx *store.ReadTx) error {
			k := newKnown(tx, "example")
			defer k.close()
			for range 2000 {
				at := key()
				wantKey, wantRow, want := tx.ChainFrom("example", at)
				gotKey, gotRow, got := k.ChainFrom("example", at)
				if got != want || !bytes.Equal(gotKey, wantKey) || !bytes.Equal(gotRow, wantRow) {
					t.Fatalf("from %q on: %q, want %q", at, gotKey, wantKey)
				}
				wantKey, wantRow, want = tx.ChainBefore("example", at)
				gotKey, gotRow, got = k.ChainBefore("example", at)
				if got != want || !bytes.Equal(gotKey, wantKey) || !bytes.Equal(gotRow, wantRow) {
					t.Fatalf("before %q: %q, want %q", at, gotKey, wantKey)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
