// Package billingcmd has the command "billing": bookings, closed months and invoices.
//
// Start with billing.go.
package billingcmd

import (
	"context"
	"encoding/json"
	"io"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// NewBillingCommand returns the command "billing".
func NewBillingCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "billing",
		Short:   "Book bank statements, fees and credits, close months and issue invoices",
		Long:    `The work of the registry's bookkeepers. Changes need the role finance. Payments are booked with "billing import", or singly with "registrar set --deposit".`,
		Example: "  cadastre billing close --month 2027-03\n  cadastre billing invoices --month 2027-03 --out invoices",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(
		newSettingsCommand(a, flags), newDetailsCommand(a, flags),
		newFeeCommand(a, flags), newCreditCommand(a, flags), newReverseCommand(a, flags),
		newImportCommand(a, flags), newPaymentsCommand(a, flags), newAssignCommand(a, flags), newDismissCommand(a, flags), newRevenueCommand(a, flags),
		newDivideCommand(a, flags), newUnassignCommand(a, flags), newWaiveCommand(a, flags), newReleaseCommand(a, flags),
		newCancelCommand(a, flags),
		newRequestsCommand(a, flags), newRequestCommand(a, flags), newPayCommand(a, flags), newRepayCommand(a, flags),
		newCustomerCommand(a, flags), newJoinCommand(a, flags), newYearCommand(a, flags),
		newStatusCommand(a, flags), newCloseCommand(a, flags), newExportCommand(a, flags),
		newInvoicesCommand(a, flags), newOverdueCommand(a, flags), newResumeCommand(a, flags),
	)
	return cmd
}

// withClient is WithAdmin without a time limit. It is for calls that take longer the larger the
// registry is.
func withClient(cmd *cobra.Command, flags *cli.ConnFlags, fn func(ctx context.Context, client *cli.Client) error) error {
	client, err := flags.Dial(cmd.Context())
	if err != nil {
		return err
	}
	defer client.Close()
	return fn(cmd.Context(), client)
}

// answer is an io.Reader over the chunks that a node sends. It ends with an error unless the node
// has marked the answer as complete with a summary.
type answer struct {
	stream grpc.ServerStreamingClient[clusterpb.ReportChunk]
	chunk  *clusterpb.ReportChunk
}

func ask(ctx context.Context, client *cli.Client, request *clusterpb.BillingRequest) (io.Reader, error) {
	stream, err := client.Billing(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	return &answer{stream: stream}, nil
}

func (r *answer) Read(p []byte) (n int, err error) {
	for len(r.chunk.GetData()) == 0 {
		if r.chunk.GetSummary() != nil {
			return 0, io.EOF
		}
		if r.chunk, err = cli.NextChunk(r.stream); err != nil {
			return 0, err
		}
	}
	n = copy(p, r.chunk.GetData())
	r.chunk.Data = r.chunk.GetData()[n:]
	return n, nil
}

// read sends a Billing request and decodes its answer, which is one JSON value.
func read[T any](ctx context.Context, client *cli.Client, request *clusterpb.BillingRequest) (value T, err error) {
	in, err := ask(ctx, client, request)
	if err != nil {
		return value, err
	}
	content, err := io.ReadAll(in)
	if err != nil {
		return value, err
	}
	err = json.Unmarshal(content, &value)
	return value, err
}
