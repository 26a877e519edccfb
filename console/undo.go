package console

import (
	"fmt"
	"time"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const undoPath, surgesPath = "/undo", "/surges"

func undoForm(req *request) (*change, error) {
	return &change{
		Head: head{
			Title: "Undo changes", Crumbs: planCrumbs(),
			Subtitle: "This takes back what a registrar, a person or an API token has changed in a span of time. To undo a change of many names, open its plan. " +
				"If a login was stolen, disable it first. Afterwards replace its password and certificate, and have the registrar tell its registrants.",
			Actions: []link{{Text: "Registrars", URL: "/registrars"}, {Text: "People", URL: "/people"}, {Text: "API tokens", URL: "/api-tokens"}},
		},
		Back: plansPath,
		Fields: []field{
			{Name: "actor", Label: "Whose changes", Hint: "The name of a registrar or a person, or the id of an API token.", Required: true},
			{Name: "since", Label: "From", Hint: "A time in " + req.zone.name() + " such as 2027-03-16 09:00, a date, or a span such as 3h or 2d. A theft often begins before its surge."},
			{Name: "until", Label: "Until", Hint: "Empty: until now. Once the registrar works again, give the time at which it was disabled."},
			// keeps a span such as "3h" from shifting between the preview and the confirmation
			{Name: "now", Kind: fieldHidden, Value: req.now.UTC().Format(time.RFC3339)},
		},
		Plan: req.planUndo,
	}, nil
}

func (req *request) planUndo() (*plan, error) {
	now, err := time.Parse(time.RFC3339, req.value("now"))
	if err != nil {
		return nil, invalid("since", "Open this form again")
	}
	since, _ := req.typedZone.inUTC(req.value("since"))
	_, until := req.typedZone.inUTC(req.value("until"))
	actor, err := req.actorIn("actor")
	if err != nil {
		return nil, err
	}
	action, err := plans.ParseUndo(actor, since, until, now)
	if err != nil {
		return nil, err
	}
	p, err := req.previewPlan(undoWords(), action, nil)
	if err != nil {
		return nil, err
	}
	arguments := []string{"undo", "--actor", actor}
	if since != "" {
		arguments = append(arguments, "--since", since)
	}
	if until != "" {
		arguments = append(arguments, "--until", until)
	}
	p.Lines = []string{req.reasoned(arguments...)}
	return p, nil
}

func undoWords() planWords { return planWords{verb: "Undo the changes of"} }

func undoPlan(req *request) (*change, error) {
	done, err := req.planOfPath()
	if err != nil {
		return nil, err
	}
	number := fmt.Sprint(done.GetNumber())
	return &change{
		Head: head{
			Title: "Undo plan " + number, Crumbs: append(planCrumbs(), link{Text: "Plan " + number, URL: planURL(done.GetNumber())}),
			Subtitle: req.actionOfPlan(done) + ", by " + done.GetAuthor() + ". What others have changed since then stays.",
		},
		Back: planURL(done.GetNumber()),
		Plan: func() (*plan, error) {
			p, err := req.previewPlan(undoWords(), &fsmpb.PlanAction{Body: &fsmpb.PlanAction_Undo{Undo: &fsmpb.Undo{Actor: "plan:" + number}}}, nil)
			if err == nil {
				p.Lines = []string{req.reasoned("undo", "--actor", "plan:"+number)}
			}
			return p, err
		},
	}, nil
}

func listSurges(req *request) (*list, error) {
	l := &list{
		Head: head{
			Title: "Surges of changes", Crumbs: planCrumbs(),
			Subtitle: "These registrars have changed far more delegations in an hour than usual. Nothing was stopped. Ask whether they meant to.",
		},
		Empty: "No registrar has changed unusually many delegations.",
		Columns: []column{
			{Name: "registrar", Label: "Registrar"}, {Name: "since", Label: "Since"}, {Name: "changes", Label: "Changes", Right: true},
			{Name: "usual", Label: "Usual in an hour", Right: true}, {Label: "First"}, {Label: "Then"}, {Label: "In the end"},
		},
	}
	step := func(text, address string) cell {
		if !req.may(address) {
			return cell{Text: text, Class: "soft"}
		}
		return cell{Text: text, URL: address}
	}
	response, err := req.admin.Surges(req.ctx, &clusterpb.SurgesRequest{})
	for _, s := range response.GetSurges() {
		id, since := s.GetRegistrar(), time.UnixMilli(s.GetSinceMs()).UTC()
		l.Rows = append(l.Rows, row{Cells: []cell{
			objectCell(registry.KindRegistrar, id), req.zone.minuteCell(since), {Text: fmt.Sprint(s.Changes)}, {Text: fmt.Sprint(s.Usual)},
			step("Disable", withQuery(pathTo("registrars", id, "change"), "state", "disabled", "preview", "1")),
			step("Look and undo", withQuery(undoPath, "actor", "registrar:"+id, "since", since.Format(time.RFC3339))),
			step("Dismiss", pathTo("surges", id, "dismiss")),
		}})
	}
	return l, err
}

func dismissSurge(req *request) (*change, error) {
	id := req.path("registrar")
	return &change{Head: head{Title: "Dismiss the surge of " + id, Crumbs: []link{{Text: "Surges of changes", URL: surgesPath}}},
		Back: surgesPath, Plan: func() (*plan, error) {
			return &plan{
				Button: "Dismiss the surge", Done: "The surge of " + id + " is dismissed.", Lines: []string{req.reasoned("surge", "dismiss", id)},
				Notes:    []string{"For a day, so many changes count as usual for this registrar, unless its changes are undone."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_SurgeDismiss{SurgeDismiss: &fsmpb.SurgeDismiss{Registrar: id}}}},
			}, nil
		}}, nil
}
