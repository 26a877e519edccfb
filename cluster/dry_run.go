package cluster

import (
	"context"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// DryRunCall makes the checks of a call that changes the cluster itself, and changes nothing.
func (s *AdminService) DryRunCall(ctx context.Context, req *clusterpb.DryRunCallRequest) (*clusterpb.DryRunCallResponse, error) {
	err := s.requireLeader(ctx)
	if err != nil {
		return nil, err
	}
	var (
		out     = &clusterpb.DryRunCallResponse{}
		method  string
		request any
		command *fsmpb.Command
	)
	switch call := req.GetCall().(type) {
	case *clusterpb.DryRunCallRequest_Remove:
		method = clusterpb.Admin_Remove_FullMethodName
		request = call.Remove
		err = s.tryRemoval(ctx, call.Remove)
	case *clusterpb.DryRunCallRequest_RaiseLevel:
		method = clusterpb.Admin_RaiseLevel_FullMethodName
		request = call.RaiseLevel
		out.Levels, command, err = s.prepareRaise(ctx, call.RaiseLevel)
	case *clusterpb.DryRunCallRequest_RevokeOperator:
		method = clusterpb.Admin_RevokeOperator_FullMethodName
		request = call.RevokeOperator
		command, err = prepareRevocation(ctx, call.RevokeOperator)
	default:
		err = Refuse(registry.CodeParameterSyntax, "call", "", "this node has no dry run for it: ask a node of your program's version")
	}
	if err != nil {
		return nil, err
	}
	asks := false
	err = s.store.View(func(tx *store.ReadTx) error {
		rules := tx.ApprovalRules()
		asks = rules.Asks(calls.Of(method).Group(request))
		if command == nil {
			return nil
		}
		results, err := fsm.DryRun(tx, []*fsmpb.Command{command}, ctx.Err)
		if err != nil {
			return err
		}
		return fsm.ResultError(results[0])
	})
	if err != nil || !asks {
		return out, err
	}
	out.NeedsApproval = true
	return out, s.requireNoLockout(ctx, request)
}

func (s *Server) tryRemoval(ctx context.Context, req *clusterpb.RemoveRequest) error {
	if err := CheckReason(req.GetReason()); err != nil {
		return err
	}
	plan, err := s.planRevocation(req.GetNodeId(), req.GetKeepCertificate())
	if err != nil {
		return err
	}
	_, _, err = s.checkRemoval(ctx, req.GetNodeId(), plan)
	return err
}
