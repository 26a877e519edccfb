package console

import (
	"cmp"
	"strings"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	portalRequestsPath = "/portal-requests"
	// maxCountedPortalRequests is the number at which the menu stops counting waiting requests.
	maxCountedPortalRequests = 100
)

func portalRequestRoutes() []route {
	return []route{
		{Path: portalRequestsPath, Access: access{Staff: registry.ViewerRole}, List: listPortalRequests},
		{Path: portalRequestsPath + "/dismiss", Access: calls.AccessToSend(&fsmpb.ApplicationsDismiss{}), Change: dismissApplications},
		{Path: portalRequestsPath + "/{id}/show", Access: calls.AccessTo(clusterpb.Admin_PortalRequestShow_FullMethodName), Change: showPortalRequest},
		{Path: portalRequestsPath + "/{id}/approve", Access: calls.AccessToSend(&fsmpb.PortalDecide{}), Change: approvePortalRequest},
		{Path: portalRequestsPath + "/{id}/refuse", Access: calls.AccessToSend(&fsmpb.PortalDecide{}), Change: refusePortalRequest},
		{Path: portalRequestsPath + "/{id}/erase", Access: calls.AccessToSend(&fsmpb.PortalDecide{}), Change: erasePortalRequest},
	}
}

func countPortalRequests(req *request, tx *store.ReadTx) int {
	return req.visibleIn(tx).CountWaitingSiteRequests(maxCountedPortalRequests)
}

func listPortalRequests(req *request) (*list, error) {
	states := registry.RequestStatesForStaff()
	if req.value("show") == "others" {
		states = registry.RequestStates()[len(states):]
	}
	l := &list{
		Head: head{
			Title: "Applications", Subtitle: "People apply for names, and ask for erasure, on the site for registrants. Approve an application once it is paid.",
		},
		Empty: "There is no " + req.such() + "request.",
		Bulk:  []link{{Text: "Dismiss", URL: portalRequestsPath + "/dismiss"}},
		Filters: []field{
			{Name: "show", Label: "State", Kind: fieldSelect, Options: []option{{"", "Waiting"}, {"others", "Unconfirmed or ended"}}},
			{Name: "q", Label: "Reference or name"},
		},
		Columns: []column{
			{Name: "id", Label: "Reference"}, {Name: "request", Label: "Request"}, {Name: "price", Label: "Price"}, {Name: "state", Label: "State"},
			{Name: "created_at", Label: "Received"}, {Name: "accept", Label: "Accept"}, {Name: "reject", Label: "Reject"},
		},
	}
	return l, req.readVisible(func(v *visible.View) error {
		for r := range v.SiteRequests(states...) {
			l.Rows = append(l.Rows, req.portalRequestRow(r))
		}
		return req.ctx.Err()
	})
}

func (req *request) portalRequestRow(r *visible.SiteRequest) row {
	action := func(text, verb string) link { return req.allowedLink(text, pathTo("portal-requests", r.ID, verb)) }
	price := cell{}
	state := cell{Text: keyText(string(r.State)), Value: string(r.State), Class: "st"}
	accept := cell{}
	reject := linkCell(action("Delete", "erase"))
	if r.Kind == registry.RequestApplication {
		price.Text = registry.FormatMoney(r.PriceMinor, r.Currency)
	}
	if r.State == registry.RequestRefundDue {
		state.Class, reject = "st warn", linkCell(action("Paid back", "refuse"))
		if r.Payment != "" {
			reject = linkCell(req.allowedLink("Paid back", withQuery(paymentRequestsPath+"/repay", "request", r.Payment)))
		}
	}
	if r.State == registry.RequestWaiting {
		state.Class, reject = "st wait", linkCell(action("Refuse", "refuse"))
		switch {
		case r.Kind == registry.RequestErasure:
			accept = linkCell(req.allowedLink("Erase", withQuery(erasuresPath+"/new", "contact", cmp.Or(string(r.ContactROID), string(r.Contact)))))
		case r.IsTaken:
			state.Text = "Name is taken"
			state.Class = "st warn"
		case r.WaitsForPayment():
			state.Text, accept = "Waits for payment", linkCell(req.allowedLink("Book a payment", withQuery(paymentRequestsPath+"/pay", "request", r.Payment)))
		default:
			accept = linkCell(action("Approve", "approve"))
		}
	}
	accept.Blank, reject.Blank = true, true
	return row{
		Key: r.ID, Cells: []cell{
			{Text: r.ID, URL: action(r.ID, "show").URL, Class: "m"}, {Text: portalRequestText(r)}, price, state, req.zone.minuteCell(r.CreatedAt), accept, reject,
		},
	}
}

