package billingcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/query/invoice"
)

const (
	// closePollPause is the pause between two checks on the progress of a closing.
	closePollPause = 500 * time.Millisecond
	// maxCloseWait is enough for a first closing that reads a hundred million rows.
	maxCloseWait = 2 * time.Hour
)

func readStatus(ctx context.Context, client *cli.Client) (*invoice.BillingStatus, error) {
	return read[*invoice.BillingStatus](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatStatus})
}

func newStatusCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "status",
		Short:   "Show the closed months and what comes next",
		Long:    "Lists the closed months, and the registrars whose invoices would lack something.",
		Example: "  cadastre billing status",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				status, err := readStatus(ctx, client)
				if err != nil {
					return err
				}
				text := ""
				rows := [][]string{{"MONTH", "CLOSED", "BY", "ACCOUNTS", "INVOICES"}}
				for _, m := range status.Months {
					rows = append(rows, []string{m.Month, m.ClosedAt, cmp.Or(m.By, "(automatic)"), fmt.Sprint(m.Accounts), fmt.Sprint(max(m.Documents, m.Invoices))})
				}
				if len(rows) > 1 {
					text = strings.TrimRight(cli.FormatTable(rows), "\n") + "\n"
				}
				return a.PrintResult(status, strings.Join(append([]string{text + statusText(status)}, status.Peppol...), "\n"))
			})
		},
	}
}

func statusText(status *invoice.BillingStatus) string {
	text := status.Summary
	if status.Held {
		text += " See: cadastre billing resume --help"
	}
	for _, r := range status.Incomplete {
		text += fmt.Sprintf("\nAn invoice for %s would lack %s; see: cadastre billing details %[1]s", r.Registrar, r.Missing)
	}
	return strings.Join(append([]string{text}, status.Warnings...), "\n")
}

func newCloseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var month, reason string
	var isDryRun, isLongAgo, isEarlierElsewhere bool
	cmd := &cobra.Command{
		Use:   "close --month MONTH",
		Short: "Close a month and issue its invoices",
		Long: `Fixes a month for good, records each account's balance, and issues an invoice for each account with charges.
Months end in the time zone of the settings, and are closed in order, beginning with the ledger's first month.
Look at the totals with --dry-run first, because a closing cannot be undone.

The cluster does the work in small steps, and goes on if this command is interrupted. Run it again to go on waiting.`,
		Example: "  cadastre billing close --month 2027-03 --dry-run\n  cadastre billing close --month 2027-03",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if month == "" {
				return &cli.UsageError{Reason: "name the month, such as --month 2027-03; see: cadastre billing status"}
			}
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				ctx, cancel := context.WithTimeout(ctx, maxCloseWait)
				defer cancel()
				if isDryRun {
					return showDryRun(ctx, a, client, month, isEarlierElsewhere)
				}
				status, err := readStatus(ctx, client)
				if err == nil && status.Closing != month {
					closing := &fsmpb.BillingClose{Month: month, LongAgo: isLongAgo, EarlierInvoicedElsewhere: isEarlierElsewhere}
					_, err = client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_BillingClose{BillingClose: closing}})
				}
				if err != nil {
					return err
				}
				return awaitClosed(ctx, a, client, month)
			})
		},
	}
	cmd.Flags().StringVar(&month, "month", "", "such as 2027-03")
	cmd.Flags().BoolVar(&isDryRun, "dry-run", false, "show the totals that the closing would give, and change nothing")
	cmd.Flags().BoolVar(&isLongAgo, "long-ago", false, "confirm a first month after which three or more have ended; needed only below feature level 12")
	cmd.Flags().BoolVar(&isEarlierElsewhere, "earlier-invoiced-elsewhere", false, "begin with this month, because another system has invoiced the sales before it")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log")
	return cmd
}

func showDryRun(ctx context.Context, a *cli.App, client *cli.Client, month string, isEarlierElsewhere bool) error {
	request := &clusterpb.BillingRequest{What: invoice.WhatDryRun, Month: month, EarlierInvoicedElsewhere: isEarlierElsewhere}
	t, err := read[*invoice.MonthTotals](ctx, client, request)
	if err != nil {
		return err
	}
	lines := []string{fmt.Sprintf("%s%s is from %s until %s.", totalsTable(t), month, t.From, t.Until)}
	if len(t.Totals) > 0 {
		lines = append(lines, fmt.Sprintf("Accounts to close: %d. Invoices and credit notes to issue: %d.%s", t.Accounts, t.Invoices, otherDocuments(t.Documents, t.Invoices)))
	}
	return a.PrintResult(t, strings.Join(slices.Concat(lines, t.Notes(), t.Warnings, []string{"This was a dry run: nothing has changed."}), "\n"))
}

