package store

import (
	"time"

	"cadastre/registry"
)

// Node returns the member with the id.
func (tx *ReadTx) Node(id string) (*registry.Node, bool) {
	value, ok := tx.get(tableNode.key().tail(id))
	if !ok {
		return nil, false
	}
	n := decodeNode(value)
	return &n, true
}

// Nodes returns all members, by id.
func (tx *ReadTx) Nodes() []registry.Node {
	return allRows(tx, tableNode.key(), decodeNode)
}

// PutNode writes a member.
func (tx *Tx) PutNode(n *registry.Node) {
	tx.set(tableNode.key().tail(n.ID), writeRow(n, nodeFields))
}

// DeleteNode removes a member.
func (tx *Tx) DeleteNode(id string) { tx.del(tableNode.key().tail(id)) }

func decodeNode(value []byte) registry.Node {
	return readValue("node", value, nodeFields)
}

func nodeFields(f *fields, n *registry.Node) {
	text(f, 1, &n.ID)
	number(f, 2, &n.Role)
	text(f, 3, &n.RaftAddress)
	text(f, 4, &n.GRPCAddress)
	f.time(5, &n.JoinedAt)
	f.addresses(6, &n.DNSAddresses)
}

// JoinToken admits one node to the cluster, once, before ExpiresAt (leaders' time).
type JoinToken struct {
	Role      registry.NodeRole
	ExpiresAt time.Time
	UsedBy    string // node id, "" while unused
}

// JoinToken returns the token with the given SHA-256.
func (tx *ReadTx) JoinToken(sha256 []byte) (*JoinToken, bool) {
	value, ok := tx.get(tableJoinToken.key().bytes(sha256))
	if !ok {
		return nil, false
	}
	var t JoinToken
	readRow("join token", value, &t, joinTokenFields)
	return &t, true
}

// PutJoinToken writes a token under its SHA-256.
func (tx *Tx) PutJoinToken(sha256 []byte, t *JoinToken) {
	tx.set(tableJoinToken.key().bytes(sha256), writeRow(t, joinTokenFields))
}

func joinTokenFields(f *fields, t *JoinToken) {
	number(f, 1, &t.Role)
	f.time(2, &t.ExpiresAt)
	text(f, 3, &t.UsedBy)
}

// PurgeJoinTokens removes up to limit tokens that expired before the given time.
func (tx *Tx) PurgeJoinTokens(before time.Time, limit int) {
	var expired []key
	tx.scan(tableJoinToken.key(), nil, func(rest, value []byte) bool {
		var t JoinToken
		readRow("join token", value, &t, joinTokenFields)
		if t.ExpiresAt.Before(before) {
			expired = append(expired, tableJoinToken.key().bytes(rest))
		}
		return len(expired) < limit
	})
	for _, k := range expired {
		tx.del(k)
	}
}
