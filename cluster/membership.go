package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// memberChangeTimeout bounds one attempt at a change of the Raft configuration or of the
	// leader: two commits, or an election.
	memberChangeTimeout = 10 * time.Second
	// noticeTimeout bounds telling a removed node; it is a courtesy.
	noticeTimeout = 2 * time.Second
	// handOverAttempts is how often a successor is asked to take over.
	handOverAttempts = 3
	// successorTimeout is how long an election may take after a handover.
	successorTimeout = 5 * time.Second
)

// addMember has the leader take a node of the state into the Raft configuration.
func (s *Server) addMember(ctx context.Context, nodeID string) error {
	return s.forwarder.onLeader(ctx, memberChangeTimeout, func(ctx context.Context, leaderID string) error {
		if leaderID == s.nodeID {
			return s.addMemberHere(ctx, nodeID)
		}
		return s.peers.addMember(ctx, leaderID, nodeID)
	})
}

// addMemberHere adds the node as a non-voter; autopilot makes it a voter if it is to be one.
func (s *Server) addMemberHere(ctx context.Context, nodeID string) error {
	if err := s.requireLeader(ctx); err != nil {
		return err
	}
	node, servers, err := s.lookUp(nodeID)
	if err != nil {
		return err
	}
	if node == nil {
		return Refuse(registry.CodeObjectDoesNotExist, "node", nodeID, "the state knows no such node")
	}
	at := slices.IndexFunc(servers, func(sv raftnode.Server) bool { return sv.ID == nodeID })
	if at >= 0 && servers[at].Address == node.RaftAddress {
		return nil
	}
	if err := s.raft.AddNonvoter(ctx, nodeID, node.RaftAddress); err != nil {
		return fmt.Errorf("add node %q to the raft configuration: %w", nodeID, err)
	}
	return nil
}

// removeMember has the leader remove a node, also when that is the leader itself.
func (s *Server) removeMember(ctx context.Context, req *clusterpb.RemoveMemberRequest) (*clusterpb.RemoveMemberResponse, error) {
	var (
		resp      *clusterpb.RemoveMemberResponse
		uncertain bool // an earlier attempt may have removed it
	)
	err := s.forwarder.onLeader(ctx, memberChangeTimeout, func(ctx context.Context, leaderID string) (err error) {
		if leaderID == s.nodeID {
			resp, err = s.removeMemberHere(ctx, req)
		} else {
			resp, err = s.peers.removeMember(ctx, leaderID, req)
		}
		if uncertain && errors.Is(err, registry.CodeObjectDoesNotExist) {
			resp, err = &clusterpb.RemoveMemberResponse{Unnotified: true}, nil
		}
		uncertain = uncertain || err != nil && classify(err) == outcomeMaybe
		return err
	})
	return resp, err
}

// removeMemberHere removes a node on the leader. First the state forgets it, which makes
// its certificate worthless at once; then Raft does. A removal that failed between the two
// is finished by repeating it.
func (s *Server) removeMemberHere(ctx context.Context, req *clusterpb.RemoveMemberRequest) (*clusterpb.RemoveMemberResponse, error) {
	nodeID := req.GetNodeId()
	if err := s.requireLeader(ctx); err != nil {
		return nil, err
	}
	plan, err := s.planRevocation(nodeID, req.GetKeepCertificate())
	if err != nil {
		return nil, err
	}
	node, isInRaft, err := s.checkRemoval(ctx, nodeID, plan)
	if err != nil {
		return nil, err
	}
	if nodeID == s.nodeID {
		return nil, s.stepAside(ctx)
	}
	// The notice has its own connection, since the shared one is closed with the revocation.
	notice := s.peers.detach(ctx, nodeID)
	if notice != nil {
		defer func() { _ = notice.Close() }() // nothing depends on it any more
	}
	if node != nil || plan.isBelated {
		if err := s.forgetNode(ctx, req, plan.revokes); err != nil {
			return nil, err
		}
	}
	if isInRaft {
		if err := s.raft.RemoveServer(ctx, nodeID); err != nil {
			return nil, fmt.Errorf("remove node %q from the raft configuration: %w", nodeID, err)
		}
	}
	s.log.Info("node removed", "node", nodeID, "operator", req.GetActor().GetId(), "reason", req.GetReason())
	resp := &clusterpb.RemoveMemberResponse{Unnotified: notice == nil}
	if notice != nil {
		ctx, cancel := s.peers.withTimeout(ctx, noticeTimeout, nodeID)
		defer cancel()
		removed := &clusterpb.RemovedRequest{NodeId: nodeID, Reason: req.GetReason()}
		_, err := clusterpb.NewPeerClient(notice).Removed(ctx, removed)
		resp.Unnotified = err != nil
	}
	return resp, nil
}

