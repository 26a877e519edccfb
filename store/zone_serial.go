package store

import (
	"sort"

	"cadastre/registry"
)

// NextSerial returns the serial of the next publication, which is one more than the last serial, or
// first for a zone that was never published. If Beyond is set and Beyond+1 is later than that, it
// returns Beyond+1 instead.
func (z *ZoneState) NextSerial(first uint32) uint32 {
	next := z.Serial + 1
	if z.Publications == 0 {
		next = first
	}
	if z.Beyond != 0 && isLater(z.Beyond+1, next) {
		return z.Beyond + 1
	}
	return next
}

// isLater reports whether a serial lies ahead of another (RFC 1982 section 3.2).
func isLater(a, b uint32) bool { return int32(a-b) > 0 }

// RaiseSerial makes the zone's next serial later than beyond, a serial that others have seen. It
// reports whether the zone has been published and its next serial has changed.
func (tx *Tx) RaiseSerial(tld registry.DomainName, beyond uint32) bool {
	z := tx.ZoneState(tld)
	raised := z
	if z.Beyond == 0 || isLater(beyond, z.Beyond) {
		raised.Beyond = beyond
	}
	if z.Publications > 0 && raised.NextSerial(0) == z.NextSerial(0) {
		return false
	}
	tx.putZoneState(tld, &raised)
	return z.Publications > 0
}

func (tx *Tx) putZoneState(tld registry.DomainName, z *ZoneState) {
	tx.set(tableZoneState.key().tail(string(tld)), writeRow(z, zoneStateFields))
}

func zoneStateFields(f *fields, z *ZoneState) {
	number(f, 1, &z.Serial)
	number(f, 2, &z.Publications)
	text(f, 3, &z.SignedAs)
	number(f, 4, &z.Beyond)
}

// PublicationOf returns the number of the publication that introduced the serial. found is false if
// the journal does not have the serial, as for a serial of a state that was lost. Numbers grow by
// one with each publication, while serials grow by one and sometimes jump.
func (tx *ReadTx) PublicationOf(tld registry.DomainName, serial uint32) (number uint64, found bool) {
	z := tx.ZoneState(tld)
	behind := uint64(z.Serial - serial)
	if behind == 0 {
		return z.Publications, z.Publications > 0
	}
	serialOf := func(number uint64) (uint32, bool) {
		row, ok := tx.get(tableJournal.key().str(string(tld)).uint(number))
		if !ok {
			return 0, false
		}
		return publicationSerial(row), true
	}
	if behind < z.Publications { // nearly always, the serial has not jumped since
		if known, ok := serialOf(z.Publications - behind); ok && known == serial {
			return z.Publications - behind, true
		}
	}
	first := tx.journalSpan(tld, z.Publications).first
	stored := z.Publications + 1 - first
	at := sort.Search(int(stored), func(i int) bool {
		known, _ := serialOf(first + uint64(i))
		return uint64(z.Serial-known) <= behind
	})
	if at == int(stored) {
		return 0, false
	}
	known, ok := serialOf(first + uint64(at))
	return first + uint64(at), ok && known == serial
}

// publicationSerial reads the serial from a row of the journal, where it is the first field.
func publicationSerial(row []byte) (serial uint32) {
	decodeRow("journal", row, func(d *decoder) {
		if d.next() && d.num == 1 {
			serial = uint32(d.val)
		}
	})
	return serial
}
