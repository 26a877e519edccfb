package core

import (
	"fmt"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxProposals is how many were kept, open or not, below registry.LevelProposalLife.
	maxProposals = 10_000
	// defaultLapseDays is how long a proposal waits unless the rules say otherwise, maxLapseDays
	// the most that they can say.
	defaultLapseDays, maxLapseDays = 7, 90
)

// approvalRules sets for what a second person is asked.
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
	if err := requireSecond(r.tx.People(), rules); err != nil {
		return nil, err
	}
	r.tx.PutApprovalRules(rules)
	return OK(), nil
}

// requireSecond refuses what would leave a rule without two people who could follow it. Where staff
// has no roles, or others have the role too, the registry cannot count them.
func requireSecond(people []*registry.Person, rules *registry.ApprovalRules) error {
	staff := slices.DeleteFunc(slices.Clone(people), func(p *registry.Person) bool { return p.Registrar != "" })
	others := slices.IndexFunc(staff, func(p *registry.Person) bool { return p.Name == registry.Others })
	if others < 0 {
		return nil
	}
	for _, group := range rules.Groups {
		able := 0
		for _, p := range staff {
			if p.Has(group.Role()) && len(p.TLDs) == 0 {
				able++
			}
		}
		if able < 2 && !staff[others].Has(group.Role()) {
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
