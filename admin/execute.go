package admin

import (
	"cmp"
	"context"
	"fmt"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox/webhook"
	"cadastre/registry"
	"cadastre/store"
)

// Execute commits an operator's command.
func (s *Service) Execute(ctx context.Context, req *clusterpb.ExecuteRequest) (*clusterpb.ExecuteResponse, error) {
	command := req.GetCommand()
	if err := s.checkCommand(ctx, command); err != nil {
		return nil, err
	}
	person, err := s.completePerson(ctx, command.GetPersonSet(), req.GetKeep())
	if err != nil {
		return nil, err
	}
	result, err := s.forwarder.Propose(ctx, fromCaller(ctx, command))
	if err != nil {
		return nil, err
	}
	if err := cluster.PendingError(ctx, result); err != nil {
		return nil, err
	}
	if fsm.ResultError(result) != nil {
		person = nil // The caller may have no right to see the person.
	}
	return &clusterpb.ExecuteResponse{Result: result, Person: person}, nil
}

const (
	// maxDryRunCommands bounds the commands of one dry run, and so the memory that it takes.
	maxDryRunCommands = 10_000
	// shortDryRun is how many commands are tried without waiting for a place among the long lists.
	// They take a few milliseconds, and every preview of the console asks for them.
	shortDryRun = 20
)

// DryRun tries the caller's commands on the newest state. Besides what Execute takes, these may be
// the commands that SetWebhook and DecideProposal send.
func (s *Service) DryRun(ctx context.Context, req *clusterpb.DryRunRequest) (*clusterpb.DryRunResponse, error) {
	if count := len(req.GetCommands()); count > maxDryRunCommands {
		return nil, cluster.Refuse(registry.CodeParameterRange, "commands", fmt.Sprint(count),
			fmt.Sprintf("a dry run takes at most %d: divide the list", maxDryRunCommands))
	}
	var commands []*fsmpb.Command
	for _, given := range req.GetCommands() {
		if err := s.checkTried(ctx, given); err != nil {
			return nil, err
		}
		command := fromCaller(ctx, given)
		if err := s.raft.CheckLevel(command); err != nil {
			return nil, err
		}
		commands = append(commands, command)
	}
	out := &clusterpb.DryRunResponse{}
	try := func(ctx context.Context, tx *store.ReadTx) (err error) {
		out.Results, err = fsm.DryRun(tx, commands, ctx.Err)
		return err
	}
	if len(commands) <= shortDryRun {
		return out, s.ReadNewest(ctx, func(tx *store.ReadTx) error { return try(ctx, tx) })
	}
	return out, s.overRegister(ctx, try)
}

// checkTried makes the checks of the call that would send the command.
func (s *Service) checkTried(ctx context.Context, command *fsmpb.Command) error {
	set := command.GetWebhookSet()
	switch {
	case set == nil && command.GetApprovalDecide() == nil:
		return s.checkCommand(ctx, command)
	case set != nil && set.Url != nil:
		return cmp.Or(cluster.CheckReason(command.GetReason()), webhook.CheckURL(set.GetUrl()))
	default:
		return cluster.CheckReason(command.GetReason())
	}
}

// checkCommand makes the checks that a command must pass before it is proposed to the Raft log.
func (s *Service) checkCommand(ctx context.Context, command *fsmpb.Command) error {
	if err := cluster.CheckExecutable(command); err != nil {
		return err
	}
	if err := cluster.CheckReason(command.GetReason()); err != nil {
		return err
	}
	// This check comes first because the refusals below reveal details of the cluster.
	if person := cluster.CallerRoles(ctx); person.IsOutsider() && command.GetAllocationTokenCreate() == nil {
		return cluster.Refuse(registry.CodeAuthorization, "role", person.Name, "the role auction allows no command but a token for the winner of an auction")
	}
	if err := s.requireNoOpening(ctx, command); err != nil {
		return err
	}
	if err := s.checkRecipients(command.GetTldPut()); err != nil {
		return err
	}
	return s.requireKeepers(ctx, command.GetTldPut())
}

// fromCaller returns a copy of the command with only the fields that its sender may choose. The
// actor and the urgency come from the call's context.
func fromCaller(ctx context.Context, command *fsmpb.Command) *fsmpb.Command {
	return &fsmpb.Command{
		Actor: cluster.CallerActor(ctx), Reason: command.GetReason(), Cltrid: command.GetCltrid(), Body: command.GetBody(), Urgent: cluster.IsUrgent(ctx),
		ListPart: command.GetListPart(),
	}
}
