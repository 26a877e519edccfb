package events

import (
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// Query asks for the events after a place.
type Query struct {
	After    registry.EventPlace
	Audience Audience
	// Types is a filter such as "domain.created" or "domain.*"; empty for all.
	Types []string
	// Limit is the maximum number of events. MaxRead is roughly the maximum number of changes that
	// are read to find them.
	Limit, MaxRead int
}

// Page is a part of a feed.
type Page struct {
	Events []Event
	// Next is the place at which to continue, and Cursor is its cursor. It may lie well after the
	// last event.
	Next   registry.EventPlace
	Cursor string
	// More is set if the end of the feed was not reached.
	More bool
	// Read is the number of changes that were read.
	Read int
}

func requireFeed(tx *store.ReadTx) error {
	if tx.FeatureLevel() < registry.LevelEvents {
		return &registry.Error{
			Code: registry.CodeFeatureLevel, Reason: fmt.Sprintf("events need feature level %d: run cadastre cluster raise-level", registry.LevelEvents),
		}
	}
	if !tx.IsAuditComplete() {
		return &registry.Error{Code: registry.CodeUnavailable, Reason: "the history from before the upgrade is still being indexed; try again later"}
	}
	return nil
}

// Read returns the next events of the registry's feed, in the order of the log.
func Read(tx *store.ReadTx, q Query) (*Page, error) {
	if err := requireFeed(tx); err != nil {
		return nil, err
	}
	page, epochs := &Page{Next: q.After}, epochsOf(tx, "")
	// add moves past the next place, adds its event if the query wants it, and reports whether
	// there is room for more.
	add := func(place registry.EventPlace, f *fact) bool {
		page.Next = place
		if f != nil && matches(q.Types, f.Type) && q.Audience.shape(tx, f) {
			f.Place, f.ID, f.Cursor = place, epochs.id(place), epochs.cursor(place)
			page.Events = append(page.Events, f.Event)
		}
		page.More = len(page.Events) >= q.Limit
		return !page.More
	}
	entriesFrom(tx, q.After.Index, func(index uint64, changes []store.Change, invoices []*store.Invoice) bool {
		if page.More = page.Read >= q.MaxRead; page.More {
			return false
		}
		page.Read += len(changes) + len(invoices)
		putPurgesFirst(changes)
		others := slices.Concat(paymentsOf(tx, index, changes), issuedOf(invoices), auctionsOf(changes))
		for n := range len(changes) + len(others) {
			place := registry.EventPlace{Index: index, Count: uint32(n + 1)}
			if place.Compare(q.After) <= 0 {
				continue
			}
			if (n >= len(changes) && !add(place, others[n-len(changes)])) || (n < len(changes) && !add(place, factOf(tx, &changes[n]))) {
				return false
			}
		}
		page.Next = registry.EventPlace{Index: index + 1}
		return true
	})
	applied, _ := tx.Applied()
	if !page.More {
		page.Next = slices.MaxFunc([]registry.EventPlace{q.After, {Index: applied + 1}}, registry.EventPlace.Compare)
	}
	page.Cursor = epochs.cursor(page.Next)
	return page, nil
}

// TestType is the type of the event that a person has sent to try a webhook. It is in no feed.
const TestType = "webhook.test"

// Test returns the test event that was ordered by the entry at an index.
func Test(tx *store.ReadTx, w *registry.Webhook, index uint64) Event {
	id := epochsOf(tx, "").id(registry.EventPlace{Index: index}) // no event of the feed has the count 0
	return Event{ID: id, Type: TestType, Timestamp: timeText(tx.Now()), Data: EventData{Name: w.Name, Registrar: string(w.Registrar)}}
}
