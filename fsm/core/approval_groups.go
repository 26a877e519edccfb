package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// SecondPerson is the part of a command's Row that says how the two-person rule applies to the
// command. The rules that follow from a command's effects apply in addition, whatever is set here.
type SecondPerson struct {
	// neverBecause says why the command never waits for approval.
	neverBecause string
	// Request is the title of a proposal of the command. The command's subject is appended to it.
	Request string
	// takesParts is set if a long list is sent as several of these commands, which are decided together.
	takesParts bool
	// Groups returns the approval groups that the command belongs to regardless of its effects.
	Groups groupsFunc
	// Later returns the effects that the command causes later, in the following ticks.
	Later func(*Context, Command) Effect
	// isHoldInForce reports whether the hold that an urgent command has set is still in force.
	isHoldInForce func(*Context, *registry.Proposal, Command) bool
	// Version returns a string that identifies the state for which the proposal was made. The
	// string is stored, so its form must not change.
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

// Never returns the SecondPerson of a command that never waits for approval, for the given reason.
func Never(reason string) SecondPerson { return SecondPerson{neverBecause: reason} }

// reviewed returns the SecondPerson of a registrar's command that can wait for manual review.
func reviewed(request string) SecondPerson { return SecondPerson{Request: request} }

func (s SecondPerson) groupsOf(command Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	if s.Groups == nil {
		return nil
	}
	return s.Groups(command, rules)
}

// Always returns a SecondPerson.Groups function that puts every command into the given groups.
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

// maxListRows caps the threshold of the approval rule for lists. A long list is sent in parts that
// have at least this many labels, so a higher threshold could miss it.
const maxListRows = 250

func groupsOfList(rowsOf func(Command) int) groupsFunc {
	return func(command Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
		rows := rowsOf(command)
		return GroupsIf(rows > 0 && rows >= int(min(rules.ListRows, maxListRows)), registry.ApproveLists)
	}
}

// ReachesThreshold reports whether one of the amounts is large enough to come under the approval
// rule for money.
func ReachesThreshold(rules *registry.ApprovalRules, amounts ...money.Amount) bool {
	return slices.ContainsFunc(amounts, func(amount money.Amount) bool {
		return !amount.IsZero() && !amount.Abs().Less(money.Of(rules.MoneyMinor))
	})
}
