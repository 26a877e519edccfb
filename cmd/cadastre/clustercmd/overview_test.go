package clustercmd

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

func TestStatusShowsPendingWork(t *testing.T) {
	members := &clusterpb.MembersResponse{LeaderId: "n1"}
	reading := &health.Reading{Members: members}
	idle := newOverview(reading, reading.Findings(time.Now()), time.Now())
	members.PendingWork = []*clusterpb.PendingWork{{Job: "erasures", Title: "erasing personal data"}}
	busy := newOverview(reading, reading.Findings(time.Now()), time.Now())
	if strings.Contains(idle.text(&cli.App{}), "Still working") || !strings.HasSuffix(busy.text(&cli.App{}), "Still working on:\n  erasing personal data\n") {
		t.Errorf("without work the text is\n%s\nand with work\n%s", idle.text(&cli.App{}), busy.text(&cli.App{}))
	}
	for want, out := range map[string]*overview{`"working_on":[]`: idle, `"working_on":[{"job":"erasures","description":"erasing personal data"}]`: busy} {
		if got, err := json.Marshal(out); err != nil || !strings.Contains(string(got), want) {
			t.Errorf("the JSON lacks %s: %s, %v", want, got, err)
		}
	}
	if len(busy.ToDo) != len(idle.ToDo) {
		t.Errorf("pending work has become a finding: %v", busy.ToDo)
	}
}

