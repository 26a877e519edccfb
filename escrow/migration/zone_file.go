package migration

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone"
)

// ZoneFile is an import source that consists of a zone file alone, and so has only delegations. Its
// fields supply the missing data, which is the same for all names. A name that is already
// registered here keeps its own values for that data.
type ZoneFile struct {
	File string
	// TLD is the TLD of the file, or a TLD below it to import only that part. If it is "", the
	// owner of the file's SOA record is used.
	TLD                   registry.DomainName
	Registrar, Registrant string
	// Years is the registration period, counted from now. The registrar pays for it if Charged is
	// set.
	Years   uint32
	Charged bool
}

// delegationFacts are the facts about a domain that a zone file provides.
const delegationFacts = core.FactNameServers | core.FactSecurity | core.FactHold

// delegations holds what the importer knows about the imported zone files, apart from their
// records, which are sorted together with the objects.
type delegations struct {
	ZoneComparison
	// source is nil if the other data of the domains comes from tables.
	source *ZoneFile
	// isUsed is the set of name servers inside the zone that NS records point to. isParent is the
	// set of names that have delegations below them.
	isUsed, isParent map[string]bool
	// hasNames is the set of TLDs that have delegations.
	hasNames map[registry.DomainName]bool
	// current collects the records of one domain for as long as they are consecutive in the file.
	current *record
}

func (d *delegations) isWholeSource() bool { return d != nil && d.source != nil }

func (s *ZoneFile) read(m *importer) error {
	m.ranks = []int{1}
	m.complete[registry.KindDomain] = true
	m.omitted[registry.KindDomain] = core.AllFacts
	m.omittedColumns[registry.KindDomain] = core.ColumnMaxSigLife
	// this kind of import asks for the standard prices
	m.accepted = append(slices.Clone(m.accepted), string(core.LossPremium))
	m.requireRegistrar(s.Registrar)
	m.beginDelegations(s)
	_, err := m.readDelegations(s.File, s.TLD)
	if err != nil {
		return err
	}
	m.chooseLevels()
	tld := m.TLDs[cmp.Or(s.TLD, m.delegations.TLD)]
	if p := &tld.Policy; s.Years < p.MinPeriodYears || s.Years > p.MaxPeriodYears {
		m.obstruct("--period is %d, and names of .%s are registered for %d to %d years", s.Years, tld.Name, p.MinPeriodYears, p.MaxPeriodYears)
	}
	switch registrar := m.Registrars[registry.RegistrarID(s.Registrar)]; {
	case tld.IsFollowing() && (s.Charged || s.Registrant != ""):
		m.obstruct(".%s follows another registry, so it charges nothing and has only the contacts of its source: leave out --charged and --registrant", tld.Name)
	case s.Charged && !m.has(registry.LevelOneImport):
		m.obstruct("--charged needs feature level %d: see cadastre cluster raise-level", registry.LevelOneImport)
	case s.Charged && registrar != nil && !slices.Contains(registrar.TLDs, tld.Name):
		m.obstruct("%s is not accredited for .%s, and cannot be charged for its names: run cadastre registrar set %[1]s --add-tld %[2]s", s.Registrar, tld.Name)
	}
	return nil
}

func (m *importer) requireRegistrar(id string) {
	if m.Registrars[registry.RegistrarID(id)] == nil {
		m.obstruct("there is no registrar %q: see cadastre registrar list", id)
	}
}

// beginDelegations makes zone files the source of name servers, glue and DS records.
func (m *importer) beginDelegations(source *ZoneFile) {
	d := &delegations{source: source, isUsed: map[string]bool{}, isParent: map[string]bool{}, hasNames: map[registry.DomainName]bool{}}
	m.delegations = d
	m.summary.ZoneFile = &d.ZoneComparison
	m.complete[registry.KindHost] = true
	m.omitted[registry.KindDomain] &^= delegationFacts
	m.omittedColumns[registry.KindDomain] &^= core.ColumnDS | core.ColumnKey
}

