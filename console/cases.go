package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// openCasePath has two segments below /cases, because any single segment could be the number of a
// case.
const openCasePath = "/cases/-/open"

func caseRoutes() []route {
	staff := access{Staff: registry.ViewerRole, Scoped: true}
	return []route{
		{Path: "/cases", Access: staff, List: listCases},
		{Path: "/cases/{id}", Access: staff, Page: showCase},
		{Path: "/cases/{id}/names", Access: staff, List: listCaseNames},
		{Path: openCasePath, Access: calls.AccessToSend(&fsmpb.CaseOpen{}), Change: openCase},
		{Path: "/cases/{id}/extend", Access: calls.AccessToSend(&fsmpb.CaseOpen{}), Change: changingCase(extendCase)},
		{Path: "/cases/{id}/note", Access: calls.AccessToSend(&fsmpb.NoteAdd{}), Change: changingCase(writeCaseNote)},
		{Path: "/cases/{id}/act", Access: calls.AccessToSend(&fsmpb.CaseAct{}), Change: changingCase(actInCase)},
		{Path: "/cases/{id}/release", Access: calls.AccessToSend(&fsmpb.CaseRelease{}), Change: changingCase(releaseNames)},
		{Path: "/cases/{id}/lift", Access: calls.AccessToSend(&fsmpb.CaseRelease{}), Change: changingCase(liftMeasure)},
		{Path: "/cases/{id}/close", Access: calls.AccessToSend(&fsmpb.CaseClose{}), Change: changingCase(closeCase)},
	}
}

var caseTypes = []option{
	{registry.CaseUDRP, "UDRP"}, {registry.CaseURS, "URS"}, {registry.CaseDispute, "Dispute under local rules"},
	{registry.CaseCourt, "Court order"}, {registry.CaseAbuse, "Abuse report"},
}

func caseTypeText(kind string) string {
	for _, o := range caseTypes {
		if o.Value == kind {
			return o.Label
		}
	}
	return kind
}

func caseTitle(c *visible.Case) string { return caseTypeText(c.Type) + " " + c.ID }

// caseMeasures describes the measures that a case applies to its names.
func caseMeasures(tz timeZone, c *visible.Case) string {
	if !c.ClosedAt.IsZero() {
		return "Closed on " + tz.day(c.ClosedAt)
	}
	var all []string
	if c.Locks {
		all = append(all, "locked")
	}
	if c.Holds {
		all = append(all, "out of the DNS")
	}
	if c.Redirect != nil {
		all = append(all, "redirected to "+strings.Join(append(asTexts(c.Redirect.NameServers), signerLines(c.Redirect.DS)...), " and "))
	}
	if c.Renews {
		all = append(all, "renewed for a year")
	}
	return keyText(cmp.Or(strings.Join(all, ", "), "no measures"))
}

func isOverdue(c *visible.Case, now time.Time) bool {
	return c.ClosedAt.IsZero() && !c.ReviewAt.IsZero() && !c.ReviewAt.After(now)
}

// countOpenCases returns the number of open cases, but only for staff of all TLDs: there is no
// counter for the cases of single TLDs.
func countOpenCases(req *request, tx *store.ReadTx) int { return req.visibleIn(tx).CountOpenCases() }

