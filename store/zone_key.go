package store

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// ZoneKeys returns the keys of the zone, the oldest first.
func (tx *ReadTx) ZoneKeys(tld registry.DomainName) []registry.ZoneKey {
	return tx.keysIn(tableZoneKey, tld)
}

func (tx *ReadTx) keysIn(t table, tld registry.DomainName) []registry.ZoneKey {
	var keys []registry.ZoneKey
	tx.scan(t.key().str(string(tld)), nil, func(_, value []byte) bool {
		keys = append(keys, decodeZoneKey(value))
		return true
	})
	slices.SortStableFunc(keys, func(a, b registry.ZoneKey) int {
		return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.ID, b.ID))
	})
	return keys
}

// KeysAtParent returns the keys to which the zone above points, if it is served here: none once it was told to drop its DS records.
func (tx *ReadTx) KeysAtParent(tld registry.DomainName) []registry.ZoneKey {
	if guard := tx.ZoneGuard(tld); !guard.DSGoneAt.IsZero() {
		return nil
	}
	return registry.KeysAtParent(tx.ZoneKeys(tld))
}

// ZoneKey returns the key of the zone with the id.
func (tx *ReadTx) ZoneKey(tld registry.DomainName, id string) (*registry.ZoneKey, bool) {
	value, ok := tx.get(tableZoneKey.key().str(string(tld)).tail(id))
	if !ok {
		return nil, false
	}
	k := decodeZoneKey(value)
	return &k, true
}

// PutZoneKey writes the public half of a key.
func (tx *Tx) PutZoneKey(k *registry.ZoneKey) {
	tx.set(tableZoneKey.key().str(string(k.TLD)).tail(k.ID), writeRow(k, zoneKeyFields))
}

// DeleteZoneKey forgets a key.
func (tx *Tx) DeleteZoneKey(tld registry.DomainName, id string) {
	tx.del(tableZoneKey.key().str(string(tld)).tail(id))
}

func decodeZoneKey(value []byte) registry.ZoneKey {
	return readValue("zone key", value, zoneKeyFields)
}

func zoneKeyFields(f *fields, k *registry.ZoneKey) {
	text(f, 1, &k.TLD)
	text(f, 2, &k.ID)
	number(f, 3, &k.Role)
	number(f, 4, &k.Algorithm)
	f.bytes(5, &k.PublicKey)
	number(f, 6, &k.Tag)
	number(f, 7, &k.State)
	f.flag(8, &k.Rolling)
	text(f, 9, &k.Replaces)
	f.flag(10, &k.Emergency)
	f.time(11, &k.CreatedAt)
	f.time(12, &k.StateAt)
	f.time(13, &k.ObservedAt)
	f.time(14, &k.DSSeenAt)
	f.time(15, &k.DSMissingAt)
	f.time(16, &k.AnnouncedAt)
	f.flag(30, &k.AwaitsDSRemoval)
	f.time(1520, &k.DSLeftAt)
	f.flag(1700, &k.SignsAll)
}
