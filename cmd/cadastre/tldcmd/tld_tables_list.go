package tldcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry/idn"
)

func newTablesListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the built-in and the loaded IDN tables",
		Long:    "Lists all tables that a policy can name, with the TLDs that do. A table is incomplete if its loading was\ninterrupted: load its file again.",
		Example: "  cadastre tld tables list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				list, err := client.ListIDNTables(ctx, &clusterpb.ListIDNTablesRequest{})
				if err != nil {
					return err
				}
				tables := jsondoc.IDNTables(list)
				rows := [][]string{{"TAG", "STATE", "VERSION", "TLDS", "NAME"}}
				for _, t := range tables {
					rows = append(rows, []string{t.Tag, t.State, t.Version, strings.Join(t.TLDs, ","), t.Name})
				}
				return a.PrintList(tables, rows, a.FormatNameTable(rows))
			})
		},
	}
}

func newTablesRemoveCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "remove TAG",
		Short:   "Remove a loaded IDN table",
		Long:    "Removes a loaded table that no policy names. The names that were registered under it stay.",
		Example: "  cadastre tld tables remove de-2",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_IdnTableRemove{IdnTableRemove: &fsmpb.IDNTableRemove{Tag: args[0]}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"tag": args[0]}, fmt.Sprintf("Removed the table %s.", args[0]))
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// requireIDNTables refuses a tag that the cluster does not know, so that a dry run finds it too.
func requireIDNTables(ctx context.Context, client *cli.Client, tags []string) error {
	for _, tag := range tags {
		if _, found := idn.Builtin(tag); found {
			continue
		}
		list, err := client.ListIDNTables(ctx, &clusterpb.ListIDNTablesRequest{})
		if err != nil {
			return fmt.Errorf("look for the IDN table %q, which is not built in: %w", tag, cli.UserError(err))
		}
		if !slices.ContainsFunc(list.GetTables(), func(t *clusterpb.IDNTable) bool { return t.GetTag() == tag && t.GetState() == "loaded" }) {
			return fmt.Errorf(`idn_tables: there is no IDN table %q; write the tag as "cadastre tld tables list" shows it, or load the table with "cadastre tld tables load"`, tag)
		}
	}
	return nil
}