func listCases(req *request) (*list, error) {
	showsClosed := req.value("show") == "closed"
	search := strings.ToLower(req.value("q"))
	var rows []row
	overdue := 0
	err := req.readVisible(func(v *visible.View) error {
		var cases []*visible.Case
		for c := range v.Cases(visible.CaseFilter{OnlyOpen: !showsClosed}) {
			if c.ClosedAt.IsZero() != showsClosed && (beginsAny(search, c.ID) || v.HasCaseName(c, storedName(search))) {
				cases = append(cases, c)
			}
			if isOverdue(c, req.now) {
				overdue++
			}
		}
		never := req.now.AddDate(1000, 0, 0)
		slices.SortStableFunc(cases, func(a, b *visible.Case) int {
			return cmp.Or(b.ClosedAt.Compare(a.ClosedAt), cmp.Or(a.ReviewAt, never).Compare(cmp.Or(b.ReviewAt, never)))
		})
		for _, c := range cases {
			rows = append(rows, caseRow(req.zone, v, c, req.now))
		}
		return req.ctx.Err()
	})
	subtitle := "No case is overdue."
	first := link{Text: "Open a case", URL: openCasePath}
	if overdue > 0 {
		subtitle = counted(overdue, "case is", "cases are") + " overdue."
	}
	return &list{
		Head: head{Title: "Cases", Subtitle: subtitle, Actions: []link{first}},
		Tabs: []link{
			{Text: "Open", URL: "/cases", Main: !showsClosed}, {Text: "Closed", URL: "/cases?show=closed", Main: showsClosed},
			{Text: "Locks without a case", URL: "/domains?status=" + lockedWithoutCase},
		},
		Filters: []field{{Name: "q", Label: "Number or name"}, {Name: "show", Kind: fieldHidden}},
		Columns: []column{
			{Name: "id", Label: "Number"}, {Name: "type", Label: "Type"}, {Name: "names", Label: "Names", Right: true}, {Name: "measures", Label: "Actions"},
			{Name: "opened_by", Label: "Who"}, {Name: "review_at", Label: "Review by"}, {Name: "opened_at", Label: "Opened"}, {Name: "reason", Label: "Why"},
		},
		Rows: rows, IsFiltered: true, Empty: "Abuse reports, disputes and court orders appear here, the overdue ones first.", First: first,
	}, err
}

func caseRow(tz timeZone, v *visible.View, c *visible.Case, now time.Time) row {
	review := cell{Text: timeZone{}.day(c.ReviewAt), Value: formatISO(c.ReviewAt), Class: "nw"}
	if c.ReviewAt.IsZero() {
		review = cell{Text: "No date", Class: "soft", Blank: true}
	} else if isOverdue(c, now) {
		review.Text = "Overdue since " + review.Text
		review.Class = "st warn"
	}
	kind := cell{Text: caseTypeText(c.Type), Value: c.Type}
	if c.IsSecret {
		kind.Text += ", secret"
	}
	return row{Cells: []cell{
		objectCell(registry.KindCase, c.ID), kind,
		{Text: formatCount(c.Names), Value: fmt.Sprint(c.Names)}, {Text: caseMeasures(tz, c)},
		{Text: c.OpenedBy}, review, {Text: tz.day(c.OpenedAt), Value: formatISO(c.OpenedAt), Class: "nw"}, {Text: v.Read(c.Reason)},
	}}
}

// viewCase reads the case that the path names.
func (req *request) viewCase(read func(*store.ReadTx, *visible.Case)) error {
	return req.view(func(tx *store.ReadTx) error {
		c, found := req.visibleIn(tx).Case(req.path("id"))
		if !found {
			return notFound("There is no such case")
		}
		read(tx, c)
		return nil
	})
}

func caseCrumbs(id string) []link {
	return []link{{Text: "Cases", URL: "/cases"}, {Text: id, URL: pathTo("cases", id)}}
}

