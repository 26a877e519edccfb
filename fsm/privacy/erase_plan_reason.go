package privacy

import (
	"strconv"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// planReasonStep bounds the objects of a plan whose versions one tick looks at.
	planReasonStep = 200
	// maxCheckedPlanItems bounds the objects of a plan for which one command looks for open cases. A later
	// object that is in an open case keeps its copy of the reason.
	maxCheckedPlanItems = 20_000
)

// continuePlanReason gives the next versions that a plan has made the reason that an erasure has left to the plan.
func continuePlanReason(ctx *core.Context) {
	stored, found := ctx.Tx().FirstTask(store.TaskPlanReason)
	if !found {
		return
	}
	task := store.ParsePlanReasonTask(stored.Subject)
	p, _ := ctx.Tx().Plan(task.Plan) // a plan that is forgotten has no items
	list := func(after string, _ int, fn func(string, *fsmpb.PlanItem) bool) {
		from, _ := strconv.ParseUint(after, 10, 64) // the empty cursor is the beginning
		core.EachPlanItem(ctx.Read(), task.Plan, from, func(position uint64, item *fsmpb.PlanItem) bool {
			return fn(strconv.FormatUint(position+1, 10), item)
		})
	}
	core.Walk(ctx, store.TaskPlanReason, stored, ctx.Bound(planReasonStep), list, func(item *fsmpb.PlanItem) bool {
		if item.GetRoid() != "" {
			ctx.Tx().CopyReasonOfPlan(task, p, registry.ROID(item.GetRoid()))
		}
		return true
	})
}

// listSubjectsOfPlan returns the case and the names for which the reason of a plan may be evidence.
func listSubjectsOfPlan(tx *store.ReadTx, number uint64) (subjects []string) {
	p, found := tx.Plan(number)
	if !found || tx.FeatureLevel() < registry.LevelReasonsOfPlans {
		return nil
	}
	subjects = []string{p.SecretCase}
	core.EachPlanItem(tx, number, 0, func(position uint64, item *fsmpb.PlanItem) bool {
		subjects = append(subjects, item.GetName())
		return position+1 < maxCheckedPlanItems
	})
	return subjects
}

// PlanReasonErase returns the command that erases the reason of a plan.
func PlanReasonErase(number uint64) *fsmpb.TextErase {
	return &fsmpb.TextErase{Subject: registry.PlanSubject(number), IsPlan: true}
}
