package migration

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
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
	if s.Hosts != "" {
		m.obstruct("%s gives the glue, and %s has some too: leave out --hosts, or pass the zone file as --compare-zone", s.Zones[0], s.Hosts)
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

// isHeld reports whether a domain's state keeps it out of the zone.
func (r *record) isHeld() bool {
	holds := []registry.Status{registry.StatusClientHold, registry.StatusServerHold, registry.StatusPendingCreate, registry.StatusPendingDelete}
	isHold := func(status string) bool { return slices.Contains(holds, registry.Status(status)) }
	return slices.ContainsFunc(r.GetStatuses(), isHold) || slices.ContainsFunc(r.GetPeriods(), isPhase)
}

// keepHeldDelegation leaves a domain the delegation of its row, which the zone file rightly lacks.
// That file may still have the addresses of its hosts.
func (m *importer) keepHeldDelegation(row, inZone *record) {
	d := row.GetDomain()
	for _, a := range inZone.GetDomain().GetHostAttributes() {
		if m.delegations.isUsed[a.GetName()] || slices.Contains(d.GetNameServers(), a.GetName()) {
			d.HostAttributes = append(d.HostAttributes, a)
			m.noteRecord(registry.DomainName(a.GetName()), "", ofHost)
		}
	}
	if len(d.GetDs())+len(d.GetKeys()) == 0 {
		m.keepIfLive(row, core.FactSecurity)
	}
	m.note(row, "its status keeps it out of the zone, so its name servers are those of its row")
}

// yieldToZone takes the delegation out of a domain's row, and lists what the zone file has
// otherwise. An empty cell says nothing.
func (m *importer) yieldToZone(row, inZone *record) {
	d := row.GetDomain()
	servers := serversText(d)
	signers := signersText(d)
	const differs = "its row has the %s %s, and the zone file has %s: the zone file counts, so correct it if the row is right"
	list := func(what, inRow, inFile string) {
		m.report(findingChoice, row, fmt.Sprint("the zone file differs in ", what, inFile == ""), fmt.Sprintf(differs, what, inRow, cmp.Or(inFile, "none")))
	}
	switch inFile := inZone.GetDomain(); {
	case row.problem != "":
	case servers != "" && len(inFile.GetNameServers()) == 0:
		list("name servers", servers, "")
	default:
		if servers != "" && servers != serversText(inFile) {
			list("name servers", servers, serversText(inFile))
		}
		if signers != "" && signers != signersText(inFile) {
			list("DS records", signers, signersText(inFile))
		}
		if len(d.GetKeys()) > 0 && len(inFile.GetDs()) == 0 {
			list("DNSSEC", "keys", "")
		}
	}
	d.NameServers = nil
	d.HostAttributes = nil
	d.Ds = nil
	d.Keys = nil
}

// serversText lists a domain's name servers in order, without words such as "none".
func serversText(d *fsmpb.DomainCreate) string {
	names := slices.DeleteFunc(slices.Clone(d.GetNameServers()), func(name string) bool { return !nameEnding.MatchString(name) })
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

func signersText(d *fsmpb.DomainCreate) string {
	var signers []string
	for _, ds := range d.GetDs() {
		signers = append(signers, fmt.Sprintf("%d %d %d %X", ds.GetKeyTag(), ds.GetAlgorithm(), ds.GetDigestType(), ds.GetDigest()))
	}
	slices.Sort(signers)
	return strings.Join(slices.Compact(signers), ", ")
}
