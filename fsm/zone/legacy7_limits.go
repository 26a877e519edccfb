package zone

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Below registry.LevelWithheldRemovals, each removal counts when it is published.

// removalsStep is the span whose removals are kept as one number, so that a window has about a dozen.
// They count until the last of them is a window old.
const removalsStep = 5 * time.Minute

// moveWindow has the guard forget the removals that no longer count: those from before the window, and
// those that a release has let pass.
func moveWindow(guard *store.ZoneGuard, level uint32, now time.Time) {
	if level < registry.LevelRemovalWindow {
		moveWindowAtLevel6(guard, now)
		return
	}
	recent := slices.Clone(guard.Recent)
	if len(recent) == 0 && guard.Removed > 0 { // counted at an earlier level
		recent = []store.Removals{{LastAt: guard.WindowAt, Base: guard.WindowBase, Removed: guard.Removed}}
	}
	guard.Recent = slices.DeleteFunc(recent, func(r store.Removals) bool {
		return now.Sub(r.LastAt) >= policy.PublicationWindow || (r.LastAt.Before(guard.ReleasedUntil) && !now.Before(guard.ReleasedUntil))
	})
	if len(guard.Recent) == 0 {
		guard.WindowAt = now
	}
	guard.WindowBase, guard.Removed = guard.Delegations, 0
	for _, r := range guard.Recent {
		guard.WindowBase, guard.Removed = max(guard.WindowBase, r.Base), guard.Removed+r.Removed
	}
}

// noteRemovals adds to the guard's recent removals, before its delegations are counted anew.
func noteRemovals(guard *store.ZoneGuard, now time.Time, removed uint64) {
	if n := len(guard.Recent); n == 0 || !guard.Recent[n-1].LastAt.Truncate(removalsStep).Equal(now.Truncate(removalsStep)) {
		guard.Recent = append(guard.Recent, store.Removals{})
	}
	last := &guard.Recent[len(guard.Recent)-1]
	last.LastAt, last.Base, last.Removed = now, max(last.Base, guard.Delegations), last.Removed+removed
}

// CountRemovals adds what a publication puts into and takes out of the zone to the guard and says which limit that
// breaks, "" if none. The publisher asks before it proposes, applying asks again.
func CountRemovals(guard *store.ZoneGuard, tld *registry.TLD, level uint32, now time.Time, added, removed uint64) (limit string) {
	moveWindow(guard, level, now)
	decided := min(removed, guard.Expected)
	guard.Expected -= decided
	guard.Removed += removed - decided
	if removed > decided && level >= registry.LevelRemovalWindow {
		noteRemovals(guard, now, removed-decided)
	}
	guard.Delegations += added - min(removed, guard.Delegations+added)
	guard.WindowBase = max(guard.WindowBase, guard.Delegations) // a zone that is being filled
	most := policy.MaxRemoved(tld, guard.WindowBase)
	if removed == decided || guard.Removed <= most || now.Before(guard.ReleasedUntil) {
		return ""
	}
	return fmt.Sprintf("%d of %d delegations would leave the zone within %s, the limit is %d (max_removed_delegations, max_removed_percent)",
		guard.Removed, guard.WindowBase, policy.PublicationWindow, most)
}

// forgetUnneededRemovals expects no more removals than names wait for publication. A hold removes nothing
// if it is lifted before it is published, or if its name never was.
func forgetUnneededRemovals(ctx *core.Context, tld *registry.TLD) {
	if !ctx.Has(registry.LevelRemovalWindow) {
		return
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	if guard.Expected == 0 {
		return
	}
	if waiting := ctx.Tx().CountStillDirty(tld.Name); waiting < guard.Expected {
		guard.Expected = waiting
		ctx.Tx().PutZoneGuard(tld.Name, &guard)
	}
}

// RemovalsAtLevel7 returns how many delegations have left the zone within the window, and how many may.
func RemovalsAtLevel7(tx *store.ReadTx, tld *registry.TLD) (removed, most uint64) {
	guard := tx.ZoneGuard(tld.Name)
	moveWindow(&guard, tx.FeatureLevel(), tx.Now())
	return guard.Removed, policy.MaxRemoved(tld, guard.WindowBase)
}
