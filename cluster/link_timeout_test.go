package cluster

import (
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/test/clustertest"
	"cadastre/test/slowlink"
)

func TestTimeoutFollowsTheLink(t *testing.T) {
	p := NewPeers(clustertest.Credentials(t, clustertest.NewCA(t), identity.KindNode, "n1"), nil)
	p.links.note("near", time.Millisecond)
	p.links.note("far", 400*time.Millisecond)
	p.links.note("lossy", 1400*time.Millisecond)
	for _, tt := range []struct {
		ids  []string
		want time.Duration
	}{
		{[]string{"n1", ""}, time.Second},
		{[]string{"near"}, 1005 * time.Millisecond},
		{[]string{"near", "far"}, 3 * time.Second},
		{[]string{"lossy"}, 4 * time.Second},
		{[]string{"never reached"}, 4 * time.Second},
	} {
		if got := p.Timeout(time.Second, tt.ids...); got != tt.want {
			t.Errorf("%q: %s, want %s", tt.ids, got, tt.want)
		}
	}
}

// The command line and a node that joins connect as this does.
func TestDialOverTheLongestLink(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := startFakeCluster(t, "n1", "n1")
	conn, err := Dial(c.nodes["n1"].creds, "n1", slowlink.To(t, c.nodes["n1"].address, MaxRoundTrip).Address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := clusterpb.NewPeerClient(conn).Status(clustertest.Context(t), &clusterpb.StatusRequest{}); err != nil {
		t.Error(err)
	}
}
