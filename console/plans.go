package console

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"

	"cadastre/admin/plans"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

const plansPath = "/plans"

func planRoutes() []route {
	readers := calls.AccessTo(clusterpb.Admin_Plans_FullMethodName)
	return []route{
		{Path: plansPath, Access: readers, List: listPlans},
		{Path: plansPath + "/{number}/objects", Access: readers, List: listPlanObjects},
		{Path: plansPath + "/{number}/stop", Access: readers, Change: stopPlan},
		{Path: plansPath + "/{number}/undo", Access: access{Staff: registry.SupportRole}, Change: undoPlan},
		{Path: undoPath, Access: access{Staff: registry.SupportRole}, Change: undoForm},
		{Path: surgesPath, Access: calls.AccessTo(clusterpb.Admin_Surges_FullMethodName), List: listSurges},
		{Path: surgesPath + "/{registrar}/dismiss", Access: calls.AccessToSend(&fsmpb.SurgeDismiss{}), Change: dismissSurge},
	}
}

func planURL(number uint64) string { return fmt.Sprint(plansPath, "/", number, "/objects") }

func planUndoURL(number uint64) string { return fmt.Sprint(plansPath, "/", number, "/undo") }

// planActions returns the button that stops a plan while it runs, or undoes it afterwards.
func planActions(p *clusterpb.Plan) []link {
	switch {
	case p.GetEndedAtMs() == 0:
		return []link{{Text: "Stop it", URL: fmt.Sprint(plansPath, "/", p.GetNumber(), "/stop")}}
	case p.GetChanged()+p.GetPartly() > 0:
		return []link{{Text: "Undo this plan", URL: planUndoURL(p.GetNumber())}}
	default:
		return nil
	}
}

// linkToEraseReason returns the button that erases the reason of a plan, if it still has one.
func linkToEraseReason(p *clusterpb.Plan) []link {
	if p.GetReason() == "" || p.GetReason() == registry.ErasedText {
		return nil
	}
	return []link{{Text: "Erase its reason", URL: withQuery(eraseTextPath, "name", registry.PlanSubject(p.GetNumber()), "preview", "1")}}
}

// actionOfPlan says what a plan does.
func (req *request) actionOfPlan(p *clusterpb.Plan) string {
	text := upperFirst(p.GetAction())
	_ = req.readVisible(func(v *visible.View) error { // otherwise the words of the command line stay
		if stored, found := v.Plan(p.GetNumber()); found {
			text = planActionText(req.zone, v, core.ActionOfPlan(stored.Plan))
		}
		return nil
	})
	return text
}

func planCrumbs() []link { return []link{{Text: "Plans", URL: plansPath}} }

func planCountsText(p *clusterpb.Plan) string {
	return plans.CountsText(plans.CountsOf(p), registry.PlanState(p.GetState()))
}

// eachOfPlans returns a function for list.Each. The function fetches the answer to ask page by
// page, and yields the rows that rowsOf makes of each page.
func (req *request) eachOfPlans(ask *clusterpb.PlansRequest, rowsOf func(*clusterpb.PlansResponse) []row) func(string, func(row) bool) error {
	return func(after string, yield func(row) bool) (err error) {
		if ask.From, err = strconv.ParseUint(cmp.Or(after, "0"), 10, 64); err != nil {
			return invalid("after", "The address names no place in this list")
		}
		for ask.Limit = rowsPerPage + 1; ; ask.Limit = maxBulkNames {
			page, err := req.admin.Plans(req.ctx, ask)
			if err != nil {
				return err
			}
			for _, r := range rowsOf(page) {
				if !yield(r) {
					return nil
				}
			}
			ask.From = page.GetNext()
			if ask.GetFrom() == 0 {
				return nil
			}
		}
	}
}

