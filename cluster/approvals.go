package cluster

import (
	"context"
	"fmt"
	"path"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/history"
	"cadastre/registry"
	"cadastre/store"
)

// Commands wait for a second person in the state, where they are applied. Calls that do more than one command wait as their requests, and are made by
// the node that is told of the approval.

// UrgentKey is the metadata by which a client says that what it asks for cannot wait for a second person.
const UrgentKey = "cadastre-urgent"

// approvedKey is the context key of a call that a second person has approved.
type approvedKey struct{}

// groupsOfCalls are the calls for which a second person can be asked.
func groupsOfCalls() map[string]registry.ApprovalGroup {
	return map[string]registry.ApprovalGroup{
		clusterpb.Admin_Remove_FullMethodName:         registry.ApproveNodes,
		clusterpb.Admin_SetRole_FullMethodName:        registry.ApproveNodes,
		clusterpb.Admin_RevokeOperator_FullMethodName: registry.ApproveNodes,
		clusterpb.Admin_PutTrust_FullMethodName:       registry.ApproveNodes,
		clusterpb.Admin_RotateGossip_FullMethodName:   registry.ApproveNodes,
		clusterpb.Admin_RaiseLevel_FullMethodName:     registry.ApproveNodes,
		clusterpb.Admin_KeyRoll_FullMethodName:        registry.ApproveKeys,
	}
}

func isUrgent(ctx context.Context) bool {
	return len(metadata.ValueFromIncomingContext(ctx, UrgentKey)) > 0
}

// requireSecond keeps a call for a second person, if one is asked for it, and refuses it for now.
func (s *Server) requireSecond(ctx context.Context, method string, request any) error {
	group := groupsOfCalls()[method]
	if roll, is := request.(*clusterpb.KeyRollRequest); is && roll.GetDryRun() {
		return nil // it only tells what would follow
	}
	if group == 0 || ctx.Value(approvedKey{}) != nil {
		return nil
	}
	asks := false
	err := s.store.View(func(tx *store.ReadTx) error {
		rules := tx.ApprovalRules()
		asks = rules.Asks(group)
		return nil
	})
	if err != nil || !asks {
		return err
	}
	message, isMessage := request.(proto.Message)
	if !isMessage {
		return refuse(registry.CodeInternal, "method", method, "its request cannot be kept")
	}
	data, err := proto.Marshal(message)
	if err != nil {
		return err
	}
	reason := ""
	if reasoned, hasReason := request.(interface{ GetReason() string }); hasReason {
		reason = reasoned.GetReason()
	}
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: operator(ctx), Reason: reason,
		Body: &fsmpb.Command_CallPropose{CallPropose: &fsmpb.CallPropose{Method: method, Request: data, Group: uint32(group), Urgent: isUrgent(ctx)}},
	})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil || isUrgent(ctx) {
		return err
	}
	return waitsForSecond(result.GetProposal())
}

func waitsForSecond(number uint64) error {
	return refuse(registry.CodeSecondPerson, "proposal", fmt.Sprint(number), fmt.Sprintf("this takes a second person: cadastre approval approve %d", number))
}

// DecideProposal approves or refuses what somebody else proposed. An approved call is made here; if it fails, it can be approved again.
func (s *adminService) DecideProposal(ctx context.Context, req *clusterpb.DecideProposalRequest) (*clusterpb.DecideProposalResponse, error) {
	if err := checkReason(req.GetReason()); err != nil {
		return nil, err
	}
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: operator(ctx), Reason: req.GetReason(),
		Body: &fsmpb.Command_ApprovalDecide{ApprovalDecide: &fsmpb.ApprovalDecide{Number: req.GetNumber(), Approve: req.GetApprove()}},
	})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil {
		return nil, err
	}
	if err := s.catchUp(ctx, result.GetIndex()); err != nil {
		return nil, err
	}
	var proposal *registry.Proposal
	err = s.store.View(func(tx *store.ReadTx) error {
		proposal, _ = tx.Proposal(req.GetNumber())
		return nil
	})
	if err == nil && proposal != nil && proposal.State == registry.ProposalApproved && proposal.Method != "" && !result.GetConfirmed() {
		err = s.makeCall(ctx, proposal)
	}
	return &clusterpb.DecideProposalResponse{Index: result.GetIndex()}, err
}

// makeCall makes an approved call in the name of its author.
func (s *adminService) makeCall(ctx context.Context, p *registry.Proposal) error {
	author := caller(ctx)
	author.Kind, author.Name = identity.KindOperator, p.Author
	ctx = context.WithValue(context.WithValue(ctx, callerKey{}, author), approvedKey{}, true)
	for i := range clusterpb.Admin_ServiceDesc.Methods {
		method := &clusterpb.Admin_ServiceDesc.Methods[i]
		if method.MethodName != path.Base(p.Method) {
			continue
		}
		read := func(request any) error { return proto.Unmarshal(p.Command, request.(proto.Message)) }
		_, err := method.Handler(s, ctx, read, grpc.UnaryServerInterceptor(nil))
		return err
	}
	return refuse(registry.CodeUnimplementedOption, "method", p.Method, "this program does not know the call: approve it at a node that runs a newer one")
}

// ListProposals lists what waits for a second person, or did, the newest first.
func (s *adminService) ListProposals(ctx context.Context, _ *clusterpb.ListProposalsRequest) (*clusterpb.ListProposalsResponse, error) {
	out := &clusterpb.ListProposalsResponse{}
	err := s.readNewest(ctx, func(tx *store.ReadTx) error {
		rules := tx.ApprovalRules()
		out.Rules = &fsmpb.ApprovalRules{ListRows: rules.ListRows, MoneyMinor: rules.MoneyMinor, LapseDays: rules.LapseDays}
		for _, group := range rules.Groups {
			out.Rules.Groups = append(out.Rules.Groups, uint32(group))
		}
		tx.EachProposal(func(p *registry.Proposal) bool {
			out.Proposals = append(out.Proposals, proposalMessage(p))
			return true
		})
		return nil
	})
	return out, err
}

func proposalMessage(p *registry.Proposal) *clusterpb.Proposal {
	verb, says := history.Proposed(p)
	details, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(says)
	if err != nil || says == nil {
		details = nil
	}
	return &clusterpb.Proposal{
		Number: p.Number, Group: uint32(p.Group), State: uint32(p.State), Author: p.Author, Reason: p.Reason, AtMs: unixMilli(p.At),
		Verb: verb, Details: string(details), DecidedBy: p.DecidedBy, DecidedAtMs: unixMilli(p.DecidedAt),
	}
}