func showClosed(ctx context.Context, a *cli.App, client *cli.Client, m *invoice.ClosedMonth) error {
	t, err := read[*invoice.MonthTotals](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatTotals, Month: m.Month})
	if err != nil { // the month is closed all the same
		t = &invoice.MonthTotals{
			Totals:   []invoice.CurrencyTotals{},
			Warnings: []string{fmt.Sprintf("The node gave no totals; see: cadastre billing export --month %s (%v)", m.Month, err)},
		}
	}
	closed := fmt.Sprintf("%sClosed %s. Accounts: %d. Invoices and credit notes: %d issued by the closing.", totalsTable(t), m.Month, m.Accounts, m.Invoices)
	closed += otherDocuments(m.Documents, m.Invoices)
	return a.PrintResult(struct {
		*invoice.ClosedMonth
		Totals     []invoice.CurrencyTotals `json:"totals"`
		Statements []invoice.StatementReach `json:"statements,omitempty"`
		Warnings   []string                 `json:"warnings,omitempty"`
	}{m, t.Totals, t.Statements, t.Warnings}, strings.Join(slices.Concat([]string{closed}, t.Notes(), t.Warnings), "\n"))
}

// otherDocuments returns a sentence to append if the month has more documents than its closing issues.
func otherDocuments(all, ofClosing uint32) string {
	if all <= ofClosing {
		return ""
	}
	return fmt.Sprintf(" With those of direct customers and corrections, the month has %d.", all)
}

// totalsTable formats the totals of a month as a table that ends with a line break. It returns ""
// if there are no totals.
func totalsTable(t *invoice.MonthTotals) string {
	if len(t.Totals) == 0 {
		return ""
	}
	rows := [][]string{{"CURRENCY", "PAYMENTS", "CHARGES", "INVOICED", "TAX", "DUE"}}
	for _, s := range t.Totals {
		rows = append(rows, []string{s.Currency, s.Payments, s.Charges, s.Invoiced, s.Tax, s.Due})
	}
	return strings.TrimRight(cli.FormatTable(rows), "\n") + "\n"
}

func awaitClosed(ctx context.Context, a *cli.App, client *cli.Client, month string) error {
	for {
		status, err := readStatus(ctx, client)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return fmt.Errorf("the cluster goes on closing %s, but this command cannot follow it (%w); see: cadastre billing status", month, err)
		}
		if at := slices.IndexFunc(status.Months, func(m invoice.ClosedMonth) bool { return m.Month == month }); at >= 0 {
			return showClosed(ctx, a, client, &status.Months[at])
		}
		if status.WaitsFor != "" || status.Held {
			return errors.New(status.Summary + " See: cadastre billing status")
		}
		_ = pause.For(ctx, closePollPause) // the next round reports an ended context
	}
}

func newExportCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.BillingRequest{}
	cmd := &cobra.Command{
		Use:   "export",
		Short: "Print a closed month as CSV for an accounting system",
		Long: `Prints one of seven files. All amounts are without tax unless their column says otherwise.

  lines     quantity, unit price and sum by registrar, TLD, operation, term and price class, with refunds apart
  gifts     the same for gifts to direct customers, which lines and revenue leave out
  tax       net amount and tax for each document and rate
  balances  each account's opening balance, payments, charges, tax and closing balance
  revenue   the month's charges, spread over the months of service that they pay for
  direct    each name on the invoices of direct customers, and their credit notes
  rows      the single ledger rows without reservations, each with its invoice`,
		Example: "  cadastre billing export --month 2027-03 > lines.csv\n  cadastre billing export --month 2027-03 --what revenue",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !slices.Contains(invoice.Exports(), request.GetWhat()) {
				return &cli.UsageError{Reason: fmt.Sprintf("--what %q: want one of %s", request.GetWhat(), strings.Join(invoice.Exports(), ", "))}
			}
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				in, err := ask(ctx, client, request)
				if err != nil {
					return err
				}
				if !a.JSON {
					_, err = io.Copy(a.Stdout, in)
					return err
				}
				content, err := io.ReadAll(in)
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"csv": string(content)}, "")
			})
		},
	}
	cmd.Flags().StringVar(&request.Month, "month", "", "such as 2027-03 (default: the last closed month)")
	cmd.Flags().StringVar(&request.What, "what", "lines", "lines, balances, revenue, rows, tax, direct or gifts")
	cmd.Flags().StringVar(&request.RegistrarId, "registrar", "", "only this registrar")
	return cmd
}