func listPlans(req *request) (*list, error) {
	return &list{
		Head: head{Title: "Plans", Subtitle: "Changes to many names. A draft has not been approved.", Actions: []link{
			{Text: "Undo changes", URL: undoPath, Main: true}, {Text: "Change a list of names", URL: "/domains/set"}, {Text: "Surges of changes", URL: surgesPath},
		}},
		Empty: "There is no plan.", NewestFirst: true,
		Columns: []column{
			{Name: "plan", Label: "Plan"}, {Name: "created_at", Label: "Made"}, {Name: "author", Label: "By"}, {Name: "action", Label: "Action"},
			{Name: "reason", Label: "Reason"}, {Name: "state", Label: "State"}, {Name: "objects", Label: "Objects"},
		},
		Each: req.eachOfPlans(&clusterpb.PlansRequest{}, func(page *clusterpb.PlansResponse) (rows []row) {
			for _, p := range page.GetPlans() {
				number := fmt.Sprint(p.GetNumber())
				rows = append(rows, row{Cursor: number, Cells: []cell{
					{Text: "Plan " + number, Value: number, URL: planURL(p.GetNumber()), Class: "nw"},
					req.zone.minuteCell(time.UnixMilli(p.GetCreatedAtMs()).UTC()), {Text: p.GetAuthor()},
					{Text: req.actionOfPlan(p), Value: upperFirst(p.GetAction())}, {Text: p.GetReason()},
					{Text: keyText(p.GetState()), Value: p.GetState()}, {Text: planCountsText(p)},
				}})
			}
			return rows
		}),
	}, nil
}

func (req *request) planOfPath() (*clusterpb.Plan, error) {
	number, _ := strconv.ParseUint(req.path("number"), 10, 64) // no plan has the number 0
	p, err := plans.GetWithReason(req.ctx, req.admin, number)
	if errors.Is(err, registry.CodeObjectDoesNotExist) {
		return nil, notFound("There is no such plan")
	}
	return p, err
}

func listPlanObjects(req *request) (*list, error) {
	p, err := req.planOfPath()
	if err != nil {
		return nil, err
	}
	number, onlyLeft := p.GetNumber(), req.value("show") == "left"
	h := head{
		Title: fmt.Sprint("Plan ", number), Crumbs: planCrumbs(), Actions: append(planActions(p), linkToEraseReason(p)...),
		Subtitle: fmt.Sprintf("%s, by %s. %s: %s.", req.actionOfPlan(p), p.GetAuthor(), keyText(p.GetState()), planCountsText(p)),
	}
	return &list{
		Head: h, Empty: "There is no such object in the plan.",
		Tabs:    []link{{Text: "All", URL: planURL(number), Main: !onlyLeft}, {Text: "What stays", URL: withQuery(planURL(number), "show", "left"), Main: onlyLeft}},
		Columns: planItemColumns(),
		Each: req.eachOfPlans(&clusterpb.PlansRequest{Plan: number, OnlyLeft: onlyLeft}, func(page *clusterpb.PlansResponse) (rows []row) {
			for _, r := range page.GetRows() {
				rows = append(rows, planItemRow(r))
			}
			return rows
		}),
	}, nil
}

func stopPlan(req *request) (*change, error) {
	p, err := req.planOfPath()
	if err != nil {
		return nil, err
	}
	number := fmt.Sprint(p.GetNumber())
	return &change{Head: head{Title: "Stop plan " + number, Crumbs: planCrumbs()}, Back: planURL(p.GetNumber()), Plan: func() (*plan, error) {
		if p.GetEndedAtMs() != 0 {
			return &plan{Notes: []string{"Nothing: the plan has ended."}}, nil
		}
		return &plan{
			Button: "Stop the plan", Done: "Plan " + number + " is stopped.",
			Notes: []string{"What it has changed so far stays."}, Lines: []string{req.reasoned("plan", "stop", number)},
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_PlanStop{PlanStop: &fsmpb.PlanStop{Plan: p.GetNumber()}}}},
		}, nil
	}}, nil
}
