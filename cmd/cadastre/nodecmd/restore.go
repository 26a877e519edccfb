package nodecmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/backup"
	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// NewRestoreCommand returns the command "restore".
func NewRestoreCommand(a *cli.App) *cobra.Command {
	var (
		config, from, erasures string
		newCluster             bool
		stored                 recoverFlags
	)
	cmd := &cobra.Command{
		Use:   "restore --new-cluster {--from FILE | --recover FILE} --config FILE",
		Short: "Restore a cluster from a backup, with this node as its only member",
		Long: `Checks a backup completely and fills this node's empty data directory from it. The node is then the
only voter and the only member; the others empty their data directories and join it with new tokens.
The cluster keeps its id, so that certificates stay good: they must be of the cluster that the
backup was taken from. What was acknowledged after the backup is lost. Zone serials and the numbers
of ledger rows, messages and proposals go on above all that were given out since. Never start nodes
of the old cluster on their old data again.

Periods stand still while registrars repeat their lost changes. The command lists the names that this
protects, and all else that is held back.

Put your newest copy of the directory "keys" into the data directory first. If it has keys that are
newer than the backup, the zones are signed with those before the command ends.

With --recover, the backup, the keys and the erasures come from the storage of a recovery file.
"cadastre setup --recover" does that too, and also sets up the machines.`,
		Example: "  cadastre restore --new-cluster --from monday.backup --config n1.toml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !newCluster {
				return &cli.UsageError{Reason: "--new-cluster is required: it confirms that the old cluster is gone. To rebuild one node of a cluster that works, use: cadastre node rebuild"}
			}
			if err := stored.check(cmd); err != nil {
				return err
			}
			if stored.file != "" && from+erasures != "" {
				return &cli.UsageError{Reason: "--from and --erasures do not go with --recover"}
			}
			if stored.file != "" {
				return restoreFromStorage(cmd.Context(), a, &stored, config)
			}
			if from == "" {
				return &cli.UsageError{Reason: "--from FILE is required"}
			}
			cfg, err := LoadConfig(config)
			if err != nil {
				return err
			}
			info, report, err := node.Restore(cmd.Context(), cfg, from, erasures, a.Stderr)
			if err != nil {
				return err
			}
			document := map[string]any{"cluster_id": info.ClusterID, "node": cfg.NodeID, "backup_index": info.AppliedIndex}
			document["state_at"] = info.StateAt
			addSole(document, report)
			return a.PrintResult(document, fmt.Sprintf("Restored cluster %s with node %s alone, from index %d of %s.\n%sStart it: %s",
				info.ClusterID, cfg.NodeID, info.AppliedIndex, info.StateAt.Format("2006-01-02 15:04:05 UTC"), unknownErasuresText(from, info.ClusterID, report)+soleText(a, cfg, report), StartCommand(config, cfg)))
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().StringVar(&from, "from", "", "the backup: a file, or the directory of an incremental one")
	cmd.Flags().StringVar(&erasures, "erasures", "", "list of erasures to repeat, besides the one beside the backup")
	cmd.Flags().BoolVar(&newCluster, "new-cluster", false, "confirm that no node of the old cluster runs or will run on its old data")
	stored.add(cmd, "restore from its storage")
	return cmd
}

// unknownErasuresText warns that a restore may not know what was erased after its backup. A list
// that was copied with the backup is no newer than it.
func unknownErasuresText(from, clusterID string, report *node.RecoveryReport) string {
	if len(report.ErasureLists) > 0 {
		return fmt.Sprintf("Erasures that came after %s was saved are not repeated. If there is a newer list, restore again with --erasures.\n",
			strings.Join(report.ErasureLists, " or "))
	}
	return fmt.Sprintf("There is no list of erasures (%s). If personal data was erased after the backup, it is back: restore again with --erasures, or repeat those erasures.\n",
		backup.ErasureListPath(backup.Beside(from), clusterID))
}
