package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/registry"
)

// NewOverviewCommand returns the command "status".
func NewOverviewCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the health of the registry and what needs attention",
		Long: `Shows the nodes with their disks, certificates and backups, the zones with their keys and
secondaries, and how many voters the cluster can lose. Problems come first, the most urgent on top,
each with the command that fixes it. Your own certificate is among them from 30 days before it
expires. At the end comes what the registry is still working on, such as an index after an upgrade.

Exits with status 0 if all is well, 3 if something needs attention, 4 if it is urgent, and 1 if no
node answers.`,
		Example: "  cadastre status\n  cadastre status --context prod --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				found, findings, err := readOverview(ctx, client)
				if err != nil {
					return err
				}
				out := newOverview(found, findings, time.Now())
				if err := a.PrintResult(out, out.text(a)); err != nil {
					return err
				}
				return out.exitStatus()
			})
		},
	}
	flags.AddFlags(cmd)
	return cmd
}

// readOverview returns what a node reports about the cluster, and the findings. It adds a finding
// if the caller's own certificate expires soon.
func readOverview(ctx context.Context, client *cli.Client) (*health.Reading, []health.Finding, error) {
	reported, err := client.Overview(ctx, &clusterpb.OverviewRequest{Fresh: true})
	if err != nil {
		reported, err = judgeMembers(ctx, client, err)
	}
	if err != nil {
		return nil, nil, cli.UserError(err)
	}
	if reported.GetJudgedAtMs() == 0 {
		return nil, nil, errors.New("the node has not judged its state: use the command line of its release")
	}
	name := client.Credentials.Identity().Name
	expires := client.Credentials.Certificate().NotAfter
	return health.ReadingOf(reported), health.WithCaller(health.FindingsOf(reported), name, expires, time.Now()), nil
}

// judgeMembers makes the findings from the members alone, which still show what is wrong when the
// Overview call has failed, as it does on a hanging disk.
func judgeMembers(ctx context.Context, client *cli.Client, failure error) (*clusterpb.OverviewResponse, error) {
	members, err := client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return nil, err
	}
	reported := &clusterpb.OverviewResponse{Members: members}
	reading := health.ReadingOf(reported)
	reading.Unread = map[string]error{"zones": cli.UserError(failure)}
	reading.Judge(reported, time.Now())
	return reported, nil
}

// overview is the output of "cadastre status --json".
type overview struct {
	ClusterID string `json:"cluster_id"`
	Leader    string `json:"leader"`
	Voters    int    `json:"voters"`
	// CanLose is the number of further voters that may fail before registrations stop.
	CanLose int              `json:"can_lose"`
	Status  string           `json:"status"`
	ToDo    []health.Finding `json:"to_do"`
	Nodes   []nodeOverview   `json:"nodes"`
	Zones   []zoneOverview   `json:"zones"`
	Escrow  string           `json:"escrow,omitempty"`
	Offsite *offsiteOverview `json:"offsite,omitempty"`
	// WorkingOn lists work in progress. It needs no attention, so it does not affect Status.
	WorkingOn []jsondoc.PendingWork `json:"working_on"`

	votersUp       int
	hasClosedPorts bool
}

type nodeOverview struct {
	ID              string `json:"id"`
	Role            string `json:"role"`
	Up              bool   `json:"up"`
	BehindEntries   uint64 `json:"behind_entries"`
	DiskFreeBytes   uint64 `json:"disk_free_bytes"`
	CertificateDays int    `json:"certificate_days"`
	LastBackupAt    string `json:"last_backup_at,omitempty"`
	Version         string `json:"version"`
	locationDocument

	state string
}

type zoneOverview struct {
	TLD             string        `json:"tld"`
	Serial          uint32        `json:"serial"`
	State           string        `json:"state"`
	SignedAs        string        `json:"signed_as,omitempty"`
	SignaturesUntil string        `json:"signatures_until,omitempty"`
	Secondaries     int           `json:"secondaries"`
	SecondariesLate int           `json:"secondaries_late"`
	Keys            []keyOverview `json:"keys,omitempty"`
}

type keyOverview struct {
	Tag      uint32 `json:"tag"`
	Role     string `json:"role"`
	State    string `json:"state"`
	WaitsFor string `json:"waits_for,omitempty"`
	Until    string `json:"until,omitempty"`
}

func newOverview(g *health.Reading, findings []health.Finding, now time.Time) *overview {
	out := &overview{ClusterID: g.Members.GetClusterId(), Leader: g.Members.GetLeaderId(), Nodes: []nodeOverview{}, Zones: []zoneOverview{}}
	out.votersUp, out.Voters = g.Voters()
	out.hasClosedPorts = g.HasClosedPorts()
	newest := g.NewestIndex()
	for _, m := range g.Members.GetMembers() {
		n := nodeOverview{ID: m.GetId(), Role: cmp.Or(cli.FormatRole(m.GetRole()), "not a member"), Up: m.GetReachable(), DiskFreeBytes: m.GetDiskFreeBytes(),
			LastBackupAt: cli.FormatTime(m.GetBackup().GetLastAtMs()), Version: m.GetVersion(), locationDocument: newLocationDocument(g.Members, m)}
		n.state = "up"
		if m.GetRaftSilent() {
			n.state = "out of Raft"
		}
		if m.GetReachable() {
			n.BehindEntries = newest - m.GetAppliedIndex()
		}
		if first := health.FirstExpiry(m); !first.IsZero() {
			n.CertificateDays = health.WholeDays(first.Sub(now))
		}
		out.Nodes = append(out.Nodes, n)
	}
	out.CanLose, out.Escrow, out.WorkingOn = g.CanLose(), g.EscrowLine(), jsondoc.PendingWorkOf(g.Members)
	for _, z := range g.Zones {
		out.Zones = append(out.Zones, newZoneOverview(g, z, now))
	}
	out.Offsite = newOffsiteOverview(g.Offsite(), now)
	out.ToDo = findings
	out.Status = health.WorstStatus(out.ToDo)
	return out
}

