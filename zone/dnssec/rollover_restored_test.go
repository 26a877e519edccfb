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

// A restored key is published without the state in which a new algorithm only signs (RFC 6781 section 4.1.4).
func TestARestoredAlgorithmWaitsForSetsWithoutItsSignatures(t *testing.T) {
	observed := time.Date(2027, 1, 18, 0, 0, 0, 0, time.UTC)
	ttls := registry.TLDPolicy{ApexTTLSeconds: 2 * 86400, Signing: registry.SigningPolicy{DNSKEYTTLSeconds: 3600}}
	in := &RolloverInput{
		TLD: &registry.TLD{Name: "example", Policy: ttls}, Level: registry.LevelRestoredKeys,
		Keys: []registry.ZoneKey{
			{ID: "restored", Role: registry.KeyCSK, Algorithm: 8, State: registry.KeyPublished, Rolling: true, Replaces: "old", SignsAll: true, ObservedAt: observed},
			{ID: "old", Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyActive, AnnouncedAt: observed},
		},
	}
	const cached = 49 * time.Hour // the longest TTL, and the time to reach all servers
	for after, wantsMoves := range map[time.Duration]bool{cached - time.Second: false, cached: true} {
		in.Now = observed.Add(after)
		if moves := PlanKeys(in).Moves; len(moves) > 0 != wantsMoves {
			t.Errorf("%v after the key was published, the moves are %v", after, moves)
		}
	}
}
