package store

import "cadastre/registry"

// OldestDirty returns the index of the entry that changed the owner which has waited longest for
// its publication.
func (tx *ReadTx) OldestDirty(tld registry.DomainName) (index uint64, found bool) {
	for _, owner := range tx.Dirty(tld, 1) {
		if value, found := tx.dirty.get(tableDirty.key().str(string(tld)).tail(string(owner))); found {
			return decodeUint("dirty name", value), true
		}
	}
	return 0, false
}
