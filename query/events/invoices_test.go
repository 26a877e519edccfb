package events_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
)

func TestInvoicesAreEventsInTheOrderOfTheLog(t *testing.T) {
	w, month := newWorld(t), registry.MonthOf(time.Now().Add(62*day))
	w.Must(`staff billing_settings {"seller": {"name": "R", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
		"tax": {"category": "S", "rate": 2100}, "number_prefix": "I-", "first_number": 70}`)
	w.Pass(time.Until(month.Begin()) + day)
	for _, id := range []string{"reg-a", "reg-b"} {
		w.Must(fmt.Sprintf(`staff registrar_update {"id": %q, "billing": {"party": {"country": "NL"}}}`, id),
			fmt.Sprintf(`staff billing_book {"registrar": %q, "kind": "fee", "amount_minor": 1000, "text": "fee"}`, id))
	}
	w.Pass(32 * day)
	w.start, _ = w.placeOf(events.Now)
	w.Must(fmt.Sprintf(`staff billing_close {"month": %q}`, month))
	for range 3 {
		w.Must(`system tick {}`)
	}
	issued := w.seenBy(staff())
	if err := w.Store.View(func(tx *store.ReadTx) error {
		if have, want := tx.LastChange(), issued[len(issued)-1].Place.Index; have != want {
			t.Errorf("webhooks read up to entry %d, and the last invoice is in %d", have, want)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	w.Pass(day)
	w.Must(create("reg-a", "one.example"))
	w.Must(`staff billing_book {"registrar": "reg-a", "kind": "credit", "invoice": "I-000070", "amount_minor": 100, "text": "error"}`)

	want := []string{"invoice.issued I-000070", "invoice.issued I-000071", "domain.created one.example", "invoice.issued I-000072"}
	w.expect("staff", w.seenBy(staff()), want...)
	since := func(e events.Event, later time.Duration) []events.Event {
		at, err := time.Parse(time.RFC3339, e.Timestamp)
		if err != nil {
			t.Fatal(err)
		}
		q := events.Query{Audience: staff(), Limit: 100, MaxRead: 100}
		w.View(func(tx *store.ReadTx) { q.After = events.PlaceAt(tx, at.Add(later)) })
		return w.read(q).Events
	}
	w.expect("staff since the first invoice", since(issued[0], 0), want...)
	w.expect("staff since an hour later", since(issued[0], time.Hour), want[2:]...)
	var paged []events.Event
	for page := (&events.Page{Next: w.start, More: true}); page.More; paged = append(paged, page.Events...) {
		page = w.read(events.Query{After: page.Next, Audience: staff(), Limit: 1, MaxRead: 1})
	}
	w.expect("staff, one at a time", paged, want...)
	own := w.seenBy(personOf("reg-a", registry.BillingRole))
	if w.expect("an accountant", own, want[0], want[3]); len(own) == 2 && (own[0].Data.Amount != "12.10" || own[1].Data.Amount != "-1.21") {
		t.Errorf("the totals: %+v", own)
	}
	w.expect("a technician", w.seenBy(personOf("reg-a", registry.TechnicalRole)), want[2])
	w.expect("a webhook that does not name them", w.seenBy(events.AudienceOfWebhook(&registry.Webhook{Registrar: "reg-b"})))
	w.expect("one that does", w.seenBy(events.AudienceOfWebhook(&registry.Webhook{Registrar: "reg-b", Types: []string{"invoice.*"}})), want[1])
}
