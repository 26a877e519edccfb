package registrarcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/typed"
	"cadastre/registry"
)

func newRegistrarLedgerCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var from, to, currency string
	cmd := &cobra.Command{
		Use:   "ledger ID",
		Short: "Show the statement of a registrar's account",
		Long: `Shows every row of the registrar's account with the balance after it. The price of a pending
transfer is reserved first; its end releases and, if it was approved, charges it.`,
		Example: "  cadastre registrar ledger acme --from 2027-01-01 --to 2027-02-01",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request := &clusterpb.LedgerRequest{RegistrarId: args[0], Currency: currency}
			for _, bound := range []struct {
				flag, text string
				into       *int64
			}{{"from", from, &request.FromMs}, {"to", to, &request.ToMs}} {
				if bound.text == "" {
					continue
				}
				at, err := typed.Instant(bound.text)
				if err != nil {
					return &cli.UsageError{Reason: fmt.Sprintf("--%s: %v", bound.flag, err)}
				}
				*bound.into = at.UnixMilli()
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				document, err := readStatement(ctx, client, request)
				if err != nil {
					return err
				}
				return a.PrintResult(document, statementText(a, document))
			})
		},
	}
	cmd.Flags().StringVar(&from, "from", "", "only rows from this time on")
	cmd.Flags().StringVar(&to, "to", "", "only rows before this time")
	cmd.Flags().StringVar(&currency, "currency", "", "currency of the account (default: the main account)")
	return cmd
}

func readStatement(ctx context.Context, client *cli.Client, request *clusterpb.LedgerRequest) (*jsondoc.Statement, error) {
	stream, err := client.Ledger(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	d := &jsondoc.Statement{Registrar: request.GetRegistrarId(), Entries: []jsondoc.LedgerEntry{}}
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		for _, e := range chunk.GetEntries() {
			d.Entries = append(d.Entries, jsondoc.LedgerEntryOf(e))
		}
		if chunk.GetDone() {
			d.Currency = chunk.GetCurrency()
			d.Opening, d.Closing = registry.FormatAmount(chunk.GetOpeningMinor(), d.Currency), registry.FormatAmount(chunk.GetClosingMinor(), d.Currency)
			d.Balance = registry.FormatAmount(chunk.GetBalanceMinor(), d.Currency)
			return d, nil
		}
	}
}

func statementText(a *cli.App, d *jsondoc.Statement) string {
	rows := [][]string{{"ROW", "TIME", "KIND", "OBJECT", "YEARS", "AMOUNT", "BALANCE", "UNDOES", "NOTE"}}
	rows = append(rows, []string{"", "", "opening balance", "", "", "", d.Opening, "", ""})
	for _, e := range d.Entries {
		note := slices.DeleteFunc([]string{e.Invoice, e.Reference, e.Reason}, func(text string) bool { return text == "" })
		rows = append(rows, []string{fmt.Sprint(e.Number), e.At, e.Kind, e.Object, cli.FormatNonZero(uint64(e.Years)), e.Amount, e.Balance, cli.FormatNonZero(e.Undoes), strings.Join(note, ", ")})
	}
	return strings.TrimRight(a.FormatNameTable(rows), "\n") + fmt.Sprintf("\nThe statement ends at %s %s; the account holds %s now.", d.Closing, d.Currency, d.Balance)
}
