package clustercmd

import (
	"encoding/hex"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// NewGossipCommand returns the command "gossip".
func NewGossipCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "gossip",
		Short:   "Replace the gossip key",
		Long:    "Gossip carries hints between nodes, encrypted with one key that all of them have.",
		Example: "  cadastre gossip rotate",
	}
	cmd.AddCommand(newGossipRotateCommand(a))
	return cmd
}

func newGossipRotateCommand(a *cli.App) *cobra.Command {
	var (
		flags  cli.ConnFlags
		reason string
	)
	cmd := &cobra.Command{
		Use:   "rotate",
		Short: "Replace the gossip key on every node",
		Long: `Creates a gossip key. Every node installs it, starts to use it, and then forgets the old key. The
key travels between nodes only over TLS. It is stored in each node's key file and never in the Raft
log.

All nodes must be up. If the command is interrupted, run it again. A node with an old key file, such
as one that joins, gets the current key from the others.`,
		Example: "  cadastre gossip rotate --reason 'yearly'",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, &flags, (*cli.Client).RotateGossip, &clusterpb.RotateGossipRequest{Reason: reason})
			if err != nil {
				return err
			}
			sum := hex.EncodeToString(response.GetKeySha256())
			return a.PrintResult(map[string]any{"steps": cli.NonNil(response.GetSteps()), "key_sha256": sum},
				strings.Join(response.GetSteps(), "\n")+"\nThe SHA-256 of the key in use: "+sum)
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the node's log")
	return cmd
}
