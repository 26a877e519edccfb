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

// fieldRevoked is the Field of the error for a revoked certificate. It distinguishes that error
// from the refusal of a node that is merely not a member.
const fieldRevoked = "certificate"

// CheckNodeCertificate refuses a certificate that the removal of its node has revoked. A revocation is
// never taken back, so a state that lags refuses nobody wrongly.
func CheckNodeCertificate(tx *store.ReadTx, cert *x509.Certificate) error {
	before, _ := tx.NodeRevokedBefore(cert.Subject.CommonName)
	return refuseIssuedBefore(cert, before)
}

func checkNodeInState(st *store.Store, cert *x509.Certificate) error {
	return st.View(func(tx *store.ReadTx) error { return CheckNodeCertificate(tx, cert) })
}

func refuseIssuedBefore(cert *x509.Certificate, before time.Time) error {
	issued := identity.IssuedAt(cert)
	if !issued.Before(before) {
		return nil
	}
	name := cert.Subject.CommonName // The CA sets the common name to the name of the identity.
	return Refuse(registry.CodeAuthorization, fieldRevoked, name, fmt.Sprintf(
		"the certificate of node %s, issued at %s, was revoked by the node's removal at %s; "+
			"issue a new one where the CA is: %s",
		name, issued.UTC().Format(time.RFC3339), before.UTC().Format(time.RFC3339),
		identity.NodeIssueAdvice(name, identity.Hosts(cert))))
}

// ApplyRevocations gives the credentials an in-memory copy of the revocations, so that no call
// between nodes has to read them from disk, and returns that copy. The copy covers the members and
// the names in the previous copy, which may be nil. Other names need no entry, because they are
// refused as non-members.
func ApplyRevocations(
	st *store.Store, creds *identity.Credentials, previous map[string]time.Time,
) (map[string]time.Time, error) {
	before := map[string]time.Time{}
	err := st.View(func(tx *store.ReadTx) error {
		for name := range previous {
			before[name], _ = tx.NodeRevokedBefore(name)
		}
		for _, node := range tx.Nodes() {
			before[node.ID], _ = tx.NodeRevokedBefore(node.ID)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	creds.SetNodeCheck(func(cert *x509.Certificate) error {
		return refuseIssuedBefore(cert, before[cert.Subject.CommonName])
	})
	return before, nil
}

// AskIfRevoked calls the node at the address, and returns its refusal if it knows that the
// certificate of creds is revoked. It ignores any other failure of the call, which the join that
// follows will meet.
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

// checkNonMember checks in the state whether the certificate of a calling node is revoked. It is
// for nodes that are not members, which the in-memory copy of the revocations may not cover.
func (s *Server) checkNonMember(ctx context.Context) error {
	cert, err := callerCertificate(ctx)
	if err != nil {
		return err
	}
	return checkNodeInState(s.store, cert)
}

// revocationPlan says what a removal does to the certificates of a name.
type revocationPlan struct {
	revokes bool
	// isBelated is true if the node has already left the cluster, for example by a restore, and
	// only the revocation remains to be done.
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

// awaitNextSecond waits for the next full second, and is called before a revocation. The times in
// certificates are whole seconds, so the wait separates the certificates issued before the
// operator's command from those issued after it.
func awaitNextSecond(ctx context.Context) error {
	return pause.For(ctx, time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
}
