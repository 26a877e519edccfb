package store

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// chainRanges is the number of ranges into which an NSEC3 chain is cut, by the first bits of its
// hashes.
const chainRanges = 16

// ZoneRange is a part of a published zone that can be read in parallel with the other parts.
type ZoneRange struct {
	// NSEC3 is set if the range has records of the NSEC3 chain, and not names of the zone proper.
	NSEC3        bool
	prefix       int // bytes of a key before the name or hash
	lower, upper key
}

// ZoneRanges cuts a zone into ranges. The zone's names are cut at the keys where the database's
// files begin. Together, the ranges hold all of the zone in any view.
func (s *Store) ZoneRanges(tld registry.DomainName) ([]ZoneRange, error) {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	if s.db == nil {
		return nil, fault("list files", errClosed)
	}
	levels, err := pebbleDB(s.db).SSTables()
	if err != nil {
		return nil, fault("list files", err)
	}
	names := tableZone.key().str(string(tld))
	bounds := []key{names, prefixEnd(names)}
	for _, files := range levels {
		for i := range files {
			if first := files[i].Smallest.UserKey; bytes.HasPrefix(first, names) {
				bounds = append(bounds, bytes.Clone(first))
			}
		}
	}
	slices.SortFunc(bounds, func(a, b key) int { return bytes.Compare(a, b) })
	bounds = slices.CompactFunc(bounds, func(a, b key) bool { return bytes.Equal(a, b) })
	var ranges []ZoneRange
	for i, upper := range bounds[1:] {
		ranges = append(ranges, ZoneRange{prefix: len(names), lower: bounds[i], upper: upper})
	}
	chain := slices.Clip(append(tableZoneChain.key().str(string(tld)), byte(registry.DenialNSEC3)))
	const step = 256 / chainRanges
	for first := 0; first < 256; first += step {
		ranges = append(ranges, ZoneRange{
			NSEC3: true, prefix: len(chain), lower: chain.bytes([]byte{byte(first)}), upper: prefixEnd(chain.bytes([]byte{byte(first + step - 1)})),
		})
	}
	return ranges, nil
}

// EachInRange calls fn with the name or hash and the records of each owner in the range, and
// returns the first error of fn. The arguments of fn are valid only during the call. Several
// goroutines may read ranges of one view.
func (tx *ReadTx) EachInRange(r ZoneRange, fn func(owner, rrs []byte) error) (err error) {
	iter, err := newIter(tx.source, r.lower, r.upper)
	if err != nil {
		return fault("scan", err)
	}
	defer func() {
		if failed := iter.Close(); failed != nil { // Close also returns an error that ended the loop
			err = fault("scan", failed)
		}
	}()
	for valid := iter.First(); valid; valid = iter.Next() {
		rrs, err := iter.ValueAndErr()
		if err != nil {
			return fault("scan", err)
		}
		if err := fn(iter.Key()[r.prefix:], rrs); err != nil {
			return err
		}
	}
	return nil
}
