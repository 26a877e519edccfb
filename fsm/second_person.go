package fsm

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// approvalRulesFor returns the two-person rules, and whether they apply to the command. What a
// second person approves is not asked about again.
func (r *applier) approvalRulesFor(command *fsmpb.Command) (rules registry.ApprovalRules, applies bool) {
	if r.actor.GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || !r.has(registry.LevelRoles) || command.GetApprovalDecide() != nil {
		return rules, false
	}
	rules = r.tx.ApprovalRules()
	return rules, len(rules.Groups) > 0
}

// runOrHold does an operator's command, or keeps it for a second person if it or its effects come
// under a rule. What would be refused is refused at once. An urgent one is done all the same, where
// that is allowed, and is to be confirmed.
func (r *applier) runOrHold(command *fsmpb.Command, known commandRow, rules *registry.ApprovalRules) (*fsmpb.Result, error) {
	groups, later := approvalGroups(command, rules), r.laterEffects(command)
	if !r.has(registry.LevelGate) && r.widensHold(command.GetCaseOpen()) {
		groups = []registry.ApprovalGroup{registry.ApproveHold}
	}
	seen := versionToKeep(&r.tx.ReadTx, command)
	result, err := r.run(known)
	if err != nil {
		return nil, err
	}
	effects := r.staffEffects | later
	request := slices.DeleteFunc(append(groupsOfEffects(effects), groups...), func(g registry.ApprovalGroup) bool { return !rules.Asks(g) })
	if len(request) == 0 {
		return result, nil
	}
	kept := &fsmpb.Command{Actor: command.GetActor(), Reason: command.GetReason(), Body: command.GetBody()}
	p := &registry.Proposal{
		Group: request[0], State: registry.ProposalUrgent, Author: r.actor.GetId(), Reason: r.reason, At: r.tx.LeaderNow(), Command: marshal(kept), Seen: seen,
	}
	if p.TokenCreator, err = r.tokenCreator(); err != nil {
		return nil, err
	}
	if !command.GetUrgent() || !slices.Contains(urgentGroups, p.Group) || effects.has(decisionEffects) {
		r.drop()
		result, p.State = &fsmpb.Result{Code: uint32(registry.CodeOKPending)}, registry.ProposalWaits
		p.Bindings = r.bind(kept)
	}
	if err := r.addProposal(p); err != nil {
		return nil, err
	}
	result.Proposal = p.Number
	return result, nil
}

// urgentGroups are the rules under which a command can be done at once and confirmed afterwards.
var urgentGroups = []registry.ApprovalGroup{registry.ApproveHold, registry.ApproveKeys, registry.ApproveNodes}

// marshal returns the same bytes for a message on every node.
func marshal(m proto.Message) []byte {
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		panic(err) // it was unmarshalled before
	}
	return data
}

// groupsOfEffects returns the rules under which the effects come, those that allow no urgency
// first. A redirect changes the delegation, overrides holds, and takes the name from its holder.
func groupsOfEffects(e effect) []registry.ApprovalGroup {
	var groups []registry.ApprovalGroup
	if e.has(decisionEffects) {
		groups = append(groups, registry.ApproveNames)
	}
	if e.has(effectUnlock | effectRedirect) {
		groups = append(groups, registry.ApproveUnlock)
	}
	if e.has(effectHold | effectRedirect) {
		groups = append(groups, registry.ApproveHold)
	}
	return groups
}

// laterEffects returns what a command has the following ticks do, which the gate does not see while
// the command runs.
func (r *applier) laterEffects(command *fsmpb.Command) effect {
	if !r.has(registry.LevelGate) {
		return 0
	}
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_CaseOpen:
		if file := r.widenedCase(c.CaseOpen); file != nil {
			return when(file.Holds, effectHold) | when(file.Redirect != nil, effectRedirect) | when(file.Renews, effectTerm)
		}
	case *fsmpb.Command_CaseAct:
		return when(c.CaseAct.GetRedirect() != nil, effectRedirect) | when(c.CaseAct.GetRenew(), effectTerm)
	case *fsmpb.Command_ContactVerificationRequest, *fsmpb.Command_ContactVerify:
		return r.effectsOfCheck(command)
	case *fsmpb.Command_HostReturn:
		return effectDelegation
	}
	return 0
}

// widenedCase returns the case to which the command adds names, nil if it is new or gets none.
func (r *applier) widenedCase(c *fsmpb.CaseOpen) *store.CaseFile {
	if len(c.GetNames()) == 0 || c.GetCheck() {
		return nil
	}
	file, found := r.tx.CaseFile(c.GetId())
	isNew := func(name string) bool { return !r.tx.HasCaseName(file.ID, registry.DomainName(name)) }
	if !found || !slices.ContainsFunc(c.GetNames(), isNew) {
		return nil
	}
	return file
}

// statusChanges is the part common to the commands that set and remove server statuses.
type statusChanges interface {
	GetAddStatuses() []string
	GetRemoveStatuses() []string
}

// approvalGroups returns the rules under which a command comes whatever its effects are.
func approvalGroups(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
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
	case *fsmpb.Command_ContactErase:
		return []registry.ApprovalGroup{registry.ApproveNames}
	case *fsmpb.Command_RetentionSet: // a short period erases as well
		return []registry.ApprovalGroup{registry.ApproveTLD, registry.ApproveNames}
	default:
		if group := otherApprovalGroup(command, rules); group != 0 {
			return append(accessGroups(command), group)
		}
		return accessGroups(command)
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

// maxListRows is the most that the rule for lists counts as: the parts in which a long list comes
// have at least so many labels.
const maxListRows = 250

func otherApprovalGroup(command *fsmpb.Command, rules *registry.ApprovalRules) registry.ApprovalGroup {
	if group := billingGroup(command, rules); group != 0 {
		return group
	}
	if command.GetRegistrarCreate().GetHouse() || command.GetRegistrarUpdate().GetHouse() { // its credit has no limit
		return registry.ApproveMoney
	}
	rows := 0
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_DomainServerTransfer, *fsmpb.Command_DomainServerDelete, *fsmpb.Command_DomainServerSet,
		*fsmpb.Command_DomainServerRestore, *fsmpb.Command_DomainServerRenew:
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
	case *fsmpb.Command_CaseClose, *fsmpb.Command_CaseRelease:
		return registry.ApproveUnlock
	case *fsmpb.Command_TldPut, *fsmpb.Command_TldRemove, *fsmpb.Command_TmchAuthority:
		return registry.ApproveTLD
	case *fsmpb.Command_PremiumLoad:
		rows = len(c.PremiumLoad.GetNames())
	case *fsmpb.Command_PremiumRemove:
		rows = len(c.PremiumRemove.GetLabels())
	case *fsmpb.Command_ReservedLoad:
		rows = reservedRows(c.ReservedLoad.GetLabels())
	case *fsmpb.Command_ReservedRemove:
		rows = reservedRows(c.ReservedRemove.GetLabels())
	case *fsmpb.Command_RegistrarCreate:
		return moneyGroup(rules, c.RegistrarCreate.GetOpeningDepositMinor(), c.RegistrarCreate.GetCreditLimitMinor())
	case *fsmpb.Command_RegistrarUpdate:
		return moneyGroup(rules, c.RegistrarUpdate.GetDepositMinor(), c.RegistrarUpdate.GetCreditLimitMinor())
	case *fsmpb.Command_PersonSet, *fsmpb.Command_PersonRemove, *fsmpb.Command_ApprovalRules:
		return registry.ApprovePeople
	case *fsmpb.Command_ApiTokenCreate:
		if isTokenForOther(command) {
			return registry.ApprovePeople
		}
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
