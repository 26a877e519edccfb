package tldcmd

import (
	"context"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

// NewReservedCommand returns the command "reserved".
func NewReservedCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "reserved",
		Short:   "Load, list and remove reserved labels of a TLD",
		Long:    "Reserved labels can be registered only with an allocation token, and blocked ones not at all. The list\nmay have any number of labels, and also patterns; the policy file can reserve more.",
		Example: "  cadastre reserved load -f reserved.txt --tld example\n  cadastre reserved list --tld example",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newReservedLoadCommand(a, flags), newListLabelsCommand(a, flags, true), newRemoveLabelsCommand(a, flags, true))
	return cmd
}

// addListedPatterns gives the TLD the patterns of its reserved list.
func addListedPatterns(ctx context.Context, client *cli.Client, tld *registry.TLD) error {
	listed, err := readLabels(ctx, client, string(tld.Name), true)
	for _, entry := range listed {
		if registry.IsLabelPattern(entry.Label) {
			tld.ReservedPatterns = append(tld.ReservedPatterns, registry.ReservedLabel{Label: entry.Label})
		}
	}
	return err
}