// checkRemoval refuses to remove a node that the cluster needs. The node is nil if the state lacks it.
func (s *Server) checkRemoval(
	ctx context.Context, nodeID string, plan revocationPlan,
) (_ *registry.Node, isInRaft bool, _ error) {
	node, servers, err := s.lookUp(nodeID)
	if err != nil {
		return nil, false, err
	}
	at := slices.IndexFunc(servers, func(sv raftnode.Server) bool { return sv.ID == nodeID })
	if node == nil && at < 0 && !plan.isBelated {
		return nil, false, Refuse(registry.CodeObjectDoesNotExist, "node", nodeID, "the cluster has no such node")
	}
	if at >= 0 && votes(servers[at]) && countVoters(servers) == 1 {
		return nil, false, Refuse(registry.CodeStatusProhibits, "node", nodeID, "the only voter cannot be removed")
	}
	if at >= 0 && votes(servers[at]) {
		if err := s.quorumWithout(ctx, servers, nodeID); err != nil {
			return nil, false, err
		}
	}
	if node != nil {
		if err := s.keysWithout(ctx, node); err != nil {
			return nil, false, err
		}
	}
	return node, at >= 0, nil
}

// stepAside hands leadership over before the leader itself is removed; the caller then
// finds the new leader.
func (s *Server) stepAside(ctx context.Context) error {
	if err := s.handOver(ctx, ""); err != nil {
		return err
	}
	return &registry.NotLeaderError{}
}

// handOver gives leadership away. On a busy machine the successor's election can come too late; leadership then stays, and it is tried anew.
func (s *Server) handOver(ctx context.Context, toID string) error {
	for attempt := 1; ; attempt++ {
		err := s.raft.TransferLeadership(ctx, toID)
		if err == nil {
			return nil
		}
		if attempt == handOverAttempts || ctx.Err() != nil || s.requireLeader(ctx) != nil {
			return transferFailed(err)
		}
	}
}

func (s *Server) forgetNode(ctx context.Context, req *clusterpb.RemoveMemberRequest, revoke bool) error {
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: req.GetActor(), Reason: req.GetReason(),
		Body: &fsmpb.Command_NodeRemove{NodeRemove: &fsmpb.NodeRemove{NodeId: req.GetNodeId(), Revoke: revoke}},
	})
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}

// transferLeader has the leader hand over, and returns who leads then. Raft's own answer does not tell:
// it reports success once the leader has stepped down, and a timeout although the successor may still win.
func (s *Server) transferLeader(ctx context.Context, toID string) (string, error) {
	var fromID string
	isWanted := func(id string) bool { return id != "" && (id == toID || toID == "" && id != fromID) }
	err := s.forwarder.onLeader(ctx, memberChangeTimeout, func(ctx context.Context, leaderID string) error {
		switch fromID = cmp.Or(fromID, leaderID); {
		case isWanted(leaderID):
			return nil
		case leaderID == s.nodeID:
			return s.transferLeaderHere(ctx, toID)
		default:
			return s.peers.transferLeader(ctx, leaderID, toID)
		}
	})
	if err != nil && !errors.Is(err, registry.CodeConflict) && !errors.Is(err, registry.CodeOutcomeUnknown) {
		return "", err
	}
	switch leaderID := s.awaitSuccessor(ctx, isWanted); {
	case isWanted(leaderID):
		return leaderID, nil
	case leaderID == "":
		return "", &registry.Error{Code: registry.CodeOutcomeUnknown, Reason: "no new leader is known yet; see: cadastre status", Err: err}
	case err != nil:
		return "", err
	default:
		return "", Refuse(registry.CodeConflict, "node", toID, "the leader stepped down, but "+leaderID+" won the election: try again")
	}
}

