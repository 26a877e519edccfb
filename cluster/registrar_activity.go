package cluster

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// activityTimeout is short, because a page waits for it.
	activityTimeout = time.Second
	// maxActivityBytes bounds a response. It has room for a full ring buffer of activity with the
	// longest texts.
	maxActivityBytes = 256 << 10
)

// RegistrarActivity returns this node's record of a registrar's activity to another node.
func (s *peerService) RegistrarActivity(_ context.Context, req *clusterpb.RegistrarActivityRequest) (*clusterpb.RegistrarActivityResponse, error) {
	return s.localActivity(registry.RegistrarID(req.GetRegistrarId()))
}

func (s *Server) localActivity(id registry.RegistrarID) (*clusterpb.RegistrarActivityResponse, error) {
	found := false
	err := s.store.View(func(tx *store.ReadTx) error {
		_, found = tx.Registrar(id)
		return nil
	})
	if !found || s.activity == nil {
		return &clusterpb.RegistrarActivityResponse{}, err
	}
	return s.activity(id), nil
}

// ActivityOf asks every node what it remembers of a registrar's activity. It needs no leader. It
// checks no rights; the caller has to do that.
func (s *Server) ActivityOf(ctx context.Context, id registry.RegistrarID) ([]*clusterpb.RegistrarActivityResponse, error) {
	var nodes []registry.Node
	err := s.store.View(func(tx *store.ReadTx) error {
		nodes = tx.Nodes()
		return nil
	})
	if err != nil {
		return nil, err
	}
	return askEach(nodes, func(node registry.Node) *clusterpb.RegistrarActivityResponse {
		answer, err := s.askActivity(ctx, node.ID, id)
		if err != nil {
			answer = &clusterpb.RegistrarActivityResponse{Silent: true}
		}
		answer.NodeId = node.ID
		return answer
	}), nil
}

func (s *Server) askActivity(ctx context.Context, nodeID string, id registry.RegistrarID) (*clusterpb.RegistrarActivityResponse, error) {
	if nodeID == s.nodeID {
		return s.localActivity(id)
	}
	ctx, cancel := s.peers.withTimeout(ctx, activityTimeout, nodeID)
	defer cancel()
	client, err := s.peers.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	return client.RegistrarActivity(ctx, &clusterpb.RegistrarActivityRequest{RegistrarId: string(id)}, grpc.MaxCallRecvMsgSize(maxActivityBytes))
}