// TestFindings: each trouble is told with its urgency, and a well cluster has none.
func TestFindings(t *testing.T) {
	now := time.Date(2026, 12, 18, 20, 0, 0, 0, time.UTC)
	in := func(d time.Duration) int64 { return now.Add(d).UnixMilli() }
	const day = 24 * time.Hour
	well := &clusterpb.MembersResponse{LeaderId: "n1"}
	for _, id := range []string{"n1", "n2", "n3"} {
		well.Members = append(well.Members, &clusterpb.Member{
			Id: id, Role: uint32(registry.RoleVoter), InRaft: true, Votes: true, Reachable: true, AppliedIndex: 20000, ClockMs: in(0),
			Certificates: []*clusterpb.ServiceCertificate{{Service: "node", ExpiresAtMs: in(200 * day)}},
			Backup:       &clusterpb.BackupState{LastAtMs: in(-10 * time.Hour)},
			Health:       &clusterpb.NodeHealth{MailsFindings: true},
		})
	}
	zone := &clusterpb.ZoneStatus{Tld: "example", Serial: 7, SignedAs: "nsec3 13/1", FirstExpiryMs: in(9 * day)}
	for _, c := range []struct {
		name       string
		change     func(m []*clusterpb.Member, g *health.Reading)
		want       []string // urgency and about
		wantStatus string
		wantLose   int
		callerAge  time.Duration // of a certificate that lasts 31 days
	}{
		{name: "all is well", change: func([]*clusterpb.Member, *health.Reading) {}, wantStatus: "ok", wantLose: 1},
		{name: "a voter is down", change: func(m []*clusterpb.Member, _ *health.Reading) { m[1].Reachable = false },
			want: []string{"now cluster", "soon n2"}, wantStatus: "urgent"},
		{name: "a voter's Raft port is closed", change: func(m []*clusterpb.Member, _ *health.Reading) {
			m[1].RaftSilent, m[1].Problem = true, "n1 hears nothing of it"
		},
			want: []string{"now cluster", "soon n2"}, wantStatus: "urgent"},
		{name: "no leader", change: func(m []*clusterpb.Member, g *health.Reading) {
			g.Members.LeaderId, m[1].Reachable, m[2].Reachable = "", false, false
		},
			want: []string{"now cluster", "soon n2", "soon n3"}, wantStatus: "urgent"},
		{name: "a disk fills", change: func(m []*clusterpb.Member, _ *health.Reading) { m[0].DiskLow, m[0].Problem = true, "12 MiB are free" },
			want: []string{"now n1"}, wantStatus: "urgent", wantLose: 1},
		{name: "a disk fills while a voter is down", change: func(m []*clusterpb.Member, _ *health.Reading) {
			m[0].DiskLow, m[0].Problem, m[1].Reachable = true, "12 MiB are free", false
		},
			want: []string{"now cluster", "now cluster", "now n1", "soon n2"}, wantStatus: "urgent"},
		{name: "far behind", change: func(m []*clusterpb.Member, _ *health.Reading) { m[2].AppliedIndex = 9999 }, want: []string{"soon n3"}, wantStatus: "attention", wantLose: 1},
		{name: "certificates", change: func(m []*clusterpb.Member, _ *health.Reading) {
			m[0].Certificates[0].ExpiresAtMs, m[1].Certificates[0].ExpiresAtMs, m[2].Certificates[0].ExpiresAtMs = in(29*day), in(2*day), in(-1)
		}, want: []string{"now n2", "now n3", "soon n1"}, wantStatus: "urgent", wantLose: 1},
		{name: "the caller's certificate expires", change: func([]*clusterpb.Member, *health.Reading) {},
			callerAge: 2 * day, want: []string{"soon ann"}, wantStatus: "attention", wantLose: 1},
		{name: "a clock is wrong", change: func(m []*clusterpb.Member, _ *health.Reading) { m[1].ClockMs = in(-7 * time.Second) }, want: []string{"soon clocks"}, wantStatus: "attention", wantLose: 1},
		{name: "backups", change: func(m []*clusterpb.Member, _ *health.Reading) {
			m[0].Backup.LastAtMs, m[1].Backup.Problem, m[2].Backup = in(-27*time.Hour), "no space", nil
		}, want: []string{"soon n1", "soon n2"}, wantStatus: "attention", wantLose: 1},
		{name: "no backups at all", change: func(m []*clusterpb.Member, _ *health.Reading) { m[0].Backup, m[1].Backup, m[2].Backup = nil, nil, nil },
			want: []string{"note backups"}, wantStatus: "ok", wantLose: 1},
		{name: "a zone is held, and its signatures end", change: func(_ []*clusterpb.Member, g *health.Reading) {
			g.Zones[0].HeldAtMs, g.Zones[0].Limit, g.Zones[0].FirstExpiryMs = in(-time.Hour), "too many leave", in(day)
		}, want: []string{"now example", "now example"}, wantStatus: "urgent", wantLose: 1},
		{name: "secondaries", change: func(_ []*clusterpb.Member, g *health.Reading) {
			g.Secondaries = []*clusterpb.ZoneSecondary{
				{Name: "moment", Zone: "example", Serial: 7, Held: 6, HeldAtMs: in(-time.Second), AcknowledgedAtMs: in(-time.Second)},
				{Name: "stuck", Zone: "example", Serial: 7, Held: 6, HeldAtMs: in(-time.Second), AcknowledgedAtMs: in(-time.Hour)},
			}
		}, want: []string{"soon example"}, wantStatus: "attention", wantLose: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := &health.Reading{Members: proto.CloneOf(well), Zones: []*clusterpb.ZoneStatus{proto.CloneOf(zone)}}
			c.change(g.Members.GetMembers(), g)
			out := newOverview(g, health.WithCaller(g.Findings(now), "ann", now.Add(31*day-c.callerAge), now), now)
			var got []string
			for _, f := range out.ToDo {
				got = append(got, f.Urgency+" "+f.About)
			}
			if diff := cmp.Diff(c.want, got); diff != "" || out.Status != c.wantStatus || out.CanLose != c.wantLose {
				t.Errorf("status %s, %d may fail; want %s, %d (-want +got):\n%s", out.Status, out.CanLose, c.wantStatus, c.wantLose, diff)
			}
			if text := out.text(&cli.App{}); c.wantStatus == "ok" != strings.Contains(text, "All is well.") {
				t.Errorf("the text says\n%s", text)
			}
		})
	}
}
