package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// refusedClones records the clones of nodes that this leader has kept from taking the place of
// their originals. It maps a node id to the address that the latest clone of that node announced.
type refusedClones struct {
	mu sync.Mutex
	at map[string]string
}

// record notes a refused clone, and reports whether it is new. A clone asks again every second.
func (r *refusedClones) record(nodeID, address string) (isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at == nil {
		r.at = map[string]string{}
	}
	isNew = r.at[nodeID] != address
	r.at[nodeID] = address
	return isNew
}

func (r *refusedClones) forget(nodeID string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.at, nodeID)
}

func (r *refusedClones) list() (list []*clusterpb.RefusedClone) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, address := range r.at {
		list = append(list, &clusterpb.RefusedClone{NodeId: id, GrpcAddress: address})
	}
	slices.SortFunc(list, func(a, b *clusterpb.RefusedClone) int { return cmp.Compare(a.GetNodeId(), b.GetNodeId()) })
	return list
}

// refuseClone refuses a node's new address while another process of the same node still answers at
// the old address. Two machines then have the same certificate and data, and the one that is a
// member keeps its place. The new address is accepted if a program does not report its boot epoch.
func (s *Server) refuseClone(ctx context.Context, node *registry.Node, address string) error {
	if node.GRPCAddress == address || node.GRPCAddress == "" {
		return nil
	}
	present := s.runAt(ctx, node.ID, node.GRPCAddress)
	if present == 0 {
		return nil // nobody is there, so the node has moved
	}
	if asking := s.runAt(ctx, node.ID, address); asking == 0 || asking == present {
		return nil
	}
	if s.refused.record(node.ID, address) {
		s.log.Error("a copy of a node wanted its place and was refused: stop the copy", "node", node.ID, "address", node.GRPCAddress, "copy", address)
		err := s.callAt(ctx, node.ID, node.GRPCAddress, func(ctx context.Context, client clusterpb.PeerClient) error {
			_, err := client.HasCopy(ctx, &clusterpb.HasCopyRequest{GrpcAddress: address})
			return err
		})
		if err != nil { // such as a program that does not know the call
			s.log.Warn("the node could not be told of its copy", "node", node.ID, "error", err)
		}
	}
	return Refuse(registry.CodeStatusProhibits, "grpc_address", address,
		fmt.Sprintf("node %s runs at %s, and this is a copy of it: stop one of them, and have a new node join with a certificate of its own",
			node.ID, node.GRPCAddress))
}

// runAt returns the boot epoch of the node's process at an address, which tells one run of the node
// from another. It returns 0 if no process answers, or if it reports no epoch.
func (s *Server) runAt(ctx context.Context, nodeID, address string) uint64 {
	reported, err := s.statusAt(ctx, nodeID, address)
	if err != nil {
		return 0
	}
	return reported.GetBootEpoch()
}

// HasCopy serves the leader's warning that a clone of this node exists. It logs the warning for the
// operators of this machine.
func (s *peerService) HasCopy(ctx context.Context, req *clusterpb.HasCopyRequest) (*clusterpb.HasCopyResponse, error) {
	s.log.Error("there is a copy of this node, with the same certificate: stop the copy", "copy", req.GetGrpcAddress(), "told_by", Caller(ctx).Name)
	return &clusterpb.HasCopyResponse{}, nil
}
