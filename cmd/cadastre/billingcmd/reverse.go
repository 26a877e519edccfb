package billingcmd

import (
	"context"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/query/invoice"
	"cadastre/query/typed"
	"cadastre/registry"
)

func newReverseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var right string
	book := &fsmpb.BillingBook{Kind: billing.BookReversal}
	cmd := withBooking(a, flags, book, &cobra.Command{
		Use:   "reverse ID ROW",
		Short: "Undo a payment, fee or credit",
		Long: `Books the opposite of a row that "registrar ledger" shows. Each row can be reversed once. The row and its
reference stay in the ledger, so the right booking needs a new reference.

Give --booked-on if the bank or the card's issuer has returned a payment. Without it, the booking counts as
your mistake, and a direct customer owes only what the money has bought, as after "billing unassign".

If you have mistyped a direct customer's payment, give the reference of its request as ID, and the right amount
with --amount. It is booked in the same step, on the day of the wrong one.`,
		Example: `  cadastre billing reverse acme 4711 --booked-on 2027-03-31 --reason 'Returned by the bank'
  cadastre billing reverse RF112762441082704374 4712 --amount 24.20 --reason Mistyped`,
		Args: cobra.ExactArgs(2),
	})
	cmd.Flags().StringVar(&right, "amount", "", "the right amount of a direct customer's payment, which is booked in its place")
	for _, other := range []string{"booked-on", "differs-from", "reference"} {
		cmd.MarkFlagsMutuallyExclusive("amount", other)
	}
	reverse := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if book.Undoes, err = strconv.ParseUint(args[1], 10, 64); err != nil {
			return &cli.UsageError{Reason: fmt.Sprintf("%q is no number of a row; see: cadastre registrar ledger %s", args[1], shellword.Quote(args[0]))}
		}
		if !cmd.Flags().Changed("amount") {
			return reverse(cmd, args)
		}
		book.Registrar = invoice.TypedPayer(args[0])
		if !registry.IsRequestReference(book.GetRegistrar()) {
			return &cli.UsageError{Reason: "--amount corrects a direct customer's payment: give the reference of its request as ID"}
		}
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			return correctPayment(ctx, a, client, book, right)
		})
	}
	return cmd
}

// correctPayment takes back the payment that the reversal names, and books the right amount.
func correctPayment(ctx context.Context, a *cli.App, client *cli.Client, reversal *fsmpb.BillingBook, right string) error {
	r, err := readRequest(ctx, client, reversal.GetRegistrar())
	if err != nil {
		return err
	}
	amount, err := typed.Amount(right, r.Currency)
	if err != nil {
		return &cli.UsageError{Reason: fmt.Sprintf("--amount: %v", err)}
	}
	correction, err := r.PlanCorrection(reversal.GetUndoes(), amount, reversal.GetText())
	if err != nil {
		return err
	}
	tried, err := client.DryRun(ctx, &clusterpb.DryRunRequest{Commands: correction.Commands()})
	if err != nil {
		return cli.UserError(err)
	}
	if err := correction.Check(tried.GetResults()); err != nil {
		return err
	}
	if cli.IsDryRun(ctx) {
		return client.Try(ctx, correction.Commands()...)
	}
	result, err := correction.Send(func(command *fsmpb.Command) (*fsmpb.Result, error) { return client.Commit(ctx, command) })
	if err != nil {
		return err
	}
	return printBooking(a, result, "Took back "+correction.Wrong+", and booked "+correction.Right)
}
