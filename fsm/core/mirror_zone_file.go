package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A zone file knows delegations, and not which names are registered. So it deletes only the domains and
// hosts that no other source has had.

func (m *mirror) isZoneOnly(o *fsmpb.ImportedObject) bool {
	return m.tx.IsZoneOnly(m.tld.Name, registry.ObjectKind(o.GetKind()), o.GetKey())
}

// isOfFullerSource reports whether the source is a zone file, and tables or a deposit have had the object.
func (m *mirror) isOfFullerSource(o *fsmpb.ImportedObject) bool {
	return m.isZoneFile && !m.isZoneOnly(o)
}

// recordSource keeps track of the objects that only zone files have had. A change of that counts as a
// correction if nothing else does, because an import writes only what a check calls changed.
func (m *mirror) recordSource(o *fsmpb.ImportedObject, outcome ImportOutcome) ImportOutcome {
	kind := registry.ObjectKind(o.GetKind())
	if kind != registry.KindDomain && kind != registry.KindHost || isOnlyName(o) && outcome != ImportRemoved {
		return outcome
	}
	was := m.isZoneOnly(o)
	is := m.isZoneFile && outcome != ImportRemoved && (was || outcome == ImportCreated)
	if is == was {
		return outcome
	}
	if m.writer != nil {
		m.writer.tx.SetZoneOnly(m.tld.Name, kind, o.GetKey(), is)
	}
	if outcome == ImportPresent {
		return ImportCorrected
	}
	return outcome
}

// undelegate takes a name out of the zone, and leaves it registered.
func (m *mirror) undelegate(have *registry.Domain) (ImportOutcome, error) {
	if !have.IsDelegated() {
		return ImportPresent, nil
	}
	next := *have
	next.NameServers = nil
	next.HostAttributes = nil
	m.planned.domain = &next
	m.remark("the zone file no longer delegates it: it loses its name servers, " +
		"and stays registered until tables or a deposit lack it")
	if m.writer == nil {
		return ImportCorrected, nil
	}
	return ImportCorrected, m.writer.putImportedDomain(m.tld, have, &next)
}

// isEquallyUndelegated reports whether a name is delegated neither here nor in a zone file, and has the
// glue of that file. The file cannot show its name servers, or why it is out of the zone.
func isEquallyUndelegated(have, inFile *registry.Domain) bool {
	for _, glue := range inFile.HostAttributes {
		isSame := func(a registry.HostAttribute) bool {
			return a.Name == glue.Name && slices.Equal(a.Addresses, glue.Addresses)
		}
		if !slices.ContainsFunc(have.HostAttributes, isSame) {
			return false
		}
	}
	return !have.IsDelegated() && !inFile.IsDelegated()
}
