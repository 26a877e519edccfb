package store

import (
	"bytes"
	"encoding/binary"
	"time"

	"cadastre/internal/dnswire"
	"cadastre/registry"
)

// Rows of signed zones.
const (
	tableZoneChain table = 0xA0 // zone, chain key → NSEC3 record with signatures, or name with an NSEC record
	tableResign    table = 0xA1 // zone, time, kind, owner: signatures to be renewed from then on
	tableResignOf  table = 0xA2 // zone, kind, owner → time of its row in tableResign
)

// The kinds of owners whose signatures are renewed.
const (
	resignName byte = 'n' // an owner name of the zone
	resignHash byte = 'h' // a chain key
)

// ChainRow returns the row of the zone's denial chain at key.
func (tx *ReadTx) ChainRow(tld registry.DomainName, key []byte) ([]byte, bool) {
	return tx.get(tableZoneChain.key().str(string(tld)).bytes(key))
}

// EachChainRow calls fn for the rows of the zone's denial chain from key on until it returns false.
func (tx *ReadTx) EachChainRow(tld registry.DomainName, from []byte, fn func(key, row []byte) bool) {
	tx.scan(tableZoneChain.key().str(string(tld)), tableZoneChain.key().str(string(tld)).bytes(from), fn)
}

// EachPublishedFrom is EachPublished from an owner on.
func (tx *ReadTx) EachPublishedFrom(tld, from registry.DomainName, fn func(OwnerRecords) bool) {
	tx.scan(tableZone.key().str(string(tld)), tableZone.key().str(string(tld)).tail(string(from)), func(rest, value []byte) bool {
		return fn(OwnerRecords{Owner: registry.DomainName(rest), RRs: value})
	})
}

// ResignDue returns up to limit owners and chain keys of the zone with signatures to be renewed by
// until, those due longest first.
func (tx *ReadTx) ResignDue(tld registry.DomainName, until time.Time, limit int) (owners []registry.DomainName, chainKeys [][]byte) {
	bound := uint64(until.UnixMilli())
	seen := 0
	tx.scan(tableResign.key().str(string(tld)), nil, func(rest, _ []byte) bool {
		if len(rest) < 9 {
			corrupt("renewal row", errRow)
		}
		if decodeUint("renewal row", rest[:8]) > bound || seen == limit {
			return false
		}
		seen++
		if rest[8] == resignHash {
			chainKeys = append(chainKeys, rest[9:])
		} else {
			owners = append(owners, registry.DomainName(rest[9:]))
		}
		return true
	})
	return owners, chainKeys
}

// NextResign returns when the next signatures of the zone are to be renewed, zero if it has none.
func (tx *ReadTx) NextResign(tld registry.DomainName) (at time.Time) {
	tx.scan(tableResign.key().str(string(tld)), nil, func(rest, _ []byte) bool {
		if len(rest) < 9 {
			corrupt("renewal row", errRow)
		}
		at = time.UnixMilli(int64(decodeUint("renewal row", rest[:8]))).UTC()
		return false
	})
	return at
}

// FirstExpiry returns when the first signature of the zone ends, zero if it has none. It is of the owner whose signatures are to be
// renewed first: all are renewed equally long before their end.
func (tx *ReadTx) FirstExpiry(tld registry.DomainName) (first time.Time) {
	at := tx.NextResign(tld)
	if at.IsZero() {
		return at
	}
	owners, keys := tx.ResignDue(tld, at, 1)
	var rrs []byte
	if len(owners) > 0 {
		rrs, _ = tx.Published(tld, owners[0])
	} else {
		rrs, _ = tx.ChainRow(tld, keys[0])
	}
	for len(rrs) > 0 {
		r, rest, err := dnswire.CutRecord(rrs)
		if err != nil {
			corrupt("published records", err)
		}
		if rrs = rest; r.Type != rrtypeRRSIG || len(r.Data) < 12 {
			continue
		}
		// 32 bits of seconds, which stand for the instant next to the renewal (RFC 4034 section 3.1.5).
		left := int32(binary.BigEndian.Uint32(r.Data[8:]) - uint32(at.Unix()))
		if end := at.Truncate(time.Second).Add(time.Duration(left) * time.Second); first.IsZero() || end.Before(first) {
			first = end
		}
	}
	return first
}

// ResignAt returns when the signatures of an owner of the zone are to be renewed or, with a chain key, those of the NSEC3 record
// there; zero: never.
func (tx *ReadTx) ResignAt(tld, owner registry.DomainName, chainKey []byte) time.Time {
	kind, name := resignName, []byte(owner)
	if chainKey != nil {
		kind, name = resignHash, chainKey
	}
	value, found := tx.get(append(tableResignOf.key().str(string(tld)), kind).bytes(name))
	if !found {
		return time.Time{}
	}
	return time.UnixMilli(int64(decodeUint("renewal", value))).UTC()
}

// PublishedZones is the part of a state that Resign reads.
type PublishedZones interface {
	Published(tld, owner registry.DomainName) ([]byte, bool)
	ChainRow(tld registry.DomainName, key []byte) ([]byte, bool)
}

// Resign gives an owner without records those that are published at it, with the signatures that
// dnswire.Signatures describes. An NSEC3 record also gets its name. It reports whether they fit.
func Resign(tx PublishedZones, tld registry.DomainName, o *OwnerRecords, signatures []byte) (fits bool) {
	if len(o.RRs) > 0 {
		return false
	}
	if !o.NSEC3 {
		published, _ := tx.Published(tld, o.Owner)
		o.RRs, fits = dnswire.WithSignatures(published, signatures)
		return fits
	}
	published, _ := tx.ChainRow(tld, o.ChainKey)
	if o.RRs, fits = dnswire.WithSignatures(published, signatures); fits {
		o.Owner = registry.DomainName(published[1:1+int(published[0])]) + "." + tld // the first label of the first record
	}
	return fits
}

// putChain brings the denial chain and the renewals in step with an owner of a publication.
func (tx *Tx) putChain(tld registry.DomainName, o *OwnerRecords) {
	if len(o.ChainKey) > 0 {
		k := tableZoneChain.key().str(string(tld)).bytes(o.ChainKey)
		switch {
		case o.Unchain || o.NSEC3 && len(o.RRs) == 0:
			tx.del(k)
		case o.NSEC3:
			tx.set(k, o.RRs)
		default:
			tx.set(k, []byte(o.Owner))
		}
	}
	kind, name := resignName, []byte(o.Owner)
	if o.NSEC3 {
		kind, name = resignHash, o.ChainKey
	}
	of := append(tableResignOf.key().str(string(tld)), kind).bytes(name)
	old, found := tx.get(of)
	var want []byte
	if !o.ResignAt.IsZero() {
		want = uintRow(uint64(o.ResignAt.UnixMilli()))
	}
	if found == (want != nil) && bytes.Equal(old, want) {
		return
	}
	at := func(when []byte) key {
		return append(tableResign.key().str(string(tld)).uint(decodeUint("renewal", when)), kind).bytes(name)
	}
	if found {
		tx.del(at(old))
	}
	if want == nil {
		tx.del(of)
		return
	}
	tx.set(of, want)
	tx.insert(at(want), []byte{}) // an owner has no row but the one that tableResignOf names
}
