package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// decide logs a decision, and returns its result, which names the proposal that was decided. For a
// list in several parts, that is the proposal that stands for it, whichever part the request names.
func (s *AdminService) decide(ctx context.Context, req *clusterpb.DecideProposalRequest) (result *fsmpb.Result, _ error) {
	var decisions []*fsmpb.Command
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) (err error) {
		decisions, err = decisionsOn(ctx, tx, req)
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(decisions) > 1 { // a caller who hangs up must not leave half a list in force
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), core.CallTimeout)
		defer cancel()
	}
	for i, decision := range decisions {
		if result, err = s.forwarder.Propose(ctx, decision); err == nil {
			err = cmp.Or(fsm.ResultError(result), core.DecisionError(result))
		}
		if err != nil && i > 0 {
			return nil, &registry.Error{
				Code: registry.CodeConflict, Field: "proposal", Value: fmt.Sprint(req.GetNumber()), Err: err,
				Reason: fmt.Sprintf("the decision was broken off after %d of %d parts of the list: decide again for the rest", i, len(decisions)),
			}
		}
		if err != nil {
			return nil, err
		}
	}
	return result, nil
}

// decisionsOn returns the commands of a decision: one for each part that waits, the first part last.
// It refuses the approval of a list unless all of it can be carried out.
func decisionsOn(ctx context.Context, tx *store.ReadTx, req *clusterpb.DecideProposalRequest) (decisions []*fsmpb.Command, _ error) {
	decisionOn := func(number uint64) *fsmpb.Command {
		decision := &fsmpb.ApprovalDecide{Number: number, Approve: req.GetApprove(), Undone: req.GetUndone()}
		return &fsmpb.Command{Actor: CallerActor(ctx), Reason: req.GetReason(), Body: &fsmpb.Command_ApprovalDecide{ApprovalDecide: decision}}
	}
	p, found := tx.Proposal(req.GetNumber())
	if !found {
		return []*fsmpb.Command{decisionOn(req.GetNumber())}, nil
	}
	p = core.FirstPartOf(tx, p)
	caller := CallerActor(ctx).GetId()
	mayDecide := fsm.Rules().MayDecide(tx, caller, p) || core.IsAuthor(p, caller)
	if p.PartsLeft == 0 || !p.IsOpen() || core.HasLapsed(tx, p) || !mayDecide { // Apply words the refusal
		return []*fsmpb.Command{decisionOn(p.Number)}, nil
	}
	parts, _ := core.LaterParts(tx, p)
	for _, part := range append(parts, p) {
		if part.IsOpen() {
			decisions = append(decisions, decisionOn(part.Number))
		}
	}
	if !req.GetApprove() {
		return decisions, nil
	}
	if obstacle := core.Obstacle(tx, p); obstacle != "" {
		return nil, Refuse(registry.CodeStatusProhibits, "proposal", fmt.Sprint(p.Number), obstacle)
	}
	return decisions, tryApprovals(ctx, tx, p, decisions)
}

// tryApprovals returns the first refusal that the approvals of the parts of the list p would meet.
func tryApprovals(ctx context.Context, tx *store.ReadTx, p *registry.Proposal, approvals []*fsmpb.Command) error {
	results, err := fsm.DryRun(tx, approvals, ctx.Err)
	if err != nil {
		return err
	}
	for _, result := range results {
		refused, isRefused := errors.AsType[*registry.Error](fsm.ResultError(result))
		if core.DecisionError(result) != nil {
			refused, isRefused = &registry.Error{Code: registry.CodeConflict, Field: "proposal"}, true
			refused.Reason = "nothing was done; refuse the list and have it sent again, because a part of it cannot be carried out"
			if why := result.GetErrors(); len(why) > 0 {
				refused.Reason += ": " + why[0].GetReason()
			}
		}
		if isRefused && refused.Field == "proposal" {
			refused.Value = fmt.Sprint(p.Number)
		}
		if isRefused {
			return refused
		}
	}
	return nil
}
