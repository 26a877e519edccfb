package cluster

import (
	"context"
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// answerRetry is the pause before a node that did not answer is asked again.
const answerRetry = 100 * time.Millisecond

// SetRole changes whether a node is to vote.
func (s *AdminService) SetRole(ctx context.Context, req *clusterpb.SetRoleRequest) (*clusterpb.ChangeRoleResponse, error) {
	role := registry.NodeRole(req.GetRole())
	if role != registry.RoleVoter && role != registry.RoleReplica {
		return nil, Refuse(registry.CodeParameterRange, "role", "", "want voter or replica")
	}
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	resp, err := s.changeRole(ctx, &clusterpb.ChangeRoleRequest{
		NodeId: req.GetNodeId(), Role: req.GetRole(), Actor: CallerActor(ctx), Reason: req.GetReason(),
	})
	if err == nil {
		noteMemberChange(ctx)
	}
	return resp, err
}

// ChangeRole works on the leader only.
func (s *peerService) ChangeRole(ctx context.Context, req *clusterpb.ChangeRoleRequest) (*clusterpb.ChangeRoleResponse, error) {
	if req.GetActor().GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		return nil, Refuse(registry.CodeAuthorization, "actor", req.GetActor().GetId(), "only an operator changes roles")
	}
	return s.changeRoleHere(ctx, req)
}

// changeRole has the leader do it, also when the change is about the leader itself.
func (s *Server) changeRole(ctx context.Context, req *clusterpb.ChangeRoleRequest) (resp *clusterpb.ChangeRoleResponse, err error) {
	err = s.forwarder.onLeader(ctx, memberChangeTimeout, func(ctx context.Context, leaderID string) (err error) {
		if leaderID == s.nodeID {
			resp, err = s.changeRoleHere(ctx, req)
		} else {
			resp, err = s.peers.changeRole(ctx, leaderID, req)
		}
		return err
	})
	return resp, err
}

// changeRoleHere first records the wish, so that autopilot gives no vote back, and then
// takes the vote away. A vote is given by autopilot, once the node has proven fit. A change
// that failed between the two is finished by repeating it.
func (s *Server) changeRoleHere(ctx context.Context, req *clusterpb.ChangeRoleRequest) (*clusterpb.ChangeRoleResponse, error) {
	if err := s.requireLeader(ctx); err != nil {
		return nil, err
	}
	node, servers, err := s.lookUp(req.GetNodeId())
	if err != nil {
		return nil, err
	}
	if node == nil {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "node", req.GetNodeId(), "there is no such member; see: cadastre cluster members")
	}
	role, hasVote := registry.NodeRole(req.GetRole()), false
	for _, sv := range servers {
		hasVote = hasVote || sv.ID == node.ID && votes(sv)
	}
	if role == registry.RoleReplica && hasVote {
		if err := s.quorumWithout(ctx, servers, node.ID); err != nil {
			return nil, err
		}
	}
	if role == registry.RoleReplica && node.Role == registry.RoleVoter {
		if err := s.keysWithout(ctx, node); err != nil {
			return nil, err
		}
	}
	if role == registry.RoleReplica && hasVote {
		if node.ID == s.nodeID {
			return nil, s.stepAside(ctx)
		}
	}
	if node.Role != role {
		if err := s.recordRole(ctx, req); err != nil {
			return nil, err
		}
	}
	if role == registry.RoleReplica && hasVote {
		if err := s.raft.DemoteVoter(ctx, node.ID); err != nil {
			return nil, fmt.Errorf("take the vote of node %q away: %w", node.ID, err)
		}
		hasVote = false
	}
	s.log.Info("role changed", "node", node.ID, "role", role.String(), "operator", req.GetActor().GetId(), "reason", req.GetReason())
	return s.roleAnswer(hasVote)
}

func (s *Server) recordRole(ctx context.Context, req *clusterpb.ChangeRoleRequest) error {
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: req.GetActor(), Reason: req.GetReason(),
		Body: &fsmpb.Command_NodeRole{NodeRole: &fsmpb.NodeRole{NodeId: req.GetNodeId(), Role: req.GetRole()}},
	})
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}

func (s *Server) roleAnswer(hasVote bool) (*clusterpb.ChangeRoleResponse, error) {
	resp := &clusterpb.ChangeRoleResponse{Votes: hasVote}
	err := s.store.View(func(tx *store.ReadTx) error {
		for _, n := range tx.Nodes() {
			if n.Role == registry.RoleVoter {
				resp.WishedVoters++
			}
		}
		return nil
	})
	if resp.WishedVoters%2 == 0 {
		resp.Warning = fmt.Sprintf("%d members are to vote, an even number: four voters tolerate no more failures than three. One of them waits for its vote, or one should be demoted", resp.WishedVoters)
	}
	return resp, err
}
