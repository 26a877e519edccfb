package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// SecondPerson is the part of a command's row about the two-person rule. The rules that follow from a
// command's effects apply in any case.
type SecondPerson struct {
	// neverBecause says why no rule holds the command back.
	neverBecause string
	// Request is the title of a proposal, which the subject follows.
	Request string
	// Groups returns the rules under which the command comes whatever its effects are.
	Groups groupsFunc
	// Later returns what the command has the following ticks do.
	Later func(*Context, Command) Effect
	// isHoldInForce reports whether the hold that an urgent command has set is still in force.
	isHoldInForce func(*Context, *registry.Proposal, Command) bool
	// Version names the state that the proposal was made for. It is stored, so its form must not change.
	Version func(*store.ReadTx, Command) string
	// Forget takes the personal data out of the command of a proposal that has ended.
	Forget func(*fsmpb.Command)
}

type groupsFunc func(Command, *registry.ApprovalRules) []registry.ApprovalGroup

// The usual reasons why a command never waits.
const (
	SentByCall      = "a call sends it, and the call waits as a whole or not at all"
	ChangesNoObject = "it changes no domain, host, contact or organisation, and no rule names it"
)

func Never(reason string) SecondPerson { return SecondPerson{neverBecause: reason} }

// reviewed is for a registrar's command that can wait for manual review.
func reviewed(request string) SecondPerson { return SecondPerson{Request: request} }

func (s SecondPerson) groupsOf(command Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	if s.Groups == nil {
		return nil
	}
	return s.Groups(command, rules)
}

func Always(groups ...registry.ApprovalGroup) groupsFunc {
	return func(Command, *registry.ApprovalRules) []registry.ApprovalGroup { return slices.Clone(groups) }
}

func GroupsIf(condition bool, groups ...registry.ApprovalGroup) []registry.ApprovalGroup {
	if !condition {
		return nil
	}
	return groups
}

// statusChanges is the part common to the commands that set and remove server statuses.
type statusChanges interface {
	GetAddStatuses() []string
	GetRemoveStatuses() []string
}

func groupsOfStatuses[C statusChanges](command Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	c := bodyOf[C](command)
	addsHold := slices.Contains(c.GetAddStatuses(), string(registry.StatusServerHold))
	return append(GroupsIf(len(c.GetRemoveStatuses()) > 0, registry.ApproveUnlock), GroupsIf(addsHold, registry.ApproveHold)...)
}

// maxListRows is the most that the rule for lists counts as: the parts in which a long list comes
// have at least so many labels.
const maxListRows = 250

func groupsOfList(rowsOf func(Command) int) groupsFunc {
	return func(command Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
		rows := rowsOf(command)
		return GroupsIf(rows > 0 && rows >= int(min(rules.ListRows, maxListRows)), registry.ApproveLists)
	}
}

// ReachesThreshold reports whether one of the amounts comes under the rule for money.
func ReachesThreshold(rules *registry.ApprovalRules, amounts ...money.Amount) bool {
	return slices.ContainsFunc(amounts, func(amount money.Amount) bool {
		return !amount.IsZero() && !amount.Abs().Less(money.Of(rules.MoneyMinor))
	})
}
