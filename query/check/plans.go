package check

import (
	"fmt"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// plans checks that the index by which ticks find running plans is exact, that each move of a
// registrar's objects that depends on a plan has a running one, and that each plan counts its items
// correctly.
func (o *objectCheck) plans() {
	running := o.tx.RunningPlans()
	for _, number := range running {
		if p, found := o.tx.Plan(number); !found || p.State != registry.PlanRunning {
			o.problem(WrongIndex, planObject(number), "it is listed as running, but does not run")
		}
	}
	o.tx.EachRegistrarMove(func(move *store.RegistrarMove) bool {
		if number := move.Cause.Plan; number != 0 && !slices.Contains(running, number) {
			o.problem(MissingReference, planObject(number), "the move of %s depends on it, but it does not run", move.From)
		}
		return o.next()
	})
	o.tx.PlansBack(0, func(p *store.Plan) bool {
		if p.State == registry.PlanRunning && !slices.Contains(running, p.Number) {
			o.problem(WrongIndex, planObject(p.Number), "it runs, but ticks do not find it")
		}
		return o.planItems(p)
	})
}

func (o *objectCheck) planItems(p *store.Plan) (goesOn bool) {
	var counts registry.PlanCounts
	goesOn = o.next()
	core.EachPlanItem(o.tx, p.Number, 0, func(position uint64, item *fsmpb.PlanItem) bool {
		counts.Add(item.GetOutcome())
		if position < p.Next && item.GetOutcome() == registry.ItemWaiting {
			o.problem(WrongCursor, planObject(p.Number), "it has passed %s without a result", item.GetName())
		}
		goesOn = o.next()
		return goesOn
	})
	if goesOn && (counts.Total()+p.Forgotten != p.Counts.Total() || (p.Forgotten == 0 && counts != p.Counts)) {
		o.problem(WrongCounter, planObject(p.Number), "it counts %+v, but its items add up to %+v", p.Counts, counts)
	}
	return goesOn
}

func planObject(number uint64) string { return fmt.Sprint("plan ", number) }
