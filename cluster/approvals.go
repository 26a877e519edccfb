package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A command that needs a second person's approval waits in the state, and the state machine applies
// it. An admin call that does more than one command is stored as its request instead, and the node
// that receives the approval makes the call.

// UrgentKey is the gRPC metadata key by which a client says that its request cannot wait for a
// second person.
const UrgentKey = "cadastre-urgent"

// approvedKey is the context key of a call that a second person has approved.
type approvedKey struct{}

func isApproved(ctx context.Context) bool { return ctx.Value(approvedKey{}) != nil }

// callEndTimeout bounds the time for recording how a call ended. It is long enough for an election.
const callEndTimeout = 30 * time.Second

// IsUrgent reports whether the caller asks not to wait for a second person.
func IsUrgent(ctx context.Context) bool {
	return len(metadata.ValueFromIncomingContext(ctx, UrgentKey)) > 0
}

// requireSecond checks whether the approval rules require a second person for a call. If so, it
// stores the call as a proposal and returns an error that says that the call waits. An urgent call
// may go on instead, and requireSecond then returns the number of its proposal.
func (s *Server) requireSecond(ctx context.Context, method string, request any) (urgent uint64, err error) {
	group := calls.Of(method).Group(request)
	if group == 0 || isApproved(ctx) {
		return 0, nil
	}
	asks := false
	level := uint32(0)
	err = s.store.View(func(tx *store.ReadTx) error {
		rules := tx.ApprovalRules()
		asks, level = rules.Asks(group), tx.FeatureLevel()
		return nil
	})
	if err != nil || !asks {
		return 0, err
	}
	if err := s.requireNoLockout(ctx, request); err != nil {
		return 0, err
	}
	call, err := proposedCall(method, request, level)
	if err != nil {
		return 0, err
	}
	call.Group, call.Urgent = uint32(group), IsUrgent(ctx)
	command := &fsmpb.Command{Actor: CallerActor(ctx), Body: &fsmpb.Command_CallPropose{CallPropose: call}}
	if reasoned, hasReason := request.(interface{ GetReason() string }); hasReason {
		command.Reason = reasoned.GetReason()
	}
	result, err := s.forwarder.Propose(ctx, command)
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil || IsUrgent(ctx) {
		return result.GetProposal(), err
	}
	return 0, waitsForSecond(result.GetProposal())
}

// endFailedUrgent records that an urgent call was refused. If the call may have done something, or
// the record fails, the proposal stays for a second person to confirm.
func (s *Server) endFailedUrgent(ctx context.Context, number uint64, failure error) {
	code, isCertain := certainRefusal(failure)
	if !isCertain || ctx.Err() != nil {
		return
	}
	var level uint32
	err := s.store.View(func(tx *store.ReadTx) error {
		level = tx.FeatureLevel()
		return nil
	})
	if err == nil && level >= registry.LevelProposalLife {
		err = s.reportCallEnd(ctx, &fsmpb.CallEnd{Number: number, Code: uint32(code)})
	}
	if err != nil {
		s.log.Warn("the failure of an urgent call could not be recorded", "proposal", number, "error", err)
	}
}

// certainRefusal returns the code of a failure, and whether it is certain that a rule refused the
// call. A call that was interrupted by another error may have done a part of its work.
func certainRefusal(failure error) (code registry.Code, isCertain bool) {
	refused, isRefusal := errors.AsType[*registry.Error](failure)
	if !isRefusal || refused.Err != nil {
		return 0, false
	}
	code = refused.Code
	return code, code != registry.CodeOutcomeUnknown && code != registry.CodeUnavailable && code != registry.CodeInternal
}

// reportCallEnd records how a call ended, even if the caller has hung up.
func (s *Server) reportCallEnd(ctx context.Context, end *fsmpb.CallEnd) error {
	endCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callEndTimeout)
	defer cancel()
	_, err := s.forwarder.Propose(endCtx, &fsmpb.Command{Actor: CallerActor(ctx), Body: &fsmpb.Command_CallEnd{CallEnd: end}})
	return err
}

// requireNoLockout refuses to propose a call that would lock its author out. The check cannot wait
// for the approval, because the author's certificate is known only now.
func (s *Server) requireNoLockout(ctx context.Context, request any) error {
	switch req := request.(type) {
	case *clusterpb.RevokeOperatorRequest:
		return requireOthersCertificate(ctx, req)
	case *clusterpb.PutTrustRequest:
		return s.checkAuthorities(ctx, req)
	default:
		return nil
	}
}

