package console

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
)

func (c *clusterState) nodeTable(req *request) table {
	t := table{Label: "State of the nodes",
		Columns: []column{{Label: "Node"}, {Label: "Role"}, {Label: "State"}, {Label: "Site"},
			{Label: "To the leader", Right: true}, {Label: "Changes behind", Right: true},
			{Label: "Disk free", Right: true}, {Label: "Certificate", Right: true}, {Label: "EPP sessions", Right: true}, {Label: "DNS queries/s", Right: true}}}
	for i, m := range c.Members.GetMembers() {
		r := row{Cells: []cell{{Text: m.GetId(), URL: pathTo("cluster", "nodes", m.GetId())}, {Text: memberRole(m), Class: "nw"}, c.memberState(i),
			{Text: cmp.Or(c.hours[i].GetHeard().GetLocation().GetSite(), "–")},
			{Text: cmp.Or(health.FormatRoundTrip(health.DistanceOf(c.Members, m).ToLeader), "–"), Class: "nw"}}}
		r.Cells = append(r.Cells, c.memberStats(req, c.hours[i])...)
		if !m.GetReachable() {
			r.Class = "old"
		}
		t.Rows = append(t.Rows, r)
	}
	return t
}

func memberRole(m *clusterpb.Member) string {
	switch {
	case m.GetIsLeader():
		return "Voter, leads"
	case m.GetVotes():
		return "Voter"
	case registry.NodeRole(m.GetRole()) == registry.RoleVoter:
		return "Votes once up to date"
	case m.GetRole() == 0:
		return "Not a member"
	}
	return "Replica"
}

func (c *clusterState) memberState(place int) cell {
	switch m := c.Members.GetMembers()[place]; {
	case !m.GetReachable() && c.hours[place].GetHeard() != nil:
		return cell{Text: "No answer" + c.silence(place) + "; old figures", Class: "st stop"}
	case !m.GetReachable():
		return cell{Text: "No answer", Class: "st stop"}
	case m.GetRaftSilent():
		return cell{Text: "Takes no part in the cluster", Class: "st stop"}
	case c.behind(m) > inStepEntries:
		return cell{Text: "Catching up", Class: "st wait nw"}
	case m.GetProblem() != "":
		return cell{Text: "Not ready", Class: "st warn nw"}
	}
	return cell{Text: "Up to date", Class: "st nw"}
}

// memberStats returns the cells with the figures that a node last reported.
func (c *clusterState) memberStats(req *request, hour *clusterpb.NodeHour) []cell {
	m := hour.GetHeard()
	if m == nil {
		return slices.Repeat([]cell{{Text: "–"}}, 5)
	}
	disk := cell{Text: humanize.Bytes(m.GetDiskFreeBytes()), Class: "nw"}
	if m.GetDiskBytes() > 0 {
		disk.Text = fmt.Sprintf("%d %%", m.GetDiskFreeBytes()*100/m.GetDiskBytes())
	}
	if m.GetDiskLow() {
		disk.Class = "st stop nw"
	}
	certificate := cell{Text: "–"}
	left := health.FirstExpiry(m).Sub(c.now)
	if len(m.GetCertificates()) > 0 {
		certificate = cell{Text: roughSpan(left), Class: "nw"}
		if left <= 0 {
			certificate = cell{Text: "Expired", Class: "st stop nw"}
		} else if c.warnsOfCertificate(m.GetId()) {
			certificate.Class = "st warn nw"
		}
	}
	if address := pathTo("cluster", "nodes", m.GetId(), "certificate"); req.may(address) {
		certificate.URL = address
	}
	answers := math.NaN()
	if n := len(hour.GetFigures()); n > 0 {
		last := hour.GetFigures()[n-1]
		answers = float64(last.GetDnsAnswers()) * 1e3 / float64(max(1, last.GetCoveredMs()))
	}
	return []cell{{Text: formatCount(c.behind(m))}, disk, certificate, {Text: formatCount(m.GetEppSessions())}, {Text: formatFigure(answers)}}
}

