package node

import (
	"context"
	"path/filepath"
	"time"

	"cadastre/cluster/gossip"
	"cadastre/registry"
	"cadastre/store"
)

// gossipPeersFile in the data folder holds where the other nodes were heard; without it a node
// begins with its seeds.
const gossipPeersFile = "gossip-peers.json"

// gossipAskTimeout bounds asking one node, which may be down, for its address.
const gossipAskTimeout = 2 * time.Second

// openGossip prepares gossip. Its own library binds the port only when it runs, so the port
// is tried first.
func (n *node) openGossip() error {
	if n.cfg.Gossip.Listen == "" {
		return nil
	}
	if err := n.buildGossip(n.wishedRole(), n.raft.AppliedIndex); err != nil {
		return err
	}
	port := listener{"gossip.listen", "tcp", n.cfg.Gossip.Listen}
	return port.explain(port.try())
}

// buildGossip takes no port, so Check runs it too.
func (n *node) buildGossip(role string, appliedIndex func() uint64) error {
	bind, advertised, err := gossip.Resolve(n.cfg.Gossip.Listen, n.cfg.Gossip.Advertise, n.cfg.advertisedRaft())
	if err != nil {
		return err
	}
	keys, err := gossip.LoadKeys(n.cfg.Gossip.KeyFile)
	if err != nil {
		return err
	}
	n.gossip, err = gossip.New(gossip.Config{
		NodeID: n.cfg.NodeID, ClusterID: n.creds.ClusterID(), Keys: keys, KeyFile: n.cfg.Gossip.KeyFile,
		Bind: bind, Advertise: advertised, Seeds: n.cfg.Gossip.Seeds,
		Members: n.memberIDs, AskAddress: n.askGossipAddress, PeersFile: filepath.Join(n.cfg.DataDir, gossipPeersFile),
		Self: gossip.Hint{
			Role: role, RaftAddress: n.cfg.advertisedRaft(), GRPCAddress: n.cfg.advertisedGRPC(),
			EPPAddress: n.cfg.EPP.Listen, DNSAddress: n.cfg.DNS.hint(),
		},
		AppliedIndex: appliedIndex, Log: n.logger.With("service", "gossip"),
	})
	return err
}

// askGossipAddress asks another node where it gossips.
func (n *node) askGossipAddress(id string) string {
	ctx, cancel := context.WithTimeout(context.Background(), n.peers.Timeout(gossipAskTimeout, id))
	defer cancel()
	status, err := n.peers.Status(ctx, id)
	if err != nil {
		return ""
	}
	return status.GetGossipAddress()
}

// hints returns what the services ask gossip with; nil without gossip.
func (n *node) hints() func() []gossip.Hint {
	if n.gossip == nil {
		return nil
	}
	return n.gossip.Peers
}

// heard returns what gossip has heard of a node, else what an operator has told of it.
func (n *node) heard(id string) gossip.Hint {
	if n.gossip != nil {
		for _, hint := range n.gossip.Peers() {
			if hint.NodeID == id {
				return hint
			}
		}
	}
	return n.told.Of(id)
}

// memberIDs returns the nodes of the state; none if it cannot be read, which ends the node elsewhere.
func (n *node) memberIDs() (ids []string) {
	nodes, err := members(n.store)
	if err != nil {
		return nil
	}
	for _, m := range nodes {
		ids = append(ids, m.ID)
	}
	return ids
}

// wishedRole is the role under which this node joined, for the others' information.
func (n *node) wishedRole() string {
	role := registry.RoleReplica
	err := n.store.View(func(tx *store.ReadTx) error {
		if self, ok := tx.Node(n.cfg.NodeID); ok {
			role = self.Role
		}
		return nil
	})
	if err != nil {
		return ""
	}
	return role.String()
}
