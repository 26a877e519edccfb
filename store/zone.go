package store

import (
	"bytes"
	"slices"
	"time"

	"cadastre/registry"
)

// OwnerRecords is the published content of one owner name: complete uncompressed resource
// records one after another, none if the owner is gone.
type OwnerRecords struct {
	Owner registry.DomainName
	RRs   []byte
	// Before is what was published at the owner until then; only in publications.
	Before []byte
	// ChainKey is the owner's place in the zone's denial chain, if it has or had one. With NSEC3, RRs
	// are the record of that hash and the owner is no name of the zone proper; with Unchain, a name
	// leaves a chain of NSEC records.
	ChainKey       []byte
	NSEC3, Unchain bool
	// ResignAt is when the first signature is to be renewed; zero: never.
	ResignAt time.Time
}

// Publication is one step of a zone from one serial to the next.
type Publication struct {
	Number uint64 // counts from 1 without gaps
	Serial uint32
	Owners []OwnerRecords
	// At is registry time; zero below registry.LevelEvents.
	At time.Time
}

// ZoneState is how far a zone is published; the zero value means never.
type ZoneState struct {
	Serial       uint32
	Publications uint64
	// SignedAs is the fingerprint of how all of it is signed; "" where it is not.
	SignedAs string
	// Beyond is a serial that others have seen and that the next one is to follow; 0: only the present one counts.
	Beyond uint32
}

// cutKey splits a key at its first separator.
func cutKey(what string, rest []byte) (head, tail string) {
	a, b, ok := bytes.Cut(rest, []byte{separator})
	if !ok {
		corrupt(what, errRow)
	}
	return string(a), string(b)
}

// MarkDirty notes that what is published at owner may be outdated as of the current entry.
func (tx *Tx) MarkDirty(tld, owner registry.DomainName) {
	if k := tableDirty.key().str(string(tld)).tail(string(owner)); !tx.markInBacklog(tld, owner, k) {
		tx.set(k, uintRow(tx.at.Index))
	}
}

// Dirty returns up to limit owners of the zone whose publication may be outdated, by name unless it has
// a backlog; if there are more, those that have waited longest. It may know of some that became so after the view.
func (tx *ReadTx) Dirty(tld registry.DomainName, limit int) []registry.DomainName {
	return tx.DirtyWith(tld, limit, func(limit int) []registry.DomainName { return tx.backlog(tld, limit) })
}

// CountDirty returns how many owners of the zone wait for their publication.
func (tx *ReadTx) CountDirty(tld registry.DomainName) uint64 {
	return tx.dirty.count(string(tableDirty.key().str(string(tld)))) + tx.CountBacklog(tld)
}

// HasDirty says whether any zone has something to publish.
func (tx *ReadTx) HasDirty() bool {
	return slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return len(tx.Dirty(tld.Name, 1)) > 0 })
}

// Clean forgets that owner is dirty unless it became so after readIndex.
func (tx *Tx) Clean(tld, owner registry.DomainName, readIndex uint64) {
	k := tableDirty.key().str(string(tld)).tail(string(owner))
	if value, ok := tx.get(k); !ok {
		tx.cleanBacklog(tld, owner, readIndex)
	} else if decodeUint("dirty name", value) <= readIndex {
		tx.del(k)
	}
}

// ZoneState returns how far the zone is published.
func (tx *ReadTx) ZoneState(tld registry.DomainName) ZoneState {
	var z ZoneState
	value, ok := tx.get(tableZoneState.key().tail(string(tld)))
	if !ok {
		return z
	}
	readRow("zone state", value, &z, zoneStateFields)
	return z
}

// Published returns what is published at owner.
func (tx *ReadTx) Published(tld, owner registry.DomainName) ([]byte, bool) {
	return tx.get(tableZone.key().str(string(tld)).tail(string(owner)))
}

// EachPublished calls fn for every published owner of the zone until it returns false.
func (tx *ReadTx) EachPublished(tld registry.DomainName, fn func(OwnerRecords) bool) {
	tx.scan(tableZone.key().str(string(tld)), nil, func(rest, value []byte) bool {
		return fn(OwnerRecords{Owner: registry.DomainName(rest), RRs: value})
	})
}

// Publish puts the owners into the zone under the serial and adds a journal row. signedAs says how the
// whole zone is signed from now on. It counts the delegations that enter and leave the zone.
func (tx *Tx) Publish(tld registry.DomainName, serial uint32, signedAs string, owners []OwnerRecords) (added, removed uint64) {
	z := tx.ZoneState(tld)
	z.Serial, z.Publications, z.SignedAs, z.Beyond = serial, z.Publications+1, signedAs, 0
	octets := usualRowOctets
	for i := range owners { // what was published before is seldom there
		octets += len(owners[i].Owner) + len(owners[i].RRs) + 16
	}
	row := fields{out: encoder{b: make([]byte, 0, octets)}}
	number(&row, 1, &serial)
	if tx.FeatureLevel() >= registry.LevelEvents {
		row.time(780, new(tx.Now()))
	}
	for i := range owners {
		o := &owners[i]
		k := tableZone.key().str(string(tld)).tail(string(o.Owner))
		if o.NSEC3 {
			k = tableZoneChain.key().str(string(tld)).bytes(o.ChainKey)
		}
		o.Before, _ = tx.get(k)
		if !o.NSEC3 && o.Owner != tld {
			switch was, is := IsDelegation(o.Before), IsDelegation(o.RRs); {
			case is && !was:
				added++
			case was && !is:
				removed++
			}
		}
		message(&row, 2, o, true, ownerRecordsFields)
		tx.putChain(tld, o)
		switch {
		case o.NSEC3:
		case len(o.RRs) == 0:
			tx.del(k)
		default:
			tx.set(k, o.RRs)
		}
	}
	tx.appendJournal(tld, z.Publications, row.out.b)
	tx.putZoneState(tld, &z)
	return added, removed
}

func ownerRecordsFields(f *fields, o *OwnerRecords) {
	text(f, 1, &o.Owner)
	f.bytes(2, &o.RRs)
	f.bytes(3, &o.Before)
	f.flag(4, &o.NSEC3)
	if o.NSEC3 {
		f.bytes(5, &o.ChainKey)
	}
}

func decodePublication(value []byte) Publication {
	p := Publication{Owners: slices.Grow([]OwnerRecords(nil), countFields(value, 2))}
	readRow("journal", value, &p, func(f *fields, p *Publication) { // Publish writes it
		number(f, 1, &p.Serial)
		f.time(780, &p.At)
		messages(f, 2, &p.Owners, ownerRecordsFields)
	})
	return p
}