// readDelegations reads a zone file and passes its records to the importer under the domains that
// they belong to. Records that belong to no domain are left to the comparison of the zones.
func (m *importer) readDelegations(file string, origin registry.DomainName) (*OldZone, error) {
	d, at := m.delegations, m.place(file, 0)
	var z *OldZone
	err := m.scanZone(file, origin, func(r *zone.Record) (err error) {
		d.Records++
		if z == nil {
			z, err = m.beginZone(r, origin)
		}
		if err != nil {
			return err
		}
		at.line = r.Line
		return m.readZoneRecord(z, at, r)
	})
	if err == nil && z == nil {
		return nil, fmt.Errorf("%s: the file has no records", file)
	}
	if d.current != nil {
		m.found(d.current)
		d.current = nil
	}
	return z, err
}

// beginZone determines from the first record of a file which zone the file holds, and adds that
// zone to the import.
func (m *importer) beginZone(first *zone.Record, origin registry.DomainName) (*OldZone, error) {
	d := m.delegations
	z := &OldZone{TLD: origin, Serial: first.Serial}
	if first.IsSOA() && (origin == "" || d.source == nil || (m.TLDs[origin] != nil && origin.IsBelow(first.Owner))) {
		z.TLD = first.Owner
	}
	switch {
	case z.TLD == "":
		return nil, &zone.SyntaxError{Line: first.Line, Reason: "the first record is no SOA: say which TLD the file is of"}
	case m.TLDs[z.TLD] == nil:
		return nil, fmt.Errorf("the file is of .%s, which is no TLD of this registry", z.TLD)
	case d.hasZone(z.TLD):
		return nil, fmt.Errorf("an earlier file is the zone of .%s too: give one file for each level", z.TLD)
	}
	d.add(z)
	if m.Zone == "" {
		m.summary.Zone = &d.ZoneComparison
		m.beginComparison(z.TLD)
	}
	return z, nil
}

func (m *importer) readZoneRecord(z *OldZone, at *record, r *zone.Record) error {
	if !isWithin(r.Owner, z.TLD) && r.Address.IsValid() {
		m.note(nil, "%s:%d: the address of %s is left out, because it lies outside the zone", m.files[at.file], r.Line, r.Owner)
		return nil
	}
	if !isWithin(r.Owner, z.TLD) {
		return &zone.SyntaxError{Line: r.Line, Reason: fmt.Sprintf("the name %s does not lie in .%s", r.Owner, z.TLD)}
	}
	z.noteCut(r, m.TLDs)
	if m.Zone == "" {
		m.noteZoneRecord(r, inOldZone)
	}
	m.takeZoneRecord(z, at, r)
	return nil
}

func (m *importer) takeZoneRecord(z *OldZone, at *record, r *zone.Record) {
	d := m.delegations
	name := string(r.Owner)
	switch {
	case r.IsSOA() && r.Owner == z.TLD:
		z.Serial = r.Serial
		d.Serial = d.Zones[0].Serial
		return
	case m.TLDs[r.Owner] != nil:
		return
	case isSpecialOwner(name), r.Server == "" && !r.Address.IsValid() && len(r.DS.Digest) == 0:
		if recordText(r) != "" && m.outlivesRecords(m.superordinate(name)) {
			m.found(at.sibling(registry.KindDomain, m.superordinate(name), roleZone))
		}
		return
	case r.Address.IsValid():
		name = m.superordinate(name)
	case m.TLDs[r.Owner.Parent()] == nil:
		d.isParent[m.superordinate(name)] = true
	default:
		d.hasNames[r.Owner.Parent()] = true
	}
	if r.Server.IsBelow(z.TLD) || (d.source == nil && m.levelOf(string(r.Server)) != "") { // another file may have its address
		d.isUsed[string(r.Server)] = true
	}
	if tld := registry.DomainName(name).Parent(); d.source == nil && m.TLDs[tld] != nil && !m.parents[tld] {
		return // the tables of this TLD are imported in another run
	}
	if d.current == nil || d.current.GetKey() != name {
		if d.current != nil {
			m.found(d.current)
		}
		d.current = at.sibling(registry.KindDomain, name, roleZone)
	}
	c := d.current.GetDomain()
	switch {
	case r.Server != "":
		c.NameServers = append(c.NameServers, string(r.Server))
	case r.Address.IsValid():
		c.HostAttributes = append(c.HostAttributes, &fsmpb.HostAttribute{Name: string(r.Owner), Addresses: [][]byte{r.Address.AsSlice()}})
	default:
		c.Ds = append(c.Ds, &fsmpb.DelegationSigner{
			KeyTag: uint32(r.DS.KeyTag), Algorithm: uint32(r.DS.Algorithm), DigestType: uint32(r.DS.DigestType), Digest: r.DS.Digest,
		})
	}
}

