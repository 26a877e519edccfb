package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/store"
	"cadastre/test/clustertest"
)

// The name n2 is a member throughout, as it is once another machine has taken it.
func TestRevokedNodeIsRefusedOnEveryConnection(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1", "n2")
	n1 := c.nodes["n1"]
	n2 := c.nodes["n2"]
	ctx := clustertest.Context(t)
	ofN2 := tls.ConnectionState{PeerCertificates: []*x509.Certificate{n2.creds.Certificate()}}
	ways := map[string]func() error{
		"a call on its open connection": func() error { return n2.peers.ConfirmTerm(ctx, "n1", "n2", fakeTerm) },
		"a call on its new connection":  func() error { return AskIfRevoked(ctx, n2.creds, n1.address) },
		"a call on our open connection": func() error { return n1.peers.ConfirmTerm(ctx, "n2", "n1", fakeTerm) },
		"a call on our new connection": func() error {
			conn, err := Dial(n1.creds, "n2", n2.address)
			if err != nil {
				return err
			}
			defer func() { _ = conn.Close() }()
			_, err = clusterpb.NewPeerClient(conn).Status(ctx, &clusterpb.StatusRequest{})
			return err
		},
		"Raft from it": func() error { return (&RaftAdmission{Store: n1.store}).Check(ofN2) },
		"Raft to it":   func() error { return n1.creds.CheckServer(ofN2) },
	}
	revokeAfter := func(d time.Duration) {
		err := n1.store.Update(func(tx *store.Tx) error {
			tx.RevokeNode("n2", identity.IssuedAt(n2.creds.Certificate()).Add(d))
			tx.Keep()
			return nil
		})
		if err == nil {
			_, err = ApplyRevocations(n1.store, n1.creds, nil)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	revokeAfter(999 * time.Millisecond)
	for way, try := range ways {
		if err := try(); err != nil {
			t.Errorf("%s, with a certificate from the second of the removal: %v", way, err)
		}
	}
	revokeAfter(time.Second)
	for way, try := range ways {
		if err := try(); err == nil || !strings.Contains(err.Error(), "revoked") {
			t.Errorf("%s, with an earlier certificate: %v", way, err)
		}
	}
}
