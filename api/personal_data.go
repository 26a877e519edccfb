package api

import (
	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
)

func personalDataRoutes() []route {
	const kind = registry.KindContact
	return []route{
		handle("POST /v1/contacts/{id}/checks", "reportCheck", "Report the result of checking a contact",
			access{Staff: registry.SupportRole, Scoped: true, Registrar: calls.Technicians()}, reportCheck).
			about(kind).explained("With If-Match, the check counts only for the values that were read."),
		handle("POST /v1/contacts/{id}/verification-request", "requestVerification", "Ask for a contact to be verified, or take that back",
			calls.AccessToSend(&fsmpb.ContactVerificationRequest{}), requestVerification).
			about(kind).explained("The contact's names get the deadline of their TLDs."),
		handle("GET /v1/contacts/{id}/erasure", "planErasure", "Show what erasing a contact would do",
			calls.AccessTo(clusterpb.Admin_ErasurePlan_FullMethodName), planErasure),
		handle("POST /v1/contacts/{id}/erasure", "eraseContact", "Erase the personal data of a contact for good",
			calls.AccessToSend(&fsmpb.ContactErase{}), eraseContact).
			explained("The erasure goes on by itself; the list of erasures says when it is done."),
		handle("POST /v1/erasures", "eraseText", "Erase one note, or the reason of one change, for good", access{Staff: registry.SupportRole}, eraseText).
			explained("The history of the object has the number of each note, and the ROID and svTRID of each change."),
		handle("GET /v1/erasures", "listErasures", "List the erasures that staff has ordered, the oldest first",
			calls.AccessTo(clusterpb.Admin_Erasures_FullMethodName), listErasures),
	}
}

type reportCheckInput struct {
	contactPath
	Fields    []string `json:"fields" enum:"name,address,email,phone" max:"4"`
	Method    string   `json:"method" enum:"electronic_id,document,register,reachability,payment,in_person,other"`
	Failed    bool     `json:"failed,omitempty" doc:"The check showed that the data are wrong. Staff must give a reason."`
	Reference string   `json:"reference,omitempty" doc:"Where you keep the evidence."`
	ordered
}

func reportCheck(c *call, in *reportCheckInput) (*Outcome, error) {
	report := &fsmpb.CheckReport{Fields: in.Fields, Failed: in.Failed, Method: in.Method, Reference: in.Reference}
	if c.isStaff() {
		return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_ContactVerify{ContactVerify: &fsmpb.ContactVerify{Id: string(in.ID), Check: report}}})
	}
	body, extension := orders.Check(string(in.ID), report)
	return c.orderForOwn(registry.KindContact, string(in.ID), in.ordered, body, extension)
}

type requestVerificationInput struct {
	contactPath
	Fields   []string `json:"fields,omitempty" enum:"name,address,email,phone" max:"4" doc:"The default is all that the contact has or, with withdraw, all that are requested."`
	Withdraw bool     `json:"withdraw,omitempty"`
	reasoned
}

func requestVerification(c *call, in *requestVerificationInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_ContactVerificationRequest{ContactVerificationRequest: &fsmpb.ContactVerificationRequest{
		Id: string(in.ID), Fields: in.Fields, Withdraw: in.Withdraw,
	}}})
}

type erasurePath struct {
	ID string `path:"id" max:"100" example:"holder-a" doc:"The contact's id or its ROID. An id can pass to another contact; a ROID cannot."`
}

// ErasurePlan is what an erasure would do.
type ErasurePlan struct {
	Contacts        []ErasedContact `json:"contacts" doc:"The contact and its copies."`
	UnrelatedQuotes uint64          `json:"unrelated_quotes" doc:"How many notes, reasons and cases about other objects also lose this person's data."`
}

