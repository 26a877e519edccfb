package store

import (
	"time"

	"cadastre/registry"
)

// tableJournalSpan says how far a zone's journal reaches back, from registry.LevelLargeZones on.
const tableJournalSpan table = 0x1d

// A zone's journal keeps the last journalWindow publications. It also keeps earlier publications
// from the last journalAge, as long as the whole journal fits in journalBytes. A reader that is
// further behind loads the whole zone again.
const (
	journalWindow = 8192
	journalAge    = 24 * time.Hour
	// journalBytes holds more than four hours of a key rollover at the default budget.
	journalBytes = 4 << 30
	// journalTrimRows is how many rows one publication deletes at most.
	journalTrimRows = 8
	// journalReadBytes bounds the records that Journal returns at a time.
	journalReadBytes = 32 << 20
)

// journalSpan describes the rows of a zone's journal.
type journalSpan struct {
	// first is the number of the oldest publication. firstAt is its time, or zero if that has not
	// been read.
	first   uint64
	firstAt time.Time
	// bytes is the size of the rows from the number counted on. Earlier rows were written at a
	// lower feature level, and are not included.
	bytes, counted uint64
}

func journalSpanFields(f *fields, s *journalSpan) {
	number(f, 1, &s.first)
	f.time(2, &s.firstAt)
	number(f, 3, &s.bytes)
	number(f, 4, &s.counted)
}

func journalKey(tld registry.DomainName, number uint64) key {
	return tableJournal.key().str(string(tld)).uint(number)
}

// journalSpan returns the span of a journal whose last publication has the number.
func (tx *ReadTx) journalSpan(tld registry.DomainName, last uint64) (span journalSpan) {
	value, found := tx.get(tableJournalSpan.key().tail(string(tld)))
	if !found {
		return journalSpan{first: last - min(last, journalWindow) + 1, counted: last + 1}
	}
	readRow("span of a journal", value, &span, journalSpanFields)
	return span
}

// appendJournal adds the row of a publication and deletes those that are no longer kept.
func (tx *Tx) appendJournal(tld registry.DomainName, number uint64, row []byte) {
	tx.insert(journalKey(tld, number), row)
	if tx.FeatureLevel() < registry.LevelLargeZones {
		if number > journalWindow {
			tx.del(journalKey(tld, number-journalWindow))
		}
		return
	}
	span := tx.journalSpan(tld, number-1)
	span.bytes += uint64(len(row))
	keeps := func() bool { return span.bytes <= journalBytes && tx.Now().Before(span.firstAt.Add(journalAge)) }
	for range journalTrimRows {
		if number-span.first < journalWindow || (!span.firstAt.IsZero() && keeps()) {
			break
		}
		oldest, found := tx.get(journalKey(tld, span.first))
		span.firstAt = publicationTime(oldest)
		if found && keeps() {
			break
		}
		if span.first >= span.counted {
			span.bytes -= uint64(len(oldest))
		}
		tx.del(journalKey(tld, span.first))
		span.first = span.first + 1
		span.firstAt = time.Time{}
	}
	tx.set(tableJournalSpan.key().tail(string(tld)), writeRow(&span, journalSpanFields))
}

// publicationTime reads the time of a row of the journal, zero if it has none.
func publicationTime(row []byte) (at time.Time) {
	decodeRow("journal", row, func(d *decoder) {
		for d.next() && d.num != 2 { // the owners come last
			if d.num == 780 {
				at = d.time()
			}
		}
	})
	return at
}

// Journal returns the publications whose number is greater than after, oldest first, and whether
// the journal reaches back that far. If they exceed journalReadBytes, it returns only the first
// ones.
func (tx *ReadTx) Journal(tld registry.DomainName, after uint64) (pubs []Publication, reaches bool) {
	size := 0
	reaches = tx.EachPublication(tld, after, func(p Publication) bool {
		pubs = append(pubs, p)
		for i := range p.Owners {
			size += len(p.Owners[i].RRs) + len(p.Owners[i].Before)
		}
		return size < journalReadBytes
	})
	return pubs, reaches
}
