package cluster

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"cadastre/internal/pause"
	"cadastre/raftnode"
	"cadastre/registry"
)

// raftProblem returns why the leader cannot count on a server, or nil if it can. It looks only at
// the leader's Raft status, because entries and votes travel over the Raft port, and an answer on
// another port proves nothing.
func raftProblem(leader *raftnode.Status, server raftnode.Server) error {
	contact := leader.Peers[server.ID]
	if !contact.IsRecent {
		return fmt.Errorf("the leader hears nothing of it by Raft, at %s: look at raft.listen and raft.advertise in its configuration, and at firewalls between the nodes",
			server.Address)
	}
	if contact.LastLogIndex+maxVoterLag < leader.LastLogIndex {
		return fmt.Errorf("its log is %d entries behind", leader.LastLogIndex-contact.LastLogIndex)
	}
	return nil
}

// raftSilent lists the servers that do not answer this node over Raft. It returns none unless this
// node is the leader.
func (s *Server) raftSilent() (ids []string) {
	if !s.raft.IsLeader() {
		return nil
	}
	status, err := s.raft.Status()
	if err != nil {
		return nil // it has just stopped
	}
	for id, contact := range status.Peers {
		if !contact.IsRecent {
			ids = append(ids, id)
		}
	}
	return ids
}

// voterProblem returns why a voter does not count towards a majority, or nil if it does. The voter
// must answer over Raft, and also on its gRPC port, through which the leader has its term confirmed
// for reads.
func (s *Server) voterProblem(ctx context.Context, server raftnode.Server) error {
	status, err := s.raft.Status()
	if err == nil {
		err = raftProblem(&status, server)
	}
	if err == nil {
		_, err = s.peers.Status(ctx, server.ID)
	}
	return err
}

// awaitVoter repeats voterProblem for up to StatusTimeout, until it finds no problem. The first
// error may come from a connection that has been broken for a long time.
func (s *Server) awaitVoter(ctx context.Context, server raftnode.Server) error {
	ctx, cancel := s.peers.withTimeout(ctx, StatusTimeout, server.ID)
	defer cancel()
	for {
		asked, stop := s.peers.withTimeout(ctx, StatusTimeout/2, server.ID)
		err := s.voterProblem(asked, server)
		stop()
		if err == nil || pause.For(ctx, answerRetry) != nil {
			return err
		}
	}
}

// quorumWithout returns an error unless a majority of the voters that remain without the node is
// healthy. Taking a vote away must never be what stops the cluster.
func (s *Server) quorumWithout(ctx context.Context, servers []raftnode.Server, nodeID string) error {
	var (
		group    errgroup.Group
		mu       sync.Mutex
		problems []string
		stay     int
	)
	group.SetLimit(MaxStatusCalls)
	for _, sv := range servers {
		if !votes(sv) || sv.ID == nodeID {
			continue
		}
		stay++
		if sv.ID == s.nodeID {
			continue
		}
		group.Go(func() error {
			if err := s.awaitVoter(ctx, sv); err != nil {
				mu.Lock()
				defer mu.Unlock()
				problems = append(problems, fmt.Sprintf("%s: %v", sv.ID, err))
			}
			return nil
		})
	}
	_ = group.Wait() // a node that does not answer is a finding, not an error
	if stay == 0 {
		return Refuse(registry.CodeStatusProhibits, "node", nodeID, "it is the only voter")
	}
	if needed, answer := stay/2+1, stay-len(problems); answer < needed {
		return Refuse(registry.CodeStatusProhibits, "node", nodeID,
			fmt.Sprintf("of the %d voters that would stay only %d answer, and %d are needed: bring the others back first (%s)",
				stay, answer, needed, strings.Join(problems, "; ")))
	}
	return nil
}