// ErasedContact is a contact that an erasure reaches.
type ErasedContact struct {
	ID      string `json:"id"`
	ROID    string `json:"roid"`
	Sponsor string `json:"sponsor"`
	Erased  string `json:"erased" enum:"all,former,some,none" doc:"A contact loses some or none of its versions if it was or is another person's."`
	Summary string `json:"summary" doc:"The same in words."`
	Money   string `json:"money,omitempty" doc:"What its direct customer still has or owes, in words."`
}

type planErasureInput struct {
	erasurePath
	Former bool     `query:"former" doc:"Keep the contact, and erase only the values that it no longer has."`
	Keep   []string `query:"keep" doc:"Ids or ROIDs of copies and originals to leave as they are."`
	Take   []string `query:"take" doc:"Contacts to erase in place of the suggestion for them, or besides: an id or a ROID, alone or with versions, as in jane-1:2-3. The oldest version is 1."`
}

func planErasure(c *call, in *planErasureInput) (*ErasurePlan, error) {
	plan, err := c.admin().ErasurePlan(c.ctx,
		&clusterpb.ErasurePlanRequest{Erase: &fsmpb.ContactErase{Id: in.ID, Former: in.Former, Keep: in.Keep}, Take: in.Take})
	return &ErasurePlan{UnrelatedQuotes: plan.GetUnrelatedQuotes(), Contacts: converted(plan.GetContacts(), func(p *clusterpb.PlannedErasure) ErasedContact {
		return ErasedContact{
			ID: p.GetId(), ROID: p.GetRoid(), Sponsor: p.GetSponsor(),
			Erased: p.GetExtent(), Summary: p.GetSummary(), Money: p.GetMoney(),
		}
	})}, err
}

type eraseContactInput struct {
	erasurePath
	Former bool     `json:"former,omitempty" doc:"Keep the contact, and erase only the values that it no longer has."`
	Keep   []string `json:"keep,omitempty" doc:"Ids or ROIDs of copies and originals to leave as they are."`
	Take   []string `json:"take,omitempty" doc:"Contacts to erase in place of the suggestion for them, or besides: an id or a ROID, alone or with versions, as in jane-1:2-3. The oldest version is 1."`
	reasoned
}

func eraseContact(c *call, in *eraseContactInput) (*Outcome, error) {
	plan, err := c.admin().ErasurePlan(c.ctx,
		&clusterpb.ErasurePlanRequest{Erase: &fsmpb.ContactErase{Id: in.ID, Former: in.Former, Keep: in.Keep}, Take: in.Take})
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_ContactErase{ContactErase: plan.GetCommand()}})
}

type eraseTextInput struct {
	Subject string `json:"subject" max:"255" example:"meadow.example" doc:"For a note, the name that its entry in the history has. For a reason, the object's ROID. For the reason of a plan, give only this, such as plan 9."`
	Note    uint64 `json:"note,omitempty" doc:"The number of the note."`
	SvTRID  string `json:"svtrid,omitempty" max:"64" doc:"The change whose reason is erased."`
	reasoned
}

func eraseText(c *call, in *eraseTextInput) (_ *Outcome, err error) {
	erase := &fsmpb.TextErase{Subject: in.Subject}
	if number := registry.ParsePlanSubject(in.Subject); number != 0 {
		erase = privacy.PlanReasonErase(number)
	}
	if in.SvTRID != "" {
		if erase, err = privacy.ReasonErase(in.Subject, in.SvTRID); err != nil {
			return nil, err
		}
	}
	erase.Note = in.Note
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_TextErase{TextErase: erase}})
}

func listErasures(c *call, in *paging) (*Page[jsondoc.Erasure], error) {
	after, err := in.number()
	if err != nil {
		return nil, err
	}
	response, err := c.admin().Erasures(c.ctx, &clusterpb.ErasuresRequest{After: after})
	page := &pager[jsondoc.Erasure]{size: in.size()}
	for _, r := range response.GetErasures() {
		if !page.add(r.GetNumber(), jsondoc.ErasureOf(r)) {
			break
		}
	}
	return &page.Page, err
}
