package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/query/report"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const abusePath = "/abuse"

func abuseRoutes() []route {
	readers := access{Staff: registry.ViewerRole}
	return []route{
		{Path: abusePath, Access: readers, List: listAbuseReports},
		{Path: abusePath + "/figures", Access: readers, List: listAbuseFigures},
		{Path: abusePath + "/new", Access: calls.AccessToSend(&fsmpb.AbuseReportAdd{}), Change: addAbuseReport},
		{Path: abusePath + "/dismiss", Access: calls.AccessToSend(&fsmpb.AbuseReportsDismiss{}), Change: dismissAbuseReports},
		{Path: abusePath + "/reports/{id}", Access: readers, Page: showAbuseReport},
		{Path: abusePath + "/reports/{id}/decide", Access: calls.AccessToSend(&fsmpb.AbuseReportDecide{}), Change: decideAbuseReport},
		{Path: abusePath + "/reports/{id}/erase", Access: calls.AccessToSend(&fsmpb.AbuseReportErase{}), Change: eraseAbuseReport},
	}
}

func countAbuseReports(req *request, tx *store.ReadTx) int {
	return req.visibleIn(tx).CountOpenAbuseReports()
}

func abuseCrumbs() []link { return []link{{Text: "Abuse reports", URL: abusePath}} }

func abuseReportURL(r *visible.AbuseReport) string { return pathTo("abuse", "reports", r.ID) }

// openCaseURL returns the URL of the preview of a case for the report. One click there opens the
// case.
func openCaseURL(r *visible.AbuseReport) string {
	return withQuery(abuseReportURL(r)+"/decide", "decision", registry.AbuseCase, "preview", "1")
}

func abuseTabs(shown int) []link {
	tabs := []link{
		{Text: "Open", URL: abusePath}, {Text: "Decided", URL: withQuery(abusePath, "show", "decided")}, {Text: "By registrar", URL: abusePath + "/figures"},
	}
	tabs[shown].Main = true
	return tabs
}

func abuseStateText(r *visible.AbuseReport) string {
	return cmp.Or(map[string]string{registry.AbuseCase: "In the case " + r.CaseID, registry.AbuseReferred: "Referred to the registrar"}[r.Decision],
		keyText(r.State()))
}

func listAbuseReports(req *request) (*list, error) {
	first := link{Text: "Record a report", URL: abusePath + "/new", Main: true}
	isDecided := req.value("show") == "decided"
	l := &list{
		Head: head{Title: "Abuse reports", Subtitle: "A report does nothing to the name. A case can lock it or take it out of the DNS.", Actions: []link{first}},
		Tabs: abuseTabs(0), Empty: "No report waits for a decision.", First: first,
		Columns: []column{
			{Name: "id", Label: "Reference"}, {Name: "received_at", Label: "Received"}, {Name: "name", Label: "Name"}, {Name: "registrar", Label: "Registrar"},
			{Name: "category", Label: "Kind"}, {Name: "state", Label: "Decision"},
		},
	}
	if !isDecided {
		l.Bulk = []link{{Text: "Dismiss", URL: abusePath + "/dismiss"}}
	} else {
		l.Tabs = abuseTabs(1)
		l.Empty = "No report has been decided."
		l.Filters = []field{{Name: "show", Kind: fieldHidden}}
	}
	l.Each = func(after string, yield func(row) bool) error {
		return req.readVisible(func(v *visible.View) error {
			for r := range v.AbuseReports(isDecided, after) {
				state := cell{Text: abuseStateText(r), Value: r.State()}
				if !isDecided && req.may(openCaseURL(r)) {
					state.Text, state.URL = "Open a case", openCaseURL(r)
				}
				if !yield(row{Cursor: r.Cursor(), Key: r.ID, Cells: []cell{
					{Text: r.ID, URL: abuseReportURL(r), Class: "m"}, req.zone.minuteCell(r.ReceivedAt), objectCell(registry.KindDomain, string(r.Name)),
					objectCell(registry.KindRegistrar, string(r.Registrar)), {Text: keyText(r.Category), Value: r.Category}, state,
				}}) {
					break
				}
			}
			return nil
		})
	}
	return l, nil
}

