package store

import (
	"net/netip"
	"time"
)

const tableRetiredAddress table = 0x4f // IP address → when a node that had it was last removed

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

// AddressRetiredAt returns when a node with the address was last removed. Another may have it by now.
func (tx *ReadTx) AddressRetiredAt(address netip.Addr) (time.Time, bool) {
	return tx.getTime(tableRetiredAddress.key().tail(address.String()), "retired address")
}

// PutRetiredAddress remembers that a node with the address was removed.
func (tx *Tx) PutRetiredAddress(address netip.Addr, at time.Time) {
	tx.set(tableRetiredAddress.key().tail(address.String()), uintRow(uint64(at.UnixMilli())))
}
