package cluster

import (
	"context"

	"cadastre/cluster/clusterpb"
)

// statusFor answers a request for this node's status. Its health is left out unless it is asked
// for: nodes ask each other often, and the list of clients is long.
func (s *Server) statusFor(req *clusterpb.StatusRequest) (*clusterpb.StatusResponse, error) {
	status, err := s.statusAbout(req.GetAboutNode())
	if err != nil || !req.GetWithHealth() {
		return status, err
	}
	status.Health = &clusterpb.NodeHealth{
		Leads: status.GetIsLeader(), FeatureLevel: status.GetFeatureLevel(), MaxFeatureLevel: status.GetMaxFeatureLevel(),
		TrustedAuthorities: uint32(len(status.GetTrustedSha256())),
	}
	if s.tellHealth != nil {
		s.tellHealth(status.Health)
	}
	s.tellClients(status)
	return status, nil
}

// statusWithHealth asks a member, which may be this node, for its status including its health.
func (s *Server) statusWithHealth(ctx context.Context, nodeID string) (*clusterpb.StatusResponse, error) {
	req := &clusterpb.StatusRequest{WithHealth: true}
	if nodeID == s.nodeID {
		return s.statusFor(req)
	}
	client, err := s.peers.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	status, err := client.Status(ctx, req)
	return status, clusterpb.ErrorFromStatus(err)
}
