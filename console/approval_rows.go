package console

import (
	"cmp"
	"fmt"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/store"
)

// rowsOf returns the rows of the proposal's body, or of a part of it. While the proposal waits, they
// are the rows that its author saw, with the present values. Afterwards the state is no longer the
// one that it was to change, so they have only its own values.
func (p *proposalView) rowsOf(tz timeZone, tx *store.ReadTx, v *visible.View, body proto.Message) []difference {
	if p.waits {
		return commandEffects(tz, tx, v, body)
	}
	return commandValues(tz, tx, body)
}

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

// listProposedNames lists all names of a proposal, of which its page shows only the first.
func listProposedNames(req *request) (*list, error) {
	p, err := req.readProposal()
	if err != nil {
		return nil, err
	}
	l := &list{
		Head:  head{Title: p.title, Crumbs: p.crumbs(), Subtitle: p.state + ". " + p.counts},
		Empty: "The proposal changes no list of names.", Columns: []column{{Name: "name", Label: "Name"}, {}, {Name: "proposed", Label: "Proposed"}},
	}
	if p.waits {
		l.Columns[1] = column{Name: "now", Label: "Now"}
	}
	l.Each = func(after string, yield func(row) bool) error {
		first, err := strconv.Atoi(cmp.Or(after, "0"))
		if err != nil || first < 0 {
			return invalid("after", "The address names no place in this list")
		}
		return req.view(func(tx *store.ReadTx) error {
			v := req.visibleIn(tx)
			for i := first; i < listLength(p.body); i++ {
				rows := p.rowsOf(req.zone, tx, v, withOneName(p.body, i))
				if len(rows) > 0 && !yield(row{Cursor: fmt.Sprint(i + 1), Cells: effectCells(rows[0])}) {
					break
				}
			}
			return nil
		})
	}
	return l, nil
}

func effectCells(d difference) []cell {
	if d.Problem != "" {
		return []cell{{Text: d.Subject}, valueCell(d.Before), {Text: d.Problem, Class: "st stop"}}
	}
	return []cell{{Text: d.Subject}, valueCell(d.Before), valueCell(d.After)}
}

// addPlanRows adds the first objects of a waiting plan, as its preview has them. A viewer whose
// roles do not allow that preview finds the objects on the plan's page.
func (p *proposalView) addPlanRows(req *request, start *fsmpb.PlanStart) {
	stored, err := req.admin.Plans(req.ctx, &clusterpb.PlansRequest{Plan: start.GetPlan(), Limit: maxBulkNames})
	if err != nil {
		return
	}
	rows := stored.GetRows()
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
	if stored.GetNext() != 0 {
		p.counts = "These are the first objects. The plan's page has all."
	}
}
