package clustercmd

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/export"
	"cadastre/store"
)

// NewExportCommand returns the command "export".
func NewExportCommand(a *cli.App) *cobra.Command {
	var (
		flags             cli.ConnFlags
		dir, backup, temp string
		request           clusterpb.ExportTablesRequest
		isForSheets       bool
	)
	cmd := &cobra.Command{
		Use:   "export --out DIR",
		Short: "Write the registry's data as CSV tables for a database or a spreadsheet",
		Long: `Writes one consistent state of a node, or of a backup, into a new directory: domains, name servers,
DS records, hosts, contacts, registrars, the ledger and events. With the tables come schema.sql,
scripts that load them into SQLite and PostgreSQL, and manifest.json.

Contacts have only their id, country, kind and state of verification. --personal adds names, addresses
and numbers; it needs the keeper role and is recorded. For a spreadsheet, add --spreadsheet,
or it may run a cell as a formula. See docs/operators/automate.md.`,
		Example: "  cadastre export --out tables\n  cadastre export --out tables --backup monday.backup",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case dir == "":
				return &cli.UsageError{Reason: "--out DIR is required"}
			case backup == "" && temp != "":
				return &cli.UsageError{Reason: "--temp-dir is only for --backup"}
			case backup != "" && flags != cli.ConnFlags{}:
				return &cli.UsageError{Reason: "--backup reads a file and asks no node: leave out the connection flags"}
			case backup != "" && request.Personal:
				return &cli.UsageError{Reason: "--personal needs a node: a backup cannot record the export, and may have data that were erased since"}
			case request.Reason != "" && !request.Personal:
				return &cli.UsageError{Reason: "--reason is only for --personal: other exports are not recorded"}
			}
			manifest, err := saveExport(a, dir, isForSheets, func(out export.Output) error {
				if backup == "" {
					return exportNode(cmd.Context(), &flags, &request, out)
				}
				return viewBackup(backup, temp, func(tx *store.ReadTx) error { return export.Write(cmd.Context(), tx, false, out) })
			})
			if err != nil {
				return err
			}
			if request.Personal && request.Reason == "" {
				a.Printf("This export of personal data is recorded without a purpose. Next time, give one with --reason.\n")
			}
			return a.PrintResult(manifest, exportText(dir, manifest))
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&dir, "out", "", "directory to create")
	cmd.Flags().BoolVar(&request.Personal, "personal", false, "include personal data, which is recorded")
	cmd.Flags().StringVar(&request.Reason, "reason", "", "with --personal: the purpose, for the record")
	cmd.Flags().BoolVar(&isForSheets, "spreadsheet", false, "put an apostrophe before cells that a spreadsheet would take for formulas, and write no SQL scripts")
	cmd.Flags().StringVar(&backup, "backup", "", "export this backup instead of a node")
	cmd.Flags().StringVar(&temp, "temp-dir", "", "where to unpack the backup (default: beside the file)")
	return cmd
}

func exportNode(ctx context.Context, flags *cli.ConnFlags, request *clusterpb.ExportTablesRequest, out export.Output) error {
	client, err := flags.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	stream, err := client.ExportTables(ctx, request)
	if err != nil {
		return cli.UserError(err)
	}
	chunk, err := stream.Recv()
	if err != nil {
		return cli.UserError(err)
	}
	for !chunk.GetDone() {
		if err := out(chunk.GetFile(), chunk.GetData(), chunk.GetRows()); err != nil {
			return err
		}
		if chunk, err = cli.NextChunk(stream); err != nil {
			return err
		}
	}
	return nil
}

func exportText(dir string, m *export.Manifest) string {
	rows := [][]string{{"TABLE", "ROWS"}}
	for _, name := range slices.Sorted(maps.Keys(m.Rows)) {
		rows = append(rows, []string{name, fmt.Sprint(m.Rows[name])})
	}
	return fmt.Sprintf("Wrote the state of %s to %s.\nFor what happened since: cadastre events --after %s\n\n%s",
		m.StateAt, dir, m.EventsCursor, cli.FormatTable(rows))
}
