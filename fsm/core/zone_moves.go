package core

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A faulty script must not be able to empty a zone. So the registry records a "move" when a name
// enters or leaves a zone, and counts the names that the zone had an hour ago and would lack now.
// Once they reach the limit of the policy, each further removal is withheld: the name keeps its
// published records. All other changes to the zone are still published.

const (
	// zoneMovesStep bounds the moves that one tick forgets, and the withheld removals that it
	// releases.
	zoneMovesStep = 1000
	// zoneMovesRounding is the unit to which the end of a move is rounded up, so that the moves of
	// several minutes expire in one tick.
	zoneMovesRounding = 5 * time.Minute
)

// MissingNames returns how many names the zone would lack that it had an hour ago, and how many may be missing.
func MissingNames(tx *store.ReadTx, tld *registry.TLD) (missing, most uint64) {
	left := tx.CountZoneMoves(tld.Name, store.MoveLeft)
	return left + tx.CountZoneMoves(tld.Name, store.MoveWithheld), policy.MaxRemoved(tld, tx.ZoneGuard(tld.Name).Delegations+left)
}

// MustPause reports whether removals from the zone are being withheld and must stay withheld.
func MustPause(tx *store.ReadTx, zone registry.DomainName) bool {
	tld, found := tx.TLD(zone)
	if !found || tx.CountZoneMoves(zone, store.MoveWithheld) == 0 {
		return false
	}
	missing, most := MissingNames(tx, tld)
	return missing > most && isGuarded(tx, zone)
}

// isGuarded reports whether the limit on removals applies to a zone. It does not apply for a time
// after the zone was released, nor to a TLD that is being removed.
func isGuarded(tx *store.ReadTx, zone registry.DomainName) bool {
	guard := tx.ZoneGuard(zone)
	return !tx.Now().Before(guard.ReleasedUntil) && guard.Limit != registry.HeldForRemoval
}

// noteZoneMove records that a domain enters or leaves its zone, and withholds the removal if too
// many names are missing. Either version may be nil.
func (r *Context) noteZoneMove(old, next *registry.Domain) {
	d, was, is := cmp.Or(next, old), old != nil && old.IsDelegated(), next != nil && next.IsDelegated()
	isDecided := old != nil && next != nil && r.isSingleHold(old, next)
	if !r.Has(registry.LevelWithheldRemovals) || (old != nil && was == is && !isDecided) {
		return
	}
	if old == nil && r.tx.CountZoneMoves(d.TLD, store.MoveLeft)+r.tx.CountZoneMoves(d.TLD, store.MoveWithheld) == 0 {
		return // No name is missing. Returning here saves an import a lookup for each name.
	}
	// The name is back in its earlier state, is registered anew, or is meant to leave.
	if move, found := r.tx.ZoneMove(d.Name); found {
		r.forgetZoneMove(move)
		return
	}
	tld, found := r.tx.TLD(d.TLD)
	if !found || old == nil || isDecided || r.now.Sub(d.CreatedAt) < policy.PublicationWindow || !isGuarded(&r.tx.ReadTx, d.TLD) {
		return
	}
	move := store.ZoneMove{Name: d.Name, Kind: store.MoveLeft, Until: r.endOfMove()}
	switch missing, most := MissingNames(&r.tx.ReadTx, tld); {
	case is:
		move.Kind = store.MoveArrived
	case missing >= most:
		servers := slices.Concat(r.tx.PublishedServers(d.TLD, d.Name), old.Shown().NameServerNames()) // a publication may be under way
		move = store.ZoneMove{
			Name: d.Name, Kind: store.MoveWithheld, Servers: slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(servers))), r.isOutsideTLDs),
		}
	}
	r.tx.PutZoneMove(move)
}

func (r *Context) isOutsideTLDs(host registry.DomainName) bool {
	_, isInside := r.tx.TLDOf(host)
	return !isInside
}

// isSingleHold reports whether the change puts serverHold on this one name, as opposed to a hold
// that comes from a plan or an import.
func (r *Context) isSingleHold(old, next *registry.Domain) bool {
	return next.OwnStatuses().Has(registry.StatusServerHold) && !old.OwnStatuses().Has(registry.StatusServerHold) && r.party != ByImport && r.tx.Cause().Plan == 0
}

// leaveUncounted forgets the move of a name that a case puts on hold. The name does not count as
// missing, and its removal is no longer withheld.
func (r *Context) leaveUncounted(name registry.DomainName) {
	if move, found := r.tx.ZoneMove(name); found {
		r.forgetZoneMove(move)
	}
}

func (r *Context) endOfMove() time.Time {
	return r.now.Add(policy.PublicationWindow + zoneMovesRounding - 1).Truncate(zoneMovesRounding)
}

func (r *Context) forgetZoneMove(move store.ZoneMove) {
	r.tx.DeleteZoneMove(move)
	if move.Kind != store.MoveWithheld {
		return
	}
	for _, owner := range append(move.Servers, move.Name) {
		r.markHostDirty(owner)
	}
	if tld, found := r.tx.TLDOf(move.Name); found && tld.Policy.Parking.IsOn() {
		r.MarkDirty(tld.Name, registry.ParkedWWW(move.Name))
	}
}

func hasZoneMovesToEnd(tx *store.ReadTx) bool {
	return len(tx.ZoneMovesUntil(tx.Now(), 1)) > 0 ||
		slices.ContainsFunc(tx.WithholdingZones(), func(zone registry.DomainName) bool { return !MustPause(tx, zone) })
}

// endZoneMoves forgets the moves that are an hour old, and releases the removals that need not be
// withheld any more. It reports whether work may remain.
func (r *Context) endZoneMoves() (more bool) {
	moves := r.tx.ZoneMovesUntil(r.now, r.Bound(zoneMovesStep))
	for _, move := range moves {
		r.forgetZoneMove(move)
	}
	zones := slices.DeleteFunc(r.tx.WithholdingZones(), func(zone registry.DomainName) bool { return MustPause(&r.tx.ReadTx, zone) })
	if len(zones) == 0 {
		return len(moves) == r.Bound(zoneMovesStep)
	}
	for _, move := range r.tx.WithheldNames(zones[0], r.Bound(zoneMovesStep)) {
		r.forgetZoneMove(move)
		if isGuarded(&r.tx.ReadTx, zones[0]) {
			r.tx.PutZoneMove(store.ZoneMove{Name: move.Name, Kind: store.MoveLeft, Until: r.endOfMove()})
		}
	}
	return true
}
