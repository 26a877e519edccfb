package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"cadastre/backup"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/tempdir"
	"cadastre/query/check"
	"cadastre/store"
)

// NewCheckCommand returns the command "check".
func NewCheckCommand(a *cli.App) *cobra.Command {
	var (
		flags        cli.ConnFlags
		backup, temp string
	)
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check that the registry's data is consistent",
		Long: `Checks one consistent state of one node, or of a backup: references between objects, statuses,
pending changes, cases, reserved money, indexes, counters, the ledger, the published zones and the
state hash. It changes nothing, and the node goes on working. It needs the keeper role.

Each problem is printed with what to do about it. The exit status is 0 if everything holds, and 1
if a problem was found or the check could not be finished.

A backup is unpacked into a temporary directory, which needs room for the state.`,
		Example: "  cadastre check --dev /tmp/cadastre\n  cadastre check --backup monday.backup --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			printer := newCheckPrinter(a)
			switch {
			case backup == "" && temp != "":
				return &cli.UsageError{Reason: "--temp-dir is only for --backup"}
			case backup == "":
				err = checkNode(cmd.Context(), &flags, printer)
			case flags != cli.ConnFlags{}:
				return &cli.UsageError{Reason: "--backup reads a file and asks no node: leave out the connection flags"}
			default:
				err = checkBackup(cmd.Context(), backup, temp, printer)
			}
			return printer.end(err)
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&backup, "backup", "", "check this backup instead of a node")
	cmd.Flags().StringVar(&temp, "temp-dir", "", "where to unpack the backup (default: beside the file)")
	return cmd
}

func checkNode(ctx context.Context, flags *cli.ConnFlags, printer *checkPrinter) error {
	client, err := flags.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	stream, err := client.Check(ctx, &clusterpb.CheckRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	chunk, err := stream.Recv()
	if err != nil {
		return cli.UserError(err)
	}
	printer.begin("node "+chunk.GetNodeId(), chunk.GetAppliedIndex(), chunk.GetFeatureLevel())
	for {
		for _, p := range chunk.GetProblems() {
			printer.problem(check.Problem{
				Kind: check.Kind(p.GetKind()), Object: p.GetObject(), Message: p.GetMessage(), Fix: p.GetFix(), IsRepairable: p.GetRepairable(),
			})
		}
		if chunk.GetDone() {
			return nil
		}
		if chunk.GetPart() != "" {
			printer.progress(check.Part(chunk.GetPart()), chunk.GetRows())
		}
		if chunk, err = cli.NextChunk(stream); err != nil {
			return err
		}
	}
}

func checkBackup(ctx context.Context, file, temp string, printer *checkPrinter) error {
	printer.progress("unpacking", 0)
	return viewBackup(file, temp, func(tx *store.ReadTx) error {
		index, _ := tx.Applied()
		printer.begin("backup "+file, index, tx.FeatureLevel())
		// Unpacking has compared the state hash already.
		return check.Run(ctx, tx, check.Options{Skip: []check.Part{check.PartHash}, Progress: printer.progress}, printer.problem)
	})
}

// viewBackup unpacks a backup into a temporary directory and reads its state.
func viewBackup(file, temp string, read func(*store.ReadTx) error) (err error) {
	if _, err := backup.ReadInfo(file); err != nil {
		return err
	}
	dir, remove, err := tempdir.Make(cmp.Or(temp, backup.Beside(file)), "cadastre-check-")
	if err != nil {
		return fmt.Errorf("create a temporary directory (see --temp-dir): %w", err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	state := filepath.Join(dir, "backup")
	if _, err := backup.Unpack(file, state); err != nil {
		return err
	}
	st, err := store.Open(state)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	return st.View(read)
}
