package export

import (
	"encoding/json"

	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
)

// eventsPerPage bounds the events in memory.
const eventsPerPage = 10_000

// readEvents reads a page of the events that a staff webhook gets. An export leaves the registry,
// so it must not contain secret cases.
func readEvents(tx *store.ReadTx, after registry.EventPlace) (*events.Page, error) {
	return events.Read(tx, events.Query{After: after, Audience: events.AudienceOfWebhook(&registry.Webhook{}), Limit: eventsPerPage, MaxRead: eventsPerPage})
}

func eventsTable(tx *store.ReadTx) table {
	type row = *events.Event
	var (
		position uint64
		data     []byte
		err      error
	)
	all := func(yield func(row) bool) {
		for page := (&events.Page{More: true}); page.More; {
			if page, err = readEvents(tx, page.Next); err != nil {
				return
			}
			for i := range page.Events {
				position++
				if data, err = json.Marshal(&page.Events[i].Data); err != nil || !yield(&page.Events[i]) {
					return
				}
			}
		}
	}
	t := tableOf("events", all,
		key(number("number", func(row) uint64 { return position })),
		text("id", func(e row) string { return e.ID }),
		column[row]{"happened_at", instantType, func(e row) string { return e.Timestamp }},
		text("type", func(e row) string { return e.Type }),
		text("name", func(e row) string { return e.Data.Name }),
		text("object_id", func(e row) string { return e.Data.ID }),
		text("roid", func(e row) string { return e.Data.ROID }),
		text("tld", func(e row) string { return e.Data.TLD }),
		text("registrar", func(e row) string { return e.Data.Registrar }),
		text("from_registrar", func(e row) string { return e.Data.From }),
		text("to_registrar", func(e row) string { return e.Data.To }),
		text("caused_by", func(e row) string { return e.Data.By }),
		text("data", func(row) string { return string(data) }),
	)
	rows := t.rows
	t.rows = func(yield func([]string, error) bool) {
		rows(yield)
		if err != nil {
			yield(nil, err)
		}
	}
	return t
}
