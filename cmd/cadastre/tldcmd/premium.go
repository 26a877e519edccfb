package tldcmd

import (
	"context"

	"github.com/spf13/cobra"

	"cadastre/admin/labellist"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewPremiumCommand returns the command "premium".
func NewPremiumCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "premium",
		Short: "Load, list and remove premium names of a TLD",
		Long: `Premium names have prices of their own. The list may have any length. Its prices replace those of
the premium names in the policy file.`,
		Example: "  cadastre premium load -f premium.csv --tld example\n  cadastre premium list --tld example",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newPremiumLoadCommand(a, flags), newListLabelsCommand(a, flags, false), newRemoveLabelsCommand(a, flags, false))
	return cmd
}

func newPremiumLoadCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var list listFlags
	cmd := &cobra.Command{
		Use:   "load -f FILE --tld TLD",
		Short: "Add premium names, or change their prices",
		Long: `Reads lines of comma-separated values: label, price class, and the prices of a registration and a
renewal for a year and of a restore. Lines that begin with # are left out. What spreadsheets save is
read too: semicolons or tabs, a row of headings, prices such as 1.500,00. All of it is checked before
any is sent; then batches of up to 500 are applied one after another, so that a load that is broken off can
be repeated. Labels that the file does not name stay as they are.`,
		Example: "  cadastre premium load -f premium.csv --tld example\n  echo gold,tier-1,500.00,500.00,80.00 | cadastre premium load -f - --tld example",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := list.require(true); err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				currency, err := client.CurrencyOfName(ctx, list.tld)
				if err != nil {
					return err
				}
				names, err := readPremiumFile(a, list.file, registry.DomainName(list.tld), currency)
				if err != nil {
					return err
				}
				return sendBatches(cmd.Context(), a, client, &list, len(names), "loaded", func(from, to int) *fsmpb.Command {
					return &fsmpb.Command{Body: &fsmpb.Command_PremiumLoad{PremiumLoad: &fsmpb.PremiumLoad{Tld: list.tld, Names: names[from:to]}}}
				})
			})
		},
	}
	list.register(cmd, true)
	a.AddEncodingFlag(cmd.Flags())
	return cmd
}

func readPremiumFile(a *cli.App, file string, tld registry.DomainName, currency string) ([]*fsmpb.PremiumName, error) {
	in, closeFile, err := a.OpenList(file)
	if err != nil {
		return nil, err
	}
	defer closeFile()
	names, notes, err := labellist.ReadPremium(in, file, tld, currency)
	a.PrintNotes(notes)
	return names, err
}
