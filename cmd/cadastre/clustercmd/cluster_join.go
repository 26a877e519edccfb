package clustercmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/internal/textfile"
	"cadastre/node"
)

func newClusterJoinCommand(a *cli.App) *cobra.Command {
	var config, peer, token, tokenFile string
	cmd := &cobra.Command{
		Use:   "join --config FILE --peer ADDR --token TOKEN",
		Short: "Join this node to a cluster",
		Long: `Adds this node to a cluster with a join token, and copies the database from the nearest node into
its empty data directory. Start the node afterwards. If the command is interrupted, run it again
with the same join token and it continues.

"cadastre setup --join" also writes the configuration and installs the certificate.`,
		Example: "  cadastre cluster join --config n4.toml --peer 192.0.2.10:7947 --token-file token",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if tokenFile != "" {
				text, err := textfile.ReadFile(tokenFile)
				if err != nil {
					return fmt.Errorf("read the token: %w", err)
				}
				token = strings.TrimSpace(text)
			}
			if peer == "" || token == "" {
				return &cli.UsageError{Reason: "--peer ADDR and --token TOKEN (or --token-file FILE) are required"}
			}
			cfg, err := nodecmd.LoadConfig(config)
			if err != nil {
				return err
			}
			joined, err := node.Join(cmd.Context(), cfg, peer, token, a.Stderr, a.ShowSeed)
			if err != nil {
				return err
			}
			return a.PrintResult(map[string]any{
				"cluster_id": joined.ClusterID, "node": cfg.NodeID, "role": joined.Role.String(), "applied_index": joined.SeedIndex,
			}, fmt.Sprintf("Node %s joined cluster %s as %s. Start it: %s", cfg.NodeID, joined.ClusterID, joined.Role, nodecmd.StartCommand(config, cfg)))
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().StringVar(&peer, "peer", "", "host:port of the admin and peer service of any node")
	cmd.Flags().StringVar(&token, "token", "", "the join token from \"cadastre cluster token\"")
	cmd.Flags().StringVar(&tokenFile, "token-file", "", "file with the join token, to keep it out of the process list")
	return cmd
}
