package billingcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/invoice"
	"cadastre/query/typed"
	"cadastre/registry/money"
)

func newWaiveCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var amount, reason string
	cmd := &cobra.Command{
		Use:   "waive REFERENCE",
		Short: "Let a direct customer off the rest of a payment request, or off a restore fee",
		Long: `Sells the names of a request for what its customer has paid, as when their bank has taken a fee.
The invoice has the lower price. The amount must be what the request still asks for.
To waive only the fee of a restore, give that fee as the amount. Nothing need be paid for that, and the year stays due.
It is taken from the customer's credit, if there is any.`,
		Example: "  cadastre billing waive RF112762441082704374 --amount 0.50 --reason 'Fee of the bank'",
		Args:    cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if amount == "" || reason == "" {
			return &cli.UsageError{Reason: "give the --amount that is missing or the restore fee, and a --reason"}
		}
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			r, err := readRequest(ctx, client, args[0])
			if err != nil {
				return err
			}
			read, err := typed.Amount(amount, r.Currency)
			if err != nil {
				return fmt.Errorf("--amount: %w", err)
			}
			command, err := r.Waiver(read.Format(r.Currency))
			if err != nil {
				return err
			}
			command.Reason = reason
			if _, err := client.Commit(ctx, command); err != nil {
				return err
			}
			waived := money.Of(command.GetBillingWaive().GetAmountMinor()).Format(r.Currency)
			text := fmt.Sprintf("Waived %s %s. The request %s is now paid.", waived, r.Currency, r.Reference)
			if waived != r.Due {
				text = fmt.Sprintf("Waived the restore fee of %s %s. The name returns once a payment or any credit covers the rest of %s.",
					waived, r.Currency, r.Reference)
			}
			return a.PrintResult(map[string]any{"reference": r.Reference, "waived": waived, "currency": r.Currency}, text)
		})
	}
	cmd.Flags().StringVar(&amount, "amount", "", "the amount that is missing, or the restore fee, with tax")
	cmd.Flags().StringVar(&reason, "reason", "", paymentReasonHelp)
	return cmd
}

type releaseDocument struct {
	Names []string `json:"names"`
}

func newReleaseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "release NAME...",
		Short: "Let names go that wait for the books, or for their holder's choice",
		Long: `For names that wait for a statement which will never come, or that their holder does not want: see "billing requests --show held".
A released name is deleted, or leaves redemption, at its next deadline. If it has waited already, that is within a week.
Once it has left redemption, nothing brings it back, and a payment that turns up is only credit.`,
		Example: "  cadastre billing release bakery.example --reason 'The bank confirms that nothing came'",
		Args:    cobra.MinimumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		command, err := invoice.Release(args)
		if err != nil {
			return err
		}
		command.Reason = reason
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			if _, err := client.Commit(ctx, command); err != nil {
				return err
			}
			return a.PrintResult(releaseDocument{Names: command.GetBillingRelease().GetNames()},
				"The names no longer wait. Each is deleted, or leaves redemption, at its next deadline.")
		})
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the audit log")
	return cmd
}
