package store

import "time"

// NodeRemovedAt returns when the node was removed, unless it has joined again since.
func (tx *ReadTx) NodeRemovedAt(id string) (time.Time, bool) {
	return tx.getTime(tableRemovedNode.key().tail(id), "removed node")
}

// PutRemovedNode remembers that the node was removed.
func (tx *Tx) PutRemovedNode(id string, at time.Time) {
	tx.set(tableRemovedNode.key().tail(id), uintRow(uint64(at.UnixMilli())))
}

// DeleteRemovedNode forgets it, as when the node joins again.
func (tx *Tx) DeleteRemovedNode(id string) { tx.del(tableRemovedNode.key().tail(id)) }
