package cluster

import (
	"testing"

	"google.golang.org/grpc/codes"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/test/clustertest"
)

func TestCallsAreCountedByMethodAndCode(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	for role, creds := range map[string]*identity.Credentials{"node": c.nodes["n2"].creds, "operator": clustertest.Credentials(t, c.ca, identity.KindOperator, "alice")} {
		conn, err := Dial(creds, "", c.nodes["n1"].address)
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			_, err := clusterpb.NewAdminClient(conn).StateHash(clustertest.Context(t), &clusterpb.StateHashRequest{})
			if (err == nil) != (role == "operator") {
				t.Errorf("%s: %v", role, err)
			}
		}
		if err := conn.Invoke(clustertest.Context(t), "/made.Up/Method", &clusterpb.StateHashRequest{}, &clusterpb.StateHashResponse{}); err == nil {
			t.Error("a method that does not exist is answered")
		}
		_ = conn.Close() // nothing depends on it
	}
	calls := c.nodes["n1"].server.Calls()
	if len(calls) != 1 {
		t.Fatalf("%+v", calls)
	}
	got := calls[0]
	if got.Service != "Admin" || got.Method != "StateHash" || got.Codes[codes.OK] != 3 || got.Codes[codes.PermissionDenied] != 3 || health.ReadHistogram(got.Seconds).GetSampleCount() != 6 {
		t.Errorf("%+v", got)
	}
}
