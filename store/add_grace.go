package store

import (
	"time"

	"cadastre/registry"
)

// monthLayout names a calendar month (UTC) in keys.
const monthLayout = "200601"

func addGraceKey(registrar registry.RegistrarID, tld registry.DomainName, at time.Time) key {
	return tableAddGrace.key().str(string(registrar)).str(string(tld)).month(at)
}

// month appends a calendar month in monthLayout. Every registration asks for one.
func (k key) month(at time.Time) key {
	year, month, _ := at.UTC().Date()
	return append(k, byte('0'+year/1000%10), byte('0'+year/100%10), byte('0'+year/10%10), byte('0'+year%10), byte('0'+month/10), byte('0'+month%10))
}

// AddGraceMonth returns what the registrar did under the TLD in the month of at.
func (tx *ReadTx) AddGraceMonth(registrar registry.RegistrarID, tld registry.DomainName, at time.Time) registry.AddGraceMonth {
	return valueOrZero(tx, addGraceKey(registrar, tld, at), "add grace month", addGraceMonthFields)
}

// PutAddGraceMonth writes what the registrar did under the TLD in the month of at.
func (tx *Tx) PutAddGraceMonth(registrar registry.RegistrarID, tld registry.DomainName, at time.Time, m registry.AddGraceMonth) {
	tx.set(addGraceKey(registrar, tld, at), writeRow(&m, addGraceMonthFields))
}

func addGraceMonthFields(f *fields, m *registry.AddGraceMonth) {
	number(f, 1, &m.Adds)
	number(f, 2, &m.Deletes)
	number(f, 3, &m.Refunds)
}
