package tldcmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// NewTLDCommand returns the command "tld".
func NewTLDCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "tld",
		Short: "Create TLDs, and show and change their policies",
		Long: `A TLD's policy holds its prices, periods, name servers and reserved labels. You change single
settings, or apply a whole policy file. docs/reference/tld-policy.md describes every setting.`,
		Example: "  cadastre tld set example renew_price=14.00\n  cadastre tld show example > example.toml\n  cadastre tld apply -f example.toml",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newTLDApplyCommand(a, flags), newTLDSetCommand(a, flags), newTLDAddCommand(a, flags),
		newTLDListCommand(a, flags), newTLDShowCommand(a, flags), newTLDModelCommand(a), newTLDTablesCommand(a, flags), newTLDRemoveCommand(a, flags))
	return cmd
}

func newTLDListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return a.WithSortFlag(&cobra.Command{
		Use:     "list",
		Short:   "List the TLDs",
		Long:    "Lists the TLDs of the cluster, with the prices that hold now.",
		Example: "  cadastre tld list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				response, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				clock, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				now := time.UnixMilli(clock.GetTimeMs()).UTC()
				rows := [][]string{{"TLD", "CREATE", "RENEW", "RESTORE", "CURRENCY", "SERVERS", "CREATED"}}
				cli.SortNames(a, response.GetTlds(), (*clusterpb.TLD).GetName)
				var tlds []*registry.TLD
				for _, t := range response.GetTlds() {
					p := t.GetPolicy()
					tld := tldOfProto(t)
					tlds = append(tlds, tld)
					var servers []string
					for _, s := range p.GetApexServers() {
						servers = append(servers, s.GetName())
					}
					prices := policy.UsualPrices(tld, now)
					rows = append(rows, []string{t.GetName(), prices.CreatePrice(1).Format(p.GetCurrency()),
						prices.RenewPrice(1).Format(p.GetCurrency()), prices.RestorePrice().Format(p.GetCurrency()),
						p.GetCurrency(), strings.Join(servers, ","), cli.FormatTime(t.GetCreatedAtMs())})
				}
				return a.PrintList(document.Of(tlds...), rows, a.FormatNameTable(rows))
			})
		},
	})
}

func newTLDShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show TLD",
		Short:   "Print a TLD's policy as a file that you can edit and apply",
		Long:    "Shows the policy of a TLD, in TOML (or JSON). Edit it and apply it to change the policy.",
		Example: "  cadastre tld show example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			t, err := cli.Call(cmd, flags, (*cli.Client).GetTLD, &clusterpb.GetTLDRequest{Name: args[0]})
			if err != nil {
				return err
			}
			tld := tldOfProto(t)
			text, err := document.TOML(tld)
			if err != nil {
				return err
			}
			return a.PrintVerbatim(document.Of(tld)[0], text)
		},
	}
}

// tldOfProto has the name and the policy of a TLD.
func tldOfProto(t *clusterpb.TLD) *registry.TLD {
	return &registry.TLD{Name: registry.DomainName(t.GetName()), Policy: core.PolicyFromProto(t.GetPolicy())}
}
