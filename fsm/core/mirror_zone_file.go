package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A zone file shows delegations, but not which names are registered. So an import of a zone file
// deletes only the domains and hosts that no other kind of source has had.

func (m *mirror) isZoneOnly(o *fsmpb.ImportedObject) bool {
	return m.tx.IsZoneOnly(m.tld.Name, registry.ObjectKind(o.GetKind()), o.GetKey())
}

// isOfFullerSource reports whether the current source is a zone file, and the object has also been
// in tables or a deposit.
func (m *mirror) isOfFullerSource(o *fsmpb.ImportedObject) bool {
	return m.isZoneFile && !m.isZoneOnly(o)
}

// recordSource keeps track of which objects only zone files have had. If that flag changes, the
// outcome ImportPresent becomes ImportCorrected, because an import writes only the objects that its
// check reports as changed.
func (m *mirror) recordSource(o *fsmpb.ImportedObject, outcome ImportOutcome) ImportOutcome {
	kind := registry.ObjectKind(o.GetKind())
	if (kind != registry.KindDomain && kind != registry.KindHost) || (isOnlyName(o) && outcome != ImportRemoved) {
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

// isEquallyUndelegated reports whether a name is delegated neither here nor in a zone file, and
// already has the glue from that file. The file cannot show such a name's name servers, or why the
// name is out of the zone.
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