// readNode returns the state of the cluster, and the index among its members of the node that the
// URL's path names.
func (req *request) readNode() (c *clusterState, place int, err error) {
	if c, err = req.readCluster(); err != nil {
		return nil, 0, err
	}
	if place = slices.IndexFunc(c.hours, func(h *clusterpb.NodeHour) bool { return h.GetNodeId() == req.path("node") }); place < 0 {
		return nil, 0, notFound("There is no such node")
	}
	return c, place, nil
}

func showNode(req *request) error {
	c, place, err := req.readNode()
	if err != nil {
		return err
	}
	m := c.Members.GetMembers()[place]
	heard := c.hours[place].GetHeard()
	h := head{Title: m.GetId(), Crumbs: clusterCrumbs(), Live: true,
		Subtitle: memberRole(m) + ". " + c.memberState(place).Text + ". " + upperFirst(m.GetProblem()), IsMessage: true,
		Actions: []link{{Text: "Renew its certificate", URL: pathTo("cluster", "nodes", m.GetId(), "certificate")}}}
	if mayLead(m) {
		h.Actions = append(h.Actions, link{Text: "Make it the leader", URL: withQuery("/cluster/leader", "to", m.GetId(), "preview", "1")})
	}
	attrs := [][2]string{{"Joined", req.zone.minute(time.UnixMilli(m.GetJoinedAtMs()))}, {"Version", heard.GetVersion()},
		{"Raft", m.GetRaftAddress()}, {"gRPC", m.GetGrpcAddress()}, {"EPP", m.GetEppAddress()}, {"DNS", m.GetDnsAddress()}}
	if heard != nil {
		attrs = append(attrs, [][2]string{{"Changes held", formatCount(heard.GetAppliedIndex())}, {"EPP sessions", formatCount(heard.GetEppSessions())},
			{"Disk free", humanize.Bytes(heard.GetDiskFreeBytes())}, {"Disk write latency", formatFigure(float64(heard.GetAppendMicroseconds())/1e3) + " ms"}}...)
	}
	attrs = append(attrs, c.locationAttributes(m, heard.GetLocation())...)
	for _, certificate := range heard.GetCertificates() {
		attrs = append(attrs,
			[2]string{strings.TrimSuffix("Certificate, "+certificate.GetService(), ", node"), "until " + req.zone.day(time.UnixMilli(certificate.GetExpiresAtMs()))})
	}
	return req.render("node.html", h, struct {
		ID         string
		Attributes [][2]string
		Plots      []hourPlot
	}{m.GetId(), attrs, hourPlots(req.zone, health.Points(c.hours[place:place+1], c.now), nil)})
}

// locationAttributes lists what is known of where a node is.
func (c *clusterState) locationAttributes(m *clusterpb.Member, at *clusterpb.Location) [][2]string {
	attrs := [][2]string{{"Site", at.GetSite()}, {"Round trip to a majority", health.FormatRoundTrip(health.DistanceOf(c.Members, m).ToMajority)}}
	if at.GetLeaderPriority() > 0 {
		attrs = append(attrs, [2]string{"Priority as leader", fmt.Sprint(at.GetLeaderPriority())})
	}
	for _, other := range c.Members.GetMembers() {
		pair := health.Locations{m.GetId(): m.GetLocation(), other.GetId(): other.GetLocation()}
		attrs = append(attrs, [2]string{"Round trip to " + other.GetId(), health.FormatRoundTrip(pair.RoundTrip(m.GetId(), other.GetId()))})
	}
	return slices.DeleteFunc(attrs, func(a [2]string) bool { return a[1] == "" })
}

func mayLead(m *clusterpb.Member) bool {
	return m.GetVotes() && m.GetReachable() && !m.GetIsLeader() && !m.GetRaftSilent() && !m.GetDiskLow()
}

// successor returns the id of the most up-to-date voter that could take over as leader, or "" if
// there is none.
func (c *clusterState) successor() string {
	var best *clusterpb.Member
	for _, m := range c.Members.GetMembers() {
		if mayLead(m) && m.GetAppliedIndex() > best.GetAppliedIndex() && c.Members.GetLeaderId() != "" {
			best = m
		}
	}
	return best.GetId()
}
