package node

import (
	"context"
	"fmt"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/turns"
	"cadastre/registry"
)

// inTurn runs fn, which is heavy local work, at a time when neither this node nor another voter
// does such work. what names the work in the logs of all nodes. fn must not call inTurn.
func (n *node) inTurn(ctx context.Context, what string, fn func(context.Context) error) error {
	return n.turns.Do(ctx, what, fn)
}

// askForClaims implements turns.Queue.Ask. It returns the other voters' claims to a turn, and the
// voters that did not answer. A replica asks nobody, because no commit waits for it. The roles come
// from the state, which a node has even while it is out of Raft.
func (n *node) askForClaims(ctx context.Context) (claims []turns.Claim, silent []string, err error) {
	nodes, err := members(n.store)
	if err != nil {
		return nil, nil, fmt.Errorf("find the voters to take turns with: %w", err)
	}
	var voters []string
	for _, member := range nodes {
		if member.Role == registry.RoleVoter {
			voters = append(voters, member.ID)
		}
	}
	self := slices.Index(voters, n.cfg.NodeID)
	if self < 0 {
		return nil, nil, nil
	}
	silent = slices.Delete(voters, self, self+1)
	for _, status := range n.peers.Statuses(ctx, silent) {
		silent = slices.DeleteFunc(silent, func(id string) bool { return id == status.GetNodeId() })
		for _, c := range status.GetTurnClaims() {
			claims = append(claims, turns.Claim{Node: status.GetNodeId(), Work: c.GetWork(), Ticket: c.GetTicket(), HasBegun: c.GetHasBegun()})
		}
	}
	return claims, silent, nil
}

// turnClaims returns this node's claims for its status.
func (n *node) turnClaims() (claims []*clusterpb.TurnClaim) {
	for _, c := range n.turns.Claims() {
		claims = append(claims, &clusterpb.TurnClaim{Work: c.Work, Ticket: c.Ticket, HasBegun: c.HasBegun})
	}
	return claims
}
