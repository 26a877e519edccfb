package billingcmd

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
)

func newCustomerCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.BillingRequest{What: invoice.WhatCustomer}
	cmd := &cobra.Command{
		Use:     "customer [NUMBER]",
		Short:   "Show a direct customer with their contacts and account",
		Long:    "Shows what a customer has and owes, and the newest movements of their money. Give their number, or one of their contacts.",
		Example: "  cadastre billing customer 17\n  cadastre billing customer --contact mueller-1",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Number = strings.Join(args, "")
			if _, err := strconv.ParseUint(request.GetNumber(), 10, 64); (err == nil) == (request.GetContact() != "") || (err != nil && len(args) > 0) {
				return &cli.UsageError{Reason: "give either the number of a customer, or --contact and the id of a contact"}
			}
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				c, err := read[*invoice.Customer](ctx, client, request)
				if err != nil {
					return err
				}
				return a.PrintResult(c, customerText(c))
			})
		},
	}
	cmd.Flags().StringVar(&request.Contact, "contact", "", "show the customer to whom this contact belongs")
	return cmd
}

func customerText(c *invoice.Customer) string {
	text := fmt.Sprintf("Customer %d has these contacts: %s.\n", c.Number, cmp.Or(strings.Join(c.Contacts, ", "), "none"))
	for _, earlier := range c.Earlier {
		text += fmt.Sprintf("One of them was customer %d before. If that is the same person, run: cadastre billing join %[1]d %d\n", earlier, c.Number)
	}
	for _, equal := range c.Equal {
		text += fmt.Sprintf("Customer %d has the same name and e-mail address. "+
			"To compare them, run: cadastre billing join %[1]d %d --dry-run\n", equal, c.Number)
	}
	for _, account := range c.Accounts {
		text += fmt.Sprintf("The customer has %s %s to spend, and %s to be paid back.\n", account.Credit, account.Currency, account.Refund)
	}
	for _, debt := range c.Debts {
		text += fmt.Sprintf("The customer owes %s %s for %s, whose payment was somebody else's.\n", debt.Amount, debt.Currency, debt.Request)
	}
	if len(c.Movements) == 0 {
		return text + "The customer has paid nothing yet."
	}
	rows := [][]string{{"ROW", "DAY", "WHAT", "AMOUNT", "REQUEST"}}
	for _, m := range c.Movements {
		rows = append(rows, []string{fmt.Sprint(m.Row), m.Day, m.Kind, m.Amount + " " + m.Currency, m.Request})
	}
	return text + "\n" + strings.TrimRight(cli.FormatTable(rows), "\n")
}

func newJoinCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "join FROM INTO",
		Short: "Make two direct customers one",
		Long: `Gives the contacts, requests, invoices and money of the first customer to the second. Do this only if they are the
same person or company, since it cannot be undone. Both are given by their numbers: see "billing customer".
--dry-run shows their names, towns and money, which is recorded as a look at personal data.`,
		Example: "  cadastre billing join 17 42 --reason 'Same company, confirmed by phone'",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			from, errFrom := strconv.ParseUint(args[0], 10, 64)
			into, errInto := strconv.ParseUint(args[1], 10, 64)
			if errFrom != nil || errInto != nil {
				return &cli.UsageError{Reason: "give the numbers of two customers; see: cadastre billing customer --contact ID"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx,
					&fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CustomerJoin{CustomerJoin: &fsmpb.CustomerJoin{From: from, Into: into}}})
				if a.DryRun {
					return cli.WithFindings(err, whoAre(ctx, client, args))
				}
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"customer": into, "raft_index": result.GetIndex()}, fmt.Sprintf("Customer %d is now part of customer %d.", from, into))
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log; put no customer's name here")
	return cmd
}

// whoAre returns a sentence about each of the customers.
func whoAre(ctx context.Context, client *cli.Client, numbers []string) (lines []string) {
	for _, number := range numbers {
		who, err := read[string](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatWho, Number: number})
		if err != nil {
			who = fmt.Sprintf("Customer %s cannot be shown: %v", number, err)
		}
		lines = append(lines, cli.Printable(who)+".")
	}
	return lines
}
