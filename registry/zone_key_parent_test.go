package registry

import (
	"testing"
	"time"
)

// Resolvers may know only one of the first three. The DS record of a key leaves before the key does.
func TestAParentServedHereKeepsRestoredKeys(t *testing.T) {
	now := time.Unix(1e9, 0)
	at := KeysAtParent([]ZoneKey{
		{ID: "newest", Role: KeyCSK, State: KeyActive, Replaces: "gone"},
		{ID: "confirmed", Role: KeyCSK, State: KeyPublished, Rolling: true, Replaces: "newest", DSSeenAt: now},
		{ID: "leaving", Role: KeyCSK, State: KeyRestored, DSLeftAt: now},
		{ID: "needless", Role: KeyCSK, State: KeyRestored, DSLeftAt: now, ObservedAt: now},
		{ID: "lost", Role: KeyCSK, State: KeyRestored, DSMissingAt: now},
	})
	if len(at) != 3 || at[2].ID != "leaving" {
		t.Errorf("the parent points to %+v", at)
	}
}
