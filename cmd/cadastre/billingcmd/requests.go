package billingcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/typed"
	"cadastre/registry"
)

func newRequestsCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.BillingRequest{What: invoice.WhatRequests}
	cmd := &cobra.Command{
		Use:     "requests [REFERENCE]",
		Short:   "List the payment requests to direct customers, or show one",
		Long:    "Lists the open requests, the earliest expiry first. With a reference, it shows that request with its payments and invoices.",
		Example: "  cadastre billing requests --show overdue\n  cadastre billing requests --contact mueller-1",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && request.GetShow()+request.GetContact() != "" {
				return &cli.UsageError{Reason: "give either a reference, or --show or --contact"}
			}
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) error {
				if len(args) > 0 {
					return printRequest(ctx, a, client, args[0])
				}
				list, err := read[[]invoice.PaymentRequest](ctx, client, request)
				if err != nil {
					return err
				}
				return a.PrintList(list, requestRows(list), requestsText(list...))
			})
		},
	}
	cmd.Flags().StringVar(&request.Show, "show", "",
		"open, overdue (a name has expired, or a payment was taken back), held (a name waits for the books or for a choice), or credit (money is left or owed)")
	cmd.Flags().StringVar(&request.Contact, "contact", "", "all requests of this registrant, the newest first")
	return cmd
}

func requestsText(list ...invoice.PaymentRequest) string {
	if len(list) == 0 {
		return "There are no such payment requests."
	}
	lines := []string{strings.TrimRight(cli.FormatTable(requestRows(list)), "\n")}
	for _, r := range list {
		lines = append(lines, r.Remarks()...)
	}
	return strings.Join(lines, "\n")
}

func requestRows(list []invoice.PaymentRequest) [][]string {
	rows := [][]string{{"REFERENCE", "STATE", "CUSTOMER", "DUE", "BALANCE", "CURRENCY", "PAY BY", "NAMES"}}
	for _, r := range list {
		// Leave out the names that have left the request, since the amount is not for them.
		if r.State == invoice.RequestUnpaid {
			isVoid := func(i invoice.RequestItem) bool { return i.State == string(registry.ItemVoid) }
			r.Items = slices.DeleteFunc(slices.Clone(r.Items), isVoid)
		}
		rows = append(rows, []string{r.Reference, r.State, cmp.Or(r.Contact, r.Application), r.Due, r.Balance, r.Currency, r.PayBy, strings.Join(r.Names(), " ")})
	}
	return rows
}

func readRequest(ctx context.Context, client *cli.Client, reference string) (*invoice.PaymentRequest, error) {
	return read[*invoice.PaymentRequest](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatRequest, Number: reference})
}

func printRequest(ctx context.Context, a *cli.App, client *cli.Client, reference string) error {
	r, err := readRequest(ctx, client, reference)
	if err != nil {
		return err
	}
	rows := [][]string{{"WHAT", "WHICH", "AMOUNT", "DETAILS"}}
	for _, i := range r.Items {
		why := cmp.Or(i.Withdrawn, i.Refusal)
		rows = append(rows, []string{i.Operation, i.Name, i.Price, strings.TrimSuffix(fmt.Sprintf("%dy, %s: %s", i.Years, i.State, why), ": ")})
	}
	for _, p := range r.Payments {
		rows = append(rows, []string{"payment", fmt.Sprint("row ", p.Row), p.Amount, p.Day + " " + p.Reference})
	}
	for _, i := range r.Invoices {
		rows = append(rows, []string{strings.ReplaceAll(i.Type, "_", " "), i.Number, i.Total, i.IssuedOn})
	}
	return a.PrintResult(r, requestsText(*r)+"\n\n"+strings.TrimRight(a.FormatNameTable(rows), "\n"))
}

func newRequestCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &fsmpb.BillingRequest{}
	cmd := &cobra.Command{
		Use:   "request NAME...",
		Short: "Ask a direct customer to pay for a renewal, a restore or a new name",
		Long: `Makes one payment request for names of one registrant, and mails it. A name that is deleted is restored when it is paid.
With --registrant, the names are free ones, and are registered when they are paid.
If the same request is open already, it keeps its reference. Any other unpaid order of the customer for these names is replaced.
This needs the role support.`,
		Example: "  cadastre billing request mueller.example --years 2",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, text := range args {
				name, err := cli.ParseName(text)
				if err != nil {
					return &cli.UsageError{Reason: err.Error()}
				}
				request.Names = append(request.Names, name)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_BillingRequest{BillingRequest: request}})
				if err != nil {
					return err
				}
				return printRequest(ctx, a, client, result.GetPaymentRequest())
			})
		},
	}
	cmd.Flags().Uint32Var(&request.Years, "years", 0, "years to pay for (default: the TLD's shortest period)")
	cmd.Flags().StringVar(&request.Registrant, "registrant", "", "contact of the house registrar for whom the names are to be registered")
	return cmd
}

func newCancelCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "cancel REFERENCE",
		Short: "Cancel an unpaid order of a direct customer",
		Long: `Ends a payment request that staff or the customer have asked for. What was paid towards it stays the customer's credit.
A request that the registry has made because a name is due cannot be cancelled. This needs the role support.`,
		Example: "  cadastre billing cancel RF112762441082704374 --reason 'The name was mistyped'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			command := invoice.Cancellation(args[0])
			command.Reason = reason
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if _, err := client.Commit(ctx, command); err != nil {
					return err
				}
				return printRequest(ctx, a, client, args[0])
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log; put no customer's name here")
	return cmd
}

func newPayCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return withRequestBooking(a, flags, false, &cobra.Command{
		Use:   "pay REFERENCE",
		Short: "Book a direct customer's payment by hand",
		Long: `Books money to the account of a request's customer. Once that covers the request's names, they are registered, renewed or
restored, and the customer gets an invoice. A payment that may be booked already, or whose customer is unclear, waits: see "billing payments".`,
		Example: "  cadastre billing pay RF112762441082704374 --amount 24.20 --reference CASH-17",
	})
}

func newRepayCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return withRequestBooking(a, flags, true, &cobra.Command{
		Use:     "repay REFERENCE",
		Short:   "Record that a direct customer got money back",
		Long:    "Takes money that has bought nothing off the account of a request's customer. It moves no money: make the transfer at your bank.",
		Example: "  cadastre billing repay RF112762441082704374 --amount 24.20 --reason 'Paid twice'",
	})
}

func withRequestBooking(a *cli.App, flags *cli.ConnFlags, isRepayment bool, cmd *cobra.Command) *cobra.Command {
	var amount, reason string
	book := &fsmpb.BillingBook{}
	f := cmd.Flags()
	f.StringVar(&amount, "amount", "", "amount with tax, in the currency of the request")
	if !isRepayment {
		f.StringVar(&book.Currency, "currency", "", "currency of the payment, if the request has another or is unknown; the payment then waits")
	}
	f.StringVar(&book.Reference, "reference", "", "reference of the bank or of your receipt, which is booked only once, ever")
	f.StringVar(&book.BookedOn, "booked-on", "", "day on which the bank booked it (default: today)")
	f.Uint64Var(&book.DiffersFromRow, "differs-from", 0, "book it although it looks like this ledger row, which is another payment")
	f.StringVar(&reason, "reason", "", "reason, recorded in the audit log; put no customer's name here")
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			r := &invoice.PaymentRequest{Reference: invoice.TypedPayer(args[0])}
			err := error(nil)
			if book.GetCurrency() == "" {
				if r, err = readRequest(ctx, client, args[0]); err != nil {
					return err
				}
			}
			currency := cmp.Or(book.GetCurrency(), r.Currency)
			read, err := typed.Amount(amount, currency)
			if err != nil {
				return &cli.UsageError{Reason: fmt.Sprintf("--amount: %v", err)}
			}
			command, err := r.Booking(book, read.Format(currency), isRepayment)
			if err != nil {
				return &cli.UsageError{Reason: err.Error()}
			}
			command.Reason = reason
			result, err := client.Commit(ctx, command)
			if err != nil {
				return err
			}
			paid := registry.FormatMoney(book.GetAmountMinor(), book.GetCurrency())
			text := fmt.Sprintf("Booked %s to %s as row %d.", paid, r.Reference, result.GetLedgerRow())
			if number := result.GetWaitingPayment(); number != 0 {
				text = fmt.Sprintf("The payment of %s is not booked yet, and waits as number %d; see: cadastre billing payments", paid, number)
			}
			err = a.PrintResult(map[string]any{"reference": r.Reference, "row": result.GetLedgerRow(), "waiting_payment": result.GetWaitingPayment()}, text)
			if err == nil && result.GetWaitingPayment() != 0 {
				return &cli.ExitStatusError{Status: cli.ExitPending}
			}
			return err
		})
	}
	return cmd
}
