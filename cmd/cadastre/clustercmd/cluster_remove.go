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
		Long: `Removes a node: it stops serving, and the others refuse its certificate. From feature level 9, all
certificates that were issued for its name so far stay revoked. To bring it back, issue a new one
afterwards, and let it join with an empty data directory. For a node that a restore or a recovery has
dropped, the command only revokes. If it fails half-way, run it again. If the
node was a name server, change apex_servers in the policy and have the parent zone changed.`,
		Example: "  cadastre cluster remove n4 --reason 'moved to another site'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				request := &clusterpb.RemoveRequest{NodeId: args[0], Reason: reason}
				if a.DryRun {
					return client.TryCall(ctx, &clusterpb.DryRunCallRequest{Call: &clusterpb.DryRunCallRequest_Remove{Remove: request}})
				}
				note := nameServerNote(ctx, client, args[0])
				response, err := client.Remove(ctx, request)
				if err != nil {
					return cli.UserError(err)
				}
				text := fmt.Sprintf("Removed node %s.", args[0])
				if response.GetUnnotified() {
					text += " It could not be told: stop it if it still runs."
				}
				if response.GetRevoked() {
					text += "\nIts certificates are revoked. A node of this name needs one that is issued from now on."
				} else {
					text += "\nIts certificate works again if its name is reused. " +
						"To revoke it, repeat this at feature level 9, before you reuse the name."
				}
				return a.PrintResult(map[string]any{
					"removed": args[0], "unnotified": response.GetUnnotified(), "revoked": response.GetRevoked(),
				}, text+note)
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