// withDelegation merges the zone file's records for a domain into the domain's row, and returns the
// row. row is nil if no table has the domain. The result is then nil as well, unless the zone file
// shows that the name is registered.
func (m *importer) withDelegation(row *record, records []*record) *record {
	var inZone *record
	for _, r := range records {
		if r.role == roleZone && inZone == nil {
			inZone = r
		} else if r.role == roleZone {
			proto.Merge(inZone.GetDomain(), r.GetDomain())
		}
	}
	if inZone == nil && (m.delegations == nil || row == nil || row.kind() != registry.KindDomain) {
		return row
	}
	if inZone == nil {
		inZone = row.sibling(registry.KindDomain, row.GetKey(), roleZone)
	}
	level := m.levelOf(inZone.GetKey())
	if row == nil && (m.isLeftOut(level) || (!m.parents[level] && level == registry.DomainName(inZone.GetKey()).Parent())) {
		return nil
	}
	if row != nil && row.isHeld() && serversText(row.GetDomain()) != "" && len(inZone.GetDomain().GetNameServers()) == 0 {
		m.keepHeldDelegation(row, inZone)
		return row
	}
	if row != nil {
		m.yieldToZone(row, inZone)
	}
	isRegistered := m.trimDelegation(inZone)
	if row == nil && !isRegistered {
		return nil
	}
	advice := ""
	if row == nil {
		row = m.nameFromZone(inZone)
		advice = ownNameAdvice(inZone)
	}
	if row.problem != "" {
		row.problem += advice
	} else if len(inZone.GetStatuses()) > 0 {
		m.note(row, "the zone file has only its hosts, which others use: if it is new, it gets them as name servers, and clientHold until a file delegates it or its registrar lifts that%s", advice)
	} else if len(inZone.GetDomain().GetNameServers()) == 0 {
		m.note(row, "the zone file does not delegate it: if it is new, it is registered and stays out of the zone%s", advice)
	}
	row.Untold = row.GetUntold() | inZone.GetUntold()
	row.Statuses = append(row.Statuses, inZone.GetStatuses()...)
	proto.Merge(row.GetDomain(), inZone.GetDomain())
	return row
}

// trimDelegation drops the records that the domain cannot have in this registry. It reports whether
// the records show that the domain is registered: it is delegated or parked, other names use its
// hosts, or it has records of its own.
func (m *importer) trimDelegation(r *record) (isRegistered bool) {
	d, c, tld := m.delegations, r.GetDomain(), m.TLDs[registry.DomainName(r.GetKey()).Parent()]
	if tld == nil {
		return len(c.GetNameServers()) > 0 // the domain is refused later, with advice
	}
	isDelegated := len(c.GetNameServers()) > 0
	if !isDelegated && policy.OwnRecordUnder(&tld.Policy, registry.DomainName(r.GetKey())) != "" {
		c.HostAttributes = nil // it is the registry's own name, whose addresses come from the policy
	}
	isParked := len(c.GetHostAttributes()) > 0 &&
		!slices.ContainsFunc(c.GetHostAttributes(), func(a *fsmpb.HostAttribute) bool { return !isParking(tld, r.GetKey(), a) })
	c.HostAttributes = slices.DeleteFunc(c.HostAttributes, func(a *fsmpb.HostAttribute) bool {
		isOwn := slices.ContainsFunc(tld.Policy.ApexServers, func(s registry.ApexServer) bool { return string(s.Name) == a.GetName() })
		isNeeded := d.isUsed[a.GetName()] && (isDelegated || !isOwn)
		if isNeeded || isDelegated { // below a delegation, any other address was never served
			m.noteRecord(registry.DomainName(a.GetName()), "", ofHost)
		}
		return !isNeeded && (!isDelegated || tld.Policy.HostAttributes)
	})
	if isDelegated {
		slices.Sort(c.GetNameServers())
		d.Delegations++
		return true
	}
	c.Ds = nil
	m.keepIfLive(r, delegationFacts) // the file may be only a part of the zone
	// only the domain's own name servers can have addresses
	if tld.Policy.HostAttributes && len(c.GetHostAttributes()) > 0 {
		for _, a := range c.GetHostAttributes() {
			c.NameServers = append(c.NameServers, a.GetName())
		}
		r.Statuses = []string{string(registry.StatusClientHold)}
	}
	isRegistered = isParked || len(c.GetHostAttributes()) > 0 || m.outlivesRecords(r.GetKey())
	// a name with delegations below it stays free, so that it can become a TLD
	return isRegistered && !d.isParent[r.GetKey()]
}

