package clustercmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

func newClusterPromoteCommand(a *cli.App) *cobra.Command {
	return newRoleCommand(a, registry.RoleVoter, &cobra.Command{
		Use:   "promote NODE-ID",
		Short: "Let a replica become a voter",
		Long: `Makes a replica a voter. It gets its vote when it has answered and kept up for a while. The number
of votes stays odd, because four voters tolerate no more failures than three: a fourth voter waits for
its vote until there is a fifth.`,
		Example: "  cadastre cluster promote n4 --reason 'n2 will be retired'",
	})
}

func newClusterDemoteCommand(a *cli.App) *cobra.Command {
	return newRoleCommand(a, registry.RoleReplica, &cobra.Command{
		Use:   "demote NODE-ID",
		Short: "Turn a voter into a replica",
		Long: `Turns a voter into a replica, which keeps a full copy of the database and all services but has no
vote. A leader hands over leadership first. The command is refused if the remaining voters could not
form a majority.`,
		Example: "  cadastre cluster demote n2 --reason 'its site is far away'",
	})
}

func newRoleCommand(a *cli.App, role registry.NodeRole, cmd *cobra.Command) *cobra.Command {
	var (
		flags  cli.ConnFlags
		reason string
	)
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		response, err := cli.Call(cmd, &flags, (*cli.Client).SetRole, &clusterpb.SetRoleRequest{NodeId: args[0], Role: uint32(role), Reason: reason})
		if err != nil {
			return err
		}
		text := fmt.Sprintf("Node %s is a replica now.", args[0])
		switch {
		case role == registry.RoleVoter && response.GetVotes():
			text = fmt.Sprintf("Node %s votes.", args[0])
		case role == registry.RoleVoter:
			text = fmt.Sprintf("Node %s is to vote; it gets its vote once it has proven fit. See: cadastre cluster members", args[0])
		}
		if response.GetWarning() != "" {
			text += "\nWarning: " + response.GetWarning() + "."
		}
		return a.PrintResult(map[string]any{"node": args[0], "role": role.String(), "votes": response.GetVotes(),
			"wished_voters": response.GetWishedVoters(), "warning": response.GetWarning()}, text)
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
