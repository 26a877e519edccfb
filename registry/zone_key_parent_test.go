package registry

import (
	"testing"
	"time"
)

// Resolvers may know only the confirmed key, or only one that is about to leave.
func TestAParentServedHereKeepsRestoredKeys(t *testing.T) {
	now := time.Unix(1e9, 0)
	at := KeysAtParent([]ZoneKey{
		{ID: "newest", Role: KeyCSK, State: KeyActive, Replaces: "gone"},
		{ID: "confirmed", Role: KeyCSK, State: KeyPublished, Rolling: true, Replaces: "newest", DSSeenAt: now},
		{ID: "leaving", Role: KeyCSK, State: KeyRestored, DSLeftAt: now},
	})
	if len(at) != 2 || at[0].ID != "confirmed" || at[1].ID != "leaving" {
		t.Errorf("the parent points to %+v", at)
	}
}
