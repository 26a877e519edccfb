package api

import (
	"slices"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

func caseRoutes() []route {
	const kind = registry.KindCase
	readers := calls.AccessTo(clusterpb.Admin_ListCases_FullMethodName)
	return []route{
		handle("GET /v1/cases", "listCases", "List cases, by id", readers, listCases),
		handle("POST /v1/cases", "openCase", "Open a case about some names", calls.AccessToSend(&fsmpb.CaseOpen{}), openCase).created().
			explained("If the case is open already, the names are added to it. Names that are not registered are reserved until the case closes."),
		handle("GET /v1/cases/{id}", "getCase", "Show a case", readers, getCase),
		handle("GET /v1/cases/{id}/names", "listCaseNames", "List the names in a case",
			calls.AccessTo(clusterpb.Admin_CaseNames_FullMethodName), listCaseNames),
		handle("POST /v1/cases/{id}/names", "addCaseNames", "Add names to an open case", calls.AccessToSend(&fsmpb.CaseOpen{}), addCaseNames).about(kind).
			explained("What the case does to its names is done to these too."),
		handle("POST /v1/cases/{id}/actions", "actOnCase", "Lock, hold, redirect or renew all names in a case",
			calls.AccessToSend(&fsmpb.CaseAct{}), actOnCase).about(kind),
		handle("POST /v1/cases/{id}/release", "releaseFromCase", "Take names out of a case, or undo one of its actions",
			calls.AccessToSend(&fsmpb.CaseRelease{}), releaseFromCase).about(kind),
		handle("POST /v1/cases/{id}/close", "closeCase", "Close a case and lift its locks, hold and redirect",
			calls.AccessToSend(&fsmpb.CaseClose{}), closeCase).about(kind),
	}
}

type casePath struct {
	ID string `path:"id" example:"A-2027-1"`
}

// reasoned is the part of an input in which staff give their reason for changing something that
// belongs to a registrar.
type reasoned struct {
	Reason string `json:"reason" example:"phishing" doc:"The history keeps it, and registrars see it unless it is about a secret case."`
}

// urgency is the part of an input for changes that may be done before a second person agrees.
type urgency struct {
	Urgent bool `json:"urgent,omitempty" doc:"Put names on hold at once, and have the second person confirm it afterwards."`
}

type listCasesInput struct {
	All bool `query:"all" doc:"List the closed cases too."`
	paging
}

func listCases(c *call, in *listCasesInput) (*Page[jsondoc.Case], error) {
	after, err := in.key()
	if err != nil {
		return nil, err
	}
	response, err := c.admin().ListCases(c.ctx, &clusterpb.ListCasesRequest{After: after, Limit: uint32(in.size()) + 1, OpenOnly: !in.All})
	if err != nil {
		return nil, err
	}
	return pageOf(converted(response.GetCases(), jsondoc.CaseOf), in.paging, func(file jsondoc.Case) string { return file.ID })
}

func getCase(c *call, in *casePath) (*jsondoc.Case, error) {
	// The version is read before the case, so that a change in between makes If-Match fail rather
	// than pass.
	if err := c.view(func(tx *store.ReadTx) error { c.version = versionOf(tx, store.CaseROID(in.ID)); return nil }); err != nil {
		return nil, err
	}
	response, err := c.admin().ListCases(c.ctx, &clusterpb.ListCasesRequest{Id: in.ID})
	if err != nil {
		return nil, err
	}
	if len(response.GetCases()) == 0 {
		return nil, notFound("case", in.ID)
	}
	return new(jsondoc.CaseOf(response.GetCases()[0])), nil
}

// CaseName is a name in a case.
type CaseName struct {
	Name      string   `json:"name"`
	Sponsor   string   `json:"sponsor" doc:"It is empty for a name that is not registered."`
	Delegated bool     `json:"delegated" doc:"Whether the name is in the zone."`
	Statuses  []string `json:"statuses"`
}

type listCaseNamesInput struct {
	casePath
	namePaging
}

func listCaseNames(c *call, in *listCaseNamesInput) (*Page[CaseName], error) {
	name := func(item CaseName) string { return item.Name }
	return pageOfNames(c, in.namePaging, name, func(step paging) (*Page[CaseName], error) {
		after, err := step.key()
		if err != nil {
			return nil, err
		}
		response, err := c.admin().CaseNames(c.ctx, &clusterpb.CaseNamesRequest{Id: in.ID, After: after})
		if err != nil {
			return nil, err
		}
		page := &pager[CaseName]{size: step.size()}
		for _, n := range response.GetNames() {
			page.add(n.GetName(), CaseName{Name: n.GetName(), Sponsor: n.GetSponsor(), Delegated: n.GetDelegated(), Statuses: n.GetStatuses()})
		}
		if response.GetMore() {
			page.Next = cursorOf(page.last)
		}
		return &page.Page, nil
	})
}

type openCaseInput struct {
	ID       string                `json:"id" example:"A-2027-1"`
	Type     string                `json:"type" enum:"udrp,urs,dispute,court,abuse"`
	Names    []registry.DomainName `json:"names,omitempty" max:"500" example:"[\"meadow.example\"]"`
	ReviewAt instant               `json:"review_at,omitempty" doc:"When the case should be reviewed."`
	Secret   bool                  `json:"secret,omitempty" doc:"Send registrars no messages."`
	reasoned
	urgency
}

func openCase(c *call, in *openCaseInput) (*Outcome, error) {
	c.isUrgent = in.Urgent
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_CaseOpen{CaseOpen: &fsmpb.CaseOpen{
		Id: in.ID, Type: in.Type, Names: distinctNames(in.Names), ReviewAtMs: in.ReviewAt.unixMilli(), Secret: in.Secret,
	}}})
}

