package policy_test

import (
	"slices"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// TestChangesInForce: of each class the latest change that has begun holds, if it says anything
// new.
func TestChangesInForce(t *testing.T) {
	at := func(year int) time.Time { return time.Date(year, 7, 1, 0, 0, 0, 0, time.UTC) }
	p := &registry.TLDPolicy{CreatePriceMinor: 3, PriceChanges: []registry.PriceChange{
		{From: at(2001), CreatePriceMinor: 1}, {From: at(2001), Class: "gold"}, {From: at(2002), CreatePriceMinor: 2}, {From: at(2003), CreatePriceMinor: 3},
	}}
	for year, want := range map[int][]int{2000: nil, 2001: {0, 1}, 2002: {1, 2}, 2003: {1}} {
		var changes []registry.PriceChange
		for _, i := range want {
			changes = append(changes, p.PriceChanges[i])
		}
		if got := policy.ChangesInForce(p, at(year)); !slices.Equal(got, changes) {
			t.Errorf("in %d: %v, want %v", year, got, changes)
		}
	}
}
