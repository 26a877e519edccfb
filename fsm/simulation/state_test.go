package simulation_test

import (
	"path"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// table holds objects in the order of their keys. It is never changed, so that copies are cheap.
type table[T any] struct {
	keys []string
	rows []*T
}

func (t table[T]) get(key string) *T {
	if at, found := slices.BinarySearch(t.keys, key); found {
		return t.rows[at]
	}
	return nil
}

// with returns the table with the row, or without the key if the row is nil.
func (t table[T]) with(key string, row *T) table[T] {
	at, found := slices.BinarySearch(t.keys, key)
	switch {
	case found && row == nil:
		return table[T]{slices.Concat(t.keys[:at], t.keys[at+1:]), slices.Concat(t.rows[:at], t.rows[at+1:])}
	case found:
		t.rows = slices.Clone(t.rows)
		t.rows[at] = row
	case row != nil:
		return table[T]{slices.Concat(t.keys[:at], []string{key}, t.keys[at:]), slices.Concat(t.rows[:at], []*T{row}, t.rows[at:])}
	}
	return t
}

// openCase is a case that is not closed, with its names.
type openCase struct {
	registry.CaseFile
	names []registry.DomainName
}

// state is a copy of what the store holds, from which commands are made and judged. It follows the
// store by reading only the objects that the history names for each entry.
type state struct {
	now          time.Time
	tlds         table[registry.TLD]
	registrars   table[registry.Registrar]
	domains      table[registry.Domain]
	origins      table[registry.ROID] // of the names that have another spelling
	hosts        table[registry.Host]
	contacts     table[registry.Contact]
	orgs         table[registry.Org]
	applications table[registry.Application] // those that wait for a decision
	cases        table[openCase]
	premium      table[registry.PremiumName] // of the loaded lists, by domain name
	reserved     []registry.DomainName       // of the loaded lists
	blocked      []registry.DomainName       // those of them that no token opens
	people       []*registry.Person
	rules        registry.ApprovalRules
	frozen       []registry.DomainName
	holdsPeriods bool
	lostSales    []registry.LostSale
	// isOut is set if an outage follows.
	isOut bool
	hold  store.PeriodHold
}

func orNil[T any](object *T, found bool) *T {
	if !found {
		return nil
	}
	return object
}

// read follows the store in one object.
func (s *state) read(tx *store.ReadTx, kind registry.ObjectKind, key string) {
	switch kind {
	case registry.KindDomain:
		s.domains = s.domains.with(key, orNil(tx.Domain(registry.DomainName(key))))
		s.readOrigins(tx, registry.DomainName(key))
	case registry.KindHost:
		s.hosts = s.hosts.with(key, orNil(tx.Host(registry.DomainName(key))))
	case registry.KindContact:
		s.contacts = s.contacts.with(strings.ToLower(key), orNil(tx.Contact(registry.ContactID(key))))
	case registry.KindOrg:
		s.orgs = s.orgs.with(key, orNil(tx.Org(registry.OrgID(key))))
	case registry.KindRegistrar:
		s.registrars = s.registrars.with(key, orNil(tx.Registrar(registry.RegistrarID(key))))
	case registry.KindTLD:
		s.tlds = s.tlds.with(key, orNil(tx.TLD(registry.DomainName(key))))
	case registry.KindApplication:
		a, found := tx.Application(key)
		s.applications = s.applications.with(key, orNil(a, found && !a.Status.IsFinal()))
	case registry.KindCase:
		s.cases = s.cases.with(key, readCase(tx, key))
	}
}

func readCase(tx *store.ReadTx, id string) *openCase {
	file, found := tx.CaseFile(id)
	if !found || !file.ClosedAt.IsZero() {
		return nil
	}
	c := &openCase{CaseFile: file.CaseFile}
	for _, n := range tx.CaseNamesAfter(id, "", len(allNames())) {
		c.names = append(c.names, n.Name)
	}
	return c
}

// readSettings follows the store in what has no versions, as far as the command is about it.
func (s *state) readSettings(tx *store.ReadTx, verb string) {
	s.hold, s.holdsPeriods = tx.PeriodHold() // a tick can end that
	s.isOut = false
	s.lostSales = tx.LostSales()
	switch subject, _, _ := strings.Cut(verb, "_"); subject {
	case "person", "operator", "approval":
		s.people, s.rules = tx.People(), tx.ApprovalRules()
	case "freeze":
		s.frozen = tx.Frozen()
	case "premium", "reserved", "tld":
		s.premium, s.reserved, s.frozen, s.people = table[registry.PremiumName]{}, nil, tx.Frozen(), tx.People()
		s.blocked = nil
		for _, tld := range s.tlds.rows {
			tx.EachPremiumName(tld.Name, "", func(p registry.PremiumName) bool {
				s.premium = s.premium.with(p.Label+"."+string(tld.Name), &p)
				return true
			})
			tx.EachReserved(tld.Name, "", func(entry registry.ReservedLabel) bool {
				name := registry.DomainName(entry.Label+".") + tld.Name
				if s.reserved = append(s.reserved, name); entry.Class == registry.ClassBlocked {
					s.blocked = append(s.blocked, name)
				}
				return true
			})
		}
	}
}

func (s *state) domain(name registry.DomainName) *registry.Domain { return s.domains.get(string(name)) }

func (s *state) host(name registry.DomainName) *registry.Host { return s.hosts.get(string(name)) }

func (s *state) contact(id registry.ContactID) *registry.Contact {
	return s.contacts.get(strings.ToLower(string(id)))
}

func (s *state) registrar(id registry.RegistrarID) *registry.Registrar {
	return s.registrars.get(string(id))
}

// tldOf returns the TLD of a name, nil if it is not served here.
func (s *state) tldOf(name registry.DomainName) *registry.TLD {
	return s.tlds.get(string(name[strings.LastIndexByte(string(name), '.')+1:]))
}

// policyOf is for a name whose TLD is served here.
func (s *state) policyOf(name registry.DomainName) *registry.TLDPolicy { return &s.tldOf(name).Policy }

// above returns the registration that a host lies in or below, nil if there is none.
func (s *state) above(host registry.DomainName) *registry.Domain {
	return s.domain(host.AncestorWithLabels(2))
}

// mayHold reports whether the registrar may register under the TLD now.
func (s *state) mayHold(id registry.RegistrarID, tld registry.DomainName) bool {
	r := s.registrar(id)
	return r != nil && r.State == registry.RegistrarActive && len(r.LostAccessChanges) == 0 && slices.Contains(r.TLDs, tld)
}

// isThin reports whether the name has no contacts if it is with that registrar.
func (s *state) isThin(name registry.DomainName, id registry.RegistrarID) bool {
	model, r := s.policyOf(name).DataModel, s.registrar(id)
	return model == registry.DataModelThin || (model == registry.DataModelPerRegistrar && r != nil && slices.Contains(r.ThinTLDs, name.Parent()))
}

func (s *state) isFrozen(tld registry.DomainName) bool {
	return slices.Contains(s.frozen, "") || slices.Contains(s.frozen, tld)
}

// isInCase reports whether the name is in an open case that fits.
func (s *state) isInCase(name registry.DomainName, fits func(*openCase) bool) bool {
	return slices.ContainsFunc(s.cases.rows, func(c *openCase) bool { return fits(c) && slices.Contains(c.names, name) })
}

func (s *state) isCaseLocked(name registry.DomainName) bool {
	return s.isInCase(name, func(c *openCase) bool { return c.Locks })
}

// hasRegistryLock reports whether the name is under a registry lock that is not lifted for a while.
func (s *state) hasRegistryLock(d *registry.Domain) bool {
	return d.HasRegistryLock && !d.UnlockedUntil.After(s.now)
}

// isLocked reports whether a registry lock or a case keeps registrars from changing the name.
func (s *state) isLocked(d *registry.Domain) bool {
	return s.hasRegistryLock(d) || s.isCaseLocked(d.Name)
}

// isKept reports whether the registry does not give out the name: it is reserved, or the TLD itself
// depends on it.
func (s *state) isKept(name registry.DomainName) bool {
	p := s.policyOf(name)
	return s.isReserved(name) || name == p.SacrificialDomain ||
		slices.ContainsFunc(p.ApexServers, func(a registry.ApexServer) bool { return a.Name == name || a.Name.IsBelow(name) })
}

func (s *state) isReserved(name registry.DomainName) bool {
	matches := func(label string) bool { return must(path.Match(label, name.FirstLabel())) }
	return slices.ContainsFunc(s.policyOf(name).ReservedLabels, matches) || isOnList(s.reserved, name)
}

func (s *state) person(registrar registry.RegistrarID, name string) *registry.Person {
	for _, p := range s.people {
		if p.Registrar == registrar && p.Name == name {
			return p
		}
	}
	return nil
}

// staffPerson returns what is said of an operator or else of all others; nil if they may do
// everything.
func (s *state) staffPerson(name string) *registry.Person {
	if p := s.person("", name); p != nil {
		return p
	}
	return s.person("", registry.Others)
}

// hasRole reports whether the operator has the role for the TLD; 0 and "" stand for any.
func (s *state) hasRole(name string, role registry.PersonRole, tld registry.DomainName) bool {
	p := s.staffPerson(name)
	return p == nil || ((role == 0 || p.Has(role)) && (tld == "" || len(p.TLDs) == 0 || slices.Contains(p.TLDs, tld)))
}
