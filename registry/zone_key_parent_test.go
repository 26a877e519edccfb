package registry

import (
	"testing"
	"time"
)

// Resolvers may know only one of the three.
func TestAParentServedHereKeepsRestoredKeys(t *testing.T) {
	now := time.Unix(1e9, 0)
	at := KeysAtParent([]ZoneKey{
		{ID: "newest", Role: KeyCSK, State: KeyActive, Replaces: "gone"},
		{ID: "confirmed", Role: KeyCSK, State: KeyPublished, Rolling: true, Replaces: "newest", DSSeenAt: now},
		{ID: "leaving", Role: KeyCSK, State: KeyRestored, DSLeftAt: now},
	})
	if len(at) != 3 {
		t.Errorf("the parent points to %+v", at)
	}
}
