package billingcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/bankfile"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/store"
)

func newImportCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var o bankfile.Options
	var isDryRun bool
	var reason string
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Book a bank statement",
		Long: `Reads a statement in camt.053, or a bank's CSV file, and checks its balances. Payments that quote a registrar's
reference, or that of a payment request, are booked. All others wait for a person: see "billing payments". Importing a file again, or one that
overlaps with it, books nothing twice. A file that is damaged books nothing at all. Accounts that the billing settings
do not have are left out, and a statement that is missing between two others is reported.

With several accounts in a currency, a CSV file goes to the one whose balance it continues, and otherwise needs --account.
A statement that has made a gap in the wrong account moves when you import it again with --account.

The fields of --column are ` + strings.Join(bankfile.Fields(), ", ") + `.
Later files with the same headings need no --column, --date-order or --decimal-mark.`,
		Example: "  cadastre billing import march.xml --dry-run\n  cadastre billing import march.csv --currency EUR --column date=Booked --column text=Purpose --opening 5000.00 --closing 6237.50",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Encoding = a.Encoding
			o.Last = func() store.BankLayout { return lastLayout(cmd, flags) }
			o.Imported = func(c *fsmpb.BillingImport) *billing.ImportedRows { return readImportedRows(cmd, flags, c) }
			file, err := readBankFile(a, args[0], o)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				plan, err := read[*invoice.ImportPlan](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatImport, Statement: file.Import})
				if err != nil {
					return err
				}
				if !isDryRun && plan.HasNews() {
					command := plan.Command(file.Import)
					command.Reason = reason
					result, err := client.Commit(ctx, command)
					if err != nil {
						return err
					}
					plan.ImportCounts = invoice.CountsOf(result)
				}
				return printImport(a, plan, append(file.Notes, plan.Warnings()...), isDryRun)
			})
		},
	}
	f := cmd.Flags()
	f.BoolVar(&isDryRun, "dry-run", false, "show what would be booked, and change nothing")
	f.StringArrayVar(&o.Columns, "column", nil,
		"CSV: FIELD=HEADING, once for each column whose heading is not the name of its field; FIELD=NUMBER without headings")
	f.StringVar(&o.Currency, "currency", "", "CSV: the currency, if no column has it")
	f.StringVar(&o.DateOrder, "date-order", "", "CSV: dmy or mdy, for dates such as 03/04/2027")
	f.StringVar(&o.DecimalMark, "decimal-mark", "", "CSV: point or comma, for amounts such as 1.000")
	f.StringVar(&o.Account, "account", "", "the bank account of a CSV file, or one in a camt.053 file that the billing settings lack")
	f.StringVar(&o.Opening, "opening", "", "CSV: the balance before the first payment, unless the file has a row for it")
	f.StringVar(&o.Closing, "closing", "", "CSV: the balance after the last payment, unless the file has a row for it")
	f.StringVar(&o.ClosingDay, "closing-day", "", "CSV: the day of the closing balance, such as 2027-03-31 (default: that of the last payment)")
	f.BoolVar(&o.Unchecked, "unchecked", false, "CSV: accept a file without the opening and the closing balance")
	f.StringVar(&reason, "reason", "", "reason, recorded in the audit log")
	a.AddEncodingFlag(f)
	return cmd
}

// lastLayout returns the layout of the last imported CSV file. If the cluster cannot tell, it
// returns the zero layout, so that the user sees the file's own error.
func lastLayout(cmd *cobra.Command, flags *cli.ConnFlags) (layout store.BankLayout) {
	_ = flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) (err error) {
		layout, err = read[store.BankLayout](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatLayout})
		return err
	})
	return layout
}

// readImportedRows returns what the cluster has of the days of a CSV file. It returns nil if the
// cluster cannot tell. The plan of the import then reports the failure, or lets the rows wait.
func readImportedRows(cmd *cobra.Command, flags *cli.ConnFlags, c *fsmpb.BillingImport) (rows *billing.ImportedRows) {
	_ = flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) (err error) {
		rows, err = read[*billing.ImportedRows](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatImported, Statement: c})
		return err
	})
	return rows
}

