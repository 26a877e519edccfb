package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// launchRowsRead is the number of applications that one page scans for matches.
	launchRowsRead = 4000
	// maxCompetitorsListed limits the applications for one name that are shown side by side, and
	// the applications that are decided at once.
	maxCompetitorsListed = 50
	// appliedNamesCounted is the highest count that the menu shows beside "Launch".
	appliedNamesCounted = 999
)

func launchRoutes() []route {
	listed := staffOfTLD(registry.ViewerRole)
	listed.Registrar = []registry.PersonRole{registry.TechnicalRole}
	return []route{
		{Path: "/launch", Access: listed, List: listApplications},
		{Path: "/clearinghouse", Access: calls.AccessTo(clusterpb.Admin_TmchStatus_FullMethodName), List: listClearinghouse},
		{Path: "/launch/{name}", Access: staffOfTLD(registry.ViewerRole), Page: showCompetitors},
		{Path: "/launch/decide/{verb}", Access: calls.AccessToSend(&fsmpb.LaunchApplicationDecide{}), Change: decideApplications},
	}
}

func countAppliedNames(req *request, tx *store.ReadTx) (count int) {
	for _, tld := range req.ownTLDs(tx) {
		if len(tld.Policy.LaunchPhases) > 0 && count < appliedNamesCounted {
			count += tx.CountAppliedFor(tld.Name, appliedNamesCounted-count)
		}
	}
	return count
}

func applicationState(status registry.ApplicationStatus, custom string) cell {
	c := cell{Value: status.String(), Class: "st wait", Text: map[registry.ApplicationStatus]string{
		registry.ApplicationPendingValidation: "Its proof is to be checked",
		registry.ApplicationValidated:         "Valid", registry.ApplicationInvalid: "Its proof was refused",
		registry.ApplicationPendingAllocation: "Waits for allocation", registry.ApplicationAllocated: "Allocated",
		registry.ApplicationRejected: "Rejected", registry.ApplicationCustom: custom,
	}[status]}
	if status.IsFinal() {
		c.Class = "st"
	}
	return c
}

// launchMessage names the phases that take applications now, or next.
func launchMessage(tz timeZone, tlds []*registry.TLD, now time.Time) string {
	var running []string
	next := ""
	nextAt := time.Time{}
	for _, tld := range tlds {
		for _, p := range tld.Policy.LaunchPhases {
			name := p.String() + " of ." + string(tld.Name)
			switch {
			case !p.Applications:
			case p.StartsAt.After(now):
				if next == "" || p.StartsAt.Before(nextAt) {
					next = " Next: " + name + " on " + tz.day(p.StartsAt) + "."
					nextAt = p.StartsAt
				}
			case p.EndsAt.IsZero():
				running = append(running, name)
			case p.EndsAt.After(now):
				running = append(running, name+" until "+tz.day(p.EndsAt))
			}
		}
	}
	if len(running) == 0 {
		return "No phase takes applications now." + next
	}
	return "Applications are taken in the " + strings.Join(running, ", the ") + "." + next
}

func listApplications(req *request) (*list, error) {
	states := field{Name: "status", Label: "State", Kind: fieldSelect, Options: []option{{"", "To be decided"}, {"all", "All"}}}
	for s := registry.ApplicationPendingValidation; s <= registry.ApplicationCustom; s++ {
		states.Options = append(states.Options, option{s.String(), applicationState(s, "A state of your own").Text})
	}
	l := &list{Head: head{Title: "Launch"}, Filters: []field{{Name: "q", Label: "Begins with"}, states}, Empty: "No such application waits.",
		Columns: []column{{Name: "name", Label: "Name"}, {Name: "registrar", Label: "Registrar"}, {Name: "phase", Label: "Phase"},
			{Name: "status", Label: "State"}, {Name: "created_at", Label: "Applied"}, {Name: "id", Label: "Application"}}}
	if req.may("/clearinghouse") {
		l.Head.Actions = []link{{Text: "Trademark Clearinghouse", URL: "/clearinghouse"}}
	}
	for _, d := range launchDecisions {
		l.Bulk = append(l.Bulk, link{Text: upperFirst(d.verb), URL: pathTo("launch", "decide", d.verb)})
	}
	l.IsByName = true
	l.Each = func(after string, yield func(row) bool) error {
		return req.view(func(tx *store.ReadTx) error { return req.eachApplication(tx, after, yield) })
	}
	return l, req.view(func(tx *store.ReadTx) error {
		l.Head.Subtitle = launchMessage(req.zone, req.ownTLDs(tx), req.now)
		return nil
	})
}

