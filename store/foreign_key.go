package store

import "cadastre/registry"

// tableForeignKey maps a zone and a key id to the public half of another signer's key. It is
// separate from the table of the zone's own keys, because voters look for the private halves of the
// keys in that table.
const tableForeignKey table = 0xcb

// ForeignKeys returns the keys of other signers that the zone publishes, the oldest first.
func (tx *ReadTx) ForeignKeys(tld registry.DomainName) []registry.ZoneKey {
	return tx.keysIn(tableForeignKey, tld)
}

// PutForeignKey writes a key of another signer.
func (tx *Tx) PutForeignKey(k *registry.ZoneKey) {
	tx.set(tableForeignKey.key().str(string(k.TLD)).tail(k.ID), writeRow(k, zoneKeyFields))
}

// DeleteForeignKey forgets a key of another signer.
func (tx *Tx) DeleteForeignKey(k *registry.ZoneKey) {
	tx.del(tableForeignKey.key().str(string(k.TLD)).tail(k.ID))
}
