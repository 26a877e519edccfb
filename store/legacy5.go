package store

import (
	"slices"
	"time"

	"cadastre/registry"
)

// maxFrozenDue is past how many things that wait under frozen TLDs others are looked for. If more
// wait, the others wait too.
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
