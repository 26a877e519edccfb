package cluster

import (
	"context"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"cadastre/cluster/clusterpb"
	"cadastre/test/clustertest"
)

// earlierRelease is a node that does not know InParts.
type earlierRelease struct {
	clusterpb.UnimplementedAdminServer
}

func (earlierRelease) ListTLDs(context.Context, *clusterpb.ListTLDsRequest) (*clusterpb.ListTLDsResponse, error) {
	return &clusterpb.ListTLDsResponse{Tlds: []*clusterpb.TLD{{Name: "example"}}}, nil
}

func TestListsOfAnEarlierRelease(t *testing.T) {
	listener, server := clustertest.Listen(t), grpc.NewServer()
	clusterpb.RegisterAdminServer(server, earlierRelease{})
	go func() { _ = server.Serve(listener) }() // ends with Stop
	defer server.Stop()
	conn, err := grpc.NewClient("passthrough:///"+listener.Addr().String(),
		grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithUnaryInterceptor(callInParts), grpc.WithStreamInterceptor(streamInParts))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if tlds, err := clusterpb.NewAdminClient(conn).ListTLDs(clustertest.Context(t), &clusterpb.ListTLDsRequest{}); err != nil || len(tlds.GetTlds()) != 1 {
		t.Errorf("got %v, %v", tlds, err)
	}
}
