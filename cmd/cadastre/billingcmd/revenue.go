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
)

func newRevenueCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.BillingRequest{What: invoice.WhatRevenue}
	cmd := &cobra.Command{
		Use:   "revenue",
		Short: "Show revenue by month, TLD and operation, and the renewal rate",
		Long: "Prints the figures of twelve months that the console draws. Amounts are without tax and less refunds, in the month in which they were booked. " +
			"Gifts to direct customers are listed apart. For totals and a CSV file, see: cadastre billing year",
		Example: "  cadastre billing revenue --month 2027-12",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				report, err := read[*ledger.RevenueReport](ctx, client, request)
				if err != nil {
					return err
				}
				renewals := [][]string{{"TERM ENDS", "TLD", "RENEWED", "DELETED", "RATE"}}
				for _, l := range report.Renewals {
					renewals = append(renewals, []string{l.Month, l.TLD, fmt.Sprint(l.Renewed), fmt.Sprint(l.Ended), l.Rate()})
				}
				tables := []string{amountsTable(a, "AMOUNT", report.Revenue)}
				if len(report.Gifts) > 0 {
					tables = append(tables, amountsTable(a, "GIFTS", report.Gifts))
				}
				return a.PrintResult(report, strings.Join(append(tables, a.FormatNameTable(renewals)), "\n\n"))
			})
		},
	}
	cmd.Flags().StringVar(&request.Month, "month", "", "the last of the twelve months (default: the present one)")
	return cmd
}

func amountsTable(a *cli.App, heading string, lines []ledger.RevenueLine) string {
	rows := [][]string{{"MONTH", "TLD", "OPERATION", heading}}
	for _, l := range lines {
		rows = append(rows, []string{l.Month, l.TLD, l.Operation, l.Amount + " " + l.Currency})
	}
	return strings.TrimRight(a.FormatNameTable(rows), "\n")
}