// outlivesRecords reports whether a name is to be registered although its only records are of kinds
// that Cadastre does not serve. Accepting the loss of these records must not make the name
// available. Until the loss is accepted the import fails, and the records can still be added to the
// policy.
func (m *importer) outlivesRecords(name string) bool {
	return slices.Contains(m.accepted, string(lossRecords)) && m.mayBeCustomers(name)
}

// mayBeCustomers reports whether a name in the zone file may belong to a customer, because neither
// a table nor the policy says whose it is.
func (m *importer) mayBeCustomers(text string) bool {
	name, err := registry.ParseDomainName(text)
	if err != nil || !m.delegations.isWholeSource() {
		return false
	}
	p := &m.TLDs[name.Parent()].Policy
	return !slices.Contains(p.ReservedLabels, name.FirstLabel()) && name != p.SacrificialDomain &&
		policy.OwnName(p, name) == "" && policy.OwnRecordUnder(p, name) == ""
}

func isParking(tld *registry.TLD, domain string, a *fsmpb.HostAttribute) bool {
	address, _ := netip.AddrFromSlice(a.GetAddresses()[0])
	return (a.GetName() == domain || a.GetName() == string(registry.ParkedWWW(registry.DomainName(domain)))) &&
		slices.Contains(tld.Policy.Parking.Addresses, address)
}

// nameFromZone builds the record for a domain that only the zone file has, with the registrar,
// registrant and expiry from ZoneFile. If the import has tables, the record gets a problem instead,
// because the domain is missing from them.
func (m *importer) nameFromZone(inZone *record) *record {
	r := inZone.sibling(registry.KindDomain, inZone.GetKey(), roleObject)
	s := m.delegations.source
	if s == nil {
		if m.missingLevels[registry.DomainName(r.GetKey())] {
			r.problem = "the table of domains has names below it: create " + r.GetKey() + " as a TLD first, or correct those names under [values.name]"
			return r
		}
		r.problem = "the zone file has it, and the table of domains does not: add its row"
		if level := registry.DomainName(r.GetKey()).Parent(); m.TLDs[level] == nil {
			r.problem += ", and create " + string(level) + " as a TLD first"
		} else {
			r.problem += ", or bring it in without a holder afterwards, with cadastre import zone"
		}
		return r
	}
	r.Sponsor, r.Domain.Registrant, r.ExpiresAtMs = s.Registrar, s.Registrant, policy.AddYears(m.Now, s.Years).UnixMilli()
	if s.Charged {
		r.ChargedYears = s.Years
	}
	return r
}

// ownNameAdvice returns the advice to append to a finding about a name for which the zone file has
// only hosts. It returns "" for any other name.
func ownNameAdvice(inZone *record) string {
	var records []string
	for _, a := range inZone.GetDomain().GetHostAttributes() {
		address, _ := netip.AddrFromSlice(a.GetAddresses()[0])
		records = append(records, a.GetName()+" "+addressText(address))
	}
	isDelegated := len(inZone.GetDomain().GetNameServers()) > 0 && len(inZone.GetStatuses()) == 0
	if isDelegated || len(records) == 0 {
		return ""
	}
	const text = "; if it is the registry's own name, reserve it and add %q to the policy's [[records]] " +
		"before it is imported; once it is registered, keep it renewed"
	return fmt.Sprintf(text, strings.Join(records, ", "))
}
