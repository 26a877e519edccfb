package zonecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
)

// ZoneStatusDocument is how far a zone is published, as --json prints it.
type ZoneStatusDocument struct {
	TLD           string  `json:"tld"`
	Serial        uint32  `json:"serial"`
	Publications  uint64  `json:"publications"`
	SignedAs      string  `json:"signed_as,omitempty"`
	Delegations   *uint64 `json:"delegations,omitempty"`
	Removed       uint64  `json:"removed"`
	MaxRemoved    uint64  `json:"max_removed"`
	HeldSince     string  `json:"held_since,omitempty"`
	Limit         string  `json:"limit,omitempty"`
	ReleasedUntil string  `json:"released_until,omitempty"`
	DSGoneSince   string  `json:"ds_gone_since,omitempty"`
	// LiveSince is when a walk from the parent first ended at the registry's own data.
	LiveSince string `json:"live_since,omitempty"`
	// Waiting is the number of names whose changes are not published yet.
	Waiting uint64 `json:"waiting"`
	// KeyProblems say what is to be done about the keys.
	KeyProblems []string `json:"key_troubles,omitempty"`
	// LeftOut names the records that are not published because other name servers cannot read them.
	LeftOut []string `json:"left_out,omitempty"`
}

// waitInterval is how often "zone status --wait" asks. Each answer counts all names that wait.
const waitInterval = 500 * time.Millisecond

func newZoneStatusCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "status [TLD]",
		Short: "Show each zone's serial, and whether all changes are published",
		Long: `Shows each zone's serial, how it is signed, how many delegations it has, how many of an hour ago
are missing, and how many may be. If more would be, the zone is paused ("held"): further removals
wait for "cadastre zone release", and all else is published. Problems with keys or with the parent's DS records
follow the table, each with the command that fixes it.

A zone is "published" only when no name waits. After a large import that takes minutes. With --wait,
the command returns once it is so, and the exit status is 1 if the time runs out or the zone is held.`,
		Example: "  cadastre zone status\n  cadastre zone status example --wait 30m",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			req := &clusterpb.ZoneStatusRequest{}
			if len(args) > 0 {
				req.Tld = args[0]
			}
			zones, err := awaitZones(cmd, flags, req, wait)
			if err != nil {
				return err
			}
			if err := printZones(a, zones); err != nil || wait <= 0 || !slices.ContainsFunc(zones, (*clusterpb.ZoneStatus).GetHasWaiting) {
				return err
			}
			return errors.New("names still wait for their publication")
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait at most so long, such as 30m, until all changes are published")
	return cmd
}

// awaitZones asks until no zone is being published, or the time is over.
func awaitZones(cmd *cobra.Command, flags *cli.ConnFlags, req *clusterpb.ZoneStatusRequest, wait time.Duration) (zones []*clusterpb.ZoneStatus, _ error) {
	isUnderWay := func(z *clusterpb.ZoneStatus) bool { return z.GetHasWaiting() && z.GetHeldAtMs() == 0 }
	for end := time.Now().Add(wait); ; {
		err := flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			response, err := client.ZoneStatus(ctx, req)
			if err != nil {
				return cli.UserError(err)
			}
			zones = response.GetZones()
			return nil
		})
		if err != nil || !slices.ContainsFunc(zones, isUnderWay) || !time.Now().Before(end) {
			return zones, err
		}
		if err := pause.For(cmd.Context(), waitInterval); err != nil {
			return nil, err
		}
	}
}

func printZones(a *cli.App, zones []*clusterpb.ZoneStatus) error {
	documents := []ZoneStatusDocument{}
	rows := [][]string{{"ZONE", "SERIAL", "DELEGATIONS", "REMOVED", "STATE", "SIGNED AS"}}
	for _, z := range zones {
		d := NewZoneStatusDocument(z)
		count := "not counted yet"
		if d.Delegations != nil {
			count = fmt.Sprint(*d.Delegations)
		}
		documents = append(documents, d)
		rows = append(rows, []string{d.TLD, fmt.Sprint(d.Serial), count, fmt.Sprintf("%d of %d", d.Removed, d.MaxRemoved), d.State(), cmp.Or(d.SignedAs, "not signed")})
	}
	text := a.FormatNameTable(rows)
	for i := range documents {
		for _, problem := range slices.Concat(documents[i].KeyProblems, documents[i].LeftOut) {
			text += fmt.Sprintf("\n%s: %s", documents[i].TLD, problem)
		}
	}
	return a.PrintResult(documents, text)
}

// NewZoneStatusDocument converts a node's answer into what --json prints.
func NewZoneStatusDocument(z *clusterpb.ZoneStatus) ZoneStatusDocument {
	d := ZoneStatusDocument{
		TLD: z.GetTld(), Serial: z.GetSerial(), Publications: z.GetPublications(), SignedAs: z.GetSignedAs(), Removed: z.GetRemoved(), MaxRemoved: z.GetMaxRemoved(),
		HeldSince: cli.FormatTime(z.GetHeldAtMs()), Limit: z.GetLimit(), ReleasedUntil: cli.FormatTime(z.GetReleasedUntilMs()), DSGoneSince: cli.FormatTime(z.GetDsGoneAtMs()),
		KeyProblems: z.GetKeyTroubles(), LeftOut: z.GetLeftOut(), Waiting: z.GetWaiting(), LiveSince: cli.FormatTime(z.GetLiveSinceMs()),
	}
	if z.GetCounted() {
		count := z.GetDelegations()
		d.Delegations = &count
	}
	return d
}

// State describes in a few words whether the zone is being published.
func (d *ZoneStatusDocument) State() string {
	state := "publishing"
	switch {
	case d.HeldSince != "":
		state = "held since " + d.HeldSince + ": " + d.Limit
	case d.ReleasedUntil != "":
		state = "without limits until " + d.ReleasedUntil
	case d.DSGoneSince != "":
		state = "the parent points to no key since " + d.DSGoneSince
	case d.Waiting == 0:
		return "published"
	}
	switch d.Waiting {
	case 0:
		return state
	case 1:
		return state + "; 1 name waits"
	default:
		return fmt.Sprintf("%s; %d names wait", state, d.Waiting)
	}
}

func newZoneReleaseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "release TLD",
		Short: "Resume the paused publication of a zone",
		Long: `If a zone would lose more delegations within an hour than its policy allows, it is paused. Further
names then keep their records instead of leaving. The pause ends by itself when enough names are back.

If the removals are intended, this command publishes them and lifts the limit for an hour. Check them
first, with "cadastre zone status" and "cadastre history NAME".`,
		Example: "  cadastre zone release example --reason 'deletions of registrar-b are intended, ticket 4711'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if reason == "" {
				return &cli.UsageError{Reason: "--reason is required: the history keeps it"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				_, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: args[0]}}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"tld": args[0]}, fmt.Sprintf("The zone %s is published again.", args[0]))
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the log")
	return cmd
}
