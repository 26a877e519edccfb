package core

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// approvalRulesFor returns the two-person rules, and whether they apply to the command. They do not
// apply to a decision on a proposal, so an approved command is not held again.
func (r *Context) approvalRulesFor(command Command) (rules registry.ApprovalRules, applies bool) {
	if r.actor.GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || !r.Has(registry.LevelRoles) || command.GetApprovalDecide() != nil {
		return rules, false
	}
	rules = r.tx.ApprovalRules()
	return rules, len(rules.Groups) > 0
}

// runOrPropose runs an operator's command. If the command or its effects come under a two-person
// rule, it drops the writes and stores the command as a proposal. Because the command runs first, a
// command that would be refused is refused at once. An urgent command takes effect all the same,
// where that is allowed, and a second person has to confirm it.
func (r *Context) runOrPropose(command Command, rules *registry.ApprovalRules) (*fsmpb.Result, error) {
	groups := command.row.Second.groupsOf(command, rules)
	later := r.laterEffects(command)
	if !r.Has(registry.LevelGate) && r.widensHold(command.GetCaseOpen()) {
		groups = []registry.ApprovalGroup{registry.ApproveHold}
	}
	list, err := r.listToJoin(command)
	if err != nil {
		return nil, err
	}
	seen := versionToKeep(&r.tx.ReadTx, command)
	result, err := r.run(command)
	if err != nil {
		return nil, err
	}
	effects := r.staffEffects | later
	request := slices.DeleteFunc(append(groupsOfEffects(effects), groups...), func(g registry.ApprovalGroup) bool { return !rules.Asks(g) })
	if invitesStaff(command.GetPersonSet()) {
		request = []registry.ApprovalGroup{registry.ApprovePeople}
	}
	if list != nil {
		request = []registry.ApprovalGroup{list.Group}
	}
	// a waiting payment needs approval only when it is assigned
	if len(request) == 0 || result.GetWaitingPayment() != 0 {
		return result, nil
	}
	kept := &fsmpb.Command{Actor: command.GetActor(), Reason: command.GetReason(), Body: command.GetBody()}
	p := &registry.Proposal{
		Group: request[0], State: registry.ProposalUrgent, Author: r.actor.GetId(), Reason: r.reason, At: r.tx.LeaderNow(), Command: Marshal(kept), Seen: seen,
	}
	if r.Has(registry.LevelDayOfProposal) {
		p.Day = r.tx.Calendar().Day(r.now)
	}
	if p.TokenCreator, err = r.tokenCreator(); err != nil {
		return nil, err
	}
	if !command.GetUrgent() || list != nil || !slices.Contains(urgentGroups, p.Group) || effects.has(decisionEffects) {
		r.Drop()
		result = &fsmpb.Result{Code: uint32(registry.CodeOKPending)}
		p.State = registry.ProposalWaits
		p.Bindings = r.Bind(kept)
		p.FirstPart = command.GetListPart().GetFirstProposal()
		p.PartsLeft = command.GetListPart().GetPartsLeft()
	}
	if err := r.addProposal(p); err != nil {
		return nil, err
	}
	result.Proposal = p.Number
	return result, nil
}

// urgentGroups are the rules under which a command can be done at once and confirmed afterwards.
var urgentGroups = []registry.ApprovalGroup{registry.ApproveHold, registry.ApproveKeys, registry.ApproveNodes}

// Marshal returns the same bytes for a message on every node.
func Marshal(m proto.Message) []byte {
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		panic(err) // it was unmarshalled before
	}
	return data
}

// groupsOfEffects returns the approval groups that cover the effects. Groups that allow no urgent
// command come first. A redirect is in all three groups, because it changes the delegation,
// overrides holds, and takes the name from its holder.
func groupsOfEffects(e Effect) []registry.ApprovalGroup {
	var groups []registry.ApprovalGroup
	if e.has(decisionEffects) {
		groups = append(groups, registry.ApproveNames)
	}
	if e.has(EffectUnlock | effectRedirect) {
		groups = append(groups, registry.ApproveUnlock)
	}
	if e.has(effectHold | effectRedirect) {
		groups = append(groups, registry.ApproveHold)
	}
	return groups
}

// laterEffects returns the effects that a command causes in the following ticks. The gate does not
// see these while the command runs.
func (r *Context) laterEffects(command Command) Effect {
	later := command.row.Second.Later
	if later == nil || !r.Has(registry.LevelGate) {
		return 0
	}
	return later(r, command)
}
