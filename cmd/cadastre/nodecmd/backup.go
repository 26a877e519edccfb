package nodecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"cadastre/backup"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// maxBackupDuration bounds a backup: a large state over a slow line.
const maxBackupDuration = 24 * time.Hour

// NewBackupCommand returns the command "backup".
func NewBackupCommand(a *cli.App) *cobra.Command {
	var (
		flags cli.ConnFlags
		out   string
	)
	cmd := &cobra.Command{
		Use:   "backup --out FILE",
		Short: "Save a backup of the registry from a running node",
		Long: `Saves the database of the node that you connect to. The node keeps running. The file is read back
and verified before it gets its final name, so the directory needs free space for twice the
database. An existing file is never overwritten.

A backup holds all data, including the hashes of passwords and transfer codes. Protect it as you
would a private key. The list of erasures is saved in the same directory: keep it with the backups.`,
		Example: "  cadastre backup --dev /tmp/cadastre --node n3 --out monday.backup\n  cadastre backup verify monday.backup",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out == "" {
				return &cli.UsageError{Reason: "--out FILE is required"}
			}
			info, err := saveBackup(cmd.Context(), a, &flags, out)
			if err != nil {
				return err
			}
			return a.PrintResult(info, fmt.Sprintf("Saved %s and read it back: cluster %s at index %d, state hash %.16s.%s",
				out, info.ClusterID, info.AppliedIndex, info.StateHash, staleText(info)))
		},
	}
	// The verbs below this one do not inherit its connection.
	connection := &cobra.Command{}
	flags.AddFlags(connection)
	cmd.Flags().AddFlagSet(connection.PersistentFlags())
	cmd.Flags().StringVar(&out, "out", "", "the backup file to create")
	cmd.AddCommand(newBackupVerifyCommand(a), newBackupInspectCommand(a))
	return cmd
}

func saveBackup(ctx context.Context, a *cli.App, flags *cli.ConnFlags, out string) (*backup.Info, error) {
	ctx, cancel := context.WithTimeout(ctx, maxBackupDuration)
	defer cancel()
	client, err := flags.Dial(ctx)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	defer a.ClearStatus()
	var info *backup.Info
	err = client.ReadState(ctx, func(archive io.Reader) (err error) {
		info, err = backup.Save(ctx, backup.SaveConfig{
			Archive: archive, Path: out, ProgramVersion: node.BuildVersion(), TakenAt: time.Now(),
			Progress:  func(done, total int64) { a.ShowBytes("receiving", done, total) },
			Verifying: func() { a.PrintStep("received; reading it back") },
		})
		return err
	})
	if err != nil {
		return nil, err
	}
	if _, err := cli.SaveErasureList(ctx, client, filepath.Dir(out)); err != nil {
		return nil, fmt.Errorf("%s is saved, but the list of erasures beside it is not: %w", out, cli.UserError(err))
	}
	return info, nil
}

func newBackupVerifyCommand(a *cli.App) *cobra.Command {
	var (
		temp  string
		from  recoverFlags
		flags cli.ConnFlags
	)
	cmd := &cobra.Command{
		Use:   "verify {FILE | --recover FILE}",
		Short: "Check a backup completely, without a cluster",
		Long: `Checks every checksum, unpacks the state into a temporary directory, computes its hash from all
rows and compares it with the stored one. Then it tries the steps that "cadastre restore" would
take on that copy. If there is room for the state but not for these steps, it says that they were
not tried. The directory is beside the file unless --temp-dir names another.

With --recover it is a drill: it fetches the newest copy from the storage of the recovery file, does the
same with it, checks its data, and signs with each DNSSEC key. It starts no node and writes nothing to
the storage. If it reaches the cluster, it tells the voters, so that "cadastre status" counts the drill.`,
		Example: "  cadastre backup verify monday.backup\n  cadastre backup verify /mnt/archive/monday.backup --temp-dir /var/tmp\n" +
			"  cadastre backup verify --recover registry.recovery",
		Args: func(cmd *cobra.Command, args []string) error {
			if from.file != "" {
				return cobra.NoArgs(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := from.check(cmd, "dev", "node", "context", "addr", "ca", "cert", "key", "urgent"); err != nil {
				return err
			}
			if from.file != "" {
				return runDrill(cmd.Context(), a, &from, &flags, cmp.Or(temp, os.TempDir()))
			}
			found, err := node.VerifyBackup(cmd.Context(), args[0], cmp.Or(temp, backup.Beside(args[0])))
			if err != nil {
				return err
			}
			text := backupText(found.Info) + "\nThe backup is whole: all checksums are right and its rows give its state hash.\n"
			if !found.RestoreTried {
				return a.PrintResult(found, text+"The steps of a restore were NOT tried: "+found.NotTriedBecause+".")
			}
			return a.PrintResult(found, text+"It can be restored: the steps of a restore succeeded on a copy.")
		},
	}
	cmd.Flags().StringVar(&temp, "temp-dir", "", "where to unpack (default: beside the file; with --recover, the system's)")
	from.add(cmd, "do a drill with it")
	flags.AddFlags(cmd)
	return cmd
}

func newBackupInspectCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "inspect FILE",
		Short:   "Show a backup's manifest",
		Long:    "Shows the manifest. It checks only that, which takes a moment; `cadastre backup verify` checks everything.",
		Example: "  cadastre backup inspect monday.backup --json",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			info, err := backup.ReadInfo(args[0])
			if err != nil {
				return err
			}
			return a.PrintResult(info, backupText(info))
		},
	}
}

func backupText(info *backup.Info) string {
	stateAt := `not in the manifest of this older backup; "cadastre backup verify" shows it`
	if !info.StateAt.IsZero() {
		stateAt = info.StateAt.Format(time.RFC3339)
	}
	rows := [][]string{
		{"cluster", info.ClusterID},
		{"data as of", stateAt},
		{"taken at", info.TakenAt.Format(time.RFC3339)},
		{"applied index", strconv.FormatUint(info.AppliedIndex, 10)},
		{"term", strconv.FormatUint(info.AppliedTerm, 10)},
		{"state hash", info.StateHash},
		{"program", info.ProgramVersion},
		{"archive", fmt.Sprintf("%s in %d files", humanize.Bytes(uint64(info.ArchiveBytes)), len(info.Files))},
	}
	if info.Increment != nil {
		rows = append(rows, []string{"new in it", humanize.Bytes(uint64(info.Increment.WrittenBytes))})
	}
	if info.Node != "" {
		rows = append(rows, []string{"saved by", info.Node})
	}
	return cli.FormatTable(rows) + staleText(info)
}

// staleText returns a line that warns of a backup whose data is much older than its file, or "".
func staleText(info *backup.Info) string {
	if info.StateAt.IsZero() || info.TakenAt.Sub(info.StateAt) <= health.StaleBackup {
		return ""
	}
	return fmt.Sprintf("\nWarning: it has no change after %s, which is %s before it was taken. The node was behind, or a clock was wrong.",
		info.StateAt.Format(time.RFC3339), info.TakenAt.Sub(info.StateAt).Round(time.Second))
}
