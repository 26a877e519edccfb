package cluster

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

// trustInterval is how often a node looks whether the state trusts other authorities.
const trustInterval = 250 * time.Millisecond

// FollowTrust makes the credentials trust and refuse what the state says, until ctx ends. While the
// state says nothing, the CA file counts.
func FollowTrust(ctx context.Context, st *store.Store, creds *identity.Credentials) error {
	var revoked map[string]time.Time
	for followed := uint64(0); pause.For(ctx, trustInterval) == nil; {
		version, err := ApplyTrust(st, creds, followed)
		if err != nil {
			return err
		}
		followed = version
		if revoked, err = ApplyRevocations(st, creds, revoked); err != nil {
			return err
		}
	}
	return nil
}

// ApplyTrust does it once, unless the version is the one followed.
func ApplyTrust(st *store.Store, creds *identity.Credentials, followed uint64) (version uint64, err error) {
	var authorities [][]byte
	err = st.View(func(tx *store.ReadTx) error {
		version, authorities = tx.Trust()
		return nil
	})
	if err != nil || version == followed {
		return version, err
	}
	return version, creds.Trust(authorities)
}

// Trust tells how far a rotation of the authority is, by the word of each member.
func (s *AdminService) Trust(ctx context.Context, _ *clusterpb.TrustRequest) (*clusterpb.TrustResponse, error) {
	resp := &clusterpb.TrustResponse{}
	var nodes []registry.Node
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		resp.Version, resp.Authorities = tx.Trust()
		nodes = tx.Nodes()
		if len(resp.GetAuthorities()) > 1 {
			resp.Dependents = dependentsOfAuthority(tx)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	resp.Members = askEach(nodes, func(node registry.Node) *clusterpb.MemberTrust {
		member := &clusterpb.MemberTrust{NodeId: node.ID, GrpcAddress: node.GRPCAddress}
		s.askTrust(ctx, member)
		return member
	})
	return resp, nil
}

func (s *Server) askTrust(ctx context.Context, m *clusterpb.MemberTrust) {
	ctx, cancel := s.peers.withTimeout(ctx, StatusTimeout, m.GetNodeId())
	defer cancel()
	var (
		status *clusterpb.StatusResponse
		err    error
	)
	if m.GetNodeId() == s.nodeID {
		status, err = s.statusHere()
	} else {
		for status, err = s.peers.Status(ctx, m.GetNodeId()); err != nil && pause.For(ctx, answerRetry) == nil; {
			status, err = s.peers.Status(ctx, m.GetNodeId())
		}
	}
	if err != nil {
		m.Problem = err.Error()
		return
	}
	m.TrustedSha256, m.IssuerSha256 = status.GetTrustedSha256(), status.GetIssuerSha256()
}

// PutTrust sets the authorities that every member trusts.
func (s *AdminService) PutTrust(ctx context.Context, req *clusterpb.PutTrustRequest) (*clusterpb.PutTrustResponse, error) {
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	if err := s.checkAuthorities(ctx, req); err != nil {
		return nil, err
	}
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: CallerActor(ctx), Reason: req.GetReason(),
		Body: &fsmpb.Command_TrustPut{TrustPut: &fsmpb.TrustPut{ExpectedVersion: req.GetExpectedVersion(), Authorities: req.GetAuthorities()}},
	})
	if err != nil {
		return nil, err
	}
	if err := fsm.ResultError(result); err != nil {
		return nil, err
	}
	s.log.Warn("trusted authorities changed", "count", len(req.GetAuthorities()), "operator", Caller(ctx).Name)
	return &clusterpb.PutTrustResponse{}, nil
}

// requestedKey is the key of the latest certificate request; it never leaves the node.
type requestedKey struct {
	mu  sync.Mutex
	key *ecdsa.PrivateKey
}

// RequestCertificate makes a new key, which stays in memory until its certificate comes.
func (s *AdminService) RequestCertificate(context.Context, *clusterpb.RequestCertificateRequest) (*clusterpb.RequestCertificateResponse, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key: %w", err)
	}
	present := s.creds.Certificate()
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{
		Subject: pkix.Name{CommonName: present.Subject.CommonName}, URIs: present.URIs,
		DNSNames: present.DNSNames, IPAddresses: present.IPAddresses,
	}, key)
	if err != nil {
		return nil, fmt.Errorf("make a certificate request: %w", err)
	}
	s.requested.mu.Lock()
	defer s.requested.mu.Unlock()
	s.requested.key = key
	return &clusterpb.RequestCertificateResponse{Request: request}, nil
}

// InstallCertificate puts the certificate and its key in the place of the node's files,
// which are in use within a second.
func (s *AdminService) InstallCertificate(ctx context.Context, req *clusterpb.InstallCertificateRequest) (*clusterpb.InstallCertificateResponse, error) {
	s.requested.mu.Lock()
	defer s.requested.mu.Unlock()
	if s.requested.key == nil {
		return nil, Refuse(registry.CodeConflict, "certificate", "", "this node has made no certificate request since it started")
	}
	if err := s.creds.Replace(req.GetAuthorities(), req.GetCertificate(), s.requested.key); err != nil {
		return nil, &registry.Error{Code: registry.CodeParameterPolicy, Field: "certificate", Reason: err.Error(), Err: err}
	}
	s.requested.key = nil
	s.log.Warn("certificate replaced", "operator", Caller(ctx).Name, "not_after", s.creds.Certificate().NotAfter)
	return &clusterpb.InstallCertificateResponse{}, nil
}

// checkAuthorities refuses authorities that are not this cluster's, or that would shut the caller out.
// Who approves in the console has no certificate; the author's was checked with the proposal.
func (s *Server) checkAuthorities(ctx context.Context, req *clusterpb.PutTrustRequest) error {
	own, err := callerCertificate(ctx)
	if err != nil && !isApproved(ctx) {
		return err
	}
	trustsCaller := own == nil
	for _, der := range req.GetAuthorities() {
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			return &registry.Error{Code: registry.CodeParameterSyntax, Field: "authorities", Reason: "not a certificate", Err: err}
		}
		if id, err := identity.AuthorityClusterID(cert); err != nil || id != s.creds.ClusterID() {
			return Refuse(registry.CodeParameterPolicy, "authorities", cert.Subject.CommonName, "it is not an authority of this cluster")
		}
		trustsCaller = trustsCaller || own.CheckSignatureFrom(cert) == nil
	}
	if !trustsCaller {
		return Refuse(registry.CodeStatusProhibits, "authorities", "", "the certificate that you are using is from none of these authorities: get a new one from the new authority first")
	}
	return nil
}
