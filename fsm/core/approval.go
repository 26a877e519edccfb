package core

import (
	"fmt"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxProposals is the number of proposals, open or ended, that are kept at feature levels below
	// registry.LevelProposalLife.
	maxProposals = 10_000
	// defaultLapseDays is how long a proposal waits unless the approval rules say otherwise.
	// maxLapseDays is the longest wait that the rules can set.
	defaultLapseDays, maxLapseDays = 7, 90
)

// approvalRules sets which groups of commands need a second person's approval.
func (r *Context) approvalRules(c *fsmpb.ApprovalRules) (*fsmpb.Result, error) {
	rules := &registry.ApprovalRules{ListRows: c.GetListRows(), MoneyMinor: c.GetMoneyMinor(), LapseDays: c.GetLapseDays()}
	for _, input := range c.GetGroups() {
		group := registry.ApprovalGroup(min(input, 255))
		if !slices.Contains(registry.ApprovalGroups(), group) {
			return nil, Refuse(registry.CodeParameterRange, "second_person", fmt.Sprint(input), "there is no such group of commands")
		}
		if !rules.Asks(group) {
			rules.Groups = append(rules.Groups, group)
		}
	}
	if err := r.requireSecond(r.tx.People(), rules); err != nil {
		return nil, err
	}
	r.tx.PutApprovalRules(rules)
	return OK(), nil
}

// requireSecond refuses a combination of people and rules in which fewer than two people have the
// role that a rule needs. It accepts the combination if the registry cannot count these people: if
// staff have no roles, or if the entry registry.Others, for everybody else, has the role for all TLDs.
func (r *Context) requireSecond(people []*registry.Person, rules *registry.ApprovalRules) error {
	staff := slices.DeleteFunc(slices.Clone(people), func(p *registry.Person) bool { return p.Registrar != "" })
	others := slices.IndexFunc(staff, func(p *registry.Person) bool { return p.Name == registry.Others })
	if others < 0 {
		return nil
	}
	countsOthers := len(staff[others].TLDs) == 0 || !r.Has(registry.LevelRightsOnPurpose)
	for _, group := range rules.Groups {
		able := 0
		for _, p := range staff {
			if p.Has(group.Role()) && len(p.TLDs) == 0 {
				able++
			}
		}
		if able < 2 && (!countsOthers || !staff[others].Has(group.Role())) {
			return Refuse(registry.CodeStatusProhibits, "second_person", group.String(),
				"fewer than two people have the role %s, which this rule requires: give the role to a second person first", group.Role())
		}
	}
	return nil
}

func (k *Checker) approvalRules(c *fsmpb.ApprovalRules) {
	k.Count("second_person", len(c.GetGroups()), len(registry.ApprovalGroups()))
	k.Require(c.GetMoneyMinor() >= 0, "money", "", "the amount must not be negative")
	k.Require(c.GetLapseDays() <= maxLapseDays, "lapse_days", fmt.Sprint(c.GetLapseDays()), "a proposal waits for at most %d days", maxLapseDays)
}
