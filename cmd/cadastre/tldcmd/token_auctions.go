package tldcmd

import (
	"context"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newTokenAuctionsCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.AuctionsRequest{}
	cmd := &cobra.Command{
		Use:   "auctions",
		Short: "List the names that are held for an auction",
		Long: `Lists the purged names that are held for an auction, and when each becomes free. A name is open,
awarded while a winner's token is usable, registered, or withdrawn by the registry.`,
		Example: "  cadastre token auctions --tld example",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if request.GetTld() != "" {
				if request.Tld, err = cli.ParseName(request.GetTld()); err != nil {
					return err
				}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				documents := []jsondoc.Auction{}
				rows := [][]string{{"NAME", "STATE", "OPENED", "FREE AT", "TOKEN"}}
				for {
					page, err := client.Auctions(ctx, request)
					if err != nil {
						return cli.UserError(err)
					}
					for _, auction := range page.GetAuctions() {
						d := jsondoc.AuctionOf(auction)
						documents = append(documents, d)
						rows = append(rows, []string{d.Name, d.State, d.OpenedAt, d.FreeAt, d.TokenID})
					}
					request.After = page.GetNext()
					if request.GetAfter() == "" {
						cli.SortNames(a, documents, func(d jsondoc.Auction) string { return d.Name })
						cli.SortNames(a, rows[1:], func(row []string) string { return row[0] })
						return a.PrintList(documents, rows, a.FormatNameTable(rows))
					}
				}
			})
		},
	}
	cmd.Flags().StringVar(&request.Tld, "tld", "", "only those of this TLD")
	return a.WithSortFlag(cmd)
}
