package zonecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// NewZoneCommand returns the command "zone".
func NewZoneCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "zone",
		Short:   "Export zones, show their status, and resume paused publication",
		Long:    "Exports a TLD's published zone, shows its serial and whether its publication is paused, and lists the secondaries that copy zones from a node.",
		Example: "  cadastre zone export example -o example.zone\n  cadastre zone secondaries",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newZoneExportCommand(a, flags), newZoneSecondariesCommand(a, flags), newZoneStatusCommand(a, flags), newZoneHealthCommand(a, flags), newZoneReleaseCommand(a, flags))
	return cmd
}

// SecondaryDocument is a secondary's state as --json prints it.
type SecondaryDocument struct {
	Node           string `json:"node"`
	Name           string `json:"name"`
	Address        string `json:"address"`
	Zone           string `json:"zone"`
	Serial         uint32 `json:"serial"`
	Acknowledged   uint32 `json:"acknowledged,omitempty"`
	AcknowledgedAt string `json:"acknowledged_at,omitempty"`
	Held           uint32 `json:"held,omitempty"`
	HeldAt         string `json:"held_at,omitempty"`
	Current        bool   `json:"current"`
	Attempts       uint32 `json:"attempts,omitempty"`
	Error          string `json:"error,omitempty"`
	// HeldBackSeconds is for how long a validator has been behind without taking an update.
	HeldBackSeconds uint32 `json:"held_back_seconds,omitempty"`
}

func newZoneSecondariesCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "secondaries",
		Short: "Show a node's secondaries and the serials that they serve",
		Long: `Shows the name servers that one node tells of new serials: which serial each
acknowledged last, which it serves, and what went wrong. Secondaries belong to the
configuration of a node ("dns.secondary"); ask each node about its own.`,
		Example: "  cadastre zone secondaries --dev /tmp/cadastre --node n1",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).ZoneSecondaries, &clusterpb.ZoneSecondariesRequest{})
			if err != nil {
				return err
			}
			rows := [][]string{{"NODE", "SECONDARY", "ADDRESS", "ZONE", "SERIAL", "ACKNOWLEDGED", "SERVES", "STATE"}}
			documents := []SecondaryDocument{}
			for _, s := range response.GetSecondaries() {
				d := documentOfSecondary(response.GetNodeId(), s)
				documents = append(documents, d)
				rows = append(rows, []string{d.Node, d.Name, d.Address, d.Zone, fmt.Sprint(d.Serial), known(d.Acknowledged, d.AcknowledgedAt),
					known(d.Held, d.HeldAt), d.state()})
			}
			return a.PrintResult(documents, a.FormatNameTable(rows))
		},
	}
}

func documentOfSecondary(node string, s *clusterpb.ZoneSecondary) SecondaryDocument {
	d := SecondaryDocument{Node: node, Name: s.GetName(), Address: s.GetAddress(), Zone: s.GetZone(), Serial: s.GetSerial(), Attempts: s.GetAttempts(), Error: s.GetError()}
	d.HeldBackSeconds = s.GetHeldBackSeconds()
	if s.GetAcknowledgedAtMs() != 0 {
		d.Acknowledged, d.AcknowledgedAt = s.GetAcknowledged(), cli.FormatTime(s.GetAcknowledgedAtMs())
	}
	if s.GetHeldAtMs() != 0 {
		d.Held, d.HeldAt = s.GetHeld(), cli.FormatTime(s.GetHeldAtMs())
		d.Current = d.Held == d.Serial
	}
	return d
}

func known(serial uint32, at string) string {
	if at == "" {
		return "-"
	}
	return fmt.Sprint(serial)
}

func (d *SecondaryDocument) state() string {
	switch {
	case d.Error != "":
		return d.Error
	case d.Current:
		return "current"
	case d.HeldBackSeconds > 0:
		return fmt.Sprintf("held back for %d s", d.HeldBackSeconds)
	case d.HeldAt == "":
		return "unknown"
	default:
		return fmt.Sprintf("behind by %d", d.Serial-d.Held)
	}
}
