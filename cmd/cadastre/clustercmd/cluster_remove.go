package clustercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newClusterRemoveCommand(a *cli.App) *cobra.Command {
	var (
		flags  cli.ConnFlags
		reason string
	)
	cmd := &cobra.Command{
		Use:   "remove NODE-ID",
		Short: "Remove a node permanently",
		Long: `Removes a node: it stops serving, and the others refuse its certificate. To bring it back, let it
join again with an empty data directory. If the command fails half-way, run it again. If the
node was a name server, change apex_servers in the policy and have the parent zone changed.`,
		Example: "  cadastre cluster remove n4 --reason 'moved to another site'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				request := &clusterpb.RemoveRequest{NodeId: args[0], Reason: reason}
				if a.DryRun {
					return client.TryCall(ctx, &clusterpb.DryRunCallRequest{Call: &clusterpb.DryRunCallRequest_Remove{Remove: request}})
				}
				response, err := client.Remove(ctx, request)
				if err != nil {
					return cli.UserError(err)
				}
				text := fmt.Sprintf("Removed node %s.", args[0])
				if response.GetUnnotified() {
					text += " It could not be told: stop it if it still runs."
				}
				return a.PrintResult(map[string]any{"removed": args[0], "unnotified": response.GetUnnotified()}, text)
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