// awaitSuccessor returns the leader as soon as it is a wanted one, or else whoever leads after successorTimeout.
func (s *Server) awaitSuccessor(ctx context.Context, isWanted func(id string) bool) string {
	ctx, cancel := context.WithTimeout(ctx, successorTimeout)
	defer cancel()
	for {
		if id, _ := s.raft.Leader(); isWanted(id) || pause.For(ctx, leaderPollInterval) != nil {
			return id
		}
	}
}

func (s *Server) transferLeaderHere(ctx context.Context, toID string) error {
	if err := s.requireLeader(ctx); err != nil {
		return err
	}
	servers, err := s.raft.Servers()
	if err != nil {
		return fmt.Errorf("read the raft configuration: %w", err)
	}
	isVoter := func(sv raftnode.Server) bool { return votes(sv) && (sv.ID == toID || toID == "" && sv.ID != s.nodeID) }
	if toID != s.nodeID && !slices.ContainsFunc(servers, isVoter) {
		return Refuse(registry.CodeStatusProhibits, "node", toID, "there is no such other voter to lead")
	}
	if toID == s.nodeID {
		return nil
	}
	if err := s.refuseShortOfDisk(ctx, toID); err != nil {
		return err
	}
	return s.handOver(ctx, toID)
}

// refuseShortOfDisk refuses a successor with less room than this leader: it would hand leadership back at once. Who does not
// answer is refused by the transfer itself.
func (s *Server) refuseShortOfDisk(ctx context.Context, toID string) error {
	if toID == "" {
		return nil // raft's choice has room
	}
	own, err := s.statusHere()
	if err != nil {
		return err
	}
	ctx, cancel := s.peers.withTimeout(ctx, StatusTimeout, toID)
	defer cancel()
	to, err := s.peers.Status(ctx, toID)
	if err != nil || diskOfStatus(to) <= diskOfStatus(own) {
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "node", toID, fmt.Sprintf(
		"only %d MiB are free on its disk, so that it would hand leadership back at once: make room there first", to.GetDiskFreeBytes()>>20))
}

// transferFailed ends the attempts: whether to try again is for the operator to say.
func transferFailed(err error) error {
	if classify(err) == outcomeNothing {
		return err
	}
	return &registry.Error{Code: registry.CodeConflict, Reason: "the leader could not hand over: " + err.Error(), Err: err}
}

// requireLeader returns nil on a leader whose state holds everything that was committed
// before it was elected.
func (s *Server) requireLeader(ctx context.Context) error {
	if !s.raft.IsLeader() {
		id, address := s.raft.Leader()
		return &registry.NotLeaderError{LeaderID: id, LeaderAddress: address}
	}
	index, err := s.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return s.raft.WaitApplied(ctx, index)
}

// lookUp returns the node of the state, nil if it has none, and the Raft configuration.
func (s *Server) lookUp(nodeID string) (node *registry.Node, servers []raftnode.Server, err error) {
	servers, err = s.raft.Servers()
	if err != nil {
		return nil, nil, fmt.Errorf("read the raft configuration: %w", err)
	}
	err = s.store.View(func(tx *store.ReadTx) error {
		node, _ = tx.Node(nodeID)
		return nil
	})
	return node, servers, err
}

func countVoters(servers []raftnode.Server) int {
	n := 0
	for _, sv := range servers {
		if votes(sv) {
			n++
		}
	}
	return n
}

func votes(sv raftnode.Server) bool { return sv.Suffrage == raftnode.Voter }
