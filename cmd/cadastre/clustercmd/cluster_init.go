package clustercmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/node"
	"cadastre/query/typed"
	"cadastre/registry"
)

func newClusterInitCommand(a *cli.App) *cobra.Command {
	var config, clock, admin string
	cmd := &cobra.Command{
		Use:   "init --config FILE",
		Short: "Create a cluster with this node as its first voter",
		Long: `Creates the database of a new cluster in this node's data directory. Run it once, on one node; the
others join that node. If it is interrupted, run it again.

The staff user that --admin names gets all roles. Other staff have none until they are given some.

The kind of clock cannot be changed later. Use "system" for a real registry. Use "manual" or a start
time for a test environment in which you move the time yourself.`,
		Example: "  cadastre cluster init --config n1.toml\n  cadastre cluster init --config n1.toml --clock 2000-06-01T00:00:00Z",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			mode, err := ParseClockMode(clock)
			if err != nil {
				return err
			}
			if err := identity.CheckName(string(identity.KindOperator), admin); err != nil {
				return &cli.UsageError{Reason: "--admin: " + err.Error()}
			}
			cfg, err := nodecmd.LoadConfig(config)
			if err != nil {
				return err
			}
			clusterID, err := node.Init(cmd.Context(), cfg, mode, a.Stderr, node.FirstAdministrator(admin)...)
			if err != nil {
				return err
			}
			a.Printf("Only the staff user %s has roles. Its login comes from: cadastre ca operator %[1]s\n", admin)
			return a.PrintResult(map[string]string{"cluster_id": clusterID, "node": cfg.NodeID},
				fmt.Sprintf("Made cluster %s with node %s. Start it: %s", clusterID, cfg.NodeID, nodecmd.StartCommand(config, cfg)))
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().StringVar(&admin, "admin", "admin", "name in the certificate of the first staff user, who gets all roles")
	cmd.Flags().StringVar(&clock, "clock", "system", "system, manual (starting now), or the time at which a manual clock starts")
	return cmd
}

// ParseClockMode reads the value of --clock: system, manual or a start time.
func ParseClockMode(s string) (node.Clock, error) {
	switch s {
	case "", "system":
		return node.Clock{Mode: registry.ClockSystem, Start: time.Now()}, nil
	case "manual":
		return node.Clock{Mode: registry.ClockManual, Start: time.Now()}, nil
	}
	start, err := typed.Instant(s)
	if err != nil {
		return node.Clock{}, &cli.UsageError{Reason: fmt.Sprintf("--clock %s: want system, manual or a time such as 2000-06-01T00:00:00Z", s)}
	}
	return node.Clock{Mode: registry.ClockManual, Start: start}, nil
}
