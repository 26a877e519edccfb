package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// announceInterval is the pause before a node whose addresses have changed tries again
	// to tell the leader: soon, because until then the leader cannot reach it.
	announceInterval = time.Second
	// announceTimeout bounds one attempt: two commits.
	announceTimeout = 2 * memberChangeTimeout
)

// Announce works on the leader only. A node can speak for itself only: its id is that of
// its certificate.
func (s *peerService) Announce(ctx context.Context, req *clusterpb.AnnounceRequest) (*clusterpb.AnnounceResponse, error) {
	if err := checkHostPort("raft_address", req.GetRaftAddress()); err != nil {
		return nil, err
	}
	if err := checkHostPort("grpc_address", req.GetGrpcAddress()); err != nil {
		return nil, err
	}
	if err := s.updateAddressesHere(ctx, Caller(ctx).Name, req); err != nil {
		return nil, err
	}
	return &clusterpb.AnnounceResponse{}, nil
}

// updateAddressesHere records a member's addresses on the leader, first in the state and
// then in Raft's configuration. Repeating it finishes what failed half-way.
func (s *Server) updateAddressesHere(ctx context.Context, nodeID string, req *clusterpb.AnnounceRequest) error {
	if err := s.requireLeader(ctx); err != nil {
		return err
	}
	node, _, err := s.lookUp(nodeID)
	if err != nil {
		return err
	}
	if node == nil {
		return Refuse(registry.CodeObjectDoesNotExist, "node", nodeID, "the state knows no such node")
	}
	if err := s.refuseClone(ctx, node, req.GetGrpcAddress()); err != nil {
		return err
	}
	if nodeID == s.nodeID && (node.RaftAddress != req.GetRaftAddress() || node.GRPCAddress != req.GetGrpcAddress()) {
		if err := s.reachedByOthers(ctx, req); err != nil {
			return err
		}
	}
	if node.RaftAddress != req.GetRaftAddress() && nodeID != s.nodeID {
		// A voter that is sent to a wrong address is lost for the majority, and the correction
		// needs one.
		if err := s.raft.Reach(nodeID, req.GetRaftAddress()); err != nil {
			return &registry.Error{Code: registry.CodeStatusProhibits, Field: "raft_address", Value: req.GetRaftAddress(), Err: err,
				Reason: "the leader cannot connect to the node there, so its previous address is kept: check raft.listen, raft.advertise and firewalls"}
		}
	}
	grpcAddress, unreached := req.GetGrpcAddress(), s.unreachedAt(ctx, node, req.GetGrpcAddress())
	if unreached != nil {
		grpcAddress = node.GRPCAddress // and Raft's may still be right
	}
	if node.RaftAddress != req.GetRaftAddress() || node.GRPCAddress != grpcAddress || !hasDNSAddresses(node, req) {
		result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: systemCluster},
			Body: &fsmpb.Command_NodeUpdate{NodeUpdate: &fsmpb.NodeUpdate{
				NodeId: nodeID, RaftAddress: req.GetRaftAddress(), GrpcAddress: grpcAddress,
				DnsAddresses: req.GetDnsAddresses(),
			}},
		})
		if err != nil {
			return err
		}
		if err := fsm.ResultError(result); err != nil {
			return err
		}
		s.refused.forget(nodeID)
		s.log.Info("node has other addresses", "node", nodeID, "raft_address", req.GetRaftAddress(), "grpc_address", grpcAddress)
	}
	return cmp.Or(unreached, s.addMemberHere(ctx, nodeID))
}

// reachedByOthers has the others try this leader's new addresses: it cannot judge them itself, and where it is wrong it is lost for them
// as soon as another leads. One that finds it is enough, and so is nobody who can tell.
func (s *Server) reachedByOthers(ctx context.Context, req *clusterpb.AnnounceRequest) error {
	others, _ := s.ownMembership()
	problem := ""
	for _, id := range others {
		told, err := s.peers.reach(ctx, id, req)
		if err != nil {
			continue
		}
		if told == "" {
			return nil
		}
		problem = fmt.Sprintf("node %s: %s", id, told)
	}
	if problem == "" {
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "address", req.GetRaftAddress()+" and "+req.GetGrpcAddress(),
		"the other nodes do not find this one there, so its previous addresses are kept: check raft.advertise, grpc.advertise and firewalls ("+problem+")")
}

