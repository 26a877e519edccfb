package store

import (
	"time"

	"cadastre/registry"
)

// tableZoneGuard has a row for each zone: what its publications are measured by. Zone → ZoneGuard.
const tableZoneGuard table = 0xA5

// ZoneGuard is what decides whether a zone may be published and whether it may cease to be signed.
type ZoneGuard struct {
	// Delegations is how many are published, if IsCounted: a zone that was published before they were counted has no
	// count until the publisher gives it.
	Delegations uint64
	// Expected, WindowAt, WindowBase, Removed and Recent count only below registry.LevelWithheldRemovals.
	// Expected is how many delegations are about to leave because somebody decided so for each of them.
	Expected  uint64
	IsCounted bool
	// WindowAt is when the present span of counting began, WindowBase how many delegations there were, Removed how many
	// left since.
	WindowAt            time.Time
	WindowBase, Removed uint64
	// Recent is what Removed is the sum of, oldest first, from registry.LevelRemovalWindow on.
	Recent []Removals
	// HeldAt is since when the zone is paused; zero: it is not. Limit is why.
	HeldAt time.Time
	Limit  string
	// WithholdsRemovals is set for a pause that began at registry.LevelWithheldRemovals or later.
	WithholdsRemovals bool
	// ReleasedUntil is until when no limit counts.
	ReleasedUntil time.Time
	// DSGoneAt is when the parent was said to point to no key any more; zero: it may.
	DSGoneAt time.Time
	// DSAbsentAt is when the parent, asked since then, last had no DS record of the zone; zero: it was not asked or had one.
	DSAbsentAt time.Time
	// KeySetUntil and DSUntil are until when caches may have the DNSKEY set and the parent's DS set with a longer TTL than the
	// policy has by now, LongestTTLSeconds what the longest TTL of the zone's records was before it became shorter: a
	// registrar's choice outlives the bounds that admitted it.
	KeySetUntil, DSUntil time.Time
	LongestTTLSeconds    uint32
	// SeenDSTTLSeconds is the longest TTL that the parent's DS records were seen to have, from registry.LevelSeenDSTTL on.
	SeenDSTTLSeconds uint32
	// Departures are the names that left on the last days, from registry.LevelDepartures on.
	Departures []registry.Departures
	// Walk is kept from registry.LevelLiveZones on.
	Walk ZoneWalk
}

// KeepsContent reports whether no change reaches the zone: its TLD is being removed, or its pause is of an earlier level.
func (g ZoneGuard) KeepsContent() bool {
	return !g.HeldAt.IsZero() && (!g.WithholdsRemovals || g.Limit == registry.HeldForRemoval)
}

// Removals counts the delegations that left a zone within a few minutes.
type Removals struct {
	// LastAt is when the last of them left.
	LastAt time.Time
	// Base is how many delegations there were before.
	Base, Removed uint64
}

// ZoneGuard returns the zone's row, zero if there is none.
func (tx *ReadTx) ZoneGuard(tld registry.DomainName) ZoneGuard {
	return valueOrZero(tx, tableZoneGuard.key().tail(string(tld)), "zone guard", zoneGuardFields)
}

// PutZoneGuard writes the zone's row.
func (tx *Tx) PutZoneGuard(tld registry.DomainName, g *ZoneGuard) {
	tx.set(tableZoneGuard.key().tail(string(tld)), writeRow(g, zoneGuardFields))
}

func zoneGuardFields(f *fields, g *ZoneGuard) {
	number(f, 1, &g.Delegations)
	number(f, 20, &g.Expected)
	f.flag(2, &g.IsCounted)
	f.time(3, &g.WindowAt)
	number(f, 4, &g.WindowBase)
	number(f, 5, &g.Removed)
	f.time(6, &g.HeldAt)
	text(f, 7, &g.Limit)
	f.time(8, &g.ReleasedUntil)
	f.time(9, &g.DSGoneAt)
	f.time(10, &g.KeySetUntil)
	f.time(11, &g.DSUntil)
	number(f, 12, &g.LongestTTLSeconds)
	f.time(13, &g.DSAbsentAt)
	number(f, 14, &g.SeenDSTTLSeconds)
	messages(f, 820, &g.Departures, departuresFields)
	messages(f, 821, &g.Recent, removalsFields)
	f.flag(1700, &g.WithholdsRemovals)
	f.time(1706, &g.Walk.LiveSince)
	f.time(1707, &g.Walk.FailingSince)
	messages(f, 1708, &g.Walk.Answered, serverAddressFields)
}

func removalsFields(f *fields, r *Removals) {
	f.time(1, &r.LastAt)
	number(f, 2, &r.Base)
	number(f, 3, &r.Removed)
}

func departuresFields(f *fields, d *registry.Departures) {
	f.time(1, &d.Day)
	number(f, 2, &d.Cause)
	number(f, 3, &d.Names)
	text(f, 4, &d.Example)
	number(f, 5, &d.Delegations)
}