func newZoneOverview(g *health.Reading, z *clusterpb.ZoneStatus, now time.Time) zoneOverview {
	document := zonecmd.NewZoneStatusDocument(z)
	out := zoneOverview{
		TLD: z.GetTld(), Serial: z.GetSerial(), State: document.State(), SignedAs: z.GetSignedAs(), SignaturesUntil: cli.FormatTime(z.GetFirstExpiryMs()),
	}
	for _, s := range g.Secondaries {
		if s.GetZone() == z.GetTld() {
			out.Secondaries++
			if health.IsLate(s, now) {
				out.SecondariesLate++
			}
		}
	}
	for _, k := range g.Keys[z.GetTld()] {
		if registry.KeyState(k.GetState()) == registry.KeyRemoved {
			continue
		}
		out.Keys = append(out.Keys, keyOverview{Tag: k.GetTag(), Role: registry.KeyRole(k.GetRole()).String(), State: registry.KeyState(k.GetState()).String(),
			WaitsFor: k.GetWaitsFor(), Until: cli.FormatTime(k.GetWaitsUntilMs())})
	}
	return out
}

func (o *overview) exitStatus() error {
	switch o.Status {
	case "urgent":
		return &cli.ExitStatusError{Status: cli.ExitUrgent}
	case "attention":
		return &cli.ExitStatusError{Status: cli.ExitAttention}
	default:
		return nil
	}
}

func (o *overview) tolerance() string {
	switch {
	case o.hasClosedPorts:
		return "calls between some nodes fail"
	case 2*o.votersUp <= o.Voters:
		return "that is not a majority"
	case o.CanLose <= 0:
		return "the cluster survives no further loss"
	default:
		return fmt.Sprintf("the cluster survives the loss of %d", o.CanLose)
	}
}

// text formats the overview for people: first what to do, then nodes, zones and keys.
func (o *overview) text(a *cli.App) string {
	head := fmt.Sprintf("Cluster %s, leader %s: %d of %d voters are up; %s.\n", o.ClusterID, cmp.Or(o.Leader, "none"), o.votersUp, o.Voters, o.tolerance())
	if o.Status == "ok" {
		head += "All is well.\n"
	}
	head += findingsText(o.ToDo)
	nodes := [][]string{{"NODE", "ROLE", "STATE", "BEHIND", "DISK FREE", "CERTIFICATE", "LAST BACKUP", "VERSION", "SITE", "TO LEADER", "TO MAJORITY"}}
	for _, n := range o.Nodes {
		row := []string{n.ID, n.Role, "unreachable", "-", "-", "-", "-", "-"}
		if n.Up {
			row = []string{
				n.ID, n.Role, n.state, fmt.Sprint(n.BehindEntries), fmt.Sprintf("%d MiB", n.DiskFreeBytes>>20),
				fmt.Sprintf("%d days", n.CertificateDays), cmp.Or(n.LastBackupAt, "-"), n.Version,
			}
		}
		nodes = append(nodes, append(row, n.cells()...))
	}
	zones := [][]string{{"ZONE", "SERIAL", "STATE", "SIGNATURES UNTIL", "SECONDARIES"}}
	keys := [][]string{{"KEY OF", "TAG", "ROLE", "STATE", "WAITS FOR", "UNTIL"}}
	for _, z := range o.Zones {
		zones = append(zones,
			[]string{z.TLD, fmt.Sprint(z.Serial), z.State, cmp.Or(z.SignaturesUntil, "not signed"), fmt.Sprintf("%d, %d late", z.Secondaries, z.SecondariesLate)})
		for _, k := range z.Keys {
			keys = append(keys, []string{z.TLD, fmt.Sprint(k.Tag), k.Role, k.State, cmp.Or(k.WaitsFor, "-"), cmp.Or(k.Until, "-")})
		}
	}
	text := head + "\n" + a.FormatNameTable(nodes)
	if len(zones) > 1 {
		text += "\n" + a.FormatNameTable(zones)
	}
	if len(keys) > 1 {
		text += "\n" + a.FormatNameTable(keys)
	}
	text += o.Offsite.text()
	if o.Escrow != "" {
		text += "\nEscrow: " + o.Escrow + ".\n"
	}
	if len(o.WorkingOn) > 0 {
		text += "\nStill working on:\n"
	}
	for _, w := range o.WorkingOn {
		text += "  " + w.Description + "\n"
	}
	return text
}

func findingsText(list []health.Finding) (text string) {
	for _, f := range list {
		text += fmt.Sprintf("%-8s %s: %s\n", f.Severity(), f.About, f.Text)
		if f.Command != "" {
			text += "         " + f.Command + "\n"
		}
	}
	return text
}
