package store_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// TestNamesByRegistrar: domains come, move and go before, while and after ticks add those from
// before the level was raised.
func TestNamesByRegistrar(t *testing.T) {
	st, random := open(t, t.TempDir()), rand.New(rand.NewPCG(1, 2))
	registrars := []registry.RegistrarID{"reg", "reg-b"}
	var all []*registry.Domain // as they came
	index := uint64(0)
	entry := func(creates int, first func(tx *store.Tx)) {
		index++
		write(t, st, index, func(tx *store.Tx) {
			first(tx)
			for n := range creates {
				tx.Keep()
				tx.BeginCommand(uint32(n + 1))
				roid := "D" + strconv.FormatUint(index, 36) + "_" + strconv.FormatInt(int64(n+1), 36) + "-EX"
				d := &registry.Domain{Name: registry.DomainName(fmt.Sprintf("%x.example", random.Uint64())), TLD: "example",
					Provenance: registry.Provenance{ROID: registry.ROID(roid), Sponsor: registrars[n%2]}}
				if at := random.IntN(len(all) + 1); n%10 == 1 && at < len(all) {
					tx.DeleteDomain(all[at])
					all = slices.Delete(all, at, at+1)
				} else if n%3 == 0 && at < len(all) {
					moved := *all[at]
					moved.Sponsor = d.Sponsor
					tx.PutDomain(all[at], &moved)
					all[at] = &moved
				}
				tx.PutDomain(nil, d)
				all = append(all, d)
			}
			tx.Keep()
		})
	}
	entry(1300, func(tx *store.Tx) { tx.SetFeatureLevel(4) })
	view(t, st, func(tx *store.ReadTx) {
		tx.EachNameOf("reg", "", func(string, registry.DomainName) bool { t.Error("a row at level 4"); return false })
	})
	entry(30, func(tx *store.Tx) { tx.BeginSponsored(); tx.SetFeatureLevel(5) })
	for tick := range 4 { // some 1250 names take three
		view(t, st, func(tx *store.ReadTx) {
			_, hasWork := tx.FirstTask(store.TaskSponsored)
			if tx.HasNamesByRegistrar() != (tick == 3) || (tick < 3 && !hasWork) {
				t.Errorf("after %d ticks: complete %v, work %v", tick, tx.HasNamesByRegistrar(), hasWork)
			}
		})
		entry(30, (*store.Tx).BackfillSponsored)
	}
	view(t, st, func(tx *store.ReadTx) {
		places := map[registry.RegistrarID]string{}
		next := func(id registry.RegistrarID) (found registry.DomainName) {
			tx.EachNameOf(id, places[id], func(place string, name registry.DomainName) bool {
				places[id], found = place, name
				return false
			})
			return found
		}
		for _, d := range all {
			if got := next(d.Sponsor); got != d.Name {
				t.Fatalf("the next of %s is %q, want %s", d.Sponsor, got, d.Name)
			}
		}
		if left := next("reg") + next("reg-b"); left != "" {
			t.Errorf("%s is left", left)
		}
	})
	checkHash(t, st)
}
