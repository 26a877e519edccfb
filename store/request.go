package store

import (
	"slices"
	"time"
)

// RequestID names a request across retries: the node that accepted it, when that node was
// started, and a number that it gives to each.
type RequestID struct {
	Origin  string
	Epoch   uint64
	Counter uint64
}

// keptResult is a result of the entry that is being applied.
type keptResult struct {
	id     RequestID
	result []byte
	words  []byte // see tableRefusalText
}

// whole returns the result with its words: one protobuf message behind the other is both in one.
func (k *keptResult) whole() []byte { return slices.Concat(k.result, k.words) }

// Result returns the kept result of the request, if it was applied within the window.
func (tx *ReadTx) Result(id RequestID) ([]byte, bool) {
	index, ok := tx.requests.entryOf(id)
	if !ok {
		return nil, false
	}
	row, _ := tx.get(tableResults.key().uint(index)) // absent if the view is not as new as the index
	for place, kept := range decodeResults(row).results {
		if kept.id == id {
			kept.words = tx.refusalText(index, place)
			return kept.whole(), true
		}
	}
	return nil, false
}

// Result is ReadTx.Result while entries are applied; it also sees results of the current entry.
func (tx *Tx) Result(id RequestID) ([]byte, bool) {
	index, ok := tx.requests.entryOf(id)
	if !ok {
		return nil, false
	}
	if index == tx.at.Index {
		for i := range tx.results {
			if tx.results[i].id == id {
				return tx.results[i].whole(), true
			}
		}
	}
	result, found := tx.ReadTx.Result(id)
	if !found {
		corrupt("results of an entry", errRow)
	}
	return result, found
}

// PutResult keeps the result of a request of the current entry, for which Result found
// none; at is the leaders' time of the entry, by which it is purged later. The words are kept on this
// node only.
func (tx *Tx) PutResult(id RequestID, result, words []byte, at time.Time) {
	tx.results = append(tx.results, keptResult{id: id, result: result, words: words})
	tx.resultsAt = at
	tx.requests.add(id, tx.at.Index)
}

// writeResults writes what the entry's commands answered as one row: thousands of rows a
// second that live for a quarter of an hour would cost more than the commands themselves.
func (tx *Tx) writeResults() {
	if len(tx.results) == 0 {
		return
	}
	tx.insert(tableResults.key().uint(tx.at.Index), encodeResults(&entryResults{at: tx.resultsAt, results: tx.results}))
	tx.writeRefusalTexts()
	clear(tx.results)
	tx.results = tx.results[:0]
}

// PurgeResults removes results that were kept before the given time, about limit of them,
// and returns how many. The command that does it cannot be refused any more.
func (tx *Tx) PurgeResults(before time.Time, limit int) (purged int) {
	first := tx.requests.oldest
	var indexes []uint64
	tx.scan(tableResults.key(), tableResults.key().uint(tx.requests.oldest), func(rest, value []byte) bool {
		entry := decodeResults(value)
		if purged >= limit || !entry.at.Before(before) {
			return false
		}
		for i := range entry.results {
			tx.requests.drop(entry.results[i].id)
		}
		purged += len(entry.results)
		indexes = append(indexes, decodeUint("results of an entry", rest))
		return true
	})
	for _, index := range indexes {
		tx.del(tableResults.key().uint(index))
		tx.requests.oldest = index + 1
	}
	if len(indexes) > 0 {
		tx.purgeRefusalTexts(first)
	}
	return purged
}

// entryResults is a row of tableResults: what the commands of one entry answered.
type entryResults struct {
	at      time.Time
	results []keptResult
}

func encodeResults(r *entryResults) []byte {
	octets := usualRowOctets
	for i := range r.results {
		octets += len(r.results[i].result) + 16
	}
	f := fields{out: encoder{b: make([]byte, 0, octets)}}
	f.time(1, &r.at)
	var origins []RequestID
	var kept packedResult
	for i := range r.results {
		id := &r.results[i].id
		from, ordinal := RequestID{Origin: id.Origin, Epoch: id.Epoch}, 0
		for ordinal < len(origins) && origins[ordinal] != from {
			ordinal++
		}
		if ordinal == len(origins) {
			origins = append(origins, from)
			message(&f, 2, &origins[ordinal], true, requestOriginFields)
		}
		kept = packedResult{origin: uint64(ordinal), counter: id.Counter, result: r.results[i].result}
		message(&f, 3, &kept, true, packedResultFields)
	}
	return f.out.b
}

func decodeResults(value []byte) *entryResults {
	r := &entryResults{}
	var origins []RequestID
	decodeRow("results of an entry", value, func(d *decoder) {
		for d.next() {
			switch d.num {
			case 1:
				r.at = d.time()
			case 2:
				var from RequestID
				readField(d, &from, requestOriginFields)
				origins = append(origins, from)
			case 3:
				var kept packedResult
				readField(d, &kept, packedResultFields)
				if kept.origin >= uint64(len(origins)) {
					d.unknown()
					return
				}
				id := origins[kept.origin]
				id.Counter = kept.counter
				r.results = append(r.results, keptResult{id: id, result: kept.result})
			default:
				d.unknown()
			}
		}
	})
	return r
}

func requestOriginFields(f *fields, id *RequestID) {
	text(f, 1, &id.Origin)
	number(f, 2, &id.Epoch)
}

// packedResult is a result in the row of its entry; its origin is one of those before it.
type packedResult struct {
	origin, counter uint64
	result          []byte
}

func packedResultFields(f *fields, r *packedResult) {
	number(f, 1, &r.origin)
	number(f, 2, &r.counter)
	f.bytes(3, &r.result)
}
