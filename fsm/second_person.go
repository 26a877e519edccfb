package fsm

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// groupOf returns for which rule a second person is asked before the command is done, 0 for none.
func (r *applier) groupOf(command *fsmpb.Command) registry.ApprovalGroup {
	if r.actor.GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || r.tx.FeatureLevel() < registry.Level5 {
		return 0
	}
	rules := r.tx.ApprovalRules()
	if len(rules.Groups) == 0 {
		return 0
	}
	if rules.Asks(registry.ApproveHold) && r.widensHold(command.GetCaseOpen()) {
		return registry.ApproveHold
	}
	for _, group := range groupsOf(command, &rules) {
		if rules.Asks(group) {
			return group
		}
	}
	return 0
}

// widensHold says whether names come into a case that takes its names out of the zone, or redirects them.
func (r *applier) widensHold(c *fsmpb.CaseOpen) bool {
	if len(c.GetNames()) == 0 || c.GetCheck() {
		return false
	}
	file, found := r.tx.CaseFile(c.GetId())
	isNew := func(name string) bool { return !r.tx.HasCaseName(file.ID, registry.DomainName(name)) }
	return found && (file.Holds || file.Redirect != nil) && slices.ContainsFunc(c.GetNames(), isNew)
}

// statusChanges is what the commands have that set and remove server statuses.
type statusChanges interface {
	GetAddStatuses() []string
	GetRemoveStatuses() []string
}

func groupsOf(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	var c statusChanges
	switch body := command.GetBody().(type) {
	case *fsmpb.Command_DomainServerUpdate:
		c = body.DomainServerUpdate
	case *fsmpb.Command_HostServerUpdate:
		c = body.HostServerUpdate
	case *fsmpb.Command_ContactServerUpdate:
		c = body.ContactServerUpdate
	case *fsmpb.Command_OrgServerUpdate:
		c = body.OrgServerUpdate
	default:
		if group := otherGroupOf(command, rules); group != 0 {
			return []registry.ApprovalGroup{group}
		}
		return nil
	}
	var groups []registry.ApprovalGroup
	if len(c.GetRemoveStatuses()) > 0 {
		groups = append(groups, registry.ApproveUnlock)
	}
	if slices.Contains(c.GetAddStatuses(), string(registry.StatusServerHold)) {
		groups = append(groups, registry.ApproveHold)
	}
	return groups
}

// maxListRows is the most that the rule for lists counts as: the parts in which a long list comes have at least so many labels.
const maxListRows = 250

func otherGroupOf(command *fsmpb.Command, rules *registry.ApprovalRules) registry.ApprovalGroup {
	rows := 0
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_DomainServerTransfer, *fsmpb.Command_DomainServerDelete, *fsmpb.Command_DomainServerSet:
		return registry.ApproveNames
	case *fsmpb.Command_RegistrarMove:
		if c.RegistrarMove.GetCheck() {
			return 0
		}
		return registry.ApproveNames
	case *fsmpb.Command_DomainUnlock:
		return registry.ApproveUnlock
	case *fsmpb.Command_CaseAct:
		if c.CaseAct.GetHold() || c.CaseAct.GetRedirect() != nil {
			return registry.ApproveHold
		}
		return 0
	case *fsmpb.Command_CaseClose:
		return registry.ApproveUnlock
	case *fsmpb.Command_TldPut, *fsmpb.Command_TldRemove:
		return registry.ApproveTLD
	case *fsmpb.Command_PremiumLoad:
		rows = len(c.PremiumLoad.GetNames())
	case *fsmpb.Command_PremiumRemove:
		rows = len(c.PremiumRemove.GetLabels())
	case *fsmpb.Command_ReservedLoad:
		rows = len(c.ReservedLoad.GetLabels())
	case *fsmpb.Command_ReservedRemove:
		rows = len(c.ReservedRemove.GetLabels())
	case *fsmpb.Command_RegistrarCreate:
		return moneyGroup(rules, c.RegistrarCreate.GetOpeningDepositMinor(), c.RegistrarCreate.GetCreditLimitMinor())
	case *fsmpb.Command_RegistrarUpdate:
		return moneyGroup(rules, c.RegistrarUpdate.GetDepositMinor(), c.RegistrarUpdate.GetCreditLimitMinor())
	case *fsmpb.Command_PersonSet, *fsmpb.Command_PersonRemove, *fsmpb.Command_ApprovalRules:
		return registry.ApprovePeople
	case *fsmpb.Command_ZoneKeyRetire, *fsmpb.Command_ZoneDsGone, *fsmpb.Command_ZoneKeyDsSeen, *fsmpb.Command_ZoneSerialRaise, *fsmpb.Command_ZoneKeyImport:
		return registry.ApproveKeys
	}
	if rows > 0 && rows >= int(min(rules.ListRows, maxListRows)) {
		return registry.ApproveLists
	}
	return 0
}

func moneyGroup(rules *registry.ApprovalRules, amountsMinor ...int64) registry.ApprovalGroup {
	for _, minor := range amountsMinor {
		if minor != 0 && max(minor, -minor) >= rules.MoneyMinor {
			return registry.ApproveMoney
		}
	}
	return 0
}

// holdForApproval keeps a command for a second person. What would be refused is refused at once. An urgent one is done all the same, where that is
// allowed, and is to be confirmed.
func (r *applier) holdForApproval(command *fsmpb.Command, known commandRow, group registry.ApprovalGroup) (*fsmpb.Result, error) {
	isUrgent := command.GetUrgent() && slices.Contains([]registry.ApprovalGroup{registry.ApproveHold, registry.ApproveKeys, registry.ApproveNodes}, group)
	seen := versionOf(&r.tx.ReadTx, command)
	result, err := known.body.apply(r)
	if err != nil {
		return nil, err
	}
	if !isUrgent {
		r.tx.Drop()
		r.watched, r.made, result = nil, 0, ok()
		result.Code = uint32(registry.CodeOKPending)
	}
	kept := &fsmpb.Command{Actor: command.GetActor(), Reason: command.GetReason(), Body: command.GetBody()}
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(kept)
	if err != nil {
		panic(err) // it was unmarshalled before
	}
	p := &registry.Proposal{
		Group: group, State: registry.ProposalWaits, Author: r.actor.GetId(), Reason: r.reason, At: r.tx.LeaderNow(), Command: data, Seen: seen,
	}
	if isUrgent {
		p.State = registry.ProposalUrgent
	}
	r.tx.AddProposal(p, maxProposals)
	result.Proposal = p.Number
	return result, nil
}
