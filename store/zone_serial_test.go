package store_test

import (
	"math"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestNextSerial(t *testing.T) {
	const now, dated = 1797782400, 2026121901
	for _, test := range []struct {
		zone store.ZoneState
		want uint32
	}{
		{store.ZoneState{}, now},
		{store.ZoneState{Beyond: dated}, dated + 1}, // served elsewhere before, under dates
		{store.ZoneState{Beyond: 5}, now},           // under a counter
		{store.ZoneState{Publications: 3, Serial: 7}, 8},
		{store.ZoneState{Publications: 3, Serial: 7, Beyond: 100}, 101},
		{store.ZoneState{Publications: 3, Serial: 7, Beyond: 3}, 8},
		{store.ZoneState{Publications: 3, Serial: math.MaxUint32, Beyond: 4}, 5}, // serials wrap round
	} {
		if got := test.zone.NextSerial(now); got != test.want {
			t.Errorf("after %+v comes %d, want %d", test.zone, got, test.want)
		}
	}
}

// TestPublicationOf has jumps in the journal: serials that were skipped are of no publication,
// however many there were since.
func TestPublicationOf(t *testing.T) {
	st := open(t, t.TempDir())
	serials := []uint32{math.MaxUint32 - 1, math.MaxUint32, 0, 1, 4, 5, 6, 1000, 1001}
	for i, serial := range serials {
		write(t, st, uint64(1+i), func(tx *store.Tx) {
			tx.Publish("example", serial, "", []store.OwnerRecords{{Owner: "example", RRs: []byte{1}}})
		})
	}
	view(t, st, func(tx *store.ReadTx) {
		for i, serial := range serials {
			if got, found := tx.PublicationOf("example", serial); !found || got != uint64(1+i) {
				t.Errorf("serial %d is of publication %d, %v; want %d", serial, got, found, 1+i)
			}
		}
		for _, serial := range []uint32{2, 3, 7, 995, 999, 1002, math.MaxUint32 - 2, 1 << 31} {
			if got, found := tx.PublicationOf("example", serial); found {
				t.Errorf("serial %d, which was never published, is of publication %d", serial, got)
			}
		}
		if _, found := tx.PublicationOf(registry.DomainName("other"), 0); found {
			t.Error("a zone that is not there has a publication")
		}
	})
}
