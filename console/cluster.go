package console

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// inStepEntries is by how many log entries a node may be behind and still count as up to date. Some
// slack is needed because the nodes do not answer at the same instant.
const inStepEntries = 1000

func clusterRoutes() []route {
	staff := calls.AccessTo(clusterpb.Admin_Overview_FullMethodName).ForAllTLDs()
	renewers := calls.AccessTo(clusterpb.Admin_RenewCertificate_FullMethodName)
	return []route{
		{Path: "/cluster", Access: staff, Page: showCluster},
		{Path: "/cluster/figures", Access: staff, List: listStats},
		{Path: "/cluster/events", Access: staff, List: listClusterEvents},
		{Path: "/cluster/nodes/{node}", Access: staff, Page: showNode},
		{Path: "/cluster/nodes/{node}/request", Access: renewers, Page: sendRenewalRequest},
		{Path: "/cluster/nodes/{node}/certificate", Access: renewers, Change: renewNodeCertificate},
		{Path: "/cluster/check", Access: calls.AccessTo(clusterpb.Admin_Check_FullMethodName), Page: showCheck, Post: runCheck},
		{Path: "/cluster/leader", Access: calls.AccessTo(clusterpb.Admin_TransferLeader_FullMethodName), Change: moveLeadership},
		{Path: "/cluster/admit", Access: calls.AccessTo(clusterpb.Admin_CreateToken_FullMethodName), Change: admitNode},
	}
}

// clusterState holds the nodes' reports about themselves. Its times are the machines' real times,
// not those of a test registry's clock.
type clusterState struct {
	health.Reading
	findings []health.Finding
	hours    []*clusterpb.NodeHour
	now      time.Time
	zone     timeZone
}

func (req *request) readCluster() (*clusterState, error) {
	reported, err := req.admin.Overview(req.ctx, &clusterpb.OverviewRequest{})
	if err != nil {
		return nil, err
	}
	return &clusterState{
		Reading: *health.ReadingOf(reported), findings: health.FindingsOf(reported),
		hours: reported.GetHours(), now: time.Now(), zone: req.zone,
	}, nil
}

func clusterCrumbs() []link { return []link{{Text: "Cluster", URL: "/cluster"}} }

// clusterPage is the data for cluster.html.
type clusterPage struct {
	Unconfirmed, ToDo        []task
	Nodes, Zones, Duties     table
	NodeActions, DutyActions []link
	// IsWell is set if ToDo has nothing but notes.
	IsWell bool
	// HasOwnClock is set if the registry's time is not that of the machines.
	HasOwnClock bool
	Plots       []hourPlot
	Events      []clusterEvent
	WorkingOn   []core.Work
}

func showCluster(req *request) error {
	c, err := req.readCluster()
	if err != nil {
		return err
	}
	page := &clusterPage{Nodes: c.nodeTable(req), Events: sidebarEvents(c.events())}
	page.Plots = hourPlots(req.zone, health.Points(c.hours, c.now), page.Events)
	if c.successor() != "" {
		page.NodeActions = []link{{Text: "Move leadership", URL: "/cluster/leader?preview=1"}}
	}
	page.NodeActions = req.allowedOrExplained(append(page.NodeActions, link{Text: "Add a node", URL: "/cluster/admit?preview=1"}))
	page.DutyActions = req.allowedOrExplained([]link{
		{Text: "Announce maintenance", URL: "/maintenance/new"}, {Text: "Check the data", URL: "/cluster/check"}, {Text: "Rehearse", URL: rehearsalPath},
	})
	var waiting []task
	err = req.view(func(tx *store.ReadTx) error {
		page.Zones, page.Duties = c.zoneTable(tx), jobTable(req, tx, c)
		page.HasOwnClock, page.WorkingOn = tx.ClockMode() != registry.ClockSystem, fsm.Rules().PendingWork(tx)
		page.Unconfirmed, waiting = proposalTasks(tx, req.visibleIn(tx))
		waiting = append(waiting, keyTasks(tx, tx.TLDs())...)
		return nil
	})
	if err != nil {
		return err
	}
	page.ToDo = slices.Concat(findingTasks(req, c.findings), waiting)
	page.IsWell = len(waiting) == 0 && !slices.ContainsFunc(c.findings, func(f health.Finding) bool { return f.Urgency != health.Note })
	return req.render("cluster.html", head{Title: c.headline(c.findings, req.isReadOnly), Tab: "Cluster", Subtitle: c.summary(), Live: true}, page)
}

