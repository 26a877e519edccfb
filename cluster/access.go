package cluster

import (
	"context"
	"crypto/x509"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// access is who may call a method.
type access struct {
	kinds []identity.Kind
	// members admits a node only while the replicated state knows it.
	members bool
}

// methodAccess lists everything that may be called; what is not in it is refused. The roles for the
// calls of the Admin service are in package calls.
func methodAccess() map[string]access {
	member := access{kinds: []identity.Kind{identity.KindNode}, members: true}
	methods := map[string]access{
		clusterpb.Peer_RegistrarActivity_FullMethodName: member,
		clusterpb.Peer_AskNameServers_FullMethodName:    member,

		clusterpb.Peer_Propose_FullMethodName:   member,
		clusterpb.Peer_ReadIndex_FullMethodName: member,
		// Raft itself knows who leads, also before this node's state knows the leader.
		clusterpb.Peer_ConfirmTerm_FullMethodName: {kinds: []identity.Kind{identity.KindNode}},
		// The token is what admits here.
		clusterpb.Peer_Join_FullMethodName:            {kinds: []identity.Kind{identity.KindNode}},
		clusterpb.Peer_AddMember_FullMethodName:       member,
		clusterpb.Peer_RemoveMember_FullMethodName:    member,
		clusterpb.Peer_TransferLeader_FullMethodName:  member,
		clusterpb.Peer_Removed_FullMethodName:         member,
		clusterpb.Peer_Status_FullMethodName:          member,
		clusterpb.Peer_LastHour_FullMethodName:        member,
		clusterpb.Peer_ChangeRole_FullMethodName:      member,
		clusterpb.Peer_Announce_FullMethodName:        member,
		clusterpb.Peer_ChangeGossipKey_FullMethodName: member,
		clusterpb.Peer_GossipKeys_FullMethodName:      member,
		clusterpb.Peer_SeedSources_FullMethodName:     member,
		clusterpb.Peer_SeedManifest_FullMethodName:    member,
		clusterpb.Peer_SeedRead_FullMethodName:        member,
		clusterpb.Peer_SeedRelease_FullMethodName:     member,
		clusterpb.Peer_SeedHold_FullMethodName:        member,
		clusterpb.Peer_SeedHash_FullMethodName:        member,
		clusterpb.Peer_Activity_FullMethodName:        member,
		clusterpb.Peer_GatherActivity_FullMethodName:  member,
		// Only the authority can make what this takes.
		clusterpb.Peer_RenewCertificate_FullMethodName: member,
		// Replicas serve the public host names too.
		clusterpb.Peer_PublicCertificate_FullMethodName: member,
		// Besides, private halves are for voters only: see requireVoter.
		clusterpb.Peer_KeyFetch_FullMethodName: member,
		clusterpb.Peer_KeyHeld_FullMethodName:  member,
		clusterpb.Peer_Meet_FullMethodName:     member,
		clusterpb.Peer_HasCopy_FullMethodName:  member,
		clusterpb.Peer_Probe_FullMethodName:    member,
		clusterpb.Peer_Reach_FullMethodName:    member,
	}
	for method, row := range calls.All() {
		kinds := []identity.Kind{identity.KindOperator}
		if len(row.Access().Registrar) > 0 {
			kinds = append(kinds, identity.KindRequester)
		}
		methods[method] = access{kinds: kinds}
	}
	return methods
}

// callerKey is the context key of the caller's identity.
type callerKey struct{}

// Caller returns who calls; gatekeeper has put it there.
func Caller(ctx context.Context) identity.Identity {
	id, _ := ctx.Value(callerKey{}).(identity.Identity)
	return id
}

// gatekeeper decides about every call, from the certificate of its connection.
type gatekeeper struct {
	clusterID string
	methods   map[string]access
	// isMember says whether the state knows the node. It may wait a little for the state.
	isMember func(ctx context.Context, nodeID string) (bool, error)
	// isRevoked says whether an operator's certificate was revoked; nil: none is.
	isRevoked func(name string, cert *x509.Certificate) (bool, error)
	// checkNode refuses the revoked certificate of a node; nil: none is revoked.
	checkNode func(cert *x509.Certificate) error
	// staff returns what the state has of an operator, nil if that one may do everything; nil: everybody may.
	staff func(name string) (*registry.Person, error)
	// personWith returns who of a registrar's people has the certificate, nil for nobody.
	personWith func(cert *x509.Certificate) (*registry.Person, error)
}

// admit returns the context in which the call may go on, or a *registry.Error.
func (g *gatekeeper) admit(ctx context.Context, method string) (context.Context, error) {
	if local := localConnFromContext(ctx); local != nil {
		return local.admit(ctx, method)
	}
	cert, err := callerCertificate(ctx)
	if err != nil {
		return nil, err
	}
	return g.admitHolder(ctx, cert, method)
}

// admitHolder is admit for the holder of a certificate.
func (g *gatekeeper) admitHolder(ctx context.Context, cert *x509.Certificate, method string) (context.Context, error) {
	id, err := identity.ParseIdentity(cert)
	if err != nil {
		return nil, &registry.Error{Code: registry.CodeAuthentication, Reason: "no valid client certificate", Err: err}
	}
	if id.Kind == identity.KindOperator && g.isRevoked != nil {
		revoked, err := g.isRevoked(id.Name, cert)
		if err != nil {
			return nil, err
		}
		if revoked {
			return nil, Refuse(registry.CodeAuthentication, "operator", id.Name, "the certificate was revoked")
		}
	}
	if id.Kind == identity.KindNode && g.checkNode != nil {
		if err := g.checkNode(cert); err != nil {
			return nil, err
		}
	}
	return g.admitAs(ctx, id, method, func() (*registry.Person, error) { return g.personWith(cert) })
}

// admitAs is admit for a caller who is known. find returns who of a registrar's people a requester is.
func (g *gatekeeper) admitAs(ctx context.Context, id identity.Identity, method string, find func() (*registry.Person, error)) (_ context.Context, err error) {
	rule, ok := g.methods[method]
	if !ok || id.ClusterID != g.clusterID || !slices.Contains(rule.kinds, id.Kind) {
		return nil, Refuse(registry.CodeAuthorization, "method", method, "this certificate may not call it")
	}
	if calls.Of(method).WrapsCall {
		return ctx, nil
	}
	if id.Kind == identity.KindOperator && g.staff != nil {
		person, err := g.staff(id.Name)
		if err != nil {
			return nil, err
		}
		if err := admitStaff(person, id.Name, method); err != nil {
			return nil, err
		}
		ctx = context.WithValue(ctx, staffKey{}, person)
	}
	if id.Kind == identity.KindRequester {
		if ctx, err = admitPerson(ctx, find, method); err != nil {
			return nil, err
		}
	}
	if rule.members {
		known, err := g.isMember(ctx, id.Name)
		if err != nil {
			return nil, err
		}
		if !known {
			return nil, Refuse(registry.CodeAuthorization, "node", id.Name, "the node is not a member of the cluster")
		}
	}
	return context.WithValue(ctx, callerKey{}, id), nil
}

func callerCertificate(ctx context.Context) (*x509.Certificate, error) {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return nil, errNoCertificate()
	}
	info, ok := p.AuthInfo.(credentials.TLSInfo)
	if !ok || len(info.State.PeerCertificates) == 0 {
		return nil, errNoCertificate()
	}
	return info.State.PeerCertificates[0], nil
}

func errNoCertificate() error {
	return Refuse(registry.CodeAuthentication, "", "", "the connection carries no certificate")
}

// admittedStream is a stream whose context carries the caller.
type admittedStream struct {
	grpc.ServerStream
	ctx    context.Context
	method string
	// within says whether a request is within what the caller may see.
	within func(ctx context.Context, method string, request any) error
}

func (s *admittedStream) Context() context.Context { return s.ctx }

// CheckExecutable reports whether an operator may have the command done by Execute. The others have
// calls of their own, or are not an operator's.
func CheckExecutable(command *fsmpb.Command) error {
	if !fsm.Lookup(command).MayExecute() {
		return Refuse(registry.CodeAuthorization, "command", "", "this is not an operator's command")
	}
	return nil
}
