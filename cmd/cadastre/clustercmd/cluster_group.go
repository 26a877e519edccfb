package clustercmd

import (
	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
)

// NewClusterCommand returns the command "cluster".
func NewClusterCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cluster",
		Short: "Create a cluster, and add, remove and list its nodes",
		Long: `A cluster starts with one node (init). Other nodes join with one-time join tokens. A node that joins
as a voter gets its vote once it has been healthy for a while.`,
		Example: "  cadastre cluster init --config n1.toml\n  cadastre cluster members",
	}
	cmd.AddCommand(newClusterInitCommand(a), newClusterTokenCommand(a), newClusterJoinCommand(a),
		newClusterMembersCommand(a), newClusterRemoveCommand(a), newClusterTransferLeaderCommand(a), nodecmd.NewClusterRecoverCommand(a),
		newClusterFeaturesCommand(a), newClusterRaiseLevelCommand(a), newClusterPromoteCommand(a), newClusterDemoteCommand(a))
	return cmd
}
