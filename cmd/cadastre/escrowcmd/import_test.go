package escrowcmd

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/registry"
)

// failsOnce is a node that answers the first call with an error.
type failsOnce struct {
	clusterpb.AdminClient
	err   error
	calls int
}

func (n *failsOnce) ZoneImport(context.Context, *clusterpb.ZoneImportRequest, ...grpc.CallOption) (*clusterpb.ZoneImportResponse, error) {
	if n.calls++; n.calls == 1 {
		return nil, n.err
	}
	return &clusterpb.ZoneImportResponse{}, nil
}

// Both errors have the same code of gRPC, and only the overload passes.
func TestImportRepeatsNoCallThatIsTooLarge(t *testing.T) {
	node := &failsOnce{err: status.Error(codes.ResourceExhausted, "grpc: received message larger than max")}
	_, err := (&objectImport{client: &cli.Client{AdminClient: node}}).Import(t.Context(), nil, migration.Write)
	if err == nil || node.calls != 1 || strings.Contains(err.Error(), "again") {
		t.Errorf("a message that is too large: %d calls, %v", node.calls, err)
	}
	overloaded, err := status.New(codes.ResourceExhausted, "too many commands wait").WithDetails(&clusterpb.ErrorDetail{Code: uint32(registry.CodeOverloaded)})
	if err != nil {
		t.Fatal(err)
	}
	node = &failsOnce{err: overloaded.Err()}
	if _, err := (&objectImport{client: &cli.Client{AdminClient: node}}).Import(t.Context(), nil, migration.Write); err != nil || node.calls != 2 {
		t.Errorf("an overloaded node: %d calls, %v", node.calls, err)
	}
}
