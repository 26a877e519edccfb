package cluster

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

// fieldRevoked tells the refusal of a revoked certificate from that of a node which is only no member.
const fieldRevoked = "certificate"

// CheckNodeCertificate refuses a certificate that the removal of its node has revoked. A revocation is
// never taken back, so a state that lags refuses nobody wrongly.
func CheckNodeCertificate(tx *store.ReadTx, cert *x509.Certificate) error {
	id, err := identity.ParseIdentity(cert)
	if err != nil {
		return err
	}
	before, found := tx.NodeRevokedBefore(id.Name)
	issued := identity.IssuedAt(cert)
	if !found || !issued.Before(before) {
		return nil
	}
	return Refuse(registry.CodeAuthorization, fieldRevoked, id.Name, fmt.Sprintf(
		"it was issued at %s, and revoked when the node was removed at %s; issue a new one where the CA is: %s",
		issued.UTC().Format(time.RFC3339), before.UTC().Format(time.RFC3339),
		identity.NodeIssueAdvice(id.Name, identity.Hosts(cert))))
}

// NodeCertificateCheck returns CheckNodeCertificate for the state as it is at each call.
func NodeCertificateCheck(st *store.Store) func(*x509.Certificate) error {
	return func(cert *x509.Certificate) error {
		return st.View(func(tx *store.ReadTx) error { return CheckNodeCertificate(tx, cert) })
	}
}

// AskIfRevoked returns the refusal of the node at the address if it knows that the certificate of creds
// is revoked. Any other failure is left to the join that follows.
func AskIfRevoked(ctx context.Context, creds *identity.Credentials, address string) error {
	conn, err := Dial(creds, "", address)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // nothing depends on it any more
	ctx, cancel := context.WithTimeout(ctx, DialTimeout+StatusTimeout)
	defer cancel()
	_, err = clusterpb.NewPeerClient(conn).Status(ctx, &clusterpb.StatusRequest{})
	refusal, isRefused := errors.AsType[*registry.Error](clusterpb.ErrorFromStatus(err))
	if isRefused && refusal.Field == fieldRevoked {
		return refusal
	}
	return nil
}

// checkJoiner asks the newest state about the caller's certificate, since the name of a node that was
// removed a moment ago must not be taken with it.
func (s *Server) checkJoiner(ctx context.Context) error {
	cert, err := callerCertificate(ctx)
	if err != nil {
		return err
	}
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return err
	}
	return NodeCertificateCheck(s.store)(cert)
}

// revocationPlan says what a removal does to the certificates of a name.
type revocationPlan struct {
	revokes bool
	// isBelated: the node has left before, as by a restore, and only the revocation remains to be done.
	isBelated bool
}

func (s *Server) planRevocation(nodeID string, keepCertificate bool) (plan revocationPlan, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		plan.revokes = !keepCertificate && tx.FeatureLevel() >= registry.LevelNodeRevocation
		plan.isBelated = plan.revokes && tx.NodeLeftUnrevoked(nodeID)
		return nil
	})
	return plan, err
}

// awaitNextSecond goes before a revocation. Certificates tell their time in whole seconds, so this
// separates those issued before the operator's command from those issued after it.
func awaitNextSecond(ctx context.Context) error {
	return pause.For(ctx, time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
}
