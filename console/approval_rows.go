package console

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
)

// listIn returns the field with the names of a command that may have a long list, nil for other commands.
func listIn(body proto.Message) protoreflect.FieldDescriptor {
	switch body.(type) {
	case *fsmpb.PremiumLoad, *fsmpb.CaseOpen, *fsmpb.CaseRelease:
		return body.ProtoReflect().Descriptor().Fields().ByName("names")
	case *fsmpb.PremiumRemove, *fsmpb.ReservedLoad, *fsmpb.ReservedRemove:
		return body.ProtoReflect().Descriptor().Fields().ByName("labels")
	default:
		return nil
	}
}

// listLength returns the number of names in the list of a command.
func listLength(body proto.Message) int {
	if names := listIn(body); names != nil {
		return body.ProtoReflect().Get(names).List().Len()
	}
	return 0
}

// withOneName returns a copy of a command with a list, which has only the name at the position.
func withOneName(body proto.Message, at int) proto.Message {
	whole, names := body.ProtoReflect(), listIn(body)
	one := whole.New()
	whole.Range(func(f protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if f != names {
			one.Set(f, value)
		}
		return true
	})
	one.Mutable(names).List().Append(whole.Get(names).List().Get(at))
	return one.Interface()
}

func effectCells(d difference) []cell {
	if d.Problem != "" {
		return []cell{{Text: d.Subject}, valueCell(d.Before), {Text: d.Problem, Class: "st stop", IsMessage: true}}
	}
	return []cell{{Text: d.Subject}, valueCell(d.Before), valueCell(d.After)}
}

// addPlanRows adds the first objects of a plan: while it waits as its preview has them, and afterwards
// with its action. A viewer whose roles do not allow that preview finds the objects on the plan's page.
func (p *proposalView) addPlanRows(req *request, start *fsmpb.PlanStart) {
	stored, err := req.admin.Plans(req.ctx, &clusterpb.PlansRequest{Plan: start.GetPlan(), Limit: maxBulkNames})
	if err != nil {
		return
	}
	rows := stored.GetRows()
	if stored.GetNext() != 0 {
		p.counts = "These are the first objects. The plan's page has all."
	}
	if !p.waits {
		action := upperFirst(req.zone.withReadableTimes(plans.ActionText(start.GetAction())))
		for _, r := range rows {
			p.effects = append(p.effects, difference{Subject: r.GetItem().GetName(), After: action})
		}
		return
	}
	if start.GetAction().GetUndo() == nil { // the plan keeps only the names, and an undo also its changes
		var names []string
		for _, r := range rows {
			names = append(names, r.GetItem().GetName())
		}
		preview, err := plans.NewPreview(req.ctx, req.admin, start.GetAction(), names)
		if err != nil {
			return
		}
		rows = preview.Rows
	}
	for _, r := range rows {
		p.effects = append(p.effects, planDifferences(r, false)...)
	}
	if final := plans.FinalDeletionsText(rows); final != "" {
		p.warnings = append(p.warnings, final)
	}
}
