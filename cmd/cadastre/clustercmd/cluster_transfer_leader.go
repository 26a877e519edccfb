package clustercmd

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newClusterTransferLeaderCommand(a *cli.App) *cobra.Command {
	var flags cli.ConnFlags
	var reason string
	cmd := &cobra.Command{
		Use:   "transfer-leader [NODE-ID]",
		Short: "Hand leadership to another voter",
		Long: `Hands leadership to the voter named, or to the best placed one that is up to date.

A voter that you name stays leader for an hour, even if another is better placed. To prefer a voter
for good, set leader.priority in its configuration.`,
		Example: "  cadastre cluster transfer-leader n2",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			to := ""
			if len(args) == 1 {
				to = args[0]
			}
			if _, err := cli.Call(cmd, &flags, (*cli.Client).TransferLeader, &clusterpb.TransferLeaderRequest{ToNodeId: to, Reason: reason}); err != nil {
				return err
			}
			return a.PrintResult(map[string]string{"requested": to}, fmt.Sprintf("Leadership was handed to %s.", cmp.Or(to, "another voter")))
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "reason; with one, the handover is recorded in the audit log")
	return cmd
}
