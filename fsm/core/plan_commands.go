package core

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// planCommands are the commands about changes to many names.
var planCommands = map[protoreflect.Name]Row{
	"plan_add": {
		Title: "Plan drafted", Since: 7, From: FromOperator | ForSupport, Traits: isNeverAudited,
		Target: Named(planSubject[*fsmpb.PlanAdd]), within: itemsStayWithin,
		Second:  Never("a draft changes nothing until it is started"),
		Handler: Handle((*Checker).planAdd, (*Context).planAdd),
	},
	"plan_start": {
		Title: "Plan started", Since: 7, From: FromOperator | ForSupport, roles: rolesForPlan,
		Target: Named(planSubject[*fsmpb.PlanStart]), within: planStaysWithin,
		Second: SecondPerson{
			Request: "Change the names of", Groups: groupsOfPlan, Later: (*Context).effectsOfPlan,
			isHoldInForce: (*Context).isPlannedHoldInForce, Version: versionOfPlan,
		},
		Handler: Handle((*Checker).planStart, (*Context).planStart),
	},
	"undo": {
		Title: "Undone by staff", Since: 7, From: FromOperator | ForSupport, Traits: TellsReason,
		Target:  Named(planSubject[*fsmpb.PlanStart]),
		Second:  SecondPerson{Request: "Undo changes by", Groups: groupsOfPlan, Later: (*Context).effectsOfPlan, Version: versionOfPlan},
		Handler: Handle((*Checker).undo, (*Context).planStart),
	},
	"plan_stop": {
		Title: "Plan stopped", Since: 7, From: FromOperator | ForAnyStaff,
		Target:  Named(planSubject[*fsmpb.PlanStop]),
		Second:  Never("it only keeps further names from changing, which cannot wait"),
		Handler: Handle((*Checker).planStop, (*Context).planStop),
	},
	"surge_dismiss": {
		Title: "Surge of changes dismissed", Since: 7, From: FromOperator | ForSupport,
		Target:  Named((*fsmpb.SurgeDismiss).GetRegistrar),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).surgeDismiss, (*Context).surgeDismiss),
	},
}

func planSubject[C interface{ GetPlan() uint64 }](c C) string {
	if c.GetPlan() == 0 {
		return ""
	}
	return registry.PlanSubject(c.GetPlan())
}

func rolesForPlan(command Command) []registry.PersonRole {
	return rolesFor(command.rules.commandOfAction(command.GetPlanStart().GetAction(), ""), ForSupport)
}

func groupsOfPlan(command Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	return command.rules.groupsOfStart(bodyOf[*fsmpb.PlanStart](command))
}

// groupsOfStart returns the approval groups of a plan's action, together with the groups that its
// preview found, in the order of groupsOfEffects.
func (rules *Rules) groupsOfStart(c *fsmpb.PlanStart) []registry.ApprovalGroup {
	own := []registry.ApprovalGroup{registry.ApproveNames}
	if command := rules.commandOfAction(c.GetAction(), ""); command.GetUndo() == nil {
		own = command.row.Second.groupsOf(command, &registry.ApprovalRules{})
	}
	return slices.DeleteFunc(groupsOfEffects(^Effect(0)), func(group registry.ApprovalGroup) bool {
		return !slices.Contains(own, group) && !slices.Contains(c.GetGroups(), uint32(group))
	})
}

// effectsOfPlan returns an effect for a plan that comes under the approval rule "names", so that
// such a plan cannot be run as an urgent hold.
func (*Context) effectsOfPlan(command Command) Effect {
	return When(slices.Contains(groupsOfPlan(command, nil), registry.ApproveNames), effectDelegation)
}

// maxHoldsExamined bounds the names at which a tick looks to see whether the hold of a plan has been lifted.
const maxHoldsExamined = 1000

// isPlannedHoldInForce reports whether a plan still runs, or a name that it changed is on hold. In
// a long list it examines only an evenly spaced sample of the names.
func (r *Context) isPlannedHoldInForce(_ *registry.Proposal, command Command) bool {
	p, found := r.tx.Plan(command.GetPlanStart().GetPlan())
	if !found {
		return false
	}
	isInForce := p.State == registry.PlanRunning
	distance := max(1, (p.Next+maxHoldsExamined-1)/maxHoldsExamined)
	for position := uint64(0); position < p.Next && !isInForce; position += distance {
		EachPlanItem(&r.tx.ReadTx, p.Number, position, func(_ uint64, item *fsmpb.PlanItem) bool {
			d, exists := r.tx.Domain(registry.DomainName(item.GetName()))
			isInForce = exists && item.GetOutcome() == registry.ItemChanged && string(d.ROID) == item.GetRoid() && d.OwnStatuses().Has(registry.StatusServerHold)
			return false
		})
	}
	return isInForce
}

func versionOfPlan(tx *store.ReadTx, command Command) string {
	p, found := tx.Plan(bodyOf[*fsmpb.PlanStart](command).GetPlan())
	if !found {
		return NoObject
	}
	return fmt.Sprintf("plan/%d %s %x", p.Number, p.State, p.Digest)
}

