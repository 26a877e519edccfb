package store

import "cadastre/registry"

// metaCalendar is the row of the registry.Calendar.
const metaCalendar = "calendar"

// Calendar returns where the days and months of the books end. The caller must not change it.
func (tx *ReadTx) Calendar() registry.Calendar {
	k := tableMeta.key().tail(metaCalendar)
	value, found := tx.get(k)
	if !found {
		return nil
	}
	return decoded(tx, k, value, func(value []byte) registry.Calendar { return readValue("calendar", value, calendarFields) })
}

// PutCalendar replaces the calendar of the books.
func (tx *Tx) PutCalendar(c registry.Calendar) {
	tx.set(tableMeta.key().tail(metaCalendar), writeRow(&c, calendarFields))
}

func calendarFields(f *fields, c *registry.Calendar) {
	messages(f, 1, (*[]registry.Offset)(c), offsetFields)
}

func offsetFields(f *fields, o *registry.Offset) {
	f.time(1, &o.From)
	f.signed(2, &o.Seconds)
}
