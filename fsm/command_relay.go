package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// relay says which nodes may have the leader commit a command in the cluster's own name.
type relay struct {
	allows func(*fsmpb.Command) bool
	// node returns the node for which the command speaks, false if it speaks for none.
	node func(*fsmpb.Command) (id string, isNamed bool)
}

// leaderOnly is for what comes from the leader's own process. A replica holds no keys, and must not
// be able to publish a zone or to move time.
func leaderOnly() relay { return relay{allows: func(*fsmpb.Command) bool { return false }} }

// anyNode is for a command that speaks for no node.
func anyNode() relay { return relay{allows: func(*fsmpb.Command) bool { return true }} }

// ownNode is for a command that a node may send in its own name.
func ownNode[C any](node func(C) string) relay {
	return relay{allows: anyNode().allows, node: func(command *fsmpb.Command) (string, bool) {
		id := node(bodyOf[C](command))
		return id, id != ""
	}}
}

// leaseHolder is for a step of a job, which a node may send under its own lease.
func leaseHolder[C any](lease func(C) *fsmpb.OutboxLease) relay {
	return relay{
		allows: func(command *fsmpb.Command) bool { return lease(bodyOf[C](command)) != nil },
		node: func(command *fsmpb.Command) (string, bool) {
			held := lease(bodyOf[C](command))
			return held.GetNode(), held != nil
		},
	}
}

// CheckForwarded refuses a command that the node may not have the leader commit. Nodes pass on all that
// registrars and operators do, and nothing of the offline actor, who needs no role.
func CheckForwarded(nodeID string, command *fsmpb.Command) error {
	relay, isAllowed := rowOf(command).relay, false
	switch command.GetActor().GetKind() {
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		isAllowed = true
	case fsmpb.ActorKind_ACTOR_KIND_SYSTEM:
		isAllowed = relay.allows != nil && relay.allows(command)
	default:
	}
	if !isAllowed {
		return refuse(registry.CodeAuthorization, "command", "", "this command is not accepted from another node")
	}
	if relay.node == nil {
		return nil
	}
	if id, isNamed := relay.node(command); isNamed && id != nodeID {
		return refuse(registry.CodeAuthorization, "node", id, "a node can speak for itself only")
	}
	return nil
}