func showCase(req *request) error {
	var h head
	var sections []recordSection
	err := req.viewCase(func(tx *store.ReadTx, c *visible.Case) {
		address := pathTo("cases", c.ID)
		v := req.visibleIn(tx)
		h = head{Title: caseTitle(c), Crumbs: caseCrumbs(c.ID)[:1], Subtitle: counted(c.Names, "name", "names") + ". " + caseMeasures(req.zone, c) + "."}
		if _, isUnderway := tx.Task(store.TaskCase, c.ID); isUnderway {
			h.Subtitle += " This has not reached all of them yet."
		}
		if c.ClosedAt.IsZero() {
			h.Actions = []link{{Text: "Take an action", URL: address + "/act"}, {Text: "Add names or a date", URL: address + "/extend"}}
			if len(measuresInForce(c)) > 0 {
				h.Actions = append(h.Actions, link{Text: "Undo an action", URL: address + "/lift"})
			}
			h.Actions = append(h.Actions, link{Text: "Release names", URL: address + "/release"}, link{Text: "Close the case", URL: address + "/close"})
		}
		names := table{Label: "Names of the case", Columns: previewColumns()}
		for _, name := range v.CaseNames(c, "", maxUsersListed) {
			names.Rows = append(names.Rows, caseNameRow(req.zone, tx, name))
		}
		listing.SortAsWritten(req.alphabetIn(tx), names.Rows, row.name)
		steps := table{Label: "Steps", Columns: []column{{Label: "When"}, {Label: "Who"}, {Label: "What"}, {Label: "Afterwards"}, {Label: "Why"}}}
		for step, after := range v.CaseSteps(c) {
			steps.Rows = append(steps.Rows, row{Cells: []cell{
				{Text: req.zone.minute(step.At), Class: "soft nw"}, {Text: step.Actor}, {Text: caseStepName(tx, c.ROID(), step)},
				{Text: caseMeasures(req.zone, after)}, {Text: v.Read(v.ReasonOf(step))},
			}})
			if len(steps.Rows) == maxMomentsListed {
				break
			}
		}
		sections = []recordSection{
			{Title: "Case", Attributes: []recordAttribute{
				textAttribute("Why", v.Read(c.Reason)), textAttribute("Opened", req.zone.minute(c.OpenedAt)+" by "+c.OpenedBy),
				textAttribute("Review by", cmp.Or(timeZone{}.day(c.ReviewAt), "No date")),
				textAttribute("Registrars", secrecyText(c.IsSecret)),
			}, Links: reportsOfCase(v, c)},
			req.notesSection("Notes", address, nil, v.NotesOf(c.ID, maxNotesRead), v.Read),
			{Title: "Names", Aside: link{Text: "All of them, as a list", URL: address + "/names"}, Tables: []table{names}},
			{Title: "What was done", Aside: link{Text: "In the audit log", URL: withQuery("/audit", "object", c.ID)}, Tables: []table{steps}},
		}
	})
	if err != nil {
		return err
	}
	return req.render("sections.html", h, sections)
}

// reportsOfCase links to the first abuse reports that are dealt with in the case.
func reportsOfCase(v *visible.View, c *visible.Case) (links []link) {
	read := 0
	for r := range v.AbuseReports(true, "") {
		if strings.EqualFold(r.CaseID, c.ID) {
			links = append(links, link{Text: "Abuse report " + r.ID, URL: abuseReportURL(r)})
		}
		if read++; read == maxScannedRows/10 || len(links) == maxUsersListed {
			break
		}
	}
	return links
}

func secrecyText(isSecret bool) string {
	if isSecret {
		return "Are not told: the case is secret"
	}
	return "Are told of each action, with the reason"
}

func caseNameRow(tz timeZone, tx *store.ReadTx, name registry.DomainName) row {
	r := row{Cursor: string(name), Cells: []cell{{Text: string(name), Class: "m"}, {}, {Text: "Not registered", Class: "soft"}}}
	if d, found := tx.Domain(name); found {
		r.Cells = []cell{
			objectCell(registry.KindDomain, string(name)), {Text: sponsorName(tx, d.Sponsor), Value: string(d.Sponsor)}, domainState(tz, tx, d, tx.Now()),
		}
	}
	return r
}

func (req *request) scanCaseNames(tx *store.ReadTx, c *visible.Case) nameScan {
	return func(after string, visit func(string, func() row) bool) {
		for hasMore := true; hasMore; {
			names := req.visibleIn(tx).CaseNames(c, registry.DomainName(after), rowsPerBatch)
			for _, name := range names {
				if after = string(name); !visit(after, func() row { return caseNameRow(req.zone, tx, name) }) {
					return
				}
			}
			hasMore = len(names) == rowsPerBatch
		}
	}
}

func listCaseNames(req *request) (*list, error) {
	return &list{
		Head: head{Title: "Names of the case", Crumbs: caseCrumbs(req.path("id"))}, Columns: previewColumns(), Filters: []field{nameFilter()},
		Empty: "The case has no such names.", IsByName: true,
		Each: func(after string, yield func(row) bool) error {
			var stop error
			err := req.viewCase(func(tx *store.ReadTx, c *visible.Case) {
				stop = eachWithPrefix(listing.NamePrefix(req.value("q")), after, yield, req.scanCaseNames(tx, c))
			})
			return cmp.Or(err, stop)
		},
	}, nil
}