func readBankFile(a *cli.App, path string, o bankfile.Options) (*bankfile.File, error) {
	in, closeFile, err := a.OpenInput(path)
	if err != nil {
		return nil, fmt.Errorf("read the statement: %w", err)
	}
	defer closeFile()
	content, err := io.ReadAll(io.LimitReader(in, bankfile.MaxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the statement: %w", err)
	}
	return bankfile.Read(content, o)
}

func printImport(a *cli.App, plan *invoice.ImportPlan, notes []string, isDryRun bool) error {
	rows := [][]string{{"DAY", "AMOUNT", "PAYER", "RESULT"}}
	for _, p := range plan.Payments {
		rows = append(rows, []string{p.Day, p.Amount + " " + p.Currency, p.Payer, p.Planned()})
	}
	text := cli.FormatTable(rows)
	text = strings.Join(append(append([]string{strings.TrimRight(text, "\n")}, notes...), plan.Summary()), "\n")
	if isDryRun {
		text += " This was a dry run: nothing has changed."
	} else if plan.Waiting > 0 {
		text += " See: cadastre billing payments"
	}
	return a.PrintResult(struct {
		*invoice.ImportPlan
		Notes  []string `json:"notes"`
		DryRun bool     `json:"dry_run"`
	}{plan, cli.NonNil(notes), isDryRun}, text)
}

func newPaymentsCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var showsAll bool
	request := &clusterpb.BillingRequest{What: invoice.WhatWaiting}
	cmd := &cobra.Command{
		Use:     "payments",
		Short:   "List the bank payments that wait for a person",
		Long:    `Lists what "billing import" did not book, and why. Settle each with "billing assign", "billing divide" or "billing dismiss".`,
		Example: "  cadastre billing payments\n  cadastre billing payments --all --month 2027-03",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if showsAll {
				request.What = invoice.WhatPayments
			}
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				payments, err := read[[]invoice.BankPayment](ctx, client, request)
				if err != nil {
					return err
				}
				rows := [][]string{{"NUMBER", "DAY", "AMOUNT", "STATE", "REFERENCE", "PAYER", "TEXT"}}
				if len(payments) == 0 {
					return a.PrintList(payments, rows, "There are no such payments.")
				}
				for _, p := range payments {
					rows = append(rows, []string{fmt.Sprint(p.Number), p.Day, p.Amount + " " + p.Currency, p.Outcome(), p.Reference, p.Payer, p.Text})
				}
				lines := []string{strings.TrimRight(cli.FormatTable(rows), "\n")}
				for _, p := range payments {
					lines = append(lines, p.SurplusAdvice()...)
				}
				return a.PrintList(payments, rows, strings.Join(lines, "\n"))
			})
		},
	}
	cmd.Flags().BoolVar(&showsAll, "all", false, "list the booked and dismissed ones too")
	cmd.Flags().StringVar(&request.Month, "month", "", "only those that the bank booked in this month, such as 2027-03")
	return cmd
}

func newAssignCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var differsFrom uint64
	cmd := withDecision(a, flags, &differsFrom, &cobra.Command{
		Use:   "assign NUMBER ID",
		Short: "Book a waiting bank payment to a registrar",
		Long: `Books the whole payment to the registrar's account in its currency. A debit or a reversal is taken from the account.
A payment that was dismissed can still be assigned. One that may be booked already, by hand or from another file, is refused.
For a direct customer, give the reference of their payment request, or one of their domain names, as ID. If the payment
also quotes other customers, use "billing divide". --dry-run shows who the customer is and what they were asked for, which is recorded
as a look at personal data.`,
		Example: "  cadastre billing assign 17 acme --reason 'Confirmed by phone'",
		Args:    cobra.ExactArgs(2),
	})
	cmd.Flags().Uint64Var(&differsFrom, "differs-from", 0, "book it although it looks like this ledger row, which is another payment")
	return cmd
}

func newDismissCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return withDecision(a, flags, new(uint64), &cobra.Command{
		Use:     "dismiss NUMBER",
		Short:   "Take a waiting bank payment off the list",
		Long:    "For a payment that concerns no registrar, or is booked already. Nothing is booked, the payer's name and text are removed, and no later import brings it back.",
		Example: "  cadastre billing dismiss 18 --reason 'Bank charges'",
		Args:    cobra.ExactArgs(1),
	})
}

// withDecision completes cmd so that it assigns a payment to the payer in its second argument, or
// dismisses the payment if there is no second argument.
func withDecision(a *cli.App, flags *cli.ConnFlags, differsFrom *uint64, cmd *cobra.Command) *cobra.Command {
	var reason string
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log; put no payer's name here")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		registrar := strings.Join(args[1:], "")
		if len(args) > 1 && registrar == "" {
			return &cli.UsageError{Reason: "name the registrar; see: cadastre registrar list"}
		}
		return withPayment(cmd, flags, args[0], func(ctx context.Context, client *cli.Client, p *invoice.BankPayment) error {
			command := p.Decision(registrar, *differsFrom)
			command.Reason = reason
			result, err := client.Commit(ctx, command)
			if err != nil {
				return cli.WithFindings(err, payeesOf(ctx, a, client, p, command))
			}
			text := fmt.Sprintf("Dismissed payment %d of %s %s.", p.Number, p.Amount, p.Currency)
			if registrar != "" {
				text = fmt.Sprintf("Booked %s %s to %s as row %d.", p.Amount, p.Currency, registrar, result.GetLedgerRow())
			}
			if after, err := readPayment(ctx, client, args[0]); err == nil && after.Rest != "" {
				text = outcomeText(after)
			}
			return a.PrintResult(map[string]any{"number": p.Number, "registrar": registrar, "row": result.GetLedgerRow()}, text)
		})
	}
	return cmd
}
