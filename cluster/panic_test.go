package cluster

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"cadastre/test/clustertest"
)

func TestPanicEndsOneCall(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	for range 3 {
		if err := c.nodes["n1"].peers.ConfirmTerm(clustertest.Context(t), "n2", "n1", faultyTerm); status.Code(err) != codes.Internal {
			t.Errorf("a call that meets a fault of the program ends with %v", err)
		}
	}
	if err := c.nodes["n1"].peers.ConfirmTerm(clustertest.Context(t), "n2", "n1", 3); err != nil {
		t.Errorf("the next call: %v", err)
	}
	if got := c.nodes["n2"].server.Panics(); got != 3 {
		t.Errorf("%d panics are counted, want 3", got)
	}
}
