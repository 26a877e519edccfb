package store

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
)

// tableRoleChange has which roles people were given, and lost.
// registrar (empty for staff), name, place in the log → roles from then on
const tableRoleChange table = 0xD1

// RoleChange records a person's roles from a given time on.
type RoleChange struct {
	Name      string
	Registrar registry.RegistrarID
	Roles     []registry.PersonRole
	TLDs      []registry.DomainName
	IsRemoved bool
	At        time.Time
	// By is who made the change, and Reason says why. Approver is the second person, if one was
	// asked.
	By, Approver, Reason string
}

// recordRoles records in tableRoleChange the roles that a person is about to get, unless they stay
// the same.
func (tx *Tx) recordRoles(p *registry.Person, isRemoved bool) {
	old, found := tx.Person(p.Registrar, p.Name)
	if found && !isRemoved && slices.Equal(old.Roles, p.Roles) && slices.Equal(old.TLDs, p.TLDs) {
		return
	}
	c := &RoleChange{
		Name: p.Name, Registrar: p.Registrar, Roles: p.Roles, TLDs: p.TLDs, IsRemoved: isRemoved,
		At: tx.cause.At, By: cmp.Or(tx.cause.Person, tx.cause.Actor), Approver: tx.cause.Approver, Reason: tx.cause.Reason,
	}
	tx.set(roleChangesKey(p.Registrar, p.Name).uint(tx.at.Index).uint32(tx.at.InEntry), writeRow(c, roleChangeFields))
}

func roleChangesKey(registrar registry.RegistrarID, name string) key {
	return tableRoleChange.key().str(string(registrar)).str(name)
}

// RoleChangeAt returns in at what the command at a place in the log did to a person's roles, or nil
// if it did nothing to them. before is the previous change, if there is one. isLatest reports that
// no change came later.
func (tx *ReadTx) RoleChangeAt(registrar registry.RegistrarID, name string, index uint64, inEntry uint32) (before, at *RoleChange, isLatest bool) {
	place := roleChangesKey(registrar, name).uint(index).uint32(inEntry)
	value, found := tx.get(place)
	if !found {
		return nil, nil, false
	}
	at = new(readValue("roles", value, roleChangeFields))
	isLatest = true
	tx.scanBack(roleChangesKey(registrar, name), place, func(_, value []byte) bool {
		before = new(readValue("roles", value, roleChangeFields))
		return false
	})
	tx.scan(roleChangesKey(registrar, name), append(place, 0), func(_, _ []byte) bool {
		isLatest = false
		return false
	})
	return before, at, isLatest
}

// RolesAt returns who had which roles at the instant: staff first, by registrar and name.
func (tx *ReadTx) RolesAt(at time.Time) []RoleChange {
	var all []RoleChange
	tx.scan(tableRoleChange.key(), nil, func(_, value []byte) bool {
		var c RoleChange
		readRow("roles", value, &c, roleChangeFields)
		if c.At.After(at) {
			return true
		}
		if last := len(all) - 1; last >= 0 && all[last].Registrar == c.Registrar && all[last].Name == c.Name {
			all = all[:last]
		}
		if !c.IsRemoved {
			all = append(all, c)
		}
		return true
	})
	return all
}

func roleChangeFields(f *fields, c *RoleChange) {
	text(f, 1, &c.Name)
	text(f, 2, &c.Registrar)
	numbers(f, 3, &c.Roles)
	texts(f, 4, &c.TLDs)
	f.flag(5, &c.IsRemoved)
	f.time(6, &c.At)
	text(f, 7, &c.By)
	text(f, 8, &c.Approver)
	text(f, 9, &c.Reason)
}
