package registrarcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/timetext"
	"cadastre/registry"
	"cadastre/store"
)

// StatementDocument is a statement of a registrar's account. Amounts are decimal.
type StatementDocument struct {
	Registrar string          `json:"registrar"`
	Currency  string          `json:"currency"`
	Opening   string          `json:"opening_balance"`
	Entries   []entryDocument `json:"entries"`
	Closing   string          `json:"closing_balance"`
	Balance   string          `json:"balance_now"`
}

type entryDocument struct {
	Number       uint64 `json:"number"`
	At           string `json:"at"`
	Kind         string `json:"kind"`
	Object       string `json:"object"`
	Years        uint32 `json:"years"`
	Amount       string `json:"amount"`
	Balance      string `json:"balance"`
	Counterparty string `json:"counterparty"`
	Undoes       uint64 `json:"undoes"`
	RaftIndex    uint64 `json:"raft_index"`
}

func newRegistrarLedgerCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var from, to string
	cmd := &cobra.Command{
		Use:   "ledger ID",
		Short: "Show the statement of a registrar's account",
		Long: `Shows every row of the registrar's account with the balance after it. The price of a pending
transfer is reserved first; its end releases and, if it was approved, charges it.`,
		Example: "  cadastre registrar ledger acme --from 2027-01-01 --to 2027-02-01",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request := &clusterpb.LedgerRequest{RegistrarId: args[0]}
			for _, bound := range []struct {
				flag, text string
				into       *int64
			}{{"from", from, &request.FromMs}, {"to", to, &request.ToMs}} {
				if bound.text == "" {
					continue
				}
				at, err := timetext.Parse(bound.text)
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
				return a.PrintResult(document, document.text())
			})
		},
	}
	cmd.Flags().StringVar(&from, "from", "", "only rows from this time on")
	cmd.Flags().StringVar(&to, "to", "", "only rows before this time")
	return cmd
}

func readStatement(ctx context.Context, client *cli.Client, request *clusterpb.LedgerRequest) (*StatementDocument, error) {
	stream, err := client.Ledger(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	d := &StatementDocument{Registrar: request.GetRegistrarId(), Entries: []entryDocument{}}
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		for _, e := range chunk.GetEntries() {
			d.Entries = append(d.Entries, entryDocument{
				Number: e.GetNumber(), At: cli.FormatTime(e.GetAtMs()), Kind: store.LedgerKind(e.GetKind()).String(), Object: e.GetObject(), Years: e.GetYears(),
				Amount: registry.FormatMinorUnits(e.GetAmountMinor()), Balance: registry.FormatMinorUnits(e.GetBalanceMinor()),
				Counterparty: e.GetCounterparty(), Undoes: e.GetUndoes(), RaftIndex: e.GetIndex(),
			})
		}
		if chunk.GetDone() {
			d.Currency = chunk.GetCurrency()
			d.Opening, d.Closing = registry.FormatMinorUnits(chunk.GetOpeningMinor()), registry.FormatMinorUnits(chunk.GetClosingMinor())
			d.Balance = registry.FormatMinorUnits(chunk.GetBalanceMinor())
			return d, nil
		}
	}
}

func (d *StatementDocument) text() string {
	rows := [][]string{{"ROW", "TIME", "KIND", "OBJECT", "YEARS", "AMOUNT", "BALANCE", "UNDOES"}}
	rows = append(rows, []string{"", "", "opening balance", "", "", "", d.Opening, ""})
	for _, e := range d.Entries {
		rows = append(rows, []string{fmt.Sprint(e.Number), e.At, e.Kind, e.Object, cli.FormatNonZero(uint64(e.Years)), e.Amount, e.Balance, cli.FormatNonZero(e.Undoes)})
	}
	return strings.TrimRight(cli.FormatTable(rows), "\n") + fmt.Sprintf("\nThe statement ends at %s %s; the account holds %s now.", d.Closing, d.Currency, d.Balance)
}
