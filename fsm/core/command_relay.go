package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Relay says which nodes may forward a command to the leader when the command's actor is the
// cluster itself.
type Relay struct {
	allows func(Command) bool
	// node returns the id of the node on whose behalf the command is sent. isNamed is false if the
	// command names no node.
	node func(Command) (id string, isNamed bool)
}

// LeaderOnly is for a command that only the leader's own process may send. A replica holds no keys,
// and must not be able to publish a zone or to move time.
func LeaderOnly() Relay { return Relay{allows: func(Command) bool { return false }} }

// AnyNode is for a command that every node may send, and that is not on behalf of a particular
// node.
func AnyNode() Relay { return Relay{allows: func(Command) bool { return true }} }

// OwnNode is for a command that a node may send only on its own behalf. node returns the id of the
// node that the command's body names.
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

// CheckForwarded refuses a command that the node may not forward to the leader. Nodes may forward
// every command of registrars and operators. They may forward no command of the offline actor,
// because that actor needs no role.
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
