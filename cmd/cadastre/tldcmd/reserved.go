package tldcmd

import (
	"context"

	"github.com/spf13/cobra"

	"cadastre/admin/labellist"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewReservedCommand returns the command "reserved".
func NewReservedCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "reserved",
		Short:   "Load, list and remove reserved labels of a TLD",
		Long:    "Reserved labels can be registered only with an allocation token. The list may have any length; the policy file can reserve more.",
		Example: "  cadastre reserved load -f reserved.txt --tld example\n  cadastre reserved list --tld example",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newReservedLoadCommand(a, flags), newListLabelsCommand(a, flags, true), newRemoveLabelsCommand(a, flags, true))
	return cmd
}

func newReservedLoadCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var list listFlags
	cmd := &cobra.Command{
		Use:   "load -f FILE --tld TLD",
		Short: "Reserve labels",
		Long: `Reads a label from each line, or from the column "label" of a table; empty lines and those that begin
with # are left out. A whole name, capitals, and letters of any script stand for the label that is
meant. All of it is checked before any is sent; then batches of up to 500 are applied one after another.
Names that are registered stay so.`,
		Example: "  cadastre reserved load -f reserved.txt --tld example",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := list.require(true); err != nil {
				return err
			}
			labels, err := readLabelFile(a, list.file, registry.DomainName(list.tld))
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return sendBatches(ctx, a, client, &list, len(labels), "reserved", func(from, to int) *fsmpb.Command {
					return &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: list.tld, Labels: labels[from:to]}}}
				})
			})
		},
	}
	list.register(cmd, true)
	a.AddEncodingFlag(cmd.Flags())
	return cmd
}

func readLabelFile(a *cli.App, file string, tld registry.DomainName) ([]string, error) {
	in, closeFile, err := a.OpenList(file)
	if err != nil {
		return nil, err
	}
	defer closeFile()
	labels, notes, err := labellist.ReadReserved(in, file, tld)
	a.PrintNotes(notes)
	return labels, err
}
