package store

import (
	"bytes"

	"cadastre/registry"
)

// ChainReader finds neighbours in a zone's denial chain (NSEC or NSEC3). Its searches share one
// iterator, which keeps the blocks of the last search at hand. It is for views only: it does not
// see the rows of the log entry that is being applied.
type ChainReader struct {
	tx          *ReadTx
	prefix, end key
	iter        iterator // nil until the first search
}

// ReadChain returns a reader of the zone's denial chain, which must be closed before the view ends.
func (tx *ReadTx) ReadChain(tld registry.DomainName) *ChainReader {
	prefix := tableZoneChain.key().str(string(tld))
	return &ChainReader{tx: tx, prefix: prefix, end: prefixEnd(prefix)}
}

// From returns the first row at or after from.
func (r *ChainReader) From(from []byte) (at, row []byte, ok bool) {
	lower := r.keyOf(from)
	return r.found(pebbleIter(r.begin()).SeekGE(lower), lower, r.end)
}

// Before returns the last row before a key; nil stands for the end of the chain.
func (r *ChainReader) Before(before []byte) (at, row []byte, ok bool) {
	upper := r.end
	if before != nil {
		upper = r.keyOf(before)
	}
	return r.found(pebbleIter(r.begin()).SeekLT(upper), r.prefix, upper)
}

// Close ends the reader.
func (r *ChainReader) Close() {
	if r.iter == nil {
		return
	}
	if err := r.iter.Close(); err != nil {
		panic(fault("scan", err))
	}
}

func (r *ChainReader) keyOf(chainKey []byte) key {
	return append(r.prefix[:len(r.prefix):len(r.prefix)], chainKey...)
}

// begin returns the iterator for a further search.
func (r *ChainReader) begin() iterator {
	if r.iter == nil {
		iter, err := newIter(r.tx.source, r.prefix, r.end)
		if err != nil {
			panic(fault("scan", err))
		}
		r.iter = iter
	}
	pebbleIter(r.iter).ResetStats()
	return r.iter
}

// found returns the result of a search between two keys.
func (r *ChainReader) found(isValid bool, lower, upper key) (at, row []byte, ok bool) {
	iter := pebbleIter(r.iter)
	if err := iter.Error(); err != nil {
		panic(fault("scan", err))
	}
	if r.tx.passed != nil {
		r.tx.passed(iter, lower, upper)
	}
	if !isValid {
		return nil, nil, false
	}
	r.tx.recordRead()
	return bytes.Clone(iter.Key()[len(r.prefix):]), bytes.Clone(iter.Value()), true
}

// ChainFrom returns the first row of the zone's denial chain at or after key.
func (tx *ReadTx) ChainFrom(tld registry.DomainName, key []byte) (at, row []byte, ok bool) {
	r := tx.ReadChain(tld)
	defer r.Close()
	return r.From(key)
}

// ChainBefore returns the last row of the zone's denial chain before key; nil stands for its end.
func (tx *ReadTx) ChainBefore(tld registry.DomainName, key []byte) (at, row []byte, ok bool) {
	r := tx.ReadChain(tld)
	defer r.Close()
	return r.Before(key)
}
