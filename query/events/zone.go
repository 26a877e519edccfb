package events

import (
	"encoding/hex"
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// ZoneQuery asks for the changes of a published zone. In its places, the index is the number of a
// publication.
type ZoneQuery struct {
	TLD registry.DomainName
	// After is a cursor, Now, or "" for the oldest change that is kept. If Serial is set, it is
	// used instead of After, and asks for the changes after the zone with that serial.
	After          string
	Serial         *uint32
	Types          []string
	Limit, MaxRead int
}

// ReadZone returns the next changes of a zone, from the journal that serves incremental transfers.
// New signatures alone are no change.
func ReadZone(tx *store.ReadTx, q ZoneQuery) (*Page, error) {
	if err := requireFeed(tx); err != nil {
		return nil, err
	}
	tld, found := tx.TLD(q.TLD)
	if !found {
		return nil, &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: "zone", Value: string(q.TLD), Reason: "there is no such TLD here"}
	}
	epochs := epochsOf(tx, tld.ROID)
	after, err := q.place(tx, epochs)
	if err != nil {
		return nil, err
	}
	page := &Page{Next: after}
	tx.EachPublication(q.TLD, after.Index-1, func(p store.Publication) bool {
		if page.More = page.Read >= q.MaxRead; page.More {
			return false
		}
		page.Read += 1 + len(p.Owners)
		for n := range p.Owners {
			place := registry.EventPlace{Index: p.Number, Count: uint32(n + 1)}
			o := &p.Owners[n]
			if place.Compare(after) <= 0 || o.NSEC3 || store.SameContent(o.Before, o.RRs) {
				continue
			}
			if event := zoneEvent(q.TLD, &p, o); matches(q.Types, event.Type) {
				// A serial is never used twice, also after a restore.
				event.ID, event.Cursor, event.Place = fmt.Sprintf("zone-%s-%d-%d", q.TLD, p.Serial, n+1), epochs.cursor(place), place
				page.Events = append(page.Events, event)
			}
			if page.Next, page.More = place, len(page.Events) >= q.Limit; page.More {
				return false
			}
		}
		page.Next = registry.EventPlace{Index: p.Number + 1}
		return true
	})
	page.Cursor = epochs.cursor(page.Next)
	return page, nil
}

// place returns where the query begins.
func (q *ZoneQuery) place(tx *store.ReadTx, epochs *epochs) (registry.EventPlace, error) {
	const advice = "get the whole zone again, and go on from its serial"
	oldest := max(tx.OldestPublication(q.TLD), 1)
	end := tx.ZoneState(q.TLD).Publications + 1
	switch {
	case q.Serial != nil:
		number, found := tx.PublicationOf(q.TLD, *q.Serial)
		if !found {
			return registry.EventPlace{}, &registry.Error{
				Code: registry.CodeStatusProhibits, Field: fieldTooOld, Value: fmt.Sprint(*q.Serial),
				Reason: "the zone has not had this serial, or its changes are no longer kept: " + advice,
			}
		}
		return registry.EventPlace{Index: number + 1}, nil
	case q.After == "":
		return registry.EventPlace{Index: oldest}, nil
	case q.After == Now:
		return registry.EventPlace{Index: end}, nil
	}
	p, life, err := epochs.parse(q.After)
	switch {
	case err != nil:
		return p, err
	case life != len(epochs.restores):
		return p, restored(q.After, advice)
	case p.Index > end || (p.Index == end && p.Count > 0):
		return p, badCursor(q.After, "the registry has not given this cursor: it lies in the future")
	case p.Index < oldest:
		return p, &registry.Error{
			Code: registry.CodeStatusProhibits, Field: fieldTooOld, Value: q.After, Reason: "the changes after this cursor are no longer kept: " + advice,
		}
	}
	return p, nil
}

func zoneEvent(tld registry.DomainName, p *store.Publication, o *store.OwnerRecords) Event {
	data := EventData{Name: string(o.Owner), TLD: string(tld), Serial: new(p.Serial), Records: recordTexts(o.RRs), Before: recordTexts(o.Before)}
	event := Event{Type: "zone.changed", Timestamp: timeText(p.At), Data: data}
	if len(data.Before) == 0 {
		event.Type = "zone.added"
	} else if len(data.Records) == 0 {
		event.Type = "zone.removed"
	}
	return event
}

// recordTexts returns records as a zone file has them.
func recordTexts(rrs []byte) (texts []string) {
	for _, record := range store.ContentRecords(rrs) {
		if rr, err := zone.Unpack(record); err == nil {
			texts = append(texts, strings.ReplaceAll(rr[0].String(), "\t", " "))
		} else {
			texts = append(texts, "; unreadable: "+hex.EncodeToString(record))
		}
	}
	return texts
}
