package dnssec

import (
	"testing"
	"time"

	"cadastre/registry"
)

// A parent that is served here points to both keys until the restored one is ready. An operator has confirmed it long before.
func TestAnAlgorithmStaysUntilAParentHereHasLeftIt(t *testing.T) {
	ready := time.Date(2027, 1, 20, 0, 0, 0, 0, time.UTC)
	confirmed := ready.AddDate(0, 0, -2)
	in := &RolloverInput{
		TLD: &registry.TLD{Name: "co.example"}, Parent: "example", Level: registry.LevelRestoredKeys,
		Keys: []registry.ZoneKey{
			{ID: "restored", Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyReady, Rolling: true, Replaces: "newest", StateAt: ready, DSSeenAt: confirmed},
			{ID: "newest", Role: registry.KeyCSK, Algorithm: 15, State: registry.KeyActive, AnnouncedAt: confirmed},
		},
	}
	const cached = 25 * time.Hour // the default TTL of DS records, and the time to reach all servers
	for after, wantsMoves := range map[time.Duration]bool{cached - time.Second: false, cached: true} {
		in.Now = ready.Add(after)
		if moves := PlanKeys(in).Moves; len(moves) > 0 != wantsMoves {
			t.Errorf("%v after the key was ready, the moves are %v", after, moves)
		}
	}
}
