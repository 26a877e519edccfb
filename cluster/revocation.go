package cluster

import (
	"bytes"
	"context"
	"crypto/x509"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// isRevoked looks into the local state, on each call. It returns an error for a certificate that a
// restore holds, because the state cannot tell whether that one was revoked.
func (s *Server) isRevoked(name string, cert *x509.Certificate) (revoked bool, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		revoked = isOperatorRevoked(tx, name, identity.Fingerprint(cert), identity.IssuedAt(cert))
		if !revoked && tx.HoldsLogin(identity.IssuedAt(cert)) {
			return core.ErrLoginHeld(name)
		}
		return nil
	})
	return revoked, err
}

func isOperatorRevoked(tx *store.ReadTx, name string, fingerprint []byte, issuedAt time.Time) bool {
	revokedAt, areAllRevoked := tx.OperatorRevokedAt(name)
	return tx.CertificateRevoked(name, fingerprint) || areAllRevoked && !issuedAt.After(revokedAt)
}

// RevokeOperator makes certificates of an operator worthless. An operator cannot lock
// himself out.
func (s *AdminService) RevokeOperator(ctx context.Context, req *clusterpb.RevokeOperatorRequest) (*clusterpb.RevokeOperatorResponse, error) {
	command, err := prepareRevocation(ctx, req)
	if err != nil {
		return nil, err
	}
	result, err := s.forwarder.Propose(ctx, command)
	if err != nil {
		return nil, err
	}
	if err := fsm.ResultError(result); err != nil {
		return nil, err
	}
	s.log.Warn("operator revoked", "name", req.GetName(), "operator", Caller(ctx).Name, "reason", req.GetReason())
	return &clusterpb.RevokeOperatorResponse{}, nil
}

// requireOthersCertificate refuses a revocation of the certificate with which the caller has come. In
// the console there may be none.
func requireOthersCertificate(ctx context.Context, req *clusterpb.RevokeOperatorRequest) error {
	if Caller(ctx).Name != req.GetName() {
		return nil
	}
	own, err := callerCertificate(ctx)
	if len(req.GetSha256()) == 0 || err == nil && bytes.Equal(req.GetSha256(), identity.Fingerprint(own)) {
		return Refuse(registry.CodeStatusProhibits, "name", req.GetName(), "this would revoke the certificate you are using; use another operator's, or name another of yours by its fingerprint")
	}
	return nil
}

// ListRevoked lists what was revoked.
func (s *AdminService) ListRevoked(context.Context, *clusterpb.ListRevokedRequest) (*clusterpb.ListRevokedResponse, error) {
	resp := &clusterpb.ListRevokedResponse{}
	err := s.store.View(func(tx *store.ReadTx) error {
		for _, r := range tx.Revocations() {
			resp.Revoked = append(resp.Revoked, &clusterpb.RevokedCertificate{Name: r.Operator, Sha256: r.SHA256, RevokedAtMs: UnixMilli(r.At)})
		}
		return nil
	})
	return resp, err
}

func prepareRevocation(ctx context.Context, req *clusterpb.RevokeOperatorRequest) (*fsmpb.Command, error) {
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	if err := identity.CheckName(string(identity.KindOperator), req.GetName()); err != nil {
		return nil, &registry.Error{Code: registry.CodeParameterSyntax, Field: "name", Value: req.GetName(), Reason: err.Error()}
	}
	if err := requireOthersCertificate(ctx, req); err != nil {
		return nil, err
	}
	return &fsmpb.Command{
		Actor: CallerActor(ctx), Reason: req.GetReason(),
		Body: &fsmpb.Command_OperatorRevoke{OperatorRevoke: &fsmpb.OperatorRevoke{Name: req.GetName(), Sha256: req.GetSha256()}},
	}, nil
}
