package cluster

import (
	"encoding/pem"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
)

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
