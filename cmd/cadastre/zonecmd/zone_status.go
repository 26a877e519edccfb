package zonecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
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
	// KeyProblems say what is to be done about the keys.
	KeyProblems []string `json:"key_troubles,omitempty"`
	// LeftOut names the records that are not published because other name servers cannot read them.
	LeftOut []string `json:"left_out,omitempty"`
}

func newZoneStatusCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "status [TLD]",
		Short: "Show each zone's serial and whether its publication is paused",
		Long: `Shows each zone's serial, how it is signed, how many delegations it has, how many left it in the
current hour, and how many may leave. If more would leave, publication is paused (the zone is
"held") until you run "cadastre zone release". Problems with keys or with the parent's DS records
follow the table, each with the command that fixes it.`,
		Example: "  cadastre zone status",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				req := &clusterpb.ZoneStatusRequest{}
				if len(args) > 0 {
					req.Tld = args[0]
				}
				response, err := client.ZoneStatus(ctx, req)
				if err != nil {
					return cli.UserError(err)
				}
				documents := []ZoneStatusDocument{}
				rows := [][]string{{"ZONE", "SERIAL", "DELEGATIONS", "REMOVED", "STATE", "SIGNED AS"}}
				for _, z := range response.GetZones() {
					d := NewZoneStatusDocument(z)
					count := "not counted yet"
					if d.Delegations != nil {
						count = fmt.Sprint(*d.Delegations)
					}
					documents = append(documents, d)
					rows = append(rows, []string{d.TLD, fmt.Sprint(d.Serial), count, fmt.Sprintf("%d of %d", d.Removed, d.MaxRemoved), d.State(), cmp.Or(d.SignedAs, "not signed")})
				}
				text := cli.FormatTable(rows)
				for i := range documents {
					for _, problem := range slices.Concat(documents[i].KeyProblems, documents[i].LeftOut) {
						text += fmt.Sprintf("\n%s: %s", documents[i].TLD, problem)
					}
				}
				return a.PrintResult(documents, text)
			})
		},
	}
}

// NewZoneStatusDocument converts a node's answer into what --json prints.
func NewZoneStatusDocument(z *clusterpb.ZoneStatus) ZoneStatusDocument {
	d := ZoneStatusDocument{
		TLD: z.GetTld(), Serial: z.GetSerial(), Publications: z.GetPublications(), SignedAs: z.GetSignedAs(), Removed: z.GetRemoved(), MaxRemoved: z.GetMaxRemoved(),
		HeldSince: cli.FormatTime(z.GetHeldAtMs()), Limit: z.GetLimit(), ReleasedUntil: cli.FormatTime(z.GetReleasedUntilMs()), DSGoneSince: cli.FormatTime(z.GetDsGoneAtMs()),
		KeyProblems: z.GetKeyTroubles(), LeftOut: z.GetLeftOut(),
	}
	if z.GetCounted() {
		count := z.GetDelegations()
		d.Delegations = &count
	}
	return d
}

// State describes in a few words whether the zone is being published.
func (d *ZoneStatusDocument) State() string {
	switch {
	case d.HeldSince != "":
		return "held since " + d.HeldSince + ": " + d.Limit
	case d.ReleasedUntil != "":
		return "without limits until " + d.ReleasedUntil
	case d.DSGoneSince != "":
		return "the parent points to no key since " + d.DSGoneSince
	default:
		return "published"
	}
}

func newZoneReleaseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "release TLD",
		Short: "Resume the paused publication of a zone",
		Long: `If a zone would lose more delegations within an hour than its policy allows, its publication is
paused. The zone keeps its last content, and its signatures are still renewed.

First check what is about to leave the zone, with "cadastre zone status" and "cadastre history
NAME". This command then publishes all waiting changes and lifts the limit for an hour.`,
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
