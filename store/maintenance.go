package store

import (
	"time"

	"cadastre/registry"
)

func dueMaintenanceKey(at time.Time, id string) key {
	return tableDueMaint.key().uint(uint64(at.UnixMilli())).tail(id)
}

// Maintenance returns the maintenance of the id while it is kept.
func (tx *ReadTx) Maintenance(id string) (*registry.Maintenance, bool) {
	return getRow(tx, tableMaintenance.key().tail(id), decodeMaintenance)
}

// Maintenances returns all that are kept, by id; there are never many.
func (tx *ReadTx) Maintenances() []*registry.Maintenance {
	return allRows(tx, tableMaintenance.key(), decodeMaintenance)
}

// PutMaintenance writes m with its history. old is the version that it replaces, nil for a
// new one.
func (tx *Tx) PutMaintenance(old, m *registry.Maintenance) {
	row := writeRow(m, maintenanceFields)
	tx.set(tableMaintenance.key().tail(m.ID), row)
	if old == nil {
	} else if !old.NextDueAt().Equal(m.NextDueAt()) {
		tx.del(dueMaintenanceKey(old.NextDueAt(), m.ID))
	}
	if old == nil || !old.NextDueAt().Equal(m.NextDueAt()) {
		tx.set(dueMaintenanceKey(m.NextDueAt(), m.ID), nil)
	}
	tx.addHistory(registry.KindMaintenance, m.ROID, m.ID, row)
}

// RetireMaintenance removes m; its history stays as it is, because messages name versions of it.
func (tx *Tx) RetireMaintenance(m *registry.Maintenance) {
	tx.del(tableMaintenance.key().tail(m.ID))
	tx.del(dueMaintenanceKey(m.NextDueAt(), m.ID))
}

// Maintenance returns the maintenance as of this version.
func (v *Version) Maintenance() *registry.Maintenance { return decodeMaintenance(v.row) }

func maintenanceTextFields(f *fields, t *registry.MaintenanceText) {
	text(f, 1, &t.Text)
	text(f, 2, &t.Lang)
	f.flag(3, &t.HTML)
}

func maintenanceFields(f *fields, m *registry.Maintenance) {
	text(f, 1, &m.ID)
	text(f, 2, &m.ROID)
	text(f, 3, &m.Name)
	messages(f, 4, &m.Types, maintenanceTextFields)
	messages(f, 5, &m.Systems, func(f *fields, s *registry.MaintenanceSystem) {
		text(f, 1, &s.Name)
		text(f, 2, &s.Host)
		text(f, 3, &s.Impact)
	})
	text(f, 6, &m.Environment)
	text(f, 7, &m.CustomName)
	f.time(8, &m.StartsAt)
	f.time(9, &m.EndsAt)
	f.flag(10, &m.Emergency)
	text(f, 11, &m.Detail)
	messages(f, 12, &m.Descriptions, maintenanceTextFields)
	texts(f, 13, &m.TLDs)
	optional(f, 14, &m.Intervention, func(f *fields, i *registry.MaintenanceIntervention) {
		f.flag(1, &i.Connection)
		f.flag(2, &i.Implementation)
	})
	number(f, 15, &m.CourtesyHours)
	f.time(16, &m.CreatedAt)
	f.time(17, &m.UpdatedAt)
	number(f, 18, &m.Revision)
	f.flag(19, &m.Cancelled)
	f.time(20, &m.CourtesyAt)
	f.flag(21, &m.Ended)
}

func decodeMaintenance(value []byte) *registry.Maintenance {
	return readNew("maintenance", value, maintenanceFields)
}
