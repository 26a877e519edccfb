package billingcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/typed"
)

const paymentReasonHelp = "reason, recorded in the audit log; put no payer's name here"

// paymentAction is what a command does with the payment that it names.
type paymentAction func(context.Context, *cli.Client, *invoice.BankPayment) error

func withPayment(cmd *cobra.Command, flags *cli.ConnFlags, number string, act paymentAction) error {
	if _, err := strconv.ParseUint(number, 10, 64); err != nil {
		return &cli.UsageError{Reason: fmt.Sprintf("%q is no number of a payment; see: cadastre billing payments", number)}
	}
	return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
		p, err := readPayment(ctx, client, number)
		if err != nil {
			return err
		}
		return act(ctx, client, p)
	})
}

func readPayment(ctx context.Context, client *cli.Client, number string) (*invoice.BankPayment, error) {
	return read[*invoice.BankPayment](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatPayment, Number: number})
}

func outcomeText(p *invoice.BankPayment) string {
	return fmt.Sprintf("Payment %d of %s %s: %s.", p.Number, p.Amount, p.Currency, p.Outcome())
}

// payeesOf returns lines that describe a payment and the direct customers who would get it, so that
// staff can compare them. It returns nothing unless this is a dry run.
func payeesOf(ctx context.Context, a *cli.App, client *cli.Client, p *invoice.BankPayment, c *fsmpb.Command) (lines []string) {
	decide := c.GetBillingDecide()
	if !a.DryRun || decide.GetDismiss() {
		return nil
	}
	payees := []string{decide.GetRegistrar()}
	for _, share := range decide.GetShares() {
		payees = append(payees, share.GetPayer())
	}
	for _, payee := range slices.DeleteFunc(payees, func(payee string) bool { return payee == "" }) {
		line, err := read[string](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatPayee, Number: payee})
		if err != nil {
			line = fmt.Sprintf("The customer behind %s cannot be shown: %v", payee, err)
		}
		if line != "" {
			lines = append(lines, cli.Printable(line))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	payment := fmt.Sprintf("Payment %d is of %s %s, from %s.", p.Number, p.Amount, p.Currency, cmp.Or(p.Payer, "a payer whose name is not kept"))
	return append([]string{cli.Printable(payment)}, lines...)
}

// commitDecision commits a decision about a payment. It then prints the payment's new state and the
// notes.
func commitDecision(ctx context.Context, a *cli.App, client *cli.Client, c *fsmpb.Command, notes ...string) error {
	if _, err := client.Commit(ctx, c); err != nil {
		return cli.WithFindings(err, notes)
	}
	p, err := readPayment(ctx, client, fmt.Sprint(c.GetBillingDecide().GetNumber()))
	if err != nil {
		return fmt.Errorf("it is done, but the payment cannot be shown: %w", err)
	}
	result := struct {
		*invoice.BankPayment
		Notes []string `json:"notes,omitempty"`
	}{p, notes}
	return a.PrintResult(result, strings.Join(append([]string{outcomeText(p)}, notes...), "\n"))
}

func newDivideCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	var differsFrom uint64
	cmd := &cobra.Command{
		Use:   "divide NUMBER ID=AMOUNT...",
		Short: "Book a waiting bank payment to several payers",
		Long: `Books each amount to the reference of a payment request, a direct customer's domain name, or a registrar.
Each share keeps the bank's day, and the rest of the payment waits. Give the shares of a debit without a minus sign.
--dry-run shows who each customer is and what they were asked for, which is recorded as a look at personal data.`,
		Example: "  cadastre billing divide 17 bakery.example=24.20 florist.example=12.10 --reason 'List of the agency'",
		Args:    cobra.MinimumNArgs(2),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return withPayment(cmd, flags, args[0], func(ctx context.Context, client *cli.Client, p *invoice.BankPayment) error {
			var shares []string
			for _, text := range args[1:] {
				share, err := typed.Share(text, p.Currency)
				if err != nil {
					return err
				}
				shares = append(shares, share)
			}
			command, err := p.Division(shares, differsFrom)
			if err != nil {
				return err
			}
			command.Reason = reason
			return commitDecision(ctx, a, client, command, payeesOf(ctx, a, client, p, command)...)
		})
	}
	cmd.Flags().StringVar(&reason, "reason", "", paymentReasonHelp)
	cmd.Flags().Uint64Var(&differsFrom, "differs-from", 0, "book it although it looks like this ledger row")
	return cmd
}

func newUnassignCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "unassign NUMBER [ID]",
		Short: "Take back a bank payment that was booked to the wrong payer",
		Long: `Reverses the booking, and lets the payment wait again. With a reference or a registrar as ID, only that share
is taken back. What the money has bought stays, so this can leave a debt. --dry-run shows it, with the credit note that
would cancel it; this command issues none. Find the number with "billing payments --all".`,
		Example: "  cadastre billing unassign 17 --reason 'It was for another customer'",
		Args:    cobra.RangeArgs(1, 2),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		payer := strings.Join(args[1:], "")
		if len(args) > 1 && payer == "" {
			return &cli.UsageError{Reason: "name the payer of the share, or leave ID out to take back the whole payment"}
		}
		return withPayment(cmd, flags, args[0], func(ctx context.Context, client *cli.Client, p *invoice.BankPayment) error {
			command := p.TakingBack(payer)
			command.Reason = reason
			return commitDecision(ctx, a, client, command, p.DebtsWithout(payer)...)
		})
	}
	cmd.Flags().StringVar(&reason, "reason", "", paymentReasonHelp)
	return cmd
}
