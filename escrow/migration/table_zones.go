package migration

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/zone"
)

// readZones reads the zone files that go with the table of domains.
func (s *Tables) readZones(m *importer) error {
	if len(s.Zones) == 0 {
		if s.Domains != "" && m.omitted[registry.KindDomain]&core.FactNameServers != 0 {
			m.askToDecide(nil, "%s has no column name_servers, and there is no --zone: new domains will not be in the zone", s.Domains)
		}
		return nil
	}
	if m.omitted[registry.KindDomain]&delegationFacts != delegationFacts || s.Hosts != "" {
		m.obstruct("%s gives the name servers, glue and DS records, and the tables have some too: leave out --hosts and list such columns under ignore, "+
			"or pass the file as --compare-zone", s.Zones[0])
	}
	m.beginDelegations(nil)
	for _, argument := range s.Zones {
		err := s.readZone(m, argument)
		if err != nil {
			return err
		}
	}
	for _, tld := range slices.Sorted(maps.Keys(m.parents)) {
		const missing = "%s has names of .%s, and no zone file has their delegations: add the file of that zone with another --zone"
		hasOwnFile := slices.ContainsFunc(m.delegations.Zones, func(z *OldZone) bool { return z.TLD == tld })
		isAbsent := !hasOwnFile && !m.delegations.hasNames[tld]
		switch {
		case !m.delegations.hadDelegations(tld), isAbsent && len(s.Zones) > 1:
			m.obstruct(missing, s.Domains, tld)
		case isAbsent: // a single file may be that of all levels
			m.askToDecide(nil, missing, s.Domains, tld)
		}
	}
	return nil
}

// readZone reads FILE or TLD=FILE. Among several files, one with relative names could be of any level.
func (s *Tables) readZone(m *importer, argument string) error {
	prefix, file, hasPrefix := strings.Cut(argument, "=")
	named := registry.DomainName(canonicalName(strings.TrimPrefix(prefix, ".")))
	if !hasPrefix || m.TLDs[named] == nil {
		file = argument
		named = ""
	}
	origin := named
	if origin == "" && len(s.Zones) == 1 {
		origin = m.commonTLD()
	}
	read, err := m.readDelegations(file, origin)
	_, isSyntax := errors.AsType[*zone.SyntaxError](err)
	switch {
	case isSyntax && origin == "":
		return fmt.Errorf("%w (--zone TLD=%s names the zone of a file)", err, file)
	case err != nil:
		return err
	case named != "" && read.TLD != named:
		return fmt.Errorf("%s is the zone of .%s, and not of .%s: correct --zone %s", file, read.TLD, named, argument)
	default:
		return nil
	}
}
