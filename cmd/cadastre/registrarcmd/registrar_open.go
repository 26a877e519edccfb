package registrarcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

// openingDocument is what `registrar open` prints for a registrar.
type openingDocument struct {
	ID       string `json:"id"`
	Balance  string `json:"opening_balance"`
	Currency string `json:"currency"`
	Outcome  string `json:"outcome"`
}

func newRegistrarOpenCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var isDryRun bool
	var reason string
	cmd := &cobra.Command{
		Use:   "open FILE",
		Short: "Open imported registrars with their balances and certificates",
		Long: `Books each registrar's opening balance, sets its certificates and password, and activates it if it is new.
FILE is a table with the columns id, balance, certificates, password_file and, optionally, credit_limit.
Paths are relative to FILE, and | separates several certificates. The whole table is checked before anything
is changed. You can run the command again: no balance is booked twice.`,
		Example: "  cadastre registrar open opening.csv --dry-run",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(_ context.Context, client *cli.Client) error {
				ctx := cmd.Context() // each call has its own timeout
				plan := &openingPlan{app: a, client: client, file: args[0], reason: reason, owners: map[string]string{}, lines: map[string]int{}}
				openings, err := plan.read(ctx)
				if err != nil {
					return fmt.Errorf("nothing was changed: %w", err)
				}
				var failures []error
				var documents []openingDocument
				rows := [][]string{{"REGISTRAR", "OPENING BALANCE", "CURRENCY", "OUTCOME"}}
				for _, o := range openings {
					outcome, err := o.apply(ctx, client, isDryRun)
					if err != nil {
						failures = append(failures, fmt.Errorf("%s: %w", o.id, err))
					}
					d := openingDocument{ID: o.id, Balance: registry.FormatAmount(o.balanceMinor, o.currency), Currency: o.currency, Outcome: outcome}
					documents = append(documents, d)
					rows = append(rows, []string{d.ID, d.Balance, d.Currency, d.Outcome})
				}
				return errors.Join(append(failures, a.PrintResult(documents, a.FormatNameTable(rows)))...)
			})
		},
	}
	cmd.Flags().BoolVar(&isDryRun, "dry-run", false, "check the table, and change nothing")
	cmd.Flags().StringVar(&reason, "reason", "opened after the import", "reason, recorded in the history")
	return cmd
}

// apply opens one registrar with a single command, and returns the outcome.
func (o *opening) apply(ctx context.Context, client *cli.Client, isDryRun bool) (string, error) {
	if o.command == nil {
		return "opened before", nil
	}
	if isDryRun {
		return "would be opened", nil
	}
	update := o.command.GetRegistrarUpdate()
	update.IssuedCertificates = endsToSend(ctx, client, update.GetIssuedCertificates())
	if _, err := client.Commit(ctx, o.command); err != nil {
		return "not confirmed", err
	}
	return "opened", nil
}
