package node

import (
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/store"
)

// TestEachLifeOfTheLogHasIndexesOfItsOwn: what is committed after a restore has a place in the log
// that nothing had in the life before it, also where the clock of the machine is behind.
func TestEachLifeOfTheLogHasIndexesOfItsOwn(t *testing.T) {
	st, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	n := &node{store: st}
	n.newMachine().Apply([]fsm.Entry{{Index: 7, Term: 3}})
	applied := func() (index, term uint64) {
		if err := st.View(func(tx *store.ReadTx) error { index, term = tx.Applied(); return nil }); err != nil {
			t.Fatal(err)
		}
		return index, term
	}
	before := uint64(0)
	for _, now := range []time.Time{time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC), time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC), time.Date(1970, 1, 1, 0, 0, 0, 0, time.UTC)} {
		if err := n.beginLogLife(now); err != nil {
			t.Fatal(err)
		}
		index, term := applied()
		if index <= before || index < uint64(now.UnixMicro()) || index > uint64(time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()) || term != 3 {
			t.Errorf("at %s the log goes on from index %d, term %d, after %d", now, index, term, before)
		}
		before = index
	}
}
