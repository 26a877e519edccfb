package store

import (
	"slices"
	"time"

	"cadastre/registry"
)

// maxFrozenDue bounds how many due items nextUnfrozenDue searches for one that is not under a
// frozen TLD. If more items wait under frozen TLDs, the items of other TLDs wait too.
const maxFrozenDue = 1000

// nextUnfrozenDue is NextDue below registry.LevelPausedPeriods, where nothing is parked.
func (tx *ReadTx) nextUnfrozenDue(until time.Time, frozen []registry.DomainName) []Due {
	if slices.Contains(frozen, "") {
		return nil
	}
	for _, due := range tx.DueUntil(until, maxFrozenDue) {
		if tld, inside := tx.TLDOf(due.Domain); !inside || !slices.Contains(frozen, tld.Name) {
			return []Due{due}
		}
	}
	return nil
}