// proposedCall returns the form in which a call waits for approval, in a cluster at the given
// feature level.
func proposedCall(method string, request any, level uint32) (*fsmpb.CallPropose, error) {
	message, isMessage := request.(proto.Message)
	if !isMessage {
		return nil, Refuse(registry.CodeInternal, "method", method, "its request cannot be kept")
	}
	data, err := proto.Marshal(message)
	call := &fsmpb.CallPropose{Method: method, Request: data}
	if level >= registry.LevelProposalLife {
		subject := calls.Of(method).Subject(request)
		call.NodeId = subject.NodeID
		call.Tld = subject.TLD
	}
	return call, err
}

func waitsForSecond(number uint64) error {
	return Refuse(registry.CodeSecondPerson, "proposal", fmt.Sprint(number), fmt.Sprintf("this takes a second person: cadastre approval approve %d", number))
}

// PendingError returns the error that tells an operator that their command waits for a second
// person, or nil if the command does not wait.
func PendingError(ctx context.Context, result *fsmpb.Result) error {
	switch number := result.GetProposal(); {
	case number == 0:
		return nil
	case !IsUrgent(ctx):
		return waitsForSecond(number)
	case registry.Code(result.GetCode()) == registry.CodeOKPending:
		return Refuse(registry.CodeSecondPerson, "proposal", fmt.Sprint(number),
			fmt.Sprintf("this cannot be urgent, and takes a second person: cadastre approval approve %d", number))
	default:
		return nil
	}
}

// DecideProposal approves or refuses what somebody else proposed. If it approves a call, this node
// makes the call. A call that fails can be approved again.
func (s *AdminService) DecideProposal(ctx context.Context, req *clusterpb.DecideProposalRequest) (*clusterpb.DecideProposalResponse, error) {
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	result, err := s.decide(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := s.CatchUp(ctx, result.GetIndex()); err != nil {
		return nil, err
	}
	var p *registry.Proposal
	err = s.store.View(func(tx *store.ReadTx) error {
		p, _ = tx.Proposal(cmp.Or(result.GetProposal(), req.GetNumber()))
		return nil
	})
	response := &clusterpb.DecideProposalResponse{Index: result.GetIndex()}
	if err != nil || p == nil {
		return response, err
	}
	response.State = uint32(p.State)
	switch decided := registry.ProposalState(result.GetProposalState()); {
	case decided == registry.ProposalRunning && p.State == registry.ProposalRunning:
		response.State, err = uint32(registry.ProposalApproved), s.runApproved(ctx, p)
	case decided == 0 && p.State == registry.ProposalApproved && p.Method != "" && !result.GetConfirmed():
		err = s.makeCall(ctx, p) // below registry.LevelProposalLife the outcome is not recorded
	case p.State == registry.ProposalApproved && p.Method == "" && !result.GetConfirmed():
		if imported := core.ProposedCommand(p).GetZoneKeyImport(); imported != nil {
			err = s.replicator.AwaitImport(ctx, imported)
		}
	}
	return response, err
}

// runApproved makes an approved call and records how it ended, even if the approver has hung up.
func (s *AdminService) runApproved(ctx context.Context, p *registry.Proposal) error {
	callCtx, cancel := context.WithTimeout(ctx, core.CallTimeout/2)
	defer cancel()
	failure := s.makeCall(callCtx, p)
	end := &fsmpb.CallEnd{Number: p.Number}
	if refused, isRefusal := errors.AsType[*registry.Error](failure); isRefusal {
		end.Code = uint32(refused.Code)
	} else if failure != nil {
		end.Code = uint32(registry.CodeOutcomeUnknown)
	}
	if failure == nil && p.Method == clusterpb.Admin_Remove_FullMethodName && p.NodeID == s.nodeID {
		return nil // The removal has recorded the end, and this node can no longer propose anything.
	}
	if err := s.reportCallEnd(ctx, end); err != nil && failure == nil {
		return &registry.Error{
			Code: registry.CodeOutcomeUnknown, Field: "proposal", Value: fmt.Sprint(p.Number), Err: err,
			Reason: "it was done, but that could not be recorded: do not approve it again",
		}
	}
	return failure
}

// makeCall makes an approved call in the name of its author.
func (s *AdminService) makeCall(ctx context.Context, p *registry.Proposal) error {
	author := Caller(ctx)
	author.Kind = identity.KindOperator
	author.Name = p.Author
	ctx = context.WithValue(context.WithValue(ctx, callerKey{}, author), approvedKey{}, true)
	for i := range clusterpb.Admin_ServiceDesc.Methods {
		method := &clusterpb.Admin_ServiceDesc.Methods[i]
		if method.MethodName != path.Base(p.Method) {
			continue
		}
		read := func(request any) error { return proto.Unmarshal(p.Command, request.(proto.Message)) }
		_, err := method.Handler(s.admin, ctx, read, grpc.UnaryServerInterceptor(nil))
		return err
	}
	return Refuse(registry.CodeUnimplementedOption, "method", p.Method, "this program does not know the call: approve it at a node that runs a newer one")
}
