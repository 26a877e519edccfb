package console

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/query/visible"
	"cadastre/registry"
)

// dismissal describes a queue, such as that of abuse reports, in which staff can dismiss many
// entries at once.
type dismissal struct {
	// List is the queue's page, and Verb its command on the command line.
	List      link
	Verb      string
	One, Many string
	Warnings  []string
	// Preview describes what would become of a reference.
	Preview func(v *visible.View, id string) difference
	Command func(ids []string) *fsmpb.Command
}

func dismissAbuseReports(req *request) (*change, error) {
	return req.dismissalForm(&dismissal{
		List: abuseCrumbs()[0], Verb: "abuse", One: "report", Many: "reports", Warnings: []string{"A decision is final, and nobody is told."},
		Preview: func(v *visible.View, id string) difference {
			r, found := v.AbuseReport(id)
			if !found || r.Decision != "" {
				return difference{Subject: id, Problem: "There is no such open report"}
			}
			return difference{Subject: id + ": " + keyText(r.Category) + " at " + string(r.Name), Key: id, Before: "Open", After: "Dismissed"}
		},
		Command: func(ids []string) *fsmpb.Command {
			return &fsmpb.Command{Body: &fsmpb.Command_AbuseReportsDismiss{AbuseReportsDismiss: &fsmpb.AbuseReportsDismiss{Ids: ids}}}
		},
	}), nil
}

func dismissApplications(req *request) (*change, error) {
	return req.dismissalForm(&dismissal{
		List: link{Text: "Applications", URL: portalRequestsPath}, Verb: "portal", One: "application", Many: "applications",
		Warnings: []string{"Your reason is mailed to those who have confirmed their application, and who may have paid."},
		Preview: func(v *visible.View, id string) difference {
			r, found := v.SiteRequest(id)
			if !found || r.Kind != registry.RequestApplication || !r.IsOpen() {
				return difference{Subject: id, Problem: "There is no such open application"}
			}
			d := difference{Subject: id + ": " + portalRequestText(r), Key: id, Before: keyText(string(r.State)), After: "Refused"}
			if r.State == registry.RequestUnconfirmed {
				d.After = "Deleted"
			}
			return d
		},
		Command: func(ids []string) *fsmpb.Command {
			return &fsmpb.Command{Body: &fsmpb.Command_ApplicationsDismiss{ApplicationsDismiss: &fsmpb.ApplicationsDismiss{Ids: ids}}}
		},
	}), nil
}

// dismissalForm returns the form for a dismissal. It starts with the references that were ticked in
// the list.
func (req *request) dismissalForm(d *dismissal) *change {
	return &change{
		Head: head{Title: "Dismiss " + d.Many, Crumbs: []link{d.List}}, Back: d.List.URL,
		Fields: []field{{
			Name: "ids", Label: "References", Hint: "One on each line, or the CSV of the list.", Kind: fieldLines, Mono: true, Required: true,
			Value: strings.Join(req.values("key"), "\n"),
		}},
		Plan: func() (*plan, error) { return req.planDismissal(d) },
	}
}

func (req *request) planDismissal(d *dismissal) (*plan, error) {
	given, err := listing.ReadReferences(strings.NewReader(req.value("ids")))
	if err != nil {
		return nil, invalid("ids", upperFirst(err.Error()))
	}
	var open []string
	p := &plan{}
	err = req.readVisible(func(v *visible.View) error {
		for _, id := range given {
			r := d.Preview(v, id)
			p.Rows = append(p.Rows, r)
			if r.Problem == "" {
				open = append(open, id)
			}
		}
		return nil
	})
	if len(open) > 0 {
		p.Button = "Dismiss " + counted(len(open), d.One, d.Many)
		p.Warnings = d.Warnings
		p.Lines = []string{req.reasoned(append([]string{d.Verb, "dismiss"}, open...)...)}
	}
	for part := range slices.Chunk(open, core.MaxDismissed) {
		p.Commands = append(p.Commands, d.Command(part))
	}
	p.Do = func() (*outcome, error) {
		return req.dismiss(d, slices.DeleteFunc(open, func(id string) bool { return !req.isTicked(id) }))
	}
	return p, err
}

func (req *request) dismiss(d *dismissal, ids []string) (*outcome, error) {
	dismissed := 0
	for part := range slices.Chunk(ids, core.MaxDismissed) {
		result, err := req.execute(d.Command(part))
		if err != nil && dismissed > 0 {
			return nil, conflicting(fmt.Sprintf("Only %d of %d are dismissed. %s", dismissed, len(ids), req.explain(err)))
		} else if err != nil {
			return nil, err
		}
		dismissed += len(part) - len(result.GetErrors())
	}
	return &outcome{Message: fmt.Sprintf("Dismissed %d of %s.", dismissed, counted(len(ids), d.One, d.Many))}, nil
}
