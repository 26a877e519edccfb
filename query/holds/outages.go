package holds

import (
	"slices"

	"cadastre/store"
)

const (
	// outageDays is for how long an outage is reported: somebody who looks once a week sees it.
	outageDays = 7
	// maxOutages keeps a week of bad connections from filling the screen.
	maxOutages = 5
)

// RecentOutages returns the latest outages of the last week, the oldest first.
func RecentOutages(tx *store.ReadTx) []store.Freeze {
	since := tx.Now().AddDate(0, 0, -outageDays)
	outages := slices.DeleteFunc(tx.Freezes(), func(f store.Freeze) bool {
		return !f.IsOutage || !f.Until.After(since)
	})
	return outages[max(0, len(outages)-maxOutages):]
}