// Reach tries the calling leader's addresses.
func (s *peerService) Reach(ctx context.Context, req *clusterpb.ReachRequest) (*clusterpb.ReachResponse, error) {
	if err := checkHostPort("raft_address", req.GetRaftAddress()); err != nil {
		return nil, err
	}
	if err := checkHostPort("grpc_address", req.GetGrpcAddress()); err != nil {
		return nil, err
	}
	err := s.raft.Reach(Caller(ctx).Name, req.GetRaftAddress())
	if err == nil {
		_, err = s.statusAt(ctx, Caller(ctx).Name, req.GetGrpcAddress())
	}
	out := &clusterpb.ReachResponse{}
	if err != nil {
		out.Problem = err.Error()
	} else if err := TryPort(ctx, req.GetGossipAddress()); err != nil {
		out.GossipProblem = err.Error()
	}
	return out, nil
}

// unreachedAt returns why another node is not to be looked for at a new address: nobody is there, or somebody else.
func (s *Server) unreachedAt(ctx context.Context, node *registry.Node, address string) error {
	if node.ID == s.nodeID || node.GRPCAddress == address || node.GRPCAddress == "" {
		return nil
	}
	if _, err := s.statusAt(ctx, node.ID, address); err != nil {
		return &registry.Error{Code: registry.CodeStatusProhibits, Field: "grpc_address", Value: address, Err: err,
			Reason: "the leader cannot connect to the node there, so its previous address is kept: check grpc.listen, grpc.advertise and firewalls"}
	}
	return nil
}

// AnnounceAddresses tells the leader where this node is reached, if that is not what the
// state says, and returns when the state does. A node that was moved knows no leader,
// because nobody reaches it: it asks the others who leads.
func (s *Server) AnnounceAddresses(ctx context.Context, own *clusterpb.AnnounceRequest) error {
	for told := ""; ctx.Err() == nil; {
		req := s.storablePart(own)
		if s.isKnownAt(req) {
			if len(req.GetDnsAddresses()) == len(own.GetDnsAddresses()) {
				return nil
			}
			_ = pause.For(ctx, announceInterval) // until the feature level is raised
			continue
		}
		err := s.announce(ctx, req)
		if err == nil {
			s.log.Info("the cluster has been told this node's addresses",
				"raft_address", req.GetRaftAddress(), "grpc_address", req.GetGrpcAddress())
		} else if err.Error() != told && ctx.Err() == nil {
			told = err.Error()
			s.log.Warn("the cluster could not be told this node's addresses yet; trying again", "error", err)
		}
		_ = pause.For(ctx, announceInterval) // cut short when the node stops
	}
	return nil
}

// storablePart leaves out the addresses that the cluster's feature level does not keep.
func (s *Server) storablePart(own *clusterpb.AnnounceRequest) *clusterpb.AnnounceRequest {
	part := &clusterpb.AnnounceRequest{RaftAddress: own.GetRaftAddress(), GrpcAddress: own.GetGrpcAddress()}
	_ = s.store.View(func(tx *store.ReadTx) error { // a failure ends the node elsewhere
		if tx.FeatureLevel() >= registry.LevelRetiredAddresses {
			part.DnsAddresses = own.GetDnsAddresses()
		}
		return nil
	})
	return part
}

func hasDNSAddresses(node *registry.Node, req *clusterpb.AnnounceRequest) bool {
	return slices.EqualFunc(node.DNSAddresses, req.GetDnsAddresses(), func(address netip.Addr, text string) bool {
		return address.String() == text
	})
}

// isKnownAt says whether the state has this node at the addresses, or does not have it at
// all, which is for others to find out.
func (s *Server) isKnownAt(req *clusterpb.AnnounceRequest) (known bool) {
	inState := true
	err := s.store.View(func(tx *store.ReadTx) error {
		node, found := tx.Node(s.nodeID)
		inState = !found || node.RaftAddress == req.GetRaftAddress() && node.GRPCAddress == req.GetGrpcAddress() &&
			hasDNSAddresses(node, req)
		return nil
	})
	if err != nil || !inState {
		return false
	}
	servers, err := s.raft.Servers()
	if err != nil {
		return false
	}
	for _, sv := range servers {
		if sv.ID == s.nodeID {
			return sv.Address == req.GetRaftAddress()
		}
	}
	return true
}

// announce makes one attempt.
func (s *Server) announce(ctx context.Context, req *clusterpb.AnnounceRequest) error {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	if s.raft.IsLeader() {
		return s.updateAddressesHere(ctx, s.nodeID, req)
	}
	others, _ := s.ownMembership()
	var errs []error
	for _, id := range others {
		asked, stop := s.peers.withTimeout(ctx, StatusTimeout, id)
		status, err := s.peers.Status(asked, id)
		stop()
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if status.GetLeaderId() == "" {
			continue
		}
		// It may be this very node: then the one that leads says that this is a copy of it.
		if err = s.peers.announce(ctx, status.GetLeaderId(), req); err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	if len(errs) == 0 {
		return errors.New("no node knows another leader")
	}
	return errors.Join(errs...)
}
