package core

import (
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// planStep limits the items that one tick processes. The step also ends once it has changed this
// many objects. A full step holds up other commands for some tens of milliseconds.
const planStep = 200

func isAnyPlanRunning(tx *store.ReadTx) bool { return len(tx.RunningPlans()) > 0 }

// continuePlans does a step of the running plan that has waited longest. It first keeps what the
// tick has written so far (Tx.Keep), so that the writes of each item can be kept or dropped
// separately.
func (r *Context) continuePlans() (more bool) {
	plans := r.runningPlans()
	if len(plans) == 0 {
		return false
	}
	r.forgetCopies()
	r.tx.Keep()
	defer r.tx.SetCause(r.tx.Cause())
	p := slices.MinFunc(plans, func(a, b *store.Plan) int { return cmp.Compare(a.LastStep, b.LastStep) })
	p.LastStep = r.tx.At().Index
	state := registry.PlanStopped
	if action := ActionOfPlan(p); action.GetRegistrarMove() != nil {
		state = r.stepOfMove(p, registry.RegistrarID(action.GetRegistrarMove().GetId()))
	} else if !r.tx.IsRevokedAfter(p.Author, p.AuthorizedAt) {
		state = r.stepOfItems(p, action)
	}
	if state != registry.PlanRunning {
		r.endPlan(p, state)
		return len(plans) > 1
	}
	r.tx.PutPlan(p)
	return true
}

func (r *Context) stepOfItems(p *store.Plan, action *fsmpb.PlanAction) registry.PlanState {
	var items []*fsmpb.PlanItem
	budget := r.Share(r.Bound(planStep))
	EachPlanItem(&r.tx.ReadTx, p.Number, p.Next, func(_ uint64, item *fsmpb.PlanItem) bool {
		items = append(items, item)
		return len(items) < budget
	})
	for _, item := range items {
		if item.GetOutcome() == registry.ItemWaiting {
			tried := r.tryItem(p, action, item, &r.tx.ReadTx)
			changed, isRepeated := r.tx.StagedObjects()
			if isRepeated { // an object already has a version from this tick, so wait for the next
				r.tx.Drop()
				break
			}
			item.Outcome = tried.record()
			r.tx.PutPlanItem(p.Number, p.Next, Marshal(item))
			r.tx.Keep()
			p.Counts.Waiting--
			p.Counts.Add(item.GetOutcome())
			budget -= changed
		}
		p.Next++
		if budget <= 0 {
			break
		}
	}
	if p.Counts.Waiting == 0 || len(items) == 0 {
		return registry.PlanDone
	}
	return registry.PlanRunning
}

func (r *Context) stepOfMove(p *store.Plan, from registry.RegistrarID) registry.PlanState {
	move, found := r.tx.RegistrarMove(from)
	if !found {
		return registry.PlanStopped
	}
	var items []*fsmpb.PlanItem
	r.observe = func(c change) {
		d, isDomain := c.(*domainChange)
		if !isDomain || d.old == nil || d.old.Sponsor != from || (d.next != nil && d.next.Sponsor == from) {
			return
		}
		item := &fsmpb.PlanItem{Kind: uint32(registry.KindDomain), Name: string(d.old.Name), Roid: string(d.old.ROID), Outcome: registry.ItemChanged}
		if d.next == nil { // a registration that still waited for review
			item.Outcome, item.Remarks = registry.ItemLeft, []*fsmpb.PlanRemark{{Why: registry.LeftGone}}
		}
		items = append(items, item)
	}
	r.continueMove(move)
	r.observe = nil
	r.forgetCopies()
	if _, isRepeated := r.tx.StagedObjects(); isRepeated {
		r.tx.Drop()
		return registry.PlanRunning
	}
	for _, item := range items {
		r.addPlanItem(p, item)
	}
	p.Next = p.Counts.Total()
	if move.Part == registry.MoveDone {
		return registry.PlanDone
	}
	return registry.PlanRunning
}