func listAbuseFigures(req *request) (*list, error) {
	month, err := req.chosenMonth(report.MonthOf(req.now))
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: head{Title: "Abuse reports", Subtitle: "The reports of " + month.Begin().Format("January 2006") + ", by the registrar that had the name."},
		Tabs: abuseTabs(2), Empty: "No report came in that month.", Filters: []field{monthFilter()},
		Columns: []column{
			{Name: "registrar", Label: "Registrar"}, {Name: "reports", Label: "Reports", Right: true},
			{Name: "names", Label: "Names", Right: true}, {Name: "kinds", Label: "Kinds"},
		},
	}
	states := []option{
		{registry.AbuseOpen, "Open"}, {registry.AbuseCase, "In a case"}, {registry.AbuseReferred, "Referred"}, {registry.AbuseDismissed, "Dismissed"},
	}
	for _, state := range states {
		l.Columns = append(l.Columns, column{Name: state.Value, Label: state.Label, Right: true})
	}
	l.Columns = append(l.Columns, column{Name: "median_hours", Label: "Median hours to decide", Right: true})
	return l, req.view(func(tx *store.ReadTx) error {
		for _, f := range report.AbuseByRegistrar(tx, "", month) {
			var kinds []string
			for _, category := range registry.AbuseCategories() {
				if n := f.ByCategory[category]; n > 0 {
					kinds = append(kinds, fmt.Sprint(category, " ", n))
				}
			}
			cells := []cell{
				objectCell(registry.KindRegistrar, string(f.Registrar)), {Text: fmt.Sprint(f.Reports)}, {Text: fmt.Sprint(f.Names)}, {Text: strings.Join(kinds, ", ")},
			}
			for _, state := range states {
				cells = append(cells, cell{Text: fmt.Sprint(f.ByState[state.Value])})
			}
			l.Rows = append(l.Rows, row{Cells: append(cells, cell{Text: f.MedianHours()})})
		}
		return nil
	})
}

// viewAbuseReport returns the report that the URL's path names, and calls read with it in the same
// transaction.
func (req *request) viewAbuseReport(read func(*visible.View, *visible.AbuseReport)) (r *visible.AbuseReport, err error) {
	err = req.readVisible(func(v *visible.View) error {
		if r, _ = v.AbuseReport(req.path("id")); r == nil {
			return notFound("There is no such report")
		}
		read(v, r)
		return nil
	})
	return r, err
}

func showAbuseReport(req *request) error {
	var details table
	var reporter, reason string
	r, err := req.viewAbuseReport(func(v *visible.View, r *visible.AbuseReport) {
		reporter, reason = v.Read(r.Reporter), v.Read(r.Reason)
		details = table{Label: "What the reporter wrote", Columns: []column{{Label: "Be careful with addresses in it."}}}
		for line := range strings.FieldsFuncSeq(v.Read(r.Details), func(c rune) bool { return c == '\n' }) {
			details.Rows = append(details.Rows, row{Cells: []cell{{Text: line, Class: "brk"}}})
		}
	})
	if err != nil {
		return err
	}
	h := head{Title: "Abuse report " + r.ID, Crumbs: abuseCrumbs(), Subtitle: abuseStateText(r) + "."}
	section := recordSection{Title: "Report",
		Links: []link{{Text: "The name " + string(r.Name), URL: pathTo("domains", string(r.Name))}}, Attributes: []recordAttribute{
			textAttribute("Name", string(r.Name)), textAttribute("Registrar", string(r.Registrar)), textAttribute("Kind", keyText(r.Category)),
			textAttribute("Received", req.zone.minute(r.ReceivedAt)+" from "+cmp.Or(r.RecordedBy, "the public form")),
			textAttribute("Reporter", cmp.Or(reporter, "Not given")),
		}}
	if r.Decision == "" {
		h.Actions = []link{
			{Text: "Open a case", URL: openCaseURL(r), Main: true},
			{Text: "Refer or dismiss", URL: withQuery(abuseReportURL(r)+"/decide", "decision", registry.AbuseReferred)},
		}
	} else {
		section.Attributes = append(section.Attributes, textAttribute("Decided", req.zone.minute(r.DecidedAt)+" by "+r.DecidedBy), textAttribute("Why", reason))
		h.Actions = []link{{Text: "Erase the texts", URL: abuseReportURL(r) + "/erase?preview=1"}}
	}
	if r.CaseID != "" {
		section.Links = append(section.Links, link{Text: "The case " + r.CaseID, URL: pathTo("cases", r.CaseID)})
	}
	return req.render("sections.html", h, []recordSection{section, {Title: "Details, which nobody has checked", Tables: []table{details}}})
}

