package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/gossip"
	"cadastre/internal/pause"
	"cadastre/registry"
)

const (
	// maxAddressOverrides bounds how many addresses one call may bring: more than a cluster has
	// nodes.
	maxAddressOverrides = 256
	// findTimeout is how long a node is looked for where an operator says that it is: it may be
	// starting, or busy.
	findTimeout = 5 * time.Second
	findPause   = 200 * time.Millisecond
)

// AddressOverrides holds node addresses that an operator has supplied because the nodes are no
// longer at the addresses in the state. It is kept only in memory: once the nodes have found each
// other, they put their new addresses into the state themselves.
type AddressOverrides struct {
	mu     sync.Mutex
	byNode map[string]gossip.Hint
}

// Of returns the addresses that were supplied for a node.
func (t *AddressOverrides) Of(nodeID string) gossip.Hint {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byNode[nodeID]
}

func (t *AddressOverrides) record(nodes []*clusterpb.NodeAddress) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byNode == nil {
		t.byNode = map[string]gossip.Hint{}
	}
	for _, n := range nodes {
		t.byNode[n.GetNodeId()] = gossip.Hint{NodeID: n.GetNodeId(), RaftAddress: n.GetRaftAddress(), GRPCAddress: n.GetGrpcAddress()}
	}
}

// FindPeers connects to the nodes at the addresses that the operator gives, and tells all of them
// each other's addresses. If a node does not answer at its address, or another node does, nothing
// is changed.
func (s *AdminService) FindPeers(ctx context.Context, req *clusterpb.FindPeersRequest) (*clusterpb.FindPeersResponse, error) {
	found := make([]*clusterpb.NodeAddress, len(req.GetPeers()))
	if len(found) == 0 || len(found) > maxAddressOverrides {
		return nil, Refuse(registry.CodeParameterRange, "peers", fmt.Sprint(len(found)), fmt.Sprintf("want 1 to %d", maxAddressOverrides))
	}
	own, err := s.statusHere()
	if err != nil {
		return nil, err
	}
	var asking errgroup.Group
	asking.SetLimit(MaxStatusCalls)
	for i, peer := range req.GetPeers() {
		asking.Go(func() (err error) {
			found[i], err = s.findPeer(ctx, peer)
			return err
		})
	}
	if err := asking.Wait(); err != nil {
		return nil, err
	}
	s.told.record(found)
	all := append([]*clusterpb.NodeAddress{{NodeId: s.nodeID, GrpcAddress: own.GetGrpcAddress(), RaftAddress: own.GetRaftAddress()}}, found...)
	for _, peer := range found {
		asking.Go(func() error { return s.introduce(ctx, peer, all) })
	}
	if err := asking.Wait(); err != nil {
		return nil, err
	}
	s.log.Info("an operator told where other nodes are", "operator", Caller(ctx).Name, "nodes", len(found))
	return &clusterpb.FindPeersResponse{Found: found}, nil
}

// findPeer asks a node, at the given gRPC address, for its Raft address.
func (s *Server) findPeer(ctx context.Context, peer *clusterpb.NodeAddress) (*clusterpb.NodeAddress, error) {
	id := peer.GetNodeId()
	address := peer.GetGrpcAddress()
	if err := checkHostPort("peer", address); err != nil {
		return nil, err
	}
	known, err := s.knowsNode(id)
	if err != nil {
		return nil, err
	}
	if !known || id == s.nodeID {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "peer", id, "want another member; see: cadastre cluster members --local")
	}
	var reported *clusterpb.StatusResponse
	err = retryUntilFound(ctx, func(ctx context.Context) (err error) {
		reported, err = s.statusAt(ctx, id, address)
		return err
	})
	if err != nil {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Field: "peer", Value: id + "=" + address, Err: err,
			Reason: "the node does not answer there: give its grpc address, and start it first"}
	}
	if reported.GetRaftAddress() == "" {
		return nil, Refuse(registry.CodeUnimplementedOption, "peer", id,
			"its program is too old to tell its raft address: name the gossip address of another node as gossip.seeds there")
	}
	return &clusterpb.NodeAddress{NodeId: id, GrpcAddress: address, RaftAddress: reported.GetRaftAddress()}, nil
}

// retryUntilFound calls until the call succeeds, and returns the last error after findTimeout.
func retryUntilFound(ctx context.Context, call func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	for {
		err := call(ctx)
		if err == nil || pause.For(ctx, findPause) != nil {
			return err
		}
	}
}

// introduce tells a node where the others are.
func (s *Server) introduce(ctx context.Context, peer *clusterpb.NodeAddress, all []*clusterpb.NodeAddress) error {
	err := retryUntilFound(ctx, func(ctx context.Context) error {
		return s.callAt(ctx, peer.GetNodeId(), peer.GetGrpcAddress(), func(ctx context.Context, client clusterpb.PeerClient) error {
			_, err := client.Meet(ctx, &clusterpb.MeetRequest{Nodes: all})
			return err
		})
	})
	if err != nil {
		return &registry.Error{Code: registry.CodeUnavailable, Field: "peer", Value: peer.GetNodeId(), Err: err,
			Reason: "the node answered, but could not be told where the others are: repeat the command"}
	}
	return nil
}

// Meet records the addresses that another member sends. It need not verify them, because whoever
// answers at an address still has to prove its identity with a certificate.
func (s *peerService) Meet(_ context.Context, req *clusterpb.MeetRequest) (*clusterpb.MeetResponse, error) {
	if len(req.GetNodes()) > maxAddressOverrides+1 {
		return nil, Refuse(registry.CodeParameterRange, "nodes", fmt.Sprint(len(req.GetNodes())), "too many nodes in one call")
	}
	for _, n := range req.GetNodes() {
		if err := errors.Join(checkHostPort("raft_address", n.GetRaftAddress()), checkHostPort("grpc_address", n.GetGrpcAddress())); err != nil {
			return nil, err
		}
	}
	s.told.record(req.GetNodes())
	return &clusterpb.MeetResponse{}, nil
}

// callAt calls a node at an address, over a connection for this call only.
func (s *Server) callAt(ctx context.Context, nodeID, address string, call func(ctx context.Context, client clusterpb.PeerClient) error) error {
	ctx, cancel := context.WithTimeout(ctx, DialTimeout)
	defer cancel()
	failure := &dialFailure{}
	conn, err := dialNoting(s.creds, nodeID, address, failure)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // one answer was all
	if err := awaitReady(ctx, conn, func() time.Duration { return DialTimeout }); err != nil {
		return errors.New(failure.reason(err.Error()))
	}
	return call(ctx, clusterpb.NewPeerClient(conn))
}

// statusAt asks for the status of the node at an address, regardless of the address that the state
// has for it.
func (s *Server) statusAt(ctx context.Context, nodeID, address string) (reported *clusterpb.StatusResponse, err error) {
	err = s.callAt(ctx, nodeID, address, func(ctx context.Context, client clusterpb.PeerClient) (err error) {
		reported, err = client.Status(ctx, &clusterpb.StatusRequest{})
		return err
	})
	return reported, err
}
