package zone

import (
	"time"

	"cadastre/registry/policy"
	"cadastre/store"
)

// moveWindowAtLevel6 starts a new window for counting removals when the previous window has ended.
func moveWindowAtLevel6(guard *store.ZoneGuard, now time.Time) {
	if now.Sub(guard.WindowAt) >= policy.PublicationWindow {
		guard.WindowAt = now
		guard.WindowBase = guard.Delegations
		guard.Removed = 0
	}
}