func distinctNames(names []registry.DomainName) []string {
	return texts(slices.Compact(slices.Sorted(slices.Values(names))))
}

type addCaseNamesInput struct {
	casePath
	Names []registry.DomainName `json:"names" max:"500" example:"[\"meadow.example\"]"`
	reasoned
	urgency
}

func addCaseNames(c *call, in *addCaseNamesInput) (*Outcome, error) {
	// This call only checks that the case exists: no name sorts after "~".
	if _, err := c.admin().CaseNames(c.ctx, &clusterpb.CaseNamesRequest{Id: in.ID, After: "~"}); err != nil {
		return nil, err
	}
	c.isUrgent = in.Urgent
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_CaseOpen{CaseOpen: &fsmpb.CaseOpen{Id: in.ID, Names: distinctNames(in.Names)}}})
}

type actOnCaseInput struct {
	casePath
	Action      string                `json:"action" enum:"lock,hold,redirect,renew"`
	NameServers []registry.DomainName `json:"name_servers,omitempty" doc:"For redirect: the servers to which the names point."`
	DS          []string              `json:"ds,omitempty" lines:"true" doc:"For redirect: DS records as in a zone file."`
	reasoned
	urgency
}

func actOnCase(c *call, in *actOnCaseInput) (*Outcome, error) {
	act := &fsmpb.CaseAct{Id: in.ID, Lock: in.Action == "lock", Hold: in.Action == "hold", Renew: in.Action == "renew"}
	switch isRedirect := in.Action == "redirect"; {
	case isRedirect != (len(in.NameServers) > 0) || (!isRedirect && len(in.DS) > 0):
		return nil, invalid("name_servers", "a redirect needs name_servers, and only a redirect takes name_servers and ds")
	case isRedirect:
		act.Redirect = &fsmpb.NameServerSet{Names: texts(in.NameServers)}
	}
	signers, err := zone.ParseDS("", in.DS...)
	if err != nil {
		return nil, invalid("ds", err.Error())
	}
	act.Ds = core.SignersToProto(signers)
	c.isUrgent = in.Urgent
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_CaseAct{CaseAct: act}})
}

type releaseFromCaseInput struct {
	casePath
	Names  []registry.DomainName `json:"names,omitempty" max:"500" doc:"The names to take out."`
	Action string                `json:"action,omitempty" enum:"lock,hold,redirect" doc:"The action to undo for all names."`
	reasoned
}

func releaseFromCase(c *call, in *releaseFromCaseInput) (*Outcome, error) {
	if (in.Action == "") == (len(in.Names) == 0) {
		return nil, invalid("names", "give either names or an action")
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_CaseRelease{CaseRelease: &fsmpb.CaseRelease{
		Id: in.ID, Names: distinctNames(in.Names), Lock: in.Action == "lock", Hold: in.Action == "hold", Redirect: in.Action == "redirect",
	}}})
}

type closeCaseInput struct {
	casePath
	reasoned
}

func closeCase(c *call, in *closeCaseInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_CaseClose{CaseClose: &fsmpb.CaseClose{Id: in.ID}}})
}
