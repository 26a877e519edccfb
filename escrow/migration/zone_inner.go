package migration

import (
	"maps"
	"slices"

	"cadastre/registry"
	"cadastre/zone"
)

// In Cadastre, xx and co.xx are two separate zones. Another registry may have kept the names of
// both in one zone.

func isWithin(name, zone registry.DomainName) bool { return name == zone || name.IsBelow(zone) }

// hadDelegations reports whether one of the old zones had the delegations of the TLD's names.
func (c *ZoneComparison) hadDelegations(tld registry.DomainName) bool {
	return slices.ContainsFunc(c.Zones, func(z *OldZone) bool {
		return isWithin(tld, z.TLD) && !slices.ContainsFunc(z.delegated, func(cut registry.DomainName) bool { return isWithin(tld, cut) })
	})
}

// noteCut records a zone cut if r is an NS record by which the old zone delegates a TLD of this
// registry.
func (z *OldZone) noteCut(r *zone.Record, tlds map[registry.DomainName]*registry.TLD) {
	if r.Server != "" && r.Owner != z.TLD && tlds[r.Owner] != nil {
		z.delegated = append(z.delegated, r.Owner)
	}
}

// coversImported reports whether the name is a TLD here, and names in it or below it are imported.
func (m *importer) coversImported(name registry.DomainName) bool {
	for tld := range m.tlds {
		if m.TLDs[name] != nil && isWithin(tld, name) {
			return true
		}
	}
	return false
}

// commonTLD returns the imported TLD that contains all other imported TLDs, or "" if there is none.
func (m *importer) commonTLD() (top registry.DomainName) {
	for tld := range m.parents {
		if top == "" || tld.Labels() < top.Labels() {
			top = tld
		}
	}
	for tld := range m.parents {
		if !isWithin(tld, top) {
			return ""
		}
	}
	return top
}

// levelOf returns the innermost TLD that equals or contains the name, or "" if there is none.
func (m *importer) levelOf(name string) registry.DomainName {
	if m.TLDs[registry.DomainName(name)] != nil {
		return registry.DomainName(name)
	}
	return registry.DomainName(m.superordinate(name)).Parent()
}

// isLeftOut reports whether the records of the TLD level are skipped, because ZoneFile.TLD selects
// another part of the file. One run never imports into both a following TLD and a live TLD.
func (m *importer) isLeftOut(level registry.DomainName) bool {
	if !m.delegations.isWholeSource() || m.TLDs[level] == nil {
		return false
	}
	chosen := m.TLDs[m.delegations.source.TLD]
	return chosen != nil && (!isWithin(level, chosen.Name) || m.TLDs[level].IsFollowing() != chosen.IsFollowing())
}

// chooseLevels removes from m.parents the TLDs for which the zone file is not the source. Glue
// alone does not make the file the source of a following TLD.
func (m *importer) chooseLevels() {
	d := m.delegations
	for _, level := range slices.Sorted(maps.Keys(m.parents)) {
		hasOnlyGlue := level != d.TLD && !d.hasNames[level] && m.TLDs[level].IsFollowing()
		if m.isLeftOut(level) {
			m.note(nil, "the records of .%s are neither imported nor compared: that takes a run with --tld %[1]s", level)
		}
		if m.isLeftOut(level) || hasOnlyGlue || !d.hadDelegations(level) {
			delete(m.parents, level)
		}
	}
}
