package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Relay says which nodes may have the leader commit a command in the cluster's own name.
type Relay struct {
	allows func(Command) bool
	// node returns the node for which the command speaks, false if it speaks for none.
	node func(Command) (id string, isNamed bool)
}

// LeaderOnly is for what comes from the leader's own process. A replica holds no keys, and must not
// be able to publish a zone or to move time.
func LeaderOnly() Relay { return Relay{allows: func(Command) bool { return false }} }

// AnyNode is for a command that speaks for no node.
func AnyNode() Relay { return Relay{allows: func(Command) bool { return true }} }

// OwnNode is for a command that a node may send in its own name.
func OwnNode[C any](node func(C) string) Relay {
	return Relay{allows: AnyNode().allows, node: func(command Command) (string, bool) {
		id := node(bodyOf[C](command))
		return id, id != ""
	}}
}

// leaseHolder is for a step of a job, which a node may send under its own lease.
func leaseHolder[C any](lease func(C) *fsmpb.OutboxLease) Relay {
	return Relay{
		allows: func(command Command) bool { return lease(bodyOf[C](command)) != nil },
		node: func(command Command) (string, bool) {
			held := lease(bodyOf[C](command))
			return held.GetNode(), held != nil
		},
	}
}

// CheckForwarded refuses a command that the node may not have the leader commit. Nodes pass on all that
// registrars and operators do, and nothing of the offline actor, who needs no role.
func (command Command) CheckForwarded(nodeID string) error {
	relay := command.row.Relay
	isAllowed := false
	switch command.GetActor().GetKind() {
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		isAllowed = true
	case fsmpb.ActorKind_ACTOR_KIND_SYSTEM:
		isAllowed = relay.allows != nil && relay.allows(command)
	default:
	}
	if !isAllowed {
		return Refuse(registry.CodeAuthorization, "command", "", "this command is not accepted from another node")
	}
	if relay.node == nil {
		return nil
	}
	if id, isNamed := relay.node(command); isNamed && id != nodeID {
		return Refuse(registry.CodeAuthorization, "node", id, "a node can speak for itself only")
	}
	return nil
}
