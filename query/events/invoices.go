package events

import (
	"math"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// entriesFrom calls fn for each log entry, from the index from on, that changed objects or wrote
// invoices, until fn returns false. The invoices are read separately, because the steps that close
// a month change no object and so are not in the history.
func entriesFrom(tx *store.ReadTx, from uint64, fn func(index uint64, changes []store.Change, invoices []*store.Invoice) bool) {
	next := tx.FirstInvoiceFrom(from)
	goesOn := true
	visit := func(index uint64, changes []store.Change) {
		var invoices []*store.Invoice
		for ; next != nil && next.Index == index; next, _ = tx.InvoiceAt(next.Sequence + 1) {
			invoices = append(invoices, next)
		}
		goesOn = fn(index, changes, invoices)
	}
	visitBefore := func(index uint64) {
		for goesOn && next != nil && next.Index < index {
			visit(next.Index, nil)
		}
	}
	tx.ChangesFrom(from, func(index uint64, changes []store.Change) bool {
		visitBefore(index)
		if goesOn {
			visit(index, changes)
		}
		return goesOn
	})
	visitBefore(math.MaxUint64)
}

// PlaceAt returns the place before the first event that is not older than since.
func PlaceAt(tx *store.ReadTx, since time.Time) registry.EventPlace {
	// This skips the older changes, but not the older invoices that follow them.
	from := tx.EntryAfter(since.Add(-time.Millisecond))
	isDue := func(i *store.Invoice) bool { return !i.IssuedAt.Before(since) }
	entriesFrom(tx, from, func(index uint64, changes []store.Change, invoices []*store.Invoice) bool {
		if len(changes) > 0 || slices.ContainsFunc(invoices, isDue) {
			return false
		}
		from = index + 1
		return true
	})
	return registry.EventPlace{Index: from}
}

// issuedOf returns the events for invoices and credit notes. A document that staff entered again
// after a restore has no event, because it was issued before.
func issuedOf(invoices []*store.Invoice) (issued []*fact) {
	for _, i := range invoices {
		if i.IsRecovered {
			continue
		}
		data := EventData{ID: i.Number, Registrar: string(i.Registrar), By: "registry", Amount: i.Gross().FormatIn(i.Unit), Currency: i.Currency}
		if i.Corrects != "" {
			data.By = "staff"
		}
		issued = append(issued,
			&fact{Event: Event{Type: "invoice.issued", Timestamp: timeText(i.IssuedAt), Data: data}, parties: []registry.RegistrarID{i.Registrar}})
	}
	return issued
}