func addAbuseReport(req *request) (*change, error) {
	var categories []option
	for _, category := range registry.AbuseCategories() {
		categories = append(categories, option{category, keyText(category)})
	}
	return &change{
		Head: head{Title: "Record an abuse report", Crumbs: abuseCrumbs()}, Back: abusePath,
		Fields: []field{
			{Name: "name", Label: "Domain name", Kind: fieldDomain, Required: true, Mono: true},
			{Name: "category", Label: "Kind", Kind: fieldSelect, Options: categories},
			{Name: "details", Label: "What was seen, where and when", Kind: fieldLines, Required: true},
			{Name: "reporter", Label: "Who reports", Hint: "With a way to reach them."},
		},
		Plan: func() (*plan, error) {
			add := &fsmpb.AbuseReportAdd{
				Name: req.value("name"), Category: req.value("category"), Details: registry.PlainLines(req.value("details")), Reporter: req.value("reporter"),
			}
			return &plan{
				Button: "Record the report", Done: "The report is recorded.", NoReason: true,
				Rows: []difference{{Subject: "Report about " + add.GetName(), After: keyText(add.GetCategory()) + ", waits for a decision"}},
				Lines: []string{
					commandLine("abuse", "add", "--category", add.GetCategory(), "--details", add.GetDetails(), "--reporter", add.GetReporter(), "--", add.GetName()),
				},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_AbuseReportAdd{AbuseReportAdd: add}}},
			}, nil
		},
	}, nil
}

func decideAbuseReport(req *request) (*change, error) {
	var existing string
	r, err := req.viewAbuseReport(func(v *visible.View, r *visible.AbuseReport) { existing = v.OpenCaseFor(r) })
	if err != nil {
		return nil, err
	}
	decisions := []option{
		{registry.AbuseCase, "Deal with it in a case"}, {registry.AbuseReferred, "Referred to the registrar"}, {registry.AbuseDismissed, "Dismissed"},
	}
	return &change{
		Head:   head{Title: "Decide about the report " + r.ID, Subtitle: keyText(r.Category) + " at " + string(r.Name) + ".", Crumbs: abuseCrumbs()},
		Back:   abuseReportURL(r),
		Fields: []field{{Name: "decision", Label: "Decision", Kind: fieldSelect, Options: decisions}},
		Plan: func() (*plan, error) {
			next := *r
			if next.Decision = cmp.Or(req.value("decision"), registry.AbuseCase); !slices.Contains(registry.AbuseDecisions(), next.Decision) {
				return nil, invalid("decision", "Choose the decision")
			}
			p := &plan{
				Button: "Record the decision", Done: "The decision is recorded.", Notes: []string{"Nobody is told: you write to the registrar and the reporter yourself."},
			}
			arguments := []string{"abuse", "decide", r.ID, next.Decision}
			if next.Decision == registry.AbuseCase {
				next.CaseID = cmp.Or(existing, r.DefaultCaseID())
				arguments = append(arguments, "--case", next.CaseID)
				p.Reason = "Report of " + r.Category
				if existing == "" {
					p.Button = "Open the case"
					p.Done = "The case is open."
					p.Notes = []string{"The name stays as it is until you take an action on the case's page."}
				}
			}
			p.Rows, p.Lines = []difference{{Subject: "Report " + r.ID, Before: abuseStateText(r), After: abuseStateText(&next)}}, []string{req.reasoned(arguments...)}
			decide := &fsmpb.AbuseReportDecide{Id: r.ID, Decision: next.Decision, CaseId: next.CaseID}
			p.Commands = []*fsmpb.Command{{Body: &fsmpb.Command_AbuseReportDecide{AbuseReportDecide: decide}}}
			return p, nil
		},
	}, nil
}

func eraseAbuseReport(req *request) (*change, error) {
	r, err := req.viewAbuseReport(func(*visible.View, *visible.AbuseReport) {})
	if err != nil {
		return nil, err
	}
	return &change{
		Head: head{Title: "Erase the texts of the report " + r.ID, Crumbs: abuseCrumbs()}, Back: abuseReportURL(r),
		Plan: func() (*plan, error) {
			return &plan{
				Button: "Erase them", Done: "The texts are erased.", Warnings: []string{"This cannot be undone."},
				Rows:     []difference{{Subject: "Details and reporter", Before: "Kept", After: "Erased"}},
				Lines:    []string{req.reasoned("abuse", "erase", r.ID)},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_AbuseReportErase{AbuseReportErase: &fsmpb.AbuseReportErase{Id: r.ID}}}},
			}, nil
		},
	}, nil
}
