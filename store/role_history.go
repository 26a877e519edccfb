package store

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"cadastre/registry"
)

// tableRoleChange has which roles people were given, and lost.
const tableRoleChange table = 0xD1 // registrar or nothing, name, place in the log → roles from then on

// RoleChange is what somebody could do from a time on.
type RoleChange struct {
	Name      string
	Registrar registry.RegistrarID
	Roles     []registry.PersonRole
	TLDs      []registry.DomainName
	IsRemoved bool
	At        time.Time
	// By made the change for the Reason, and Approver was the second person, where one was asked.
	By, Approver, Reason string
	// Index and InEntry are the place of its command in the log.
	Index   uint64
	InEntry uint32
}

// noteRoles keeps the roles that somebody is about to get, unless they stay the same.
func (tx *Tx) noteRoles(p *registry.Person, isRemoved bool) {
	old, found := tx.Person(p.Registrar, p.Name)
	if found && !isRemoved && slices.Equal(old.Roles, p.Roles) && slices.Equal(old.TLDs, p.TLDs) {
		return
	}
	c := &RoleChange{
		Name: p.Name, Registrar: p.Registrar, Roles: p.Roles, TLDs: p.TLDs, IsRemoved: isRemoved,
		At: tx.cause.At, By: cmp.Or(tx.cause.Person, tx.cause.Actor), Approver: tx.cause.Approver, Reason: tx.cause.Reason,
	}
	tx.set(tableRoleChange.key().str(string(p.Registrar)).str(p.Name).uint(tx.at.Index).uint32(tx.at.InEntry), writeRow(c, roleChangeFields))
}

// EachRoleChange calls fn for all that there ever were: staff first, by registrar and name, a person's earliest first.
func (tx *ReadTx) EachRoleChange(fn func(*RoleChange)) {
	tx.scan(tableRoleChange.key(), nil, func(rest, value []byte) bool {
		if len(rest) < placeOctets {
			corrupt("roles", errRow)
		}
		place := rest[len(rest)-placeOctets:]
		c := RoleChange{Index: binary.BigEndian.Uint64(place), InEntry: binary.BigEndian.Uint32(place[8:])}
		readRow("roles", value, &c, roleChangeFields)
		fn(&c)
		return true
	})
}

// RolesAt returns who had which roles at the instant, in the same order.
func (tx *ReadTx) RolesAt(instant time.Time) []RoleChange {
	var all []RoleChange
	tx.EachRoleChange(func(c *RoleChange) {
		if c.At.After(instant) {
			return
		}
		if last := len(all) - 1; last >= 0 && all[last].Registrar == c.Registrar && all[last].Name == c.Name {
			all = all[:last]
		}
		if !c.IsRemoved {
			all = append(all, *c)
		}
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
