package events

import (
	"fmt"
	"math"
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
	return newReading(tx, q).read(), nil
}

func newReading(tx *store.ReadTx, q Query) *reading {
	return &reading{Query: q, tx: tx, page: &Page{Next: q.After}, epochs: epochsOf(tx, "")}
}

func (r *reading) read() *Page {
	tx, page := r.tx, r.page
	entriesFrom(tx, r.After.Index, r.entry)
	for r.selection != nil && !page.More {
		next := r.nextSelected()
		if next == math.MaxUint64 {
			break
		}
		page.Next = registry.EventPlace{Index: next}
		page.Read += seekChanges
		entriesFrom(tx, next, r.entry)
		if page.Next.Index == next && !page.More { // no entry is left
			break
		}
	}
	applied, _ := tx.Applied()
	if !page.More {
		page.Next = slices.MaxFunc([]registry.EventPlace{r.After, {Index: applied + 1}}, registry.EventPlace.Compare)
	}
	page.Cursor = r.epochs.cursor(page.Next)
	return page
}

const (
	// selectAfter is the number of changes that a page reads in vain before it turns to the store's
	// index. So a reader that keeps up with the log never has that built.
	selectAfter = 200
	// seekChanges is the cost of going on at another entry, measured in changes.
	seekChanges = 5
	// fullEnough is the number of events from which a page rather ends early than within a large
	// entry, which the next page would have to read again.
	fullEnough = 400
)

// reading is one call of Read.
type reading struct {
	Query
	tx     *store.ReadTx
	page   *Page
	epochs *epochs
	inVain int
	// selection is nil while all entries are read.
	selection   *store.Selection
	hasSelected bool
}

// entry adds the events of a log entry, and reports whether to go on with the one that follows.
func (r *reading) entry(index uint64, changes []store.Change, invoices []*store.Invoice) bool {
	page := r.page
	page.Read += len(changes) + len(invoices)
	putPurgesFirst(changes)
	others := slices.Concat(paymentsOf(r.tx, index, changes), issuedOf(invoices), auctionsOf(changes))
	for n := range len(changes) + len(others) {
		place := registry.EventPlace{Index: index, Count: uint32(n + 1)}
		if place.Compare(r.After) <= 0 {
			continue
		}
		if (n >= len(changes) && !r.add(place, others[n-len(changes)])) || (n < len(changes) && !r.add(place, factOf(r.tx, &changes[n]))) {
			return false
		}
	}
	page.Next = registry.EventPlace{Index: index + 1}
	isFull := len(page.Events) >= fullEnough && len(page.Events)+len(changes) > r.Limit
	if page.More = (isFull || page.Read >= r.MaxRead) && index < r.tx.LastChange(); page.More {
		return false
	}
	if r.inVain >= selectAfter && !r.hasSelected {
		r.hasSelected = true
		r.selection = r.tx.SelectChanges(r.mayWant)
	}
	return r.selection == nil || index < r.selection.From
}

// add moves past the next place, adds its event if the query wants it, and reports whether there is
// room for more.
func (r *reading) add(place registry.EventPlace, f *fact) bool {
	page := r.page
	page.Next = place
	if f != nil && matches(r.Types, f.Type) && r.Audience.shape(r.tx, f) {
		f.Place, f.ID, f.Cursor = place, r.epochs.id(place), r.epochs.cursor(place)
		page.Events = append(page.Events, f.Event)
	} else {
		r.inVain++
	}
	page.More = len(page.Events) >= r.Limit
	return !page.More
}

// nextSelected returns the next entry that may have wanted events, math.MaxUint64 if there is none.
func (r *reading) nextSelected() uint64 {
	next := r.selection.EntryFrom(r.page.Next.Index)
	if r.wantsMoney("invoice.issued") {
		if invoice := r.tx.FirstInvoiceFrom(r.page.Next.Index); invoice != nil {
			return min(next, invoice.Index)
		}
	}
	return next
}

// TestType is the type of the event that a person has sent to try a webhook. It is in no feed.
const TestType = "webhook.test"

// Test returns the test event that was ordered by the entry at an index.
func Test(tx *store.ReadTx, w *registry.Webhook, index uint64) Event {
	id := epochsOf(tx, "").id(registry.EventPlace{Index: index}) // no event of the feed has the count 0
	return Event{ID: id, Type: TestType, Timestamp: timeText(tx.Now()), Data: EventData{Name: w.Name, Registrar: string(w.Registrar)}}
}
