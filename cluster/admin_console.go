package cluster

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Identify returns the person who owns a certificate that TLS has verified, as the command that
// opens a session for that person.
func (s *Server) Identify(ctx context.Context, cert *x509.Certificate) (*fsmpb.SessionOpen, error) {
	if !s.creds.TrustsClient(cert) {
		return nil, Refuse(registry.CodeAuthentication, "certificate", "", "the certificate has expired, or its CA is no longer trusted")
	}
	ctx, err := s.gate.admitHolder(ctx, cert, clusterpb.Admin_ConsoleTicket_FullMethodName)
	if err != nil {
		return nil, err
	}
	open := &fsmpb.SessionOpen{
		Name: Caller(ctx).Name, Way: uint32(registry.LoginByCertificate),
		Proof: identity.Fingerprint(cert), ProofAtMs: identity.IssuedAt(cert).UnixMilli(),
	}
	if person := CallerPerson(ctx); person != nil {
		open.Registrar = string(person.Registrar)
		open.Name = person.Name
	}
	return open, nil
}

// ConsoleTicket makes a ticket that lets the holder of the calling certificate log in to the
// console once. The state keeps only the ticket's hash.
func (s *AdminService) ConsoleTicket(ctx context.Context, _ *clusterpb.ConsoleTicketRequest) (*clusterpb.ConsoleTicketResponse, error) {
	cert, err := callerCertificate(ctx)
	if err != nil {
		return nil, err
	}
	open, err := s.Identify(ctx, cert)
	if err != nil {
		return nil, err
	}
	secret := make([]byte, registry.LoginSecretOctets)
	_, _ = rand.Read(secret) // never fails: crypto/rand ends the process instead
	ticket := append(registry.LoginHandle(registry.RegistrarID(open.GetRegistrar()), open.GetName()), secret...)
	sum := sha256.Sum256(ticket)
	open.TokenSha256 = sum[:]
	open.IsTicket = true
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: systemCluster}, Body: &fsmpb.Command_SessionOpen{SessionOpen: open},
	})
	if err != nil {
		return nil, err
	}
	return &clusterpb.ConsoleTicketResponse{Ticket: ticket, BaseUrl: s.consoleURL, Name: open.GetName()}, fsm.ResultError(result)
}
