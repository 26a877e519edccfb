package store

import "cadastre/registry"

// tableRegistrarMove has the moves that are under way.
// registrar whose objects are moved → to whom, why, and how far the move is
const tableRegistrarMove table = 0x96

// RegistrarMove is a move of a registrar's objects to another registrar, together with its Cause:
// who ordered the move and why. The history of every object that the move changes records that
// cause.
type RegistrarMove struct {
	registry.RegistrarMove
	Cause Cause
}

// RegistrarMove returns the move by which the registrar's objects are going to another one.
func (tx *ReadTx) RegistrarMove(from registry.RegistrarID) (*RegistrarMove, bool) {
	return getRow(tx, tableRegistrarMove.key().tail(string(from)), func(value []byte) *RegistrarMove { return decodeMove(from, value) })
}

// FirstRegistrarMove returns the first move that is under way, in the order of the registrars whose
// objects are moved.
func (tx *ReadTx) FirstRegistrarMove() (first *RegistrarMove, found bool) {
	tx.EachRegistrarMove(func(m *RegistrarMove) bool {
		first = m
		return false
	})
	return first, first != nil
}

// EachRegistrarMove calls fn for the moves that are under way until it returns false.
func (tx *ReadTx) EachRegistrarMove(fn func(*RegistrarMove) bool) {
	tx.scan(tableRegistrarMove.key(), nil, func(rest, value []byte) bool {
		return fn(decodeMove(registry.RegistrarID(rest), value))
	})
}

// PutRegistrarMove begins a move or notes how far it has come.
func (tx *Tx) PutRegistrarMove(m *RegistrarMove) {
	tx.set(tableRegistrarMove.key().tail(string(m.From)), writeRow(m, moveFields))
}

// EndRegistrarMove forgets a move.
func (tx *Tx) EndRegistrarMove(from registry.RegistrarID) {
	tx.del(tableRegistrarMove.key().tail(string(from)))
}

func decodeMove(from registry.RegistrarID, value []byte) *RegistrarMove {
	m := &RegistrarMove{RegistrarMove: registry.RegistrarMove{From: from}}
	readRow("registrar move", value, m, moveFields)
	return m
}

func moveFields(f *fields, m *RegistrarMove) {
	text(f, 1, &m.To)
	text(f, 2, &m.TLD)
	number(f, 3, &m.Part)
	text(f, 4, &m.Cursor)
	number(f, 5, &m.Cause.ActorKind)
	text(f, 6, &m.Cause.Actor)
	text(f, 7, &m.Cause.Reason)
	number(f, 8, &m.Cause.VerbNumber)
	text(f, 471, &m.Cause.SecretCase)
	number(f, 1140, &m.Cause.Plan)
}

// The methods below call fn for the objects that come after the given name or key, in key order,
// until fn returns false.

// EachDomainAfter walks over the domains.
func (tx *ReadTx) EachDomainAfter(after string, fn func(*registry.Domain) bool) {
	tx.eachRowAfter(tableDomain, after, func(_ string, value []byte) bool { return fn(decodeDomain(value)) })
}

// EachHostAfter walks over the hosts.
func (tx *ReadTx) EachHostAfter(after string, fn func(*registry.Host) bool) {
	tx.eachRowAfter(tableHost, after, func(_ string, value []byte) bool { return fn(decodeHost(value)) })
}

// EachOrgAfter walks over the organisations.
func (tx *ReadTx) EachOrgAfter(after string, fn func(*registry.Org) bool) {
	tx.eachRowAfter(tableOrg, after, func(_ string, value []byte) bool { return fn(decodeOrg(value)) })
}

// EachApplicationAfter walks over the applications.
func (tx *ReadTx) EachApplicationAfter(after string, fn func(*registry.Application) bool) {
	tx.eachRowAfter(tableApplication, after, func(id string, value []byte) bool { return fn(decodeApplication(id, value)) })
}

func (tx *ReadTx) eachRowAfter(t table, after string, fn func(rest string, value []byte) bool) {
	var start key
	if after != "" {
		start = append(t.key().tail(after), 0)
	}
	tx.scan(t.key(), start, func(rest, value []byte) bool { return fn(string(rest), value) })
}

// EachOrgUser calls fn for what is linked to the organisation, until it returns false.
func (tx *ReadTx) EachOrgUser(id registry.OrgID, fn func(kind registry.ObjectKind, objectKey string) bool) {
	tx.scan(tableOrgUse.key().str(id.Key()), nil, func(rest, _ []byte) bool {
		at := 0
		for rest[at] != separator { // the role
			at++
		}
		return fn(registry.ObjectKind(rest[at+1]), string(rest[at+2:]))
	})
}

// recordLeftContact adds a contact to LeftContacts if row is a key of tableContactUse, which links
// the contact to a domain. It ignores the keys of other tables.
func (tx *Tx) recordLeftContact(row key) {
	if table(row[0]) != tableContactUse {
		return
	}
	rest := row[1:]
	for at, b := range rest {
		if b == separator {
			tx.leftContacts = append(tx.leftContacts, registry.ContactID(rest[:at]))
			return
		}
	}
}

// LeftContacts returns the contacts that the present command took out of domains.
func (tx *Tx) LeftContacts() []registry.ContactID { return tx.leftContacts }

// Cause returns the cause that is recorded with the writes that follow.
func (tx *Tx) Cause() Cause { return tx.cause }
