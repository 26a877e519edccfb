package cluster

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/raftnode"
)

// AskNameServers asks the name servers of one of the registry's zones for the leader.
func (s *peerService) AskNameServers(ctx context.Context, req *clusterpb.AskNameServersRequest) (*clusterpb.AskNameServersResponse, error) {
	if s.askNameServers == nil {
		return &clusterpb.AskNameServersResponse{}, nil
	}
	return s.askNameServers(ctx, req)
}

// AskNameServersAtVoters has the other voters ask name servers, for which each needs at most the given time. It
// returns the answers of each voter. One that does not respond has none.
func (s *Server) AskNameServersAtVoters(ctx context.Context, req *clusterpb.AskNameServersRequest, needs time.Duration) [][]*clusterpb.NameServerAnswer {
	members, _ := s.raft.Servers() // none before Raft has started
	voters := slices.DeleteFunc(members, func(m raftnode.Server) bool { return m.ID == s.nodeID || m.Suffrage != raftnode.Voter })
	return askEach(voters, func(voter raftnode.Server) []*clusterpb.NameServerAnswer {
		ctx, cancel := s.peers.withTimeout(ctx, needs+StatusTimeout, voter.ID)
		defer cancel()
		client, err := s.peers.Client(ctx, voter.ID)
		if err != nil {
			return nil
		}
		response, _ := client.AskNameServers(ctx, req) // nil after an error
		return response.GetAnswers()
	})
}
