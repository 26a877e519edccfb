package simulation_test

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The books take each entry for one action. So the plans of random worlds change one name, and their
// step is judged like the command for that name. undo_test.go has the large plans.

func planGenerators() []generator {
	support := byStaff(registry.SupportRole)
	return []generator{
		{"plan_add", "decisions", 6, support, (*dice).planAdd},
		{"plan_start", "decisions", 1, support, (*dice).planStart},
		{"undo", "decisions", 1, support, (*dice).planStart},
		{"plan_stop", "decisions", 1, byStaff(0), func(g *dice) proto.Message { return &fsmpb.PlanStop{Plan: g.w.latestPlan().Number} }},
		{"surge_dismiss", "decisions", 1, support, (*dice).surgeDismiss},
	}
}

func (w *world) preview(by string, action *fsmpb.PlanAction, names ...string) (draft *core.Draft, err error) {
	w.view(func(tx *store.ReadTx) {
		draft, err = fsm.Rules().PreviewPlan(tx, &core.PlanRequest{Operator: by, Action: action, Names: names, Interrupted: context.Background().Err, Each: func(*core.Tried) {}})
	})
	return draft, err
}

func undoOf(actor string, sinceMs int64) *fsmpb.PlanAction {
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_Undo{Undo: &fsmpb.Undo{Actor: actor, SinceMs: sinceMs}}}
}

func (w *world) latestPlan() *store.Plan {
	latest := &store.Plan{Author: root}
	w.view(func(tx *store.ReadTx) { tx.PlansBack(0, func(p *store.Plan) bool { latest = p; return false }) })
	return latest
}

func (g *dice) planAdd() proto.Message {
	action, names := undoOf("registrar:"+string(g.by), g.inDays(-g.IntN(30))), []string(nil)
	if g.oneIn(2) {
		verb := pick(g, "domain_server_update", "domain_server_set", "domain_lock", "domain_server_transfer", "domain_server_restore", "domain_server_delete")
		all := staffGenerators()
		body := all[slices.IndexFunc(all, func(row generator) bool { return row.verb == verb })].body(g)
		if body == nil {
			return nil
		}
		name, _ := fsm.Rules().TargetOf(body)
		action, names = core.ActionOf(fsm.Lookup(command(nil, body, verb))), []string{name}
	}
	g.actor = operator(g.staffWith(registry.SupportRole))
	draft, _ := g.w.preview(g.actor.GetId(), action, names...)
	if draft == nil {
		return nil
	}
	item := find(g, draft.Items, func(item *fsmpb.PlanItem) bool {
		item.Parts = slices.DeleteFunc(item.Parts, func(p *fsmpb.UndoPart) bool {
			return !slices.Contains([]string{"name_servers", "ds", "registrant"}, p.GetPart())
		})
		return item.GetOutcome() == registry.ItemWaiting && (names != nil || len(item.Parts) > 0)
	})
	if item == nil {
		return nil
	}
	if draft.Items = []*fsmpb.PlanItem{item}; g.oneIn(4) {
		draft.Groups = nil // a sender who hides what needs a second person
	}
	var add *fsmpb.PlanAdd
	_, start, err := draft.Store(usualReason, func(c *fsmpb.Command) (*fsmpb.Result, error) { add = c.GetPlanAdd(); return &fsmpb.Result{}, nil })
	if g.start = must(start, err); !g.oneIn(4) {
		g.following = append(g.following, core.Verb(start))
	}
	return add
}

func (g *dice) planStart() proto.Message {
	if g.start == nil {
		return nil
	}
	p, start := g.w.latestPlan(), proto.Clone(bodyOf(g.start).Interface())
	g.actor = operator(p.Author)
	start.ProtoReflect().Set(start.ProtoReflect().Descriptor().Fields().ByName("plan"), valueOf(p.Number))
	return start
}

// surgeDismiss now and then brings about the surge, which random commands are too few for.
func (g *dice) surgeDismiss() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool { return len(d.NameServers) > 1 && len(d.Statuses) == 0 })
	if d == nil || !g.oneIn(4) {
		return &fsmpb.SurgeDismiss{Registrar: string(g.by)}
	}
	for i := range 100 {
		server := []string{string(d.NameServers[i%len(d.NameServers)])}
		update := &fsmpb.DomainUpdate{Name: string(d.Name), RemoveNameServers: server, AddNameServers: server}
		g.planned = append(g.planned, command(&fsmpb.Actor{Kind: byRegistrar().kind, Id: string(d.Sponsor)}, update, "domain_update"))
	}
	g.planned = append(g.planned, command(operator(root), &fsmpb.SurgeDismiss{Registrar: string(d.Sponsor)}, "surge_dismiss"))
	return nil
}

// startsPlan reports whether the command starts a plan, or approves that.
func (w *world) startsPlan(c *fsmpb.Command) bool {
	w.view(func(tx *store.ReadTx) {
		if p, found := tx.Proposal(proposalOf(c)); found && p.Method == "" {
			c = proposedCommand(p)
		}
	})
	return c.GetPlanStart() != nil || c.GetUndo() != nil
}

// planAlone starts a plan when ticks have nothing else to do, and has it make its step.
func (w *world) planAlone(c *fsmpb.Command) *fsmpb.Result {
	w.settle()
	result := w.send(c)
	if result.GetPlan() != 0 {
		w.startedBy = result
		w.send(command(cluster(), &fsmpb.Tick{}, "tick"))
		w.startedBy = nil
	}
	return result
}

// asPlannedCommand makes the event of a step that of the command which it stands for.
func (e *event) asPlannedCommand(startedBy *fsmpb.Result) {
	p, _ := e.tx.Plan(startedBy.GetPlan())
	core.EachPlanItem(e.tx, p.Number, 0, func(_ uint64, item *fsmpb.PlanItem) bool {
		if p.Counts.Changed+p.Counts.Partly == 0 {
			return false
		}
		verb, body := protoreflect.Name("domain_server_set"), (&fsmpb.DomainServerSet{}).ProtoReflect()
		if action := core.ActionOfPlan(p); action.GetUndo() == nil {
			field := action.ProtoReflect().WhichOneof(action.ProtoReflect().Descriptor().Oneofs().Get(0))
			verb, body = field.Name(), action.ProtoReflect().Get(field).Message()
		}
		body.Set(body.Descriptor().Fields().ByName("name"), valueOf(item.GetName()))
		e.verb, e.command = string(verb), command(operator(p.Author), body.Interface(), string(verb))
		e.command.Reason, e.ofPlan = p.Reason, orNil(e.tx.Proposal(startedBy.GetProposal()))
		return false
	})
}
