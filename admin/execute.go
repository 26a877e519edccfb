package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Execute commits an operator's command.
func (s *Service) Execute(ctx context.Context, req *clusterpb.ExecuteRequest) (*clusterpb.ExecuteResponse, error) {
	command := req.GetCommand()
	if err := cluster.CheckExecutable(command); err != nil {
		return nil, err
	}
	if err := cluster.CheckReason(command.GetReason()); err != nil {
		return nil, err
	}
	if person := cluster.CallerRoles(ctx); person.IsOutsider() && command.GetAllocationTokenCreate() == nil { // the refusals below tell of the cluster
		return nil, cluster.Refuse(registry.CodeAuthorization, "role", person.Name, "the role auction allows no command but a token for the winner of an auction")
	}
	if err := s.checkRecipients(command.GetTldPut()); err != nil {
		return nil, err
	}
	if err := s.requireKeepers(ctx, command.GetTldPut()); err != nil {
		return nil, err
	}
	person, err := s.completePerson(ctx, command.GetPersonSet(), req.GetKeep())
	if err != nil {
		return nil, err
	}
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: cluster.CallerActor(ctx), Reason: command.GetReason(), Cltrid: command.GetCltrid(), Body: command.GetBody(), Urgent: cluster.IsUrgent(ctx),
	})
	if err != nil {
		return nil, err
	}
	if err := cluster.PendingError(ctx, result); err != nil {
		return nil, err
	}
	if fsm.ResultError(result) != nil {
		person = nil // the caller may have no right to see it
	}
	return &clusterpb.ExecuteResponse{Result: result, Person: person}, nil
}