// headline states how many more failures the cluster survives, or what has failed.
func (c *clusterState) headline(findings []health.Finding, isReadOnly bool) string {
	_, voters := c.Voters()
	urgent := slices.IndexFunc(findings, func(f health.Finding) bool { return f.Urgency == health.Now && f.Topic != health.TopicVoters })
	switch {
	case c.Members.GetOthersLeaderId() != "":
		return "Nothing can be registered through this node: it is cut off from the leader"
	case c.CutOff() != "":
		return "Calls between the nodes fail: " + c.CutOff()
	case c.Members.GetLeaderId() == "" || isReadOnly:
		return "Nothing can be registered: the voters do not reach each other"
	case c.IsLowOnDisk():
		return "Nothing can be registered: too few voters have room on their disks"
	case urgent >= 0 && findings[urgent].Topic == health.TopicHeld:
		return "The registry takes changes, but publication of the zone " + findings[urgent].About + " is paused"
	case urgent >= 0:
		return "The registry works, but " + findings[urgent].About + " needs attention now"
	case len(c.hours) == 1:
		return "This node is alone: if it fails, nothing can be registered. Add two more nodes"
	case voters == 1:
		return "The registry works, but stops if its only voter fails"
	case c.CanLose() == 0:
		return "The registry works, but cannot lose another voter"
	case c.CanLose() == 1:
		return "The registry works and can lose one voter"
	}
	return fmt.Sprintf("The registry works and can lose %d voters", c.CanLose())
}

func (c *clusterState) summary() string {
	var versions, odd []string
	for i, m := range c.Members.GetMembers() {
		if m.GetReachable() && !slices.Contains(versions, m.GetVersion()) {
			versions = append(versions, m.GetVersion())
		}
		if !m.GetReachable() {
			odd = append(odd, m.GetId()+" has not answered"+c.silence(i))
		} else if c.behind(m) > inStepEntries {
			odd = append(odd, m.GetId()+" is catching up")
		}
	}
	all, changes, runs := len(c.hours), formatCount(c.NewestIndex()), strings.ReplaceAll(strings.Join(versions, " and "), "(devel)", "a development build")
	switch {
	case all == 1:
		return fmt.Sprintf("It runs %s. Its log is at index %s.", runs, changes)
	case len(odd) == 0:
		return fmt.Sprintf("The nodes run %s. All %d are up to date, at log index %s.", runs, all, changes)
	}
	return fmt.Sprintf("The nodes run %s. Up to date with log index %s: %d of %d; %s.", runs, changes, all-len(odd), all, strings.Join(odd, ", "))
}

func (c *clusterState) behind(m *clusterpb.Member) uint64 {
	return c.NewestIndex() - min(c.NewestIndex(), m.GetAppliedIndex())
}

// silence returns a text such as " for 5 min" that says how long the member at an index has not
// been heard from. It returns "" if the member was never heard.
func (c *clusterState) silence(place int) string {
	if at := c.hours[place].GetHeardAtMs(); at != 0 {
		return " for " + roughSpan(c.now.Sub(time.UnixMilli(at)))
	}
	return ""
}

// roughSpan formats a duration roughly, in a single unit from seconds to days.
func roughSpan(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", max(0, d/time.Second))
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	}
	return fmt.Sprintf("%d days", health.WholeDays(d))
}

func (c *clusterState) zoneTable(tx *store.ReadTx) table {
	t := table{Label: "State of the zones",
		Columns: []column{{Label: "Zone"}, {Label: "State"}, {Label: "Serial", Right: true}, {Label: "Delegations", Right: true},
			{Label: "Delegations removed this hour", Right: true}, {Label: "Signed"}, {Label: "Secondaries"}}}
	for _, z := range c.Zones {
		tld, found := tx.TLD(registry.DomainName(z.GetTld()))
		if !found {
			continue
		}
		delegations := cell{Text: "Not counted", Class: "soft"}
		if z.GetCounted() {
			delegations = cell{Text: formatCount(z.GetDelegations())}
		}
		gone := formatCount(z.GetRemoved())
		if z.GetReleasedUntilMs() != 0 {
			gone += ", released"
		} else if z.GetMaxRemoved() < math.MaxInt64 {
			gone += " of " + formatCount(z.GetMaxRemoved())
		}
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: z.GetTld(), URL: pathTo("tlds", z.GetTld())}, c.zoneState(z), {Text: fmt.Sprint(z.GetSerial())},
			delegations, {Text: gone, Class: "nw"}, signedCell(tx, tld), c.secondariesOf(z.GetTld())}})
	}
	return t
}

func (c *clusterState) zoneState(z *clusterpb.ZoneStatus) cell {
	switch {
	case z.GetHeldAtMs() != 0:
		return cell{Text: "Paused since " + c.zone.near(time.UnixMilli(z.GetHeldAtMs()), c.now), Class: "st stop"}
	case z.GetPublications() == 0:
		return cell{Text: "Not published yet", Class: "st wait"}
	}
	for _, hour := range c.hours {
		if at := hour.GetPublishedAtMs()[z.GetTld()]; at != 0 {
			return cell{Text: "Published " + roughSpan(c.now.Sub(time.UnixMilli(at))) + " ago", Class: "st nw"}
		}
	}
	return cell{Text: "Published", Class: "st"}
}

func (c *clusterState) secondariesOf(tld string) cell {
	all := 0
	follow := 0
	class := "nw"
	for _, s := range c.Secondaries {
		if s.GetZone() != tld {
			continue
		}
		all++
		if health.IsLate(s, c.now) {
			class = "st warn nw"
		} else {
			follow++
		}
	}
	if all == 0 {
		return cell{Text: "None", Class: "soft nw"}
	}
	return cell{Text: fmt.Sprintf("%d of %d follow", follow, all), Class: class}
}
