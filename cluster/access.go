package cluster

import (
	"context"
	"crypto/x509"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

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
	// role is what an operator needs for a call that does more than a command; 0: none, for one that only reads.
	role registry.PersonRole
	// wrapsCall leaves roles to the call that this one makes, which is admitted by itself.
	wrapsCall bool
}

// methodAccess is the table of everything that may be called; what is not in it is refused.
func methodAccess() map[string]access {
	member := access{kinds: []identity.Kind{identity.KindNode}, members: true}
	methods := map[string]access{
		clusterpb.Peer_RegistrarActivity_FullMethodName: member,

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
		// Besides, private halves are for voters only: see requireVoter.
		clusterpb.Peer_KeyFetch_FullMethodName: member,
		clusterpb.Peer_KeyHeld_FullMethodName:  member,
		clusterpb.Peer_Meet_FullMethodName:     member,
		clusterpb.Peer_HasCopy_FullMethodName:  member,
		clusterpb.Peer_Probe_FullMethodName:    member,
		clusterpb.Peer_Reach_FullMethodName:    member,
	}
	for _, method := range operatorMethods {
		methods[method] = access{kinds: []identity.Kind{identity.KindOperator}}
	}
	for method := range peopleMethods() {
		methods[method] = access{kinds: []identity.Kind{identity.KindOperator, identity.KindRequester}}
	}
	for _, method := range keeperMethods {
		methods[method] = access{kinds: []identity.Kind{identity.KindOperator}, role: registry.KeeperRole}
	}
	methods[clusterpb.Admin_ExportContact_FullMethodName] = access{kinds: []identity.Kind{identity.KindOperator}, role: registry.SupportRole}
	methods[clusterpb.Admin_PortalRequestShow_FullMethodName] = access{kinds: []identity.Kind{identity.KindOperator}, role: registry.SupportRole}
	// The address of a webhook may hold a secret.
	methods[clusterpb.Admin_Webhooks_FullMethodName] = access{kinds: []identity.Kind{identity.KindOperator, identity.KindRequester}, role: registry.KeeperRole}
	methods[clusterpb.Admin_InParts_FullMethodName] = access{kinds: []identity.Kind{identity.KindOperator, identity.KindRequester}, wrapsCall: true}
	return methods
}

// keeperMethods are those by which operators change the cluster itself, its keys and its clock, or take all of its data away.
var keeperMethods = []string{
	clusterpb.Admin_CreateToken_FullMethodName,
	clusterpb.Admin_TransferLeader_FullMethodName,
	clusterpb.Admin_Remove_FullMethodName,
	clusterpb.Admin_Backup_FullMethodName,
	clusterpb.Admin_Check_FullMethodName,
	clusterpb.Admin_EscrowWrite_FullMethodName,
	clusterpb.Admin_RaiseLevel_FullMethodName,
	clusterpb.Admin_ZoneImport_FullMethodName,
	clusterpb.Admin_SetRole_FullMethodName,
	clusterpb.Admin_RevokeOperator_FullMethodName,
	clusterpb.Admin_PutTrust_FullMethodName,
	clusterpb.Admin_RotateGossip_FullMethodName,
	clusterpb.Admin_RequestCertificate_FullMethodName,
	clusterpb.Admin_RenewCertificate_FullMethodName,
	clusterpb.Admin_InstallCertificate_FullMethodName,
	clusterpb.Admin_KeyGenerate_FullMethodName,
	clusterpb.Admin_KeyRoll_FullMethodName,
	clusterpb.Admin_KeyImport_FullMethodName,
	clusterpb.Admin_ReportSend_FullMethodName,
	clusterpb.Admin_ClockConfirm_FullMethodName,
	clusterpb.Admin_FindPeers_FullMethodName,
	clusterpb.Admin_MailTest_FullMethodName,
}

