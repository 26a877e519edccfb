package store

import (
	"net/netip"
	"time"
)

const (
	tableRetiredAddress table = 0x4f // IP address → when a node that had it was last removed
	tableRevokedNode    table = 0x49 // node id → before when its certificates are revoked
)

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

// NodeRevokedBefore returns the time before which a certificate of the node must not have been issued.
// It outlasts the return of a node of that name.
func (tx *ReadTx) NodeRevokedBefore(id string) (time.Time, bool) {
	return tx.getTime(tableRevokedNode.key().tail(id), "revoked node")
}

// RevokedNodes returns NodeRevokedBefore for every node that has such a time.
func (tx *ReadTx) RevokedNodes() map[string]time.Time {
	revoked := map[string]time.Time{}
	tx.scan(tableRevokedNode.key(), nil, func(id, value []byte) bool {
		revoked[string(id)] = time.UnixMilli(int64(decodeUint("revoked node", value))).UTC()
		return true
	})
	return revoked
}

// RevokeNode revokes the node's certificates from before the second of at. They tell no finer time.
func (tx *Tx) RevokeNode(id string, at time.Time) {
	tx.set(tableRevokedNode.key().tail(id), uintRow(uint64(at.Truncate(time.Second).UnixMilli())))
}

// NodeLeftUnrevoked reports whether the node is a former member whose last removal revoked nothing.
func (tx *ReadTx) NodeLeftUnrevoked(id string) bool {
	removedAt, isRemoved := tx.NodeRemovedAt(id)
	before, isRevoked := tx.NodeRevokedBefore(id)
	return isRemoved && (!isRevoked || before.Before(removedAt.Truncate(time.Second)))
}