// eachApplication is the list.Each function for launch applications. A cursor has an application's
// identifier and its name. If the scan stops at an application that it passes over, which may be
// another registrar's, the cursor has only the identifier.
func (req *request) eachApplication(tx *store.ReadTx, after string, yield func(row) bool) (stop error) {
	status := req.value("status")
	read := 0
	filter := visible.LaunchFilter{ByName: true, Passing: func(id string) bool {
		if read++; read == launchRowsRead {
			stop = &scanStop{Cursor: id, Message: "Passed " + formatCount(read) + " other applications."}
		}
		return stop == nil
	}}
	filter.AfterID, filter.AfterName, _ = strings.Cut(after, " ")
	prefix := listing.NamePrefix(strings.TrimSuffix(req.value("q"), "."))
	for _, names := range prefix.Ranges() {
		filter.Prefix = string(names)
		for a := range req.visibleIn(tx).LaunchApplications(filter) {
			hasStatus := status == "all" || status == a.Status.String() || (status == "" && !a.Status.IsFinal())
			isRequested := hasStatus && prefix.Matches(string(a.Domain.Name))
			if (isRequested && !yield(req.applicationRow(a))) || (!isRequested && !filter.Passing(a.ID)) {
				return stop
			}
		}
		if stop != nil {
			break
		}
	}
	return cmp.Or(stop, req.ctx.Err())
}

func (req *request) applicationRow(a *registry.Application) row {
	name := cell{Text: string(a.Domain.Name), Class: "m"}
	if req.isStaff() { // a registrar does not learn of its rivals
		name.URL = pathTo("launch", name.Text)
	}
	return row{Cursor: a.ID + " " + name.Text, Key: a.ID, Cells: []cell{name, {Text: string(a.Domain.Sponsor)},
		{Text: a.Phase.String()}, applicationState(a.Status, a.StatusName), req.zone.minuteCell(a.Domain.CreatedAt), {Text: a.ID, Class: "m soft"}}}
}

// competitor is one of the applications that compete for a name.
type competitor struct {
	*registry.Application
	State    cell
	SetAside string
	Marks    []eppxml.MarkRight
	Actions  []link
}

func showCompetitors(req *request) error {
	name := registry.DomainName(req.path("name"))
	h := head{Title: string(name), Crumbs: []link{{Text: "Launch", URL: "/launch"}}}
	var competitors []competitor
	err := req.view(func(tx *store.ReadTx) error {
		for a := range req.visibleIn(tx).LaunchApplications(visible.LaunchFilter{Name: name}) {
			r := competitor{Application: a, State: applicationState(a.Status, a.StatusName), Marks: marksOf(tx, a)}
			if price, found := tx.LedgerRow(a.ReservedRow); found {
				r.SetAside = formatMoney(price.Amount, price.Currency)
			}
			for _, d := range launchDecisions {
				if req.has(registry.PolicyRole) && d.blockingReason(tx, a) == "" {
					r.Actions = append(r.Actions, link{Text: upperFirst(d.verb), URL: withQuery(pathTo("launch", "decide", d.verb), "key", a.ID)})
				}
			}
			if competitors = append(competitors, r); len(competitors) == maxCompetitorsListed {
				break
			}
		}
		h.Subtitle = counted(len(competitors), "application asks", "applications ask") + " for this name. Staff with the policy role decide who gets it."
		if tx.HasDomain(name) {
			h.Subtitle, h.Actions = allocatedBy(tx, name), []link{{Text: "Show the record", URL: pathTo("domains", string(name))}}
		}
		return nil
	})
	if err != nil || len(competitors) == 0 {
		return cmp.Or(err, notFound("Nobody has applied for this name"))
	}
	if len(competitors) == maxCompetitorsListed {
		h.Actions = append(h.Actions, link{Text: "There may be more: list all", URL: withQuery("/launch", "q", string(name), "status", "all")})
	}
	slices.SortStableFunc(competitors, func(a, b competitor) int { return a.Domain.CreatedAt.Compare(b.Domain.CreatedAt) })
	return req.render("rivals.html", h, competitors)
}

// allocatedBy returns a sentence that says who allocated the name, or only that it is registered.
// It returns "" while the name is free.
func allocatedBy(tx *store.ReadTx, name registry.DomainName) (message string) {
	if d, found := tx.Domain(name); found {
		message = "The name is registered."
		tx.History(d.ROID, func(first *store.Version) bool {
			if core.CauseVerb(&first.Cause) == "launch_application_decide" {
				message = fmt.Sprintf("%s allocated this name to %s %s ago.", first.Actor, first.Domain().Sponsor, roughSpan(tx.Now().Sub(first.At)))
			}
			return false
		})
	}
	return message
}