func itemsStayWithin(tx *store.ReadTx, _ string, tlds []registry.DomainName, command Command) bool {
	c := command.GetPlanAdd()
	return c.GetAction().GetUndo() == nil && !slices.ContainsFunc(c.GetItems(), func(item *fsmpb.PlanItem) bool {
		return item.GetRoid() != "" && !slices.Contains(tlds, tldAbove(tx, item.GetName()))
	})
}

func planStaysWithin(tx *store.ReadTx, operator string, tlds []registry.DomainName, command Command) bool {
	p, found := tx.Plan(command.GetPlanStart().GetPlan())
	return found && SeesPlan(tx, operator, tlds, p)
}

// SeesPlan reports whether a member of staff, whose roles may be limited to some TLDs, may see a plan.
func SeesPlan(tx *store.ReadTx, operator string, tlds []registry.DomainName, p *store.Plan) bool {
	isOutside := func(tld registry.DomainName) bool { return !slices.Contains(tlds, tld) }
	return len(tlds) == 0 || (len(p.TLDs) > 0 && !slices.ContainsFunc(p.TLDs, isOutside) && SeesSecret(tx, operator, tlds, p.SecretCase))
}

const (
	// MaxItemsAdded limits the items of one command, which keeps the command below a megabyte.
	MaxItemsAdded = 500
	// maxItemParts limits the parts of an item. No object has that many.
	maxItemParts = 32
)

func (k *Checker) planAdd(c *fsmpb.PlanAdd) {
	k.Require((c.GetPlan() == 0) != (c.GetAction() == nil), "plan", "", "give either the action of a new plan or the number of a draft")
	if c.GetAction() != nil {
		k.planAction(c.GetAction())
	}
	k.Require(len(c.GetItems()) > 0, "items", "", "the list is empty, so nothing was changed")
	k.Count("items", len(c.GetItems()), MaxItemsAdded)
	isWord := func(text string) bool { return text == "" || (IsLine(text) && len(text) <= MaxTextChars) }
	for _, item := range c.GetItems() {
		isValid := isWord(item.GetName()) && isWord(item.GetRoid()) && item.GetKind() <= 255 && max(len(item.GetParts()), len(item.GetRemarks())) <= maxItemParts
		for _, part := range item.GetParts() {
			isValid = isValid && isWord(part.GetPart())
		}
		for _, remark := range item.GetRemarks() {
			isValid = isValid && isWord(remark.GetPart()) && isWord(remark.GetWhy())
		}
		isOpen := slices.Contains([]string{registry.ItemWaiting, registry.ItemUnchanged, registry.ItemLeft}, item.GetOutcome())
		k.Require(isValid && isOpen, "items", "", "send the items as the preview has returned them")
	}
}

func (k *Checker) planAction(action *fsmpb.PlanAction) {
	switch undo := action.GetUndo(); {
	case action.GetBody() == nil || action.GetRegistrarMove() != nil:
		k.fail(registry.CodeParameterMissing, "action", "", "a plan changes, locks, transfers, restores or deletes names, or undoes changes")
	case undo != nil:
		k.Require(IsLine(undo.GetActor()) && len(undo.GetActor()) <= MaxTextChars, "actor",
			"", "name the registrar, person, API token or plan whose changes are to be undone")
		k.Require(undo.GetSinceMs() > 0, "since", "", "say since when the changes are to be undone")
		k.Require(undo.GetUntilMs() == 0 || undo.GetUntilMs() >= undo.GetSinceMs(), "until", "", "the end of the time lies before its beginning")
	default:
		command := k.rules.commandOfAction(action, "name.example")
		command.row.Handler.check(k, command.body)
		if c := action.GetDomainServerUpdate(); c != nil {
			k.plannedStatuses(c)
		}
	}
}

// plannedStatuses checks the statuses of a plan's action. These mistakes would otherwise go
// unnoticed, because narrowToMissing drops the statuses that already hold for a name.
func (k *Checker) plannedStatuses(c *fsmpb.DomainServerUpdate) {
	all := slices.Concat(c.GetAddStatuses(), c.GetRemoveStatuses())
	k.Require(len(all) > 0, "status", "", "name a status to add or to remove")
	for i, status := range all {
		k.Require(registry.IsServerStatus(registry.KindDomain, registry.Status(status)), "status", status, "only server statuses of a domain can be set or removed")
		k.Require(!slices.Contains(all[:i], status), "status", status, "name each status once")
	}
}

func (k *Checker) planStart(c *fsmpb.PlanStart) {
	k.Require(c.GetAction().GetUndo() == nil, "action", "", "an undo is started by the command undo")
	k.startOfPlan(c)
}

func (k *Checker) undo(c *fsmpb.PlanStart) {
	k.Require(c.GetAction().GetUndo() != nil, "action", "", "this plan is started by the command plan_start")
	k.startOfPlan(c)
}

func (k *Checker) startOfPlan(c *fsmpb.PlanStart) {
	k.decision(nil)
	k.planAction(c.GetAction())
	k.SHA256("digest", c.GetDigest())
	k.Count("groups", len(c.GetGroups()), len(registry.ApprovalGroups()))
	k.Require(proto.Equal(c.GetCase(), CitedCase(k.rules.commandOfAction(c.GetAction(), ""))), "case", "", "cite the case of the action")
}

func (k *Checker) planStop(*fsmpb.PlanStop) {
	k.Require(k.Reason != "", "reason", "", "say why the plan is stopped")
}
