package publisher

import (
	"fmt"

	"cadastre/fsm/zone"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// limits checks what the publication takes out of the zone against the limits of its policy, below
// registry.LevelWithheldRemovals. It counts the delegations where the first release has not.
func (c *computation) limits(changes []dnssec.Change) error {
	guard := c.tx.ZoneGuard(c.tld.Name)
	if !guard.IsCounted && c.current.Publications > 0 {
		counted := countDelegations(c.tx.ReadTx, c.tld)
		guard.IsCounted, guard.Delegations, c.command.Delegations = true, counted, &counted
	}
	if c.tx.FeatureLevel() >= registry.LevelWithheldRemovals {
		return nil
	}
	var added, removed uint64
	gone := registry.DomainName("")
	for i := range changes {
		change := &changes[i]
		if change.NSEC3 || change.Owner == c.tld.Name {
			continue
		}
		published, _ := c.tx.Published(c.tld.Name, change.Owner)
		switch was, is := store.IsDelegation(published), store.IsDelegation(change.RRs); {
		case is && !was:
			added++
		case was && !is:
			removed++
			gone = change.Owner
		}
	}
	limit := zone.CountRemovals(&guard, c.tld, c.tx.FeatureLevel(), c.tx.Now(), added, removed)
	if limit == "" {
		return nil
	}
	limit += fmt.Sprintf(", such as %s", gone)
	return &heldError{limit: limit, hold: holdCommand(c.tx.ReadTx, c.tld, limit)}
}

// countDelegations looks at the whole zone; once, when the cluster has begun to count.
func countDelegations(tx *store.ReadTx, tld *registry.TLD) (count uint64) {
	tx.EachPublished(tld.Name, func(o store.OwnerRecords) bool {
		if o.Owner != tld.Name && store.IsDelegation(o.RRs) {
			count++
		}
		return true
	})
	return count
}
