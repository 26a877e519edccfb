package ledger

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// GrowthMonth is how the number of names changed in a month.
type GrowthMonth struct {
	Month               registry.Month
	Registered, Removed int64
	// Names is the number at the end of the month, or now. It is counted back from the present, so
	// imported names count from the month in which the first TLD was created.
	Names int64
	// HasRemoved and HasNames report whether Removed and Names are known. They are false for the
	// time before the registry counted removals.
	HasRemoved, HasNames bool
}

// Growth returns the last RevenueMonths months of some TLDs, the present one last. Registrations
// come from the rows that were read so far.
func (b *Ledger) Growth(tx *store.ReadTx, now registry.Month, tlds []*registry.TLD) []GrowthMonth {
	wanted := map[string]bool{}
	first := now
	names := int64(0)
	for _, tld := range tlds {
		wanted[string(tld.Name)], first = true, min(first, registry.MonthOf(tld.CreatedAt))
	}
	tx.EachNameCount(func(tld registry.DomainName, _ registry.RegistrarID, count uint64) {
		if wanted[string(tld)] {
			names += int64(count)
		}
	})
	b.mu.Lock()
	defer b.mu.Unlock()
	months := make([]GrowthMonth, 0, RevenueMonths)
	isCounted := true
	for back := range RevenueMonths {
		m := GrowthMonth{Month: now.Add(-back), HasNames: isCounted && tx.HasNameCounts()}
		if m.HasNames && m.Month >= first {
			m.Names = max(0, names)
		}
		for tld := range wanted {
			m.Registered += b.registered[termKey{m.Month, tld}]
		}
		isCounted = isCounted && tx.RemovedNames(m.Month, func(tld registry.DomainName, count uint64) {
			if wanted[string(tld)] {
				m.Removed += int64(count)
			}
		})
		m.HasRemoved = isCounted
		names = names - m.Registered + m.Removed
		months = append(months, m)
	}
	slices.Reverse(months)
	return months
}
