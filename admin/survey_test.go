package admin

import (
	"context"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/test/clustertest"
)

// TestOverviewKeepsWhatALostNodeSaid, also without a leader.
func TestOverviewKeepsWhatALostNodeSaid(t *testing.T) {
	c := startServing(t, "", "n1", "n2")
	service, admin := c.nodes["n1"].service, c.dial(t, "n1")
	defer clustertest.Background(t, "surveys", func(ctx context.Context) error { return service.RunSurveys(ctx, false) })()
	c.nodes["n2"].service.recorder.Record(&clusterpb.Event{Kind: clusterpb.Event_STARTED, About: "n2"})
	for _, isUp := range []bool{true, false} {
		service.surveys.outdate()
		got, err := admin.Overview(t.Context(), &clusterpb.OverviewRequest{})
		if err != nil {
			t.Fatal(err)
		}
		if hour := got.GetHours()[1]; got.GetMembers().GetMembers()[1].GetReachable() != isUp || len(hour.GetEvents()) != 1 || !hour.GetHeard().GetReachable() {
			t.Fatalf("n2 is up: %v; told is %v", isUp, got)
		}
		if isUp {
			c.nodes["n2"].stop()
		} else if own := got.GetHours()[0].GetEvents(); len(own) != 1 || own[0].GetKind() != clusterpb.Event_SILENT {
			t.Errorf("n1 noticed %v", own)
		}
	}
}
