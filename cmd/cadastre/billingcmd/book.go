package billingcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func newFeeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return withBooking(a, flags, &fsmpb.BillingBook{Kind: billing.BookFee}, &cobra.Command{
		Use:     "fee ID",
		Short:   "Charge a registrar a fee",
		Long:    "Takes an amount from the account, even beyond its credit limit. The fee is a line of the month's invoice, which adds the tax.",
		Example: "  cadastre billing fee acme --amount 150.00 --reason 'Annual accreditation fee'",
		Args:    cobra.ExactArgs(1),
	})
}

func newCreditCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	book := &fsmpb.BillingBook{Kind: billing.BookCredit}
	cmd := withBooking(a, flags, book, &cobra.Command{
		Use:   "credit ID",
		Short: "Credit a registrar, or correct an invoice with a credit note",
		Long: `Gives an amount to the account. It is taken off the month's invoice. With --invoice, a credit note for that
invoice is issued at once, and gives back the tax as well; without --amount it is for all that is left of the invoice.`,
		Example: "  cadastre billing credit acme --amount 20.00 --reason 'Outage on 3 March'\n  cadastre billing credit acme --invoice INV-000017 --reason 'Charged in error'",
		Args:    cobra.ExactArgs(1),
	})
	cmd.Flags().StringVar(&book.Invoice, "invoice", "", "number of the invoice to correct")
	return cmd
}

// withBooking completes cmd with the flags and the RunE function that all bookings share.
func withBooking(a *cli.App, flags *cli.ConnFlags, book *fsmpb.BillingBook, cmd *cobra.Command) *cobra.Command {
	var amount string
	if book.GetKind() != billing.BookReversal {
		cmd.Flags().StringVar(&amount, "amount", "", "amount without tax")
		cmd.Flags().StringVar(&book.Currency, "currency", "", "currency of the account (default: the main account)")
	} else {
		cmd.Flags().StringVar(&book.BookedOn, "booked-on", "", "day on which the bank returned a payment (default: the payment's own booking day)")
		cmd.Flags().Uint64Var(&book.DiffersFromRow, "differs-from", 0, "reverse a payment although this ledger row looks like its return")
	}
	cmd.Flags().StringVar(&book.Text, "reason", "", "what it is for; the registrar sees this on its statement and invoice")
	cmd.Flags().StringVar(&book.Reference, "reference", "", "your own reference, which is booked only once, ever")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		book.Registrar = args[0]
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			if cmd.Flags().Changed("amount") {
				if err := setAmount(ctx, client, book, amount); err != nil {
					return err
				}
			}
			command := &fsmpb.Command{Reason: book.GetText(), Body: &fsmpb.Command_BillingBook{BillingBook: book}}
			if err := fsm.Lookup(command).Validate(); err != nil {
				return &cli.UsageError{Reason: err.Error()}
			}
			result, err := client.Commit(ctx, command)
			if err != nil {
				return err
			}
			return printBooking(a, result, "Booked the "+book.GetKind())
		})
	}
	return cmd
}

// printBooking reports a booking. what is the beginning of the sentence.
func printBooking(a *cli.App, result *fsmpb.Result, what string) error {
	currency := result.GetAccount().GetCurrency()
	balance := registry.FormatAmount(result.GetAccount().GetBalanceMinor(), currency)
	text := fmt.Sprintf("%s as row %d; the balance is %s %s.", what, result.GetLedgerRow(), balance, currency)
	if result.GetInvoice() != "" {
		text += " Issued the credit note " + result.GetInvoice() + "."
	}
	return a.PrintResult(map[string]any{"row": result.GetLedgerRow(), "balance": balance, "currency": currency, "credit_note": result.GetInvoice()}, text)
}

// setAmount parses the amount and stores it in book. It allows the decimals of the currency that
// was given, or else of the main account's currency.
func setAmount(ctx context.Context, client *cli.Client, book *fsmpb.BillingBook, text string) error {
	currency, err := client.CurrencyOfAccount(ctx, book.GetRegistrar(), book.GetCurrency())
	if err != nil {
		return err
	}
	if book.AmountMinor, err = cli.ParseAmount(text, currency); err != nil {
		return &cli.UsageError{Reason: fmt.Sprintf("--amount: %v", err)}
	}
	if book.GetAmountMinor() <= 0 {
		return &cli.UsageError{Reason: fmt.Sprintf("--amount %q: want an amount above zero, such as %s", text, registry.FormatAmount(15000, currency))}
	}
	return nil
}