// operatorMethods are the other methods of the Admin service: they read, or send commands, of which each is judged by itself.
var operatorMethods = []string{
	clusterpb.Admin_Execute_FullMethodName,
	clusterpb.Admin_Members_FullMethodName,
	clusterpb.Admin_Overview_FullMethodName,
	clusterpb.Admin_GetTLD_FullMethodName,
	clusterpb.Admin_ListTLDs_FullMethodName,
	clusterpb.Admin_ListLabels_FullMethodName,
	clusterpb.Admin_CountMisfits_FullMethodName,
	clusterpb.Admin_HostUsers_FullMethodName,
	clusterpb.Admin_GetRegistrar_FullMethodName,
	clusterpb.Admin_HouseOrder_FullMethodName,
	clusterpb.Admin_ListRegistrars_FullMethodName,
	clusterpb.Admin_ClockGet_FullMethodName,
	clusterpb.Admin_WaitSettled_FullMethodName,
	clusterpb.Admin_StateHash_FullMethodName,
	clusterpb.Admin_Ledger_FullMethodName,
	clusterpb.Admin_Billing_FullMethodName,
	clusterpb.Admin_ReportShow_FullMethodName,
	clusterpb.Admin_History_FullMethodName,
	clusterpb.Admin_Features_FullMethodName,
	clusterpb.Admin_ZoneSecondaries_FullMethodName,
	clusterpb.Admin_ZoneStatus_FullMethodName,
	clusterpb.Admin_EscrowStatus_FullMethodName,
	clusterpb.Admin_TmchStatus_FullMethodName,
	clusterpb.Admin_TmchEntries_FullMethodName,
	clusterpb.Admin_ExplainName_FullMethodName,
	clusterpb.Admin_TestDelegation_FullMethodName,
	clusterpb.Admin_ZoneHealth_FullMethodName,
	clusterpb.Admin_Audit_FullMethodName,
	clusterpb.Admin_ZoneExport_FullMethodName,
	clusterpb.Admin_MaintenanceList_FullMethodName,
	clusterpb.Admin_MaintenanceShow_FullMethodName,
	clusterpb.Admin_DisclosureGrants_FullMethodName,
	clusterpb.Admin_Disclosures_FullMethodName,
	clusterpb.Admin_DataRequests_FullMethodName,
	clusterpb.Admin_PortalRequests_FullMethodName,
	clusterpb.Admin_AbuseReports_FullMethodName,
	clusterpb.Admin_OutboxStatus_FullMethodName,
	clusterpb.Admin_HeldPeriods_FullMethodName,
	clusterpb.Admin_MailNotices_FullMethodName,
	clusterpb.Admin_MailSettings_FullMethodName,
	clusterpb.Admin_ErasurePlan_FullMethodName,
	clusterpb.Admin_Erasures_FullMethodName,
	clusterpb.Admin_Retention_FullMethodName,
	clusterpb.Admin_AllocationTokens_FullMethodName,
	clusterpb.Admin_Auctions_FullMethodName,
	clusterpb.Admin_Applications_FullMethodName,
	clusterpb.Admin_ListRevoked_FullMethodName,
	clusterpb.Admin_ListPeople_FullMethodName,
	clusterpb.Admin_APITokens_FullMethodName,
	clusterpb.Admin_ConsoleTicket_FullMethodName,
	clusterpb.Admin_ListProposals_FullMethodName,
	clusterpb.Admin_ListCases_FullMethodName,
	clusterpb.Admin_CaseNames_FullMethodName,
	clusterpb.Admin_DecideProposal_FullMethodName, // judged where it is applied
	clusterpb.Admin_Trust_FullMethodName,
	clusterpb.Admin_ReadObject_FullMethodName,
	clusterpb.Admin_KeyList_FullMethodName,
	clusterpb.Admin_ListObjects_FullMethodName,
	clusterpb.Admin_CountDomains_FullMethodName,
	clusterpb.Admin_Search_FullMethodName, // finds contacts only with the role for that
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
	return g.admitAs(ctx, id, method, func() (*registry.Person, error) { return g.personWith(cert) })
}

// admitAs is admit for a caller who is known. find returns who of a registrar's people a requester is.
func (g *gatekeeper) admitAs(ctx context.Context, id identity.Identity, method string, find func() (*registry.Person, error)) (_ context.Context, err error) {
	rule, ok := g.methods[method]
	if !ok || id.ClusterID != g.clusterID || !slices.Contains(rule.kinds, id.Kind) {
		return nil, Refuse(registry.CodeAuthorization, "method", method, "this certificate may not call it")
	}
	if rule.wrapsCall {
		return ctx, nil
	}
	if id.Kind == identity.KindOperator && g.staff != nil {
		person, err := g.staff(id.Name)
		if err != nil {
			return nil, err
		}
		if err := admitStaff(person, id.Name, method, rule.role); err != nil {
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
	ctx context.Context
	// within says whether a request is within what the caller may see.
	within func(ctx context.Context, request any) error
}

func (s *admittedStream) Context() context.Context { return s.ctx }

// mayPropose says whether a node may have the leader commit the command: what registrars
// and operators do, joining, and what is on record of disclosed data. Ticks and publications come from the leader's own process
// only: a replica holds no keys and must not be able to publish a zone.
func mayPropose(command *fsmpb.Command) error {
	switch kind := command.GetActor().GetKind(); kind {
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		return nil
	case fsmpb.ActorKind_ACTOR_KIND_SYSTEM:
		if command.GetOutboxLease() != nil || command.GetWebhookProgress() != nil {
			return nil
		}
		if command.GetTmchLoad() != nil || command.GetLordnStep() != nil || command.GetReportSent().GetLease() != nil {
			return nil
		}
		if command.GetAbuseReportAdd() != nil || command.GetMailStep() != nil || command.GetMailConfirm() != nil || command.GetRegistrarTestPass() != nil {
			return nil
		}
		if strings.HasPrefix(fsm.Verb(command), "portal_") { // Apply refuses the one that is for staff
			return nil
		}
		if command.GetDsFollow() != nil || command.GetDsRollback() != nil || command.GetServersFollow() != nil { // from a prober
			return nil
		}
		if command.GetNodeJoin() != nil || command.GetDisclosureRecord() != nil || command.GetEscrowStep() != nil || command.GetDelegationReport() != nil || concernsLogins(command) {
			return nil
		}
	}
	return Refuse(registry.CodeAuthorization, "command", "", "this command is not accepted from another node")
}

// CheckExecutable reports whether an operator may have the command done by Execute. The others have
// calls of their own, or are not an operator's.
func CheckExecutable(command *fsmpb.Command) error {
	if !fsm.MayExecute(command) {
		return Refuse(registry.CodeAuthorization, "command", "", "this is not an operator's command")
	}
	return nil
}
