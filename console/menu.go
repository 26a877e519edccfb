package console

import (
	"slices"
	"strings"

	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// menuGroup is a part of the menu under one heading.
type menuGroup struct {
	Heading string
	Items   []menuItem
}

// moreHeading is the heading of the group that is folded.
const moreHeading = "More"

// maxMenuLines is the number of items and headings that fit into a window of 768 pixels' height.
const maxMenuLines = 29

// IsFolded reports whether the group shows only its heading until it is opened.
func (g menuGroup) IsFolded() bool { return g.Heading == moreHeading }

// HasCurrent reports whether the page belongs to one of the group's items.
func (g menuGroup) HasCurrent() bool {
	return slices.ContainsFunc(g.Items, func(item menuItem) bool { return item.IsCurrent })
}

// menuItem is an item of the menu. It is shown only to viewers whom the route of its URL admits.
type menuItem struct {
	Text, URL string
	// count returns the number of things that wait on the item's page. Every page calls it, so its
	// work must be small and bounded.
	count     func(*request, *store.ReadTx) int
	Waiting   int
	IsCurrent bool
	// isUsed, if set, reports whether the registry uses the item's feature. Such an item is folded
	// under "More" unless the feature is used or something waits there.
	isUsed func(*visible.View) bool
}

// onlyInEmergencies is the isUsed function of a page that is no part of any registry's routine, so
// that its item is always folded.
func onlyInEmergencies(*visible.View) bool { return false }

var objectItems = []menuItem{
	{Text: "Domains", URL: "/domains"},
	{Text: "Hosts", URL: "/hosts"},
	{Text: "Contacts", URL: "/contacts"},
	{Text: "Organisations", URL: "/orgs", isUsed: (*visible.View).UsesOrgs},
}

var staffMenu = []menuGroup{
	{"", []menuItem{{Text: "Overview", URL: overviewPath}, {Text: "Cluster", URL: "/cluster"}}},
	{"Objects", objectItems},
	{"Accounts", []menuItem{
		{Text: "Orders", URL: "/do"},
		{Text: "Registrars", URL: "/registrars"},
		{Text: "Customers", URL: customersPath, isUsed: (*visible.View).UsesDirectRegistration},
		{Text: "Billing", URL: "/billing", count: countBillingWaits},
		{Text: "People", URL: "/people"},
		{Text: "API tokens", URL: "/api-tokens", isUsed: (*visible.View).UsesAPITokens},
		{Text: "Secrets", URL: secretsPath, isUsed: onlyInEmergencies},
	}},
	{"To decide", []menuItem{
		{Text: "Approvals", URL: "/approvals", count: countProposals, isUsed: (*visible.View).UsesApprovals},
		{Text: "Cases", URL: "/cases", count: countOpenCases},
		{Text: "Abuse reports", URL: abusePath, count: countAbuseReports},
		{Text: "Verification", URL: "/verification"},
		{Text: "Applications", URL: portalRequestsPath, count: countPortalRequests, isUsed: (*visible.View).UsesDirectRegistration},
		{Text: "Data requests", URL: "/data-requests", count: countDataRequests},
		{Text: "Launch", URL: "/launch", count: countAppliedNames, isUsed: (*visible.View).UsesLaunches},
	}},
	{"Rules", []menuItem{
		{Text: "TLDs", URL: "/tlds"},
		{Text: "Allocation tokens", URL: "/tokens", isUsed: (*visible.View).UsesAllocationTokens},
	}},
	{"Records", []menuItem{
		{Text: "Audit log", URL: "/audit"},
		{Text: "Plans, undo", URL: plansPath},
		{Text: "Reports, escrow", URL: "/reports"},
		{Text: "Failing name servers", URL: failingPath, isUsed: (*visible.View).UsesDelegationChecks},
		{Text: "Erasure", URL: erasuresPath},
		{Text: "Mail", URL: "/mail", count: countFailedNotices, isUsed: (*visible.View).UsesMail},
		{Text: "Webhooks", URL: "/webhooks", isUsed: (*visible.View).UsesWebhooks},
		{Text: "Maintenance", URL: "/maintenance", isUsed: (*visible.View).UsesMaintenance},
	}},
}

// registrarMenu returns the menu of a registrar. home is the path of its overview page.
func registrarMenu(home string) []menuGroup {
	return []menuGroup{
		{"", []menuItem{{Text: "Account", URL: home}, {Text: "Orders", URL: "/do"}}},
		{"Objects", objectItems},
		{"To do", []menuItem{
			{Text: "Messages", URL: home + "/messages", count: waitingMessages},
			{Text: "Transfers", URL: home + "/transfers", count: waitingTransfers},
			{Text: "Failing name servers", URL: failingPath, isUsed: (*visible.View).UsesDelegationChecks},
			{Text: "Verification", URL: "/verification", isUsed: (*visible.View).UsesVerification},
			{Text: "Launch", URL: "/launch", isUsed: (*visible.View).UsesLaunches},
		}},
		{"Money", []menuItem{
			{Text: "Ledger", URL: home + "/ledger"},
			{Text: "Statements", URL: home + "/statements"},
			{Text: "Invoices", URL: home + "/invoices"},
			{Text: "Renewals", URL: home + "/renewals"},
			{Text: "Prices", URL: home + "/prices"},
		}},
		{"Connection", []menuItem{
			{Text: "Access", URL: home + "/access"},
			{Text: "Commands", URL: home + "/commands"},
			{Text: "Mail", URL: home + "/mail"},
			{Text: "Webhooks", URL: home + "/webhooks", isUsed: (*visible.View).UsesWebhooks},
			{Text: "People", URL: "/people"},
			{Text: "API tokens", URL: "/api-tokens", isUsed: (*visible.View).UsesAPITokens},
			{Text: "Maintenance", URL: "/maintenance", isUsed: (*visible.View).UsesMaintenance},
			{Text: "Audit log", URL: "/audit"},
			{Text: "Test registry", URL: "/test"},
			{Text: "Onboarding", URL: home + "/onboarding"},
		}},
	}
}

// menu returns the menu with the items that the viewer may open. The item whose URL is the longest
// prefix of the page's path is marked as current.
func (req *request) menu(tx *store.ReadTx) []menuGroup {
	var allowed []menuGroup
	groups := staffMenu
	if !req.isStaff() {
		groups = registrarMenu(pathTo("registrars", string(req.Registrar)))
	}
	path := req.r.URL.EscapedPath() + "/"
	if strings.HasPrefix(path, customerPath+"/") { // a customer's page lies below Billing
		path = customersPath + "/"
	}
	current := &menuItem{}
	for _, group := range groups {
		items := make([]menuItem, 0, len(group.Items))
		for _, item := range group.Items { // item is a copy: the menu's tables are shared
			if !req.may(item.URL) {
				continue
			}
			if item.count != nil {
				item.Waiting = item.count(req, tx)
			}
			items = append(items, item)
			if strings.HasPrefix(path, item.URL+"/") && len(item.URL) > len(current.URL) {
				current = &items[len(items)-1]
			}
		}
		if len(items) > 0 {
			allowed = append(allowed, menuGroup{group.Heading, items})
		}
	}
	current.IsCurrent = true
	return foldMenu(req.visibleIn(tx), allowed)
}

func (item menuItem) mayBeFolded() bool { return item.isUsed != nil && item.Waiting == 0 }

// spareMenuLines returns how many lines are left beside the headings and the items that always show.
func spareMenuLines(groups []menuGroup) int {
	spare := maxMenuLines - 1 // for "More"
	for _, group := range groups {
		if group.Heading != "" {
			spare--
		}
		for _, item := range group.Items {
			if !item.mayBeFolded() {
				spare--
			}
		}
	}
	return spare
}

// foldMenu moves the items that are not used, or for which no line is left, to a last group.
func foldMenu(view *visible.View, groups []menuGroup) (folded []menuGroup) {
	spare := spareMenuLines(groups)
	more := menuGroup{Heading: moreHeading}
	for _, group := range groups {
		kept := menuGroup{Heading: group.Heading}
		for _, item := range group.Items {
			switch {
			case !item.mayBeFolded():
				kept.Items = append(kept.Items, item)
			case spare > 0 && item.isUsed(view):
				kept.Items = append(kept.Items, item)
				spare = spare - 1
			default:
				more.Items = append(more.Items, item)
			}
		}
		folded = append(folded, kept)
	}
	return slices.DeleteFunc(append(folded, more), func(g menuGroup) bool { return len(g.Items) == 0 })
}

// firstPage redirects to the first item of the viewer's menu. A viewer who has only the viewer role
// is sent to the audit log.
func firstPage(req *request) error {
	if slices.Equal(req.Roles, []registry.PersonRole{registry.ViewerRole}) && req.may("/audit") {
		return req.redirect("/audit")
	}
	address := "/me"
	err := req.view(func(tx *store.ReadTx) error {
		if groups := req.menu(tx); len(groups) > 0 {
			address = groups[0].Items[0].URL
		}
		return nil
	})
	if err != nil {
		return err
	}
	return req.redirect(address)
}
