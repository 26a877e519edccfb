package visible

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Plan is a plan for changes to many names, with its reason as a Text.
type Plan struct {
	*store.Plan
	Reason Text
}

// Plan returns a plan, unless the viewer may not see it.
func (v *View) Plan(number uint64) (*Plan, bool) {
	p, found := v.tx.Plan(number)
	if !found {
		return nil, false
	}
	return v.plan(p)
}

// maxSearchedItems keeps a page fast while a very large plan waits. Plans have no index by name.
const maxSearchedItems = 20_000

// PlanHasDomain reports whether the viewer may see the plan, and the domain is among its first maxSearchedItems objects.
func (v *View) PlanHasDomain(number uint64, name registry.DomainName) bool {
	if _, isSeen := v.Plan(number); !isSeen {
		return false
	}
	return slices.ContainsFunc(v.tx.PlanItemsWith(number, string(name), maxSearchedItems), func(position uint64) (isDomain bool) {
		core.EachPlanItem(v.tx, number, position, func(_ uint64, item *fsmpb.PlanItem) bool {
			isDomain = item.GetName() == string(name) && item.GetKind() == uint32(registry.KindDomain)
			return false
		})
		return isDomain
	})
}

// EachPlan calls fn for the visible plans with numbers below before, the latest first, until fn
// returns false. If before is 0, it begins with the latest plan.
func (v *View) EachPlan(before uint64, fn func(*Plan) bool) {
	v.tx.PlansBack(before, func(stored *store.Plan) bool {
		p, isSeen := v.plan(stored)
		return !isSeen || fn(p)
	})
}

func (v *View) plan(p *store.Plan) (*Plan, bool) {
	if !v.isStaff() || !core.SeesPlan(v.tx, v.person.Name, v.person.TLDs, p) {
		return nil, false
	}
	return &Plan{Plan: p, Reason: takeText(0, "", &p.Reason)}, true
}

// CountSurges returns how many registrars have a surge of changes, for staff of all TLDs.
func (v *View) CountSurges() int {
	if !v.seesAllTLDs() {
		return 0
	}
	return len(v.tx.Surges())
}
