package core

import (
	"net/netip"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// nodeJoin makes the node a member if its token is valid. The same node may repeat the request with
// the same token, in case the answer was lost.
func (r *Context) nodeJoin(c *fsmpb.NodeJoin) (*fsmpb.Result, error) {
	node := nodeFromProto(c.GetNode())
	// the refusal below has this number, and is part of stored results
	supported := max(1, c.GetNode().GetMaxFeatureLevel())
	if level := r.tx.FeatureLevel(); level > supported {
		return nil, Refuse(registry.CodeFeatureLevel, "node", node.ID,
			"the cluster is at feature level %d, the node's program supports %d: install a newer one", level, supported)
	}
	token, found := r.tx.JoinToken(c.GetTokenSha256())
	switch {
	case !found:
		return nil, Refuse(registry.CodeAuthorization, "token", "", "there is no such join token; make one with: cadastre cluster token")
	case token.UsedBy == node.ID:
		if member, joined := r.tx.Node(node.ID); joined {
			return &fsmpb.Result{Code: uint32(registry.CodeOK), NodeRole: uint32(member.Role)}, nil
		}
		return nil, Refuse(registry.CodeAuthorization, "token", "", "the join token was used by this node, which has been removed since; make a new one")
	case token.UsedBy != "":
		return nil, Refuse(registry.CodeAuthorization, "token", "", "the join token was used already, by node %s; a token admits one node", token.UsedBy)
	case !token.ExpiresAt.After(r.tx.LeaderNow()):
		return nil, Refuse(registry.CodeAuthorization, "token", "", "the join token expired at %s", token.ExpiresAt.Format("2006-01-02T15:04:05Z"))
	}
	if _, exists := r.tx.Node(node.ID); exists {
		return nil, Refuse(registry.CodeObjectExists, "node", node.ID, "a node of this id is a member already; remove it first")
	}
	for _, other := range r.tx.Nodes() {
		if other.RaftAddress == node.RaftAddress {
			return nil, Refuse(registry.CodeObjectExists, "raft_address", node.RaftAddress, "node %s has this Raft address already", other.ID)
		}
	}
	token.UsedBy = node.ID
	r.tx.PutJoinToken(c.GetTokenSha256(), token)
	node.Role = token.Role
	node.JoinedAt = r.tx.LeaderNow()
	r.tx.PutNode(&node)
	if _, removed := r.tx.NodeRemovedAt(node.ID); removed {
		r.tx.DeleteRemovedNode(node.ID)
	}
	return &fsmpb.Result{Code: uint32(registry.CodeOK), NodeRole: uint32(node.Role)}, nil
}

// nodeUpdate records where a member is reached now.
func (r *Context) nodeUpdate(c *fsmpb.NodeUpdate) (*fsmpb.Result, error) {
	node, found := r.tx.Node(c.GetNodeId())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "node", c.GetNodeId(), "there is no such member; see: cadastre cluster members")
	}
	for _, other := range r.tx.Nodes() {
		if other.ID != node.ID && other.RaftAddress == c.GetRaftAddress() {
			return nil, Refuse(registry.CodeObjectExists, "raft_address", c.GetRaftAddress(), "node %s has this Raft address already", other.ID)
		}
	}
	node.RaftAddress = c.GetRaftAddress()
	node.GRPCAddress = c.GetGrpcAddress()
	node.DNSAddresses = nil
	for _, text := range c.GetDnsAddresses() {
		address, _ := netip.ParseAddr(text) // the Checker has validated it
		node.DNSAddresses = append(node.DNSAddresses, address)
	}
	r.tx.PutNode(node)
	return OK(), nil
}

// nodeDeed changes nothing. The command exists because, like every command of an operator, it
// records who acted, when and why in the audit log.
func (r *Context) nodeDeed(c *fsmpb.NodeDeed) (*fsmpb.Result, error) {
	if _, found := r.tx.Node(c.GetId()); !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "node", c.GetId(), "there is no such node; see: cadastre cluster members")
	}
	return OK(), nil
}

// nodeRemove ends a node's membership, so that its certificate is no longer accepted. If the
// command also revokes, the certificate stays invalid even when a node of the same name joins
// again. The revocation can also be sent later, for example for a node that a restore has dropped.
func (r *Context) nodeRemove(c *fsmpb.NodeRemove) (*fsmpb.Result, error) {
	revokes := c.GetRevoke() && r.Has(registry.LevelNodeRevocation)
	if revokes && r.tx.NodeLeftUnrevoked(c.GetNodeId()) {
		r.tx.RevokeNode(c.GetNodeId(), r.tx.LeaderNow())
		return OK(), nil
	}
	node, found := r.tx.Node(c.GetNodeId())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "node", c.GetNodeId(), "there is no such member; see: cadastre cluster members")
	}
	if len(r.tx.Nodes()) == 1 {
		return nil, Refuse(registry.CodeAssociationForbids, "node", c.GetNodeId(), "it is the last member")
	}
	r.endRunningRemoval(c.GetNodeId())
	r.tx.DeleteNode(c.GetNodeId())
	r.tx.PutRemovedNode(c.GetNodeId(), r.tx.LeaderNow())
	if revokes {
		r.tx.RevokeNode(c.GetNodeId(), r.tx.LeaderNow())
	}
	if r.tx.FeatureLevel() >= registry.LevelRetiredAddresses {
		for _, address := range node.DNSAddresses {
			r.tx.PutRetiredAddress(address, r.tx.LeaderNow())
		}
		for _, text := range []string{node.RaftAddress, node.GRPCAddress} {
			if address, err := netip.ParseAddrPort(text); err == nil { // else it is a host name
				r.tx.PutRetiredAddress(address.Addr(), r.tx.LeaderNow())
			}
		}
	}
	return OK(), nil
}

// nodeRole records whether the member is meant to vote. Raft's configuration decides who actually
// votes.
func (r *Context) nodeRole(c *fsmpb.NodeRole) (*fsmpb.Result, error) {
	node, found := r.tx.Node(c.GetNodeId())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "node", c.GetNodeId(), "there is no such member; see: cadastre cluster members")
	}
	role := registry.NodeRole(c.GetRole())
	if role == registry.RoleReplica && node.Role == registry.RoleVoter {
		voters := 0
		for _, other := range r.tx.Nodes() {
			if other.Role == registry.RoleVoter {
				voters++
			}
		}
		if voters == 1 {
			return nil, Refuse(registry.CodeAssociationForbids, "node", node.ID, "it is the only member that is to vote")
		}
	}
	node.Role = role
	r.tx.PutNode(node)
	return &fsmpb.Result{Code: uint32(registry.CodeOK), NodeRole: c.GetRole()}, nil
}
