package nodecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

func newNodeDrainCommand(a *cli.App) *cobra.Command {
	return withDrainAction(a, true, &cobra.Command{
		Use:   "drain --config FILE",
		Short: "Lead resolvers away from a node before you stop it",
		Long: `Makes the node's health check /dnsz fail, so that its anycast route is withdrawn or a load balancer
avoids it. The node goes on answering every query that reaches it, and its other services do not
change. Wait half a minute before you stop it.

Run it on the node's machine, as root or as the node's user, whether or not the node runs. The node
stays drained, also after a restart or a rebuild, until "cadastre node undrain". Meanwhile "cadastre
status" and the console say so.`,
		Example: "  cadastre node drain --config /etc/cadastre/node.toml",
	})
}

func newNodeUndrainCommand(a *cli.App) *cobra.Command {
	return withDrainAction(a, false, &cobra.Command{
		Use:     "undrain --config FILE",
		Short:   "Let resolvers come back to a drained node",
		Long:    `Ends "cadastre node drain": /dnsz succeeds again if the node is healthy. Run it on the node's machine.`,
		Example: "  cadastre node undrain --config /etc/cadastre/node.toml",
	})
}

func withDrainAction(a *cli.App, drained bool, cmd *cobra.Command) *cobra.Command {
	config := cmd.Flags().String("config", "", "the node's configuration file")
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(*cobra.Command, []string) error {
		cfg, err := LoadConfig(*config)
		if err != nil {
			return err
		}
		changed, err := node.SetDrained(cfg, drained)
		if err != nil {
			return err
		}
		var text string
		switch {
		case drained && changed:
			text = "is drained: /dnsz fails, and queries are still answered. End this with: cadastre node undrain --config " + *config
		case drained:
			text = "was already drained."
		case changed:
			text = "is no longer drained."
		default:
			text = "was not drained."
		}
		return a.PrintResult(map[string]any{"node": cfg.NodeID, "drained": drained, "changed": changed}, fmt.Sprintf("Node %s %s", cfg.NodeID, text))
	}
	return cmd
}
