package events

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

func isPurge(c *store.Change) bool { return c.Kind == registry.KindDomain && c.Deleted }

// auctionsOf returns an event for each name that an entry purged and holds for an auction. It does
// not name the former sponsor.
func auctionsOf(changes []store.Change) (opened []*fact) {
	for i := range changes {
		if c := &changes[i]; isPurge(c) && !c.AuctionUntil.IsZero() {
			data := EventData{Name: c.Key, TLD: string(registry.DomainName(c.Key).Parent()), By: "registry", FreeAt: timeText(c.AuctionUntil)}
			opened = append(opened, &fact{Event: Event{Type: "auction.opened", Timestamp: timeText(c.At), Data: data}})
		}
	}
	return opened
}

// putPurgesFirst moves the creation of a name after its purge, if one command did both. This is
// needed because the store lists the objects that a command created before those that it changed.
func putPurgesFirst(changes []store.Change) {
	for purge := range changes {
		if !isPurge(&changes[purge]) {
			continue
		}
		first := purge
		for first > 0 && changes[first-1].InEntry == changes[purge].InEntry {
			first--
		}
		if c := changes[first]; c.IsFirst && c.Kind == registry.KindDomain && c.Key == changes[purge].Key && c.ROID != changes[purge].ROID {
			copy(changes[first:purge+1], append(slices.Clone(changes[first+1:purge+1]), c))
		}
	}
}
