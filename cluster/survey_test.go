package cluster

import (
	"context"
	"encoding/pem"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
)

// TestOverviewKeepsWhatALostNodeSaid, also without a leader.
func TestOverviewKeepsWhatALostNodeSaid(t *testing.T) {
	c := startFakeCluster(t, "", "n1", "n2")
	server, admin := c.nodes["n1"].server, operatorOf(t, c, "n1")
	defer background(t, "surveys", func(ctx context.Context) error { return server.KeepSurveying(ctx, false) })()
	c.nodes["n2"].server.recorder.Note(&clusterpb.Event{Kind: clusterpb.Event_STARTED, About: "n2"})
	for _, isUp := range []bool{true, false} {
		server.surveys.outdate()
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

func TestRenewalThroughAnotherNode(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	admin := operatorOf(t, c, "n1")
	asked, err := admin.RenewCertificate(t.Context(), &clusterpb.RenewCertificateRequest{NodeId: "n2"})
	if err != nil {
		t.Fatal(err)
	}
	ofN1, err := c.nodes["n1"].creds.RenewalRequest()
	if err != nil {
		t.Fatal(err)
	}
	otherKey, _ := pem.Decode(ofN1)
	_, certificate := pem.Decode(asked.GetRequest())
	for what, request := range map[string][]byte{"empty": nil, "of another node": ofN1, "for another key": append(pem.EncodeToMemory(otherKey), certificate...)} {
		if _, err := c.ca.RenewNode("n2", request, nil, time.Hour); err == nil {
			t.Errorf("a request that is %s was signed", what)
		}
	}
	const long = 2 * identity.DefaultNodeLifetime
	for _, step := range []struct {
		node     string
		lifetime time.Duration
		isTaken  bool
	}{{"n1", long, false}, {"n2", time.Minute, false}, {"n2", long, true}} {
		bundle, err := c.ca.RenewNode("n2", asked.GetRequest(), nil, step.lifetime)
		if err != nil {
			t.Fatal(err)
		}
		signed := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: bundle.Certificate.Raw})
		_, err = admin.RenewCertificate(t.Context(), &clusterpb.RenewCertificateRequest{NodeId: step.node, Certificate: signed})
		if (err == nil) != step.isTaken || c.nodes[step.node].creds.Certificate().Equal(bundle.Certificate) != step.isTaken {
			t.Errorf("%+v: %v", step, err)
		}
	}
}
