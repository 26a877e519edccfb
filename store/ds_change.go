package store

import (
	"time"

	"cadastre/registry"
)

const tableDSChange table = 0x6a // time, domain → the DS records that an automatic change replaced

func dsChangeKey(at time.Time, name registry.DomainName) key {
	return tableDSChange.key().uint(uint64(max(at.UnixMilli(), 0))).tail(string(name))
}

// DSChange returns the last automatic change of a domain's DS records, while it is kept.
func (tx *ReadTx) DSChange(d *registry.Domain) (*registry.DSChange, bool) {
	return getRow(tx, dsChangeKey(d.AutomaticDSAt, d.Name), decodeDSChange)
}

// EachDSChange calls fn for the changes from a time on, oldest first, until it returns false.
func (tx *ReadTx) EachDSChange(from time.Time, fn func(*registry.DSChange) bool) {
	tx.scan(tableDSChange.key(), dsChangeKey(from, ""), func(_, value []byte) bool { return fn(decodeDSChange(value)) })
}

// PutDSChange writes the record of a change.
func (tx *Tx) PutDSChange(c *registry.DSChange) {
	tx.set(dsChangeKey(c.At, c.Name), writeRow(c, dsChangeFields))
}

// DeleteDSChange forgets a change.
func (tx *Tx) DeleteDSChange(c *registry.DSChange) { tx.del(dsChangeKey(c.At, c.Name)) }

func decodeDSChange(value []byte) *registry.DSChange {
	return readNew("change of DS records", value, dsChangeFields)
}

func dsChangeFields(f *fields, c *registry.DSChange) {
	f.time(1, &c.At)
	text(f, 2, &c.Name)
	text(f, 3, &c.Node)
	messages(f, 4, &c.DS, delegationSignerFields)
	messages(f, 5, &c.Keys, publicKeyFields)
	f.flag(6, &c.IsUndone)
}
