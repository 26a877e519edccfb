package store

import "cadastre/registry"

// maxBacklogSearched is the size of the largest backlog that OldestDirty searches for its oldest
// name.
const maxBacklogSearched = 256

// OldestDirty returns the index of the entry that changed the owner which has waited longest for
// its publication. With a long backlog that is not known, and it returns 0.
func (tx *ReadTx) OldestDirty(tld registry.DomainName) (index uint64, found bool) {
	if tx.CountBacklog(tld) > maxBacklogSearched {
		return 0, true
	}
	for _, k := range tx.dirty.list(string(tableDirty.key().str(string(tld))), 1) {
		if value, isDirty := tx.dirty.get([]byte(k)); isDirty {
			index = decodeUint("dirty name", value)
			found = true
		}
	}
	for _, owner := range tx.backlog(tld, maxBacklogSearched) {
		if since, _ := tx.backlogged(tld, owner); !found || since < index {
			index = since
			found = true
		}
	}
	return index, found
}
