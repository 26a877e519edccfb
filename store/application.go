package store

import (
	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

// Application returns the application with the identifier.
func (tx *ReadTx) Application(id string) (*registry.Application, bool) {
	return getRow(tx, tableApplication.key().tail(id), func(value []byte) *registry.Application { return decodeApplication(id, value) })
}

// EachApplication calls fn for all applications, by identifier, until it returns false.
func (tx *ReadTx) EachApplication(fn func(*registry.Application) bool) {
	tx.scan(tableApplication.key(), nil, func(rest, value []byte) bool { return fn(decodeApplication(string(rest), value)) })
}

// EachApplicationFor calls fn for the applications for a name, by identifier, until it
// returns false.
func (tx *ReadTx) EachApplicationFor(name registry.DomainName, fn func(*registry.Application) bool) {
	tx.scan(tableApplicationName.key().str(string(name)), nil, func(rest, _ []byte) bool {
		a, found := tx.Application(string(rest))
		return !found || fn(a)
	})
}

// PutApplication writes an application with its index and history.
func (tx *Tx) PutApplication(a *registry.Application) {
	tx.countApplication(a.ID, a)
	tx.moveOwnedApplication(a.ID, a)
	tx.noteApplied(a, tx.cause.At)
	row := writeRow(a, applicationFields)
	tx.set(tableApplication.key().tail(a.ID), row)
	tx.set(tableApplicationName.key().str(string(a.Domain.Name)).tail(a.ID), nil)
	tx.addHistory(registry.KindApplication, registry.ROID(a.ID), string(a.Domain.Name), row)
}

// DeleteApplication removes an application; its history stays.
func (tx *Tx) DeleteApplication(a *registry.Application) {
	tx.countApplication(a.ID, nil)
	tx.moveOwnedApplication(a.ID, nil)
	tx.del(tableApplication.key().tail(a.ID))
	tx.del(tableMarkContent.key().tail(a.ID))
	tx.del(tableApplicationName.key().str(string(a.Domain.Name)).tail(a.ID))
	tx.addHistory(registry.KindApplication, registry.ROID(a.ID), string(a.Domain.Name), nil)
}

// Application returns the application as of this version.
func (v *Version) Application(id string) *registry.Application { return decodeApplication(id, v.row) }

func applicationFields(f *fields, a *registry.Application) {
	phase(f, 1, &a.Phase)
	number(f, 2, &a.Status)
	text(f, 3, &a.StatusName)
	f.time(4, &a.StatusAt)
	message(f, 5, &a.Domain, true, domainFields)
	number(f, 6, &a.PeriodYears)
	number(f, 7, &a.ReservedRow)
	messages(f, 8, &a.Codes, func(f *fields, c *registry.LaunchCode) {
		text(f, 1, &c.Code)
		text(f, 2, &c.ValidatorID)
		f.bytes(3, &c.Mark)
	})
	actionFields(f, 9, &a.Action)
	f.flag(13, &a.OpensReserved)
	messages(f, 120, &a.Links, func(f *fields, l *registry.ObjectLink) {
		number(f, 1, &l.Kind)
		text(f, 2, &l.ID)
		text(f, 3, &l.ROID)
	})
}

// actionFields are four from the number on: which command did something.
func actionFields(f *fields, num protowire.Number, a *registry.Action) {
	text(f, num, &a.CLTRID)
	number(f, num+1, &a.Term)
	number(f, num+2, &a.Index)
	number(f, num+3, &a.InEntry)
}

func decodeApplication(id string, value []byte) *registry.Application {
	a := &registry.Application{ID: id}
	readRow("application", value, a, applicationFields)
	return a
}