func portalRequestText(r *visible.SiteRequest) string {
	switch r.Kind {
	case registry.RequestErasure:
		return "Erasure of the contact " + string(r.Contact)
	case registry.RequestHandover:
		return "New holder for " + displayOrderName(string(r.Name))
	default:
		return displayOrderName(string(r.Name)) + " for " + counted(int(r.Years), "year", "years")
	}
}

// portalRequestChange returns the form for a change to the site request whose id is in the URL
// path. planOf builds the form's preview.
func (req *request) portalRequestChange(title string, planOf func(*store.ReadTx, *visible.SiteRequest) *plan) (*change, error) {
	id := req.path("id")
	find := func() (p *plan, err error) {
		err = req.view(func(tx *store.ReadTx) error {
			r, found := req.visibleIn(tx).SiteRequest(id)
			if !found {
				return notFound("There is no such request")
			}
			p = planOf(tx, r)
			return nil
		})
		return p, err
	}
	_, err := find()
	return &change{Head: head{Title: title + " " + id, Crumbs: []link{{Text: "Applications", URL: portalRequestsPath}}}, Back: portalRequestsPath, Plan: find}, err
}

func (req *request) portalDecision(r *visible.SiteRequest, decision fsmpb.PortalDecide_Decision, button, after, done string) *plan {
	return &plan{
		Button: button, Done: done, Rows: []difference{{Subject: portalRequestText(r), Before: keyText(string(r.State)), After: after}},
		Lines:    []string{req.reasoned("portal", strings.ToLower(decision.String()), r.ID)},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_PortalDecide{PortalDecide: &fsmpb.PortalDecide{Id: r.ID, Decision: decision}}}},
	}
}

func approvePortalRequest(req *request) (*change, error) {
	return req.portalRequestChange("Approve the application", func(tx *store.ReadTx, r *visible.SiteRequest) *plan {
		p := req.portalDecision(r, fsmpb.PortalDecide_APPROVE, "Register the name", "Registered with the house registrar", "The application is approved.")
		if r.Payment != "" {
			p.Warnings = []string{"This gives the name away without a payment or an invoice. If it is paid, book the payment to " + r.Payment + " instead."}
			return p
		}
		p.Reason = "Paid"
		p.Notes = []string{"The applicant was asked to pay " + registry.FormatMoney(r.PriceMinor, r.Currency) + " with the reference " + r.ID +
			", and now gets a mail."}
		seller, hasHouse := tx.HouseRegistrar()
		if tld, hasTLD := tx.TLDOf(r.Name); hasHouse && hasTLD && r.IsOpen() {
			if now := house.HousePrice(tx, tld, seller.ID, r.Name, r.Years); now != money.Of(r.PriceMinor) {
				p.Warnings = []string{"The price has changed: the house registrar is charged " + now.FormatWithCurrency(tld.Policy.Currency) + "."}
			}
		}
		return p
	})
}

func refusePortalRequest(req *request) (*change, error) {
	return req.portalRequestChange("Refuse the request", func(_ *store.ReadTx, r *visible.SiteRequest) *plan {
		p := req.portalDecision(r, fsmpb.PortalDecide_REFUSE, "Refuse the request", "Refused", "The request is refused.")
		p.Warnings = []string{"Your reason is mailed to who asked, whose language is " + r.Language + "."}
		return p
	})
}

func erasePortalRequest(req *request) (*change, error) {
	return req.portalRequestChange("Delete the request", func(_ *store.ReadTx, r *visible.SiteRequest) *plan {
		p := req.portalDecision(r, fsmpb.PortalDecide_ERASE, "Delete the request", "Deleted with its personal data", "The request is deleted.")
		p.Warnings = []string{"This cannot be undone, and nobody is told."}
		return p
	})
}

func showPortalRequest(req *request) (*change, error) {
	return req.portalRequestChange("Who made the request", func(_ *store.ReadTx, r *visible.SiteRequest) *plan {
		return &plan{
			Button: "Put on record and show", NoReason: true, Lines: []string{commandLine("portal", "show", r.ID)},
			Rows: []difference{{Subject: "Personal data in the request: " + portalRequestText(r), Before: "Hidden", After: "Shown to you"}},
			Do:   func() (*outcome, error) { return req.portalRequestPerson(r) },
		}
	})
}

func (req *request) portalRequestPerson(r *visible.SiteRequest) (*outcome, error) {
	response, err := req.admin.PortalRequestShow(req.ctx, &clusterpb.PortalRequestShowRequest{Id: r.ID})
	if err != nil {
		return nil, err
	}
	shown := &table{Label: "Personal data", Columns: []column{{Label: "Field"}, {Label: "Value"}}}
	for _, pair := range jsondoc.PortalRequestOf(response).Person.Facts() {
		shown.Rows = append(shown.Rows, row{Cells: []cell{{Text: pair[0]}, {Text: pair[1], Class: "brk"}}})
	}
	return &outcome{Message: r.ID + ": " + portalRequestText(r), Results: shown}, nil
}
