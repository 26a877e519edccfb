package console

import (
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// marksOf returns the rights in the marks of an application. The rights include no personal data.
func marksOf(tx *store.ReadTx, a *registry.Application) []eppxml.MarkRight {
	signed, _ := tx.MarkContent(a.ID)
	rights := eppxml.DescribeMark(signed.Document)
	for i := range a.Codes {
		rights = append(rights, eppxml.DescribeMark(a.Codes[i].Mark)...)
	}
	return rights
}

// listClearinghouse shows the same information as "cadastre tmch status".
func listClearinghouse(req *request) (*list, error) {
	status, err := req.admin.TmchStatus(req.ctx, &clusterpb.TmchStatusRequest{})
	if err != nil {
		return nil, err
	}
	now := time.UnixMilli(status.GetNowMs())
	l := &list{Head: head{
		Title: "Trademark Clearinghouse", Crumbs: []link{{Text: "Launch", URL: "/launch"}},
		Subtitle: "The lists for sunrise and claims, and the reports of registrations.",
	},
		Columns: []column{{Name: "subject", Label: "Subject"}, {Name: "state", Label: "State"}, {Name: "details", Label: "Details"}}}
	add := func(subject, class, state, details string) {
		l.Rows = append(l.Rows, row{Cells: []cell{{Text: subject}, {Text: state, Class: class, IsMessage: true}, {Text: details}}})
	}
	if len(status.GetAuthority()) == 0 {
		add("CA", "soft", "Missing", "Signed marks are refused until an operator loads it.")
	} else {
		add("CA", "st", "Loaded", "")
	}
	for _, s := range status.GetLists() {
		class := "st"
		details := ""
		if s.GetState() != "current" {
			class = map[bool]string{true: "st warn", false: "soft"}[s.GetNeeded()]
		}
		if s.GetCreatedAtMs() != 0 {
			details = counted(int(s.GetEntries()), "entry", "entries") + ", made " + req.zone.near(time.UnixMilli(s.GetCreatedAtMs()), now) + ". "
		}
		if s.GetProblem() != "" {
			details += "The last download failed: " + s.GetProblem() + "."
		}
		add(upperFirst(registry.TrademarkList(s.GetList()).Title()), class, upperFirst(s.GetState()), details)
	}
	for _, s := range status.GetReports() {
		class := "st"
		state := "All are judged"
		if s.GetOldestAtMs() != 0 {
			class = "st wait"
			state = "Due " + req.zone.near(time.UnixMilli(s.GetOldestAtMs()).Add(policy.LordnDeadline), now)
		}
		if s.GetProblem() != "" {
			class = "st warn"
			state = state + ": " + s.GetProblem()
		}
		add(fmt.Sprintf("Reports of .%s, %s", s.GetTld(), s.GetKind()), class, state,
			fmt.Sprintf("%d open, %d rejected, %d accepted.", s.GetWaiting()+s.GetInFile(), s.GetRejected(), s.GetAccepted()))
		for _, r := range s.GetResults() {
			class := "st warn"
			state := "Accepted with a warning"
			if r.GetRejected() {
				class = "st stop"
				state = "Rejected"
			}
			add(r.GetName()+" of "+r.GetRegistrar(), class, state, fmt.Sprintf("%s (%d).", upperFirst(r.GetText()), r.GetCode()))
		}
	}
	return l, nil
}
