package migration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/registry"
)

// maxRenamedHosts limits the number of hosts that differential deposits may rename. A large
// registry renames a few hundred in a day.
const maxRenamedHosts = 1_000_000

// renaming records that a host went by another name in the deposits with ranks from from up to but
// excluding until. name is the host's final name.
type renaming struct {
	from, until int
	name        string
}

// found accepts a record from a reader and adds it to a pile. Hosts are first sorted by ROID,
// because deposits rename and delete them by ROID.
func (m *importer) found(r *record) {
	tld := registry.DomainName(r.GetKey()).Parent()
	switch {
	case r.kind() != registry.KindDomain:
	case m.TLDs[tld] != nil:
		m.parents[tld] = true
	case r.role == roleObject && m.TLDs[tld.Parent()] != nil:
		m.missingLevels[tld] = true
	}
	if r.role == roleObject && !m.hasUsableKey(r) {
		m.damaged[r.kind()] = true
	}
	switch {
	case r.kind() == registry.KindHost && r.GetRoid() != "":
		m.keep(m.byROID.add(r.GetRoid(), r))
		return
	case r.kind() == registry.KindRegistrar && r.GetKey() == "" && r.GetRegistrar().GetIanaId() != 0:
		r.Key = fmt.Sprint(byIANAID, r.GetRegistrar().GetIanaId())
	case r.GetKey() == "":
		m.refuse(r, "it has no name or id")
		return
	}
	m.keep(m.byName.add(r.group(), r))
}

// rank returns the place of the record's deposit in the order of time, or 0 if the deposit is not
// used.
func (m *importer) rank(r *record) int { return m.ranks[r.deposit] }

// lastRank returns the rank of the last deposit that has the object or deletes it.
func (m *importer) lastRank(records []*record) (last int) {
	for _, r := range records {
		if r.role <= roleObject {
			last = max(last, m.rank(r))
		}
	}
	return last
}

// latest returns the object as the last deposit has it, with its parts merged in. It returns
// several records if that deposit has the object more than once.
func (m *importer) latest(records []*record) (wholes []*record) {
	last := m.lastRank(records)
	for _, r := range records {
		switch rank := m.rank(r); {
		case rank == 0 || rank < last || r.role == roleDeletion || r.role == roleHeld || r.role == roleZone:
		case r.role == roleObject:
			wholes = append(wholes, r)
		case rank > last || len(wholes) == 0:
			m.lose(r, "the row belongs to no object of its deposit %s", r.GetRoid())
		default:
			proto.Merge(wholes[0].ImportedObject, r.ImportedObject)
			wholes[0].problem, wholes[0].loss = cmp.Or(wholes[0].problem, r.problem), wholes[0].loss+r.loss
		}
	}
	return wholes
}

// onlyOne returns the first of the records of an object, or nil if there is none. Equal rows
// of a table are one. Any other record adds a problem to the first, since nobody can tell which is right.
func (m *importer) onlyOne(wholes []*record) *record {
	if len(wholes) == 0 {
		return nil
	}
	first := wholes[0]
	for _, r := range wholes[1:] {
		switch {
		case r.digest != 0 && r.digest == first.digest:
			m.note(r, "the row equals %s in all imported columns, and counts once", m.lineOf(first, r))
			for problem := range strings.Lines(r.problem) { // only this row may be struck out
				first.addProblem(strings.TrimSuffix(problem, "\n"))
			}
		case !m.hasHolders || r.kind() != registry.KindContact:
			first.addProblem(fmt.Sprintf("it is there twice, also in %s, and neither is taken: remove the wrong one", m.lineOf(r, first)))
		default:
			first.addProblem(fmt.Sprintf("%s seems to have the same holder with other data, and neither is taken: "+
				"make them equal, or give two people different ids in the column registrant", m.lineOf(r, first)))
		}
	}
	return first
}

// lineOf says where a record stands, for a finding about another one.
func (m *importer) lineOf(r, other *record) string {
	if r.file == other.file {
		return fmt.Sprint("line ", r.line)
	}
	return fmt.Sprintf("line %d of %s", r.line, m.files[r.file])
}

// nameHosts resolves the records that refer to hosts by ROID into records that refer to them by
// name, and adds those to m.byName.
func (m *importer) nameHosts() error {
	name := ""
	return m.eachGroup(&m.byROID, func(records []*record) error {
		name = ""
		for _, host := range m.latest(records) {
			name = host.GetKey()
			m.keep(m.byName.add(host.group(), host))
		}
		until := m.lastRank(records)
		slices.SortStableFunc(records, func(a, b *record) int { return m.rank(b) - m.rank(a) })
		if m.isDifferential() && until > 0 {
			m.leaveStoredName(records, name)
		}
		for _, r := range records {
			if r.role != roleObject || m.rank(r) == 0 || m.rank(r) == until {
				continue
			}
			// otherwise an older host with that name would be imported
			m.keep(m.byName.add(r.group(), r.sibling(registry.KindHost, r.GetKey(), roleDeletion)))
			if name != "" && name != r.GetKey() {
				m.renamed[r.GetKey()] = append(m.renamed[r.GetKey()], renaming{m.rank(r), until, name})
			}
			until = m.rank(r)
		}
		if len(m.renamed) > maxRenamedHosts {
			return fmt.Errorf("the deposits rename more than %d hosts: take a later full one", maxRenamedHosts)
		}
		return nil
	}, func(domain *record) error {
		if name == "" && m.isDifferential() {
			name = m.storedHostName(domain.GetRoid())
		}
		domain.Domain.NameServers = []string{cmp.Or(name, "with the ROID "+domain.GetRoid())}
		domain.role = rolePart
		domain.Roid = ""
		return m.byName.add(domain.group(), domain)
	})
}

// resolve determines the final state of each object, and adds the object to the pile in which it
// waits to be sent.
func (m *importer) resolve() error {
	var foreign registry.DomainName
	fits := false
	err := m.eachGroup(&m.byName, func(records []*record) error {
		r := m.withDelegation(m.onlyOne(m.latest(records)), records)
		if r == nil {
			if m.mirror != nil {
				m.resolveAbsent(records)
			}
			return nil
		}
		m.summary.count(r.kind()).Found++
		if tld := registry.DomainName(r.GetKey()).Parent(); r.kind() == registry.KindDomain && m.TLDs[tld] == nil {
			foreign = tld
		} else if r.kind() == registry.KindDomain {
			m.tlds[tld] = true
			fits = true
		}
		for _, f := range m.mirrors {
			if m.concerns(f, r) {
				f.countInSource(r)
			}
		}
		m.prepare(r)
		return nil
	}, nil)
	if err != nil {
		return err
	}
	if !fits && foreign != "" {
		m.obstruct(".%s is no TLD of this registry: make it first, with its policy (cadastre tld apply --help)", foreign)
	}
	for _, kind := range kinds {
		if want, isCounted := m.counted[kind]; isCounted && !m.isDifferential() && want != m.summary.count(kind).Found {
			m.lose(nil, "the header of the last deposit counts %d %ss, and there are %d", want, kindName(kind), m.summary.count(kind).Found)
		}
	}
	return nil
}
