package admin

import (
	"cmp"
	"context"

	"cadastre/admin/plans"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/namestate"
	"cadastre/query/visible"
	"cadastre/store"
)

// PlanPreview tries a change to many names, or an undo, with the caller's rights.
func (s *Service) PlanPreview(ctx context.Context, req *clusterpb.PlanPreviewRequest) (*clusterpb.PlanPreviewResponse, error) {
	out := &clusterpb.PlanPreviewResponse{}
	return out, s.overRegister(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		var remaining []string
		draft, err := fsm.Rules().PreviewPlan(tx, &core.PlanRequest{
			Operator: cluster.CallerActor(ctx).GetId(), Action: req.GetAction(), Names: req.GetNames(), Interrupted: ctx.Err,
			Each: func(tried *core.Tried) {
				out.Rows = append(out.Rows, plans.RowOf(tx, tried))
				if tried.Before != nil && plans.KeepsFormerDS(tried.Before, req.GetAction().GetDomainServerSet()) {
					out.KeepsFormerDs = append(out.KeepsFormerDs, string(tried.Before.Name))
				}
				if tried.After != nil {
					remaining = append(remaining, namestate.RemainingHosts(tried.State, tried.After)...)
				}
			},
		})
		if err != nil {
			return err
		}
		earlier, firstMs, err := core.EarlierChanges(tx, draft.Action.GetUndo(), ctx.Err)
		out.Action = draft.Action
		out.Groups = draft.Groups
		out.Warning = plans.WarningText(draft.LeavingDNS, earlier, firstMs)
		if out.Warning == "" && len(remaining) > 0 {
			out.Warning = namestate.RemainingHostsText(plans.HostsInWarning(remaining)) + "."
		}
		return err
	})
}

// Plans returns a page of the plans, or one plan with a page of its objects.
func (s *Service) Plans(ctx context.Context, req *clusterpb.PlansRequest) (*clusterpb.PlansResponse, error) {
	out := &clusterpb.PlansResponse{}
	limit := int(min(req.GetLimit(), plans.MaxPage))
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		v := s.visibleTo(ctx, tx)
		if req.GetPlan() == 0 {
			v.EachPlan(req.GetFrom(), func(p *visible.Plan) bool {
				if len(out.Plans) == cmp.Or(limit, plans.MaxPage) {
					out.Next = p.Number + 1
					return false
				}
				out.Plans = append(out.Plans, planMessage(p, v.Read(p.Reason)))
				return true
			})
			return nil
		}
		p, found := v.Plan(req.GetPlan())
		if !found {
			return core.NoSuchPlan(req.GetPlan())
		}
		// Leave out the reason, so that a caller who only polls for the end of the plan is not
		// recorded as reading the reason again and again.
		if limit == 0 {
			out.Plans = append(out.Plans, planMessage(p, ""))
			return nil
		}
		out.Plans = append(out.Plans, planMessage(p, v.Read(p.Reason)))
		core.EachPlanItem(tx, p.Number, req.GetFrom(), func(position uint64, item *fsmpb.PlanItem) bool {
			switch {
			case req.GetOnlyLeft() && len(item.GetRemarks()) == 0:
			case len(out.Rows) == limit:
				out.Next = position
			default:
				out.Rows = append(out.Rows, plans.StoredRowOf(tx, p.Plan, item))
				out.Rows[len(out.Rows)-1].Position = position
			}
			return out.Next == 0
		})
		return nil
	})
}

func planMessage(p *visible.Plan, reason string) *clusterpb.Plan {
	return &clusterpb.Plan{
		Number: p.Number, State: string(p.State), Action: plans.ActionText(core.ActionOfPlan(p.Plan)), Author: p.Author, Approver: p.Approver,
		Reason: reason, StoppedBy: p.StoppedBy, CreatedAtMs: cluster.UnixMilli(p.CreatedAt), EndedAtMs: cluster.UnixMilli(p.EndedAt),
		Waiting: p.Counts.Waiting, Changed: p.Counts.Changed, Partly: p.Counts.Partly, Unchanged: p.Counts.Unchanged, Left: p.Counts.Left,
	}
}

// Surges lists the registrars that have changed unusually many delegations.
func (s *Service) Surges(ctx context.Context, _ *clusterpb.SurgesRequest) (*clusterpb.SurgesResponse, error) {
	out := &clusterpb.SurgesResponse{}
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		for _, pace := range tx.Surges() {
			surge := pace.Surge
			out.Surges = append(out.Surges, &clusterpb.Surge{
				Registrar: string(pace.Registrar), SinceMs: surge.Since.UnixMilli(), LastMs: surge.Last.UnixMilli(), Changes: surge.Changes, Usual: surge.Usual,
			})
		}
		return nil
	})
}
