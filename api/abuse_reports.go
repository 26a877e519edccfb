package api

import (
	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func abuseRoutes() []route {
	readers := calls.AccessTo(clusterpb.Admin_AbuseReports_FullMethodName)
	return []route{
		handle("GET /v1/abuse-reports", "listAbuseReports", "List abuse reports, the oldest first", readers, listAbuseReports),
		handle("POST /v1/abuse-reports", "addAbuseReport", "Report the abuse of a name", calls.AccessToSend(&fsmpb.AbuseReportAdd{}), addAbuseReport).created().
			explained("The report waits for a decision. Nothing happens to the name."),
		handle("GET /v1/abuse-reports/{id}", "getAbuseReport", "Show an abuse report", readers, getAbuseReport),
		handle("POST /v1/abuse-reports/{id}/decision", "decideAbuseReport", "Open a case for a report, refer it or dismiss it",
			calls.AccessToSend(&fsmpb.AbuseReportDecide{}), decideAbuseReport),
		handle("POST /v1/abuse-reports/dismissal", "dismissAbuseReports", "Dismiss many reports at once",
			calls.AccessToSend(&fsmpb.AbuseReportsDismiss{}), dismissAbuseReports),
		handle("POST /v1/abuse-reports/{id}/erasure", "eraseAbuseReport", "Erase what the reporter wrote",
			calls.AccessToSend(&fsmpb.AbuseReportErase{}), eraseAbuseReport),
	}
}

type abuseReportPath struct {
	ID string `path:"id" example:"K7QW2M4A"`
}

type listAbuseReportsInput struct {
	Decided bool `query:"decided" doc:"List the decided reports instead of the open ones."`
	paging
}

func listAbuseReports(c *call, in *listAbuseReportsInput) (*Page[jsondoc.AbuseReport], error) {
	after, err := in.key()
	if err != nil {
		return nil, err
	}
	response, err := c.admin().AbuseReports(c.ctx, &clusterpb.AbuseReportsRequest{Decided: in.Decided, After: after})
	page := &pager[jsondoc.AbuseReport]{size: in.size()}
	for _, r := range response.GetReports() {
		page.add(r.GetCursor(), jsondoc.AbuseReportOf(r))
	}
	if response.GetMore() {
		page.Next = cursorOf(page.last)
	}
	return &page.Page, err
}

func getAbuseReport(c *call, in *abuseReportPath) (*jsondoc.AbuseReport, error) {
	response, err := c.admin().AbuseReports(c.ctx, &clusterpb.AbuseReportsRequest{Id: in.ID})
	if err != nil {
		return nil, err
	}
	return new(jsondoc.AbuseReportOf(response.GetReports()[0])), nil
}

type addAbuseReportInput struct {
	Name     registry.DomainName `json:"name" example:"meadow.example"`
	Category string              `json:"category" enum:"phishing,malware,botnet,pharming,spam,other"`
	Details  string              `json:"details" max:"4000" lines:"true" example:"The page /login imitates a bank." doc:"What was seen, where and when. It may have several lines."`
	Reporter string              `json:"reporter,omitempty" max:"255" doc:"Who reports, and how to reach them."`
}

func addAbuseReport(c *call, in *addAbuseReportInput) (*Outcome, error) {
	return c.execute("", &fsmpb.Command{Body: &fsmpb.Command_AbuseReportAdd{AbuseReportAdd: &fsmpb.AbuseReportAdd{
		Name: string(in.Name), Category: in.Category, Details: registry.PlainLines(in.Details), Reporter: in.Reporter,
	}}})
}

type decideAbuseReportInput struct {
	abuseReportPath
	Decision string `json:"decision" enum:"case,referred,dismissed"`
	Case     string `json:"case,omitempty" doc:"The id of a new case, or of an open one that has the name. The default is the open abuse case that has the name, or else abuse- and the report's id."`
	reasoned
}

func decideAbuseReport(c *call, in *decideAbuseReportInput) (*Outcome, error) {
	decide := &fsmpb.AbuseReportDecide{Id: in.ID, Decision: in.Decision, CaseId: in.Case}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_AbuseReportDecide{AbuseReportDecide: decide}})
}

type eraseAbuseReportInput struct {
	abuseReportPath
	reasoned
}

func eraseAbuseReport(c *call, in *eraseAbuseReportInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_AbuseReportErase{AbuseReportErase: &fsmpb.AbuseReportErase{Id: in.ID}}})
}
