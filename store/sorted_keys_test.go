package store

import (
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestSortedKeysFindRanges compares random additions, removals and scans with a plain list. Few runs
// are what keeps a scan from costing as much as all keys.
func TestSortedKeysFindRanges(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	var keys sortedKeys
	var added []string
	for step := range 600 {
		for range random.IntN(searchedRows) {
			k := fmt.Sprintf("%03d/%d", random.IntN(1000), len(added))
			keys.add(k)
			added = append(added, k)
		}
		for range min(len(added), random.IntN(searchedRows/2)) {
			keys.remove(added[len(added)-1])
			added = added[:len(added)-1]
		}
		from := random.IntN(980)
		lower, upper := fmt.Sprintf("%03d", from), fmt.Sprintf("%03d", from+random.IntN(20))
		var have []string
		keys.each([]byte(lower), []byte(upper), func(k string) bool {
			have = append(have, k)
			return true
		})
		want := slices.DeleteFunc(slices.Clone(added), func(k string) bool { return k < lower || k >= upper })
		slices.Sort(have)
		slices.Sort(want)
		if !slices.Equal(have, want) {
			t.Fatalf("at step %d, from %s to %s there are %v, want %v", step, lower, upper, have, want)
		}
		if len(keys.ends) > bits.Len(uint(len(added))) {
			t.Fatalf("%d keys are in %d runs", len(added), len(keys.ends))
		}
	}
}
