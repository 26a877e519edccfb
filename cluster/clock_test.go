package cluster

import (
	"testing"
	"time"

	"cadastre/test/clustertest"
)

func TestNodesTellTheirClocks(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	before := time.Now()
	at, err := c.nodes["n1"].peers.Clock(clustertest.Context(t), "n2")
	if err != nil || at.Before(before.Truncate(time.Millisecond)) || at.After(time.Now()) {
		t.Errorf("n2's clock says %s, %v", at, err)
	}
}
