package store

import (
	"time"

	"cadastre/registry"
)

// tablePerson has the people whom the registry knows.
const tablePerson table = 0x97 // registrar (empty for staff), name → roles

func personKey(registrar registry.RegistrarID, name string) key {
	return tablePerson.key().str(string(registrar)).tail(name)
}

// Person returns the person with the name among a registrar's people or, if registrar is empty,
// among the staff.
func (tx *ReadTx) Person(registrar registry.RegistrarID, name string) (*registry.Person, bool) {
	return getRow(tx, personKey(registrar, name), decodePerson)
}

// StaffPerson returns the roles that apply to a member of staff: the person's own, or else those of
// registry.Others. The boolean is false if neither is set, in which case the person may do
// everything.
func (tx *ReadTx) StaffPerson(name string) (*registry.Person, bool) {
	if person, found := tx.Person("", name); found {
		return person, true
	}
	return tx.Person("", registry.Others)
}

// People returns everybody, staff first, by registrar and name.
func (tx *ReadTx) People() []*registry.Person {
	return allRows(tx, tablePerson.key(), decodePerson)
}

// PutPerson writes somebody's roles.
func (tx *Tx) PutPerson(p *registry.Person) {
	tx.recordRoles(p, false)
	tx.set(personKey(p.Registrar, p.Name), writeRow(p, personFields))
}

// DeletePerson forgets somebody.
func (tx *Tx) DeletePerson(p *registry.Person) {
	tx.recordRoles(p, true)
	tx.del(personKey(p.Registrar, p.Name))
}

func decodePerson(value []byte) *registry.Person {
	return readNew("person", value, personFields)
}

func personFields(f *fields, p *registry.Person) {
	text(f, 1, &p.Name)
	text(f, 2, &p.Registrar)
	numbers(f, 3, &p.Roles)
	texts(f, 4, &p.TLDs)
	f.bytes(5, &p.CertificateSHA256)
	text(f, 6, &p.OpenID.Issuer)
	text(f, 7, &p.OpenID.Subject)
	text(f, 8, &p.OpenID.Email)
	f.time(9, &p.UnlocksFrom)
}

// IsRevokedAfter reports whether any certificate of the operator was revoked at or after the instant.
func (tx *ReadTx) IsRevokedAfter(operator string, at time.Time) (isRevoked bool) {
	tx.scan(tableRevocation.key().str(operator), nil, func(_, value []byte) bool {
		isRevoked = int64(decodeUint("revocation", value)) >= at.UnixMilli()
		return !isRevoked
	})
	return isRevoked
}
