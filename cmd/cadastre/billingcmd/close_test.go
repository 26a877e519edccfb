package billingcmd

import (
	"context"
	"errors"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/invoice"
)

// nodeWithoutTotals refuses to give them.
type nodeWithoutTotals struct{ clusterpb.AdminClient }

func (nodeWithoutTotals) Billing(context.Context, *clusterpb.BillingRequest, ...grpc.CallOption) (clusterpb.Admin_BillingClient, error) {
	return nil, errors.New("there is no such export")
}

func TestClosingSucceedsWithoutTotals(t *testing.T) {
	var out strings.Builder
	err := showClosed(t.Context(), &cli.App{Stdout: &out}, &cli.Client{AdminClient: nodeWithoutTotals{}}, &invoice.ClosedMonth{Month: "2027-01"})
	if err != nil || !strings.Contains(out.String(), "Closed 2027-01.") || !strings.Contains(out.String(), "no totals") {
		t.Errorf("%v: %s", err, &out)
	}
}
