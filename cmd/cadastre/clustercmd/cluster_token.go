package clustercmd

import (
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newClusterTokenCommand(a *cli.App) *cobra.Command {
	var (
		flags  cli.ConnFlags
		role   string
		ttl    time.Duration
		reason string
	)
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Create a join token for a new node",
		Long: `Creates a join token that admits one node, as a voter or as a replica. It is shown only once; the
cluster keeps only its hash.`,
		Example: "  cadastre cluster token --role replica --ttl 10m",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			wanted, err := cli.ParseRole(role)
			if err != nil {
				return err
			}
			response, err := cli.Call(cmd, &flags, (*cli.Client).CreateToken, &clusterpb.CreateTokenRequest{
				Role: uint32(wanted), LifetimeSeconds: int64(ttl / time.Second), Reason: reason,
			})
			if err != nil {
				return err
			}
			return a.PrintResult(map[string]any{"token": response.GetToken(), "role": role, "lifetime_seconds": int64(ttl / time.Second)},
				response.GetToken())
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&role, "role", "voter", "what the node becomes: voter or replica")
	cmd.Flags().DurationVar(&ttl, "ttl", time.Hour, "how long the join token is valid")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
