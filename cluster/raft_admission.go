package cluster

import (
	"crypto/tls"
	"errors"
	"fmt"

	"cadastre/cluster/identity"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
)

// RaftAdmission decides which nodes may speak to this node's Raft port: a certificate of
// the cluster alone is not enough.
type RaftAdmission struct {
	Store *store.Store
	// Servers and Leader are those of the local Raft node.
	Servers func() ([]raftnode.Server, error)
	Leader  func() (id, address string)
	// Readmission asks the others about a node that was removed; nil: there are none to ask.
	Readmission *Readmission
}

// Admit refuses whoever is no node, was removed, or is no member. This node may lag behind
// a leader that joined while it was away; so while it knows no leader, a node of which it
// has never heard is admitted, and Raft's terms and votes decide. One that was removed is
// admitted if the others know of its return.
func (a *RaftAdmission) Admit(id identity.Identity) error {
	if id.Kind != identity.KindNode {
		return fmt.Errorf("a certificate of kind %s is not admitted here", id.Kind)
	}
	var removed, known bool
	err := a.Store.View(func(tx *store.ReadTx) error {
		_, removed = tx.NodeRemovedAt(id.Name)
		_, known = tx.Node(id.Name)
		return nil
	})
	if err != nil {
		return fmt.Errorf("look up node %q: %w", id.Name, err)
	}
	switch {
	case known:
		return nil
	case removed:
		return a.admitRemoved(id.Name)
	}
	if servers, err := a.Servers(); err == nil {
		for _, sv := range servers {
			if sv.ID == id.Name {
				return nil
			}
		}
	}
	if leaderID, _ := a.Leader(); leaderID != "" {
		return Refuse(registry.CodeAuthorization, "node", id.Name, "the node is not a member of the cluster")
	}
	return nil
}

// admitRemoved refuses a node that was removed, unless it is back. While another node leads, its log
// tells this one of a return.
func (a *RaftAdmission) admitRemoved(nodeID string) error {
	leaderID, _ := a.Leader()
	if a.Readmission != nil && (leaderID == "" || leaderID == nodeID) {
		if back, err := a.Readmission.isBack(nodeID); back || err != nil {
			return err
		}
	}
	return Refuse(registry.CodeAuthorization, "node", nodeID, "the node was removed from the cluster")
}

// Check is Admit for a connection that stands. It also refuses a revoked certificate.
func (a *RaftAdmission) Check(state tls.ConnectionState) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("the connection carries no certificate")
	}
	id, err := identity.ParseIdentity(state.PeerCertificates[0])
	if err != nil {
		return err
	}
	if err := checkNodeInState(a.Store, state.PeerCertificates[0]); err != nil {
		return err
	}
	return a.Admit(id)
}
