package store

import (
	"bytes"

	"cadastre/registry"
)

// AllocationToken returns the allocation token with the given SHA-256.
func (tx *ReadTx) AllocationToken(sha256 []byte) (*registry.AllocationToken, bool) {
	return getRow(tx, tableAllocationToken.key().bytes(sha256), func(value []byte) *registry.AllocationToken { return decodeAllocationToken(sha256, value) })
}

// EachAllocationToken calls fn for all allocation tokens, by hash, until it returns false.
func (tx *ReadTx) EachAllocationToken(fn func(*registry.AllocationToken) bool) {
	tx.scan(tableAllocationToken.key(), nil, func(rest, value []byte) bool {
		return fn(decodeAllocationToken(rest, value))
	})
}

// HasAllocationToken says whether there is a token for that one name, whatever became of it.
func (tx *ReadTx) HasAllocationToken(name registry.DomainName) bool {
	return tx.anyRow(tableAllocationTokenName.key().str(string(name)))
}

// PutAllocationToken writes a token under its SHA-256. What it is for never changes.
func (tx *Tx) PutAllocationToken(t *registry.AllocationToken) {
	tx.set(tableAllocationToken.key().bytes(t.SHA256), writeRow(t, allocationTokenFields))
	if t.Name != "" {
		tx.set(tableAllocationTokenName.key().str(string(t.Name)).bytes(t.SHA256), nil)
	}
}

func decodeAllocationToken(sha256, value []byte) *registry.AllocationToken {
	t := &registry.AllocationToken{SHA256: bytes.Clone(sha256)}
	readRow("allocation token", value, t, allocationTokenFields)
	return t
}

func allocationTokenFields(f *fields, t *registry.AllocationToken) {
	text(f, 1, &t.Name)
	text(f, 2, &t.TLD)
	text(f, 3, &t.Registrar)
	f.flag(4, &t.Unlimited)
	f.time(5, &t.ValidFrom)
	f.time(6, &t.ValidUntil)
	f.flag(7, &t.HasPrice)
	f.signed(8, &t.PriceMinor)
	number(f, 9, &t.DiscountPercent)
	f.flag(10, &t.UnlocksReserved)
	f.time(11, &t.CreatedAt)
	text(f, 12, &t.CreatedBy)
	f.time(13, &t.RevokedAt)
	number(f, 14, &t.Uses)
	f.time(15, &t.LastUsedAt)
	text(f, 16, &t.LastUsedBy)
	text(f, 17, &t.LastUsedFor)
	f.flag(540, &t.SparesPremium)
}
