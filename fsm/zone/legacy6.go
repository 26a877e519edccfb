package zone

import (
	"time"

	"cadastre/registry/policy"
	"cadastre/store"
)

// moveWindowAtLevel6 begins one window when the other has ended.
func moveWindowAtLevel6(guard *store.ZoneGuard, now time.Time) {
	if now.Sub(guard.WindowAt) >= policy.PublicationWindow {
		guard.WindowAt = now
		guard.WindowBase = guard.Delegations
		guard.Removed = 0
	}
}
