package billingcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/typed"
)

func newYearCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.BillingRequest{What: invoice.WhatYear}
	cmd := &cobra.Command{
		Use:   "year",
		Short: "Show a year's names, renewal rate and revenue by TLD and registrar",
		Long: `Prints twelve months by TLD, by registrar and by month, with totals. Each second level is a TLD, and direct
customers count under the house registrar. The console has the same figures with charts.

A name counts as deleted when it is purged. The renewal rate is the share of renewed among renewed and deleted,
without the names that were deleted in their add grace period. Amounts are without tax and less refunds.`,
		Example: "  cadastre billing year --month 2027-12\n  cadastre billing year --month 2027-12 --csv > 2027.csv",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if last, err := typed.LastMonth(request.GetMonth()); err == nil { // the node refuses what is no month
				request.Month = last.String()
			}
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				year, err := read[*ledger.YearReport](ctx, client, request)
				if err != nil {
					return err
				}
				return a.PrintList(year, year.Rows(), yearText(a, year))
			})
		},
	}
	cmd.Flags().StringVar(&request.Month, "month", "", "the last of the twelve months, or a year (default: the present one)")
	return cmd
}

func yearText(a *cli.App, year *ledger.YearReport) string {
	table := func(heading string, lines []ledger.YearLine) string {
		rows := year.Table(heading, lines)
		for i := range rows[0] {
			rows[0][i] = strings.ToUpper(rows[0][i])
		}
		return strings.TrimRight(a.FormatNameTable(rows), "\n")
	}
	period := fmt.Sprintf("From %s to %s.", year.From, year.To)
	if year.IsPartial {
		period += " That month is not over, so the figures are those up to now."
	}
	return strings.Join([]string{period, table("TLD", year.TLDs), table("Registrar", year.Registrars), table("Month", year.Months)}, "\n\n")
}
