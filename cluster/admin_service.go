package cluster

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"strings"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	tokenBytes           = 32 // beyond guessing
	defaultTokenLifetime = time.Hour
	// maxTokenLifetime keeps a forgotten token from being a standing way in.
	maxTokenLifetime = 7 * 24 * time.Hour
	// maxReasonBytes bounds what an operator may write into the history.
	maxReasonBytes = 1024
)

// AdminService is the cluster's part of the Admin service: members, certificates, feature levels and
// approvals. Package admin adds the calls about registry data.
type AdminService struct {
	clusterpb.UnimplementedAdminServer
	*Server
}

// CallerActor returns the actor of an operator's call. It comes from the certificate, never
// from the request.
func CallerActor(ctx context.Context) *fsmpb.Actor {
	if person := CallerPerson(ctx); person != nil {
		return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(person.Registrar), Person: person.Name}
	}
	return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: Caller(ctx).Name}
}

// CreateToken makes a join token; the state keeps only its hash.
func (s *AdminService) CreateToken(ctx context.Context, req *clusterpb.CreateTokenRequest) (*clusterpb.CreateTokenResponse, error) {
	role := registry.NodeRole(req.GetRole())
	if role != registry.RoleVoter && role != registry.RoleReplica {
		return nil, Refuse(registry.CodeParameterRange, "role", "", "want voter or replica")
	}
	lifetime := time.Duration(req.GetLifetimeSeconds()) * time.Second
	if lifetime == 0 {
		lifetime = defaultTokenLifetime
	}
	if req.GetLifetimeSeconds() < 0 || req.GetLifetimeSeconds() > int64(maxTokenLifetime/time.Second) {
		return nil, Refuse(registry.CodeParameterRange, "lifetime", "", "a token lives at most 7 days")
	}
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	token := NewJoinToken()
	sum := sha256.Sum256([]byte(token))
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: CallerActor(ctx), Reason: req.GetReason(),
		Body: &fsmpb.Command_JoinTokenCreate{JoinTokenCreate: &fsmpb.JoinTokenCreate{
			TokenSha256: sum[:], Role: uint32(role), LifetimeSeconds: int64(lifetime / time.Second),
		}},
	})
	if err != nil {
		return nil, err
	}
	if err := fsm.ResultError(result); err != nil {
		return nil, err
	}
	return &clusterpb.CreateTokenResponse{Token: token, Result: result}, nil
}

// NewJoinToken returns a random token of lower-case letters and digits.
func NewJoinToken() string {
	secret := make([]byte, tokenBytes)
	_, _ = rand.Read(secret) // never fails: crypto/rand ends the process instead
	return strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret))
}

// TransferLeader hands leadership over.
func (s *AdminService) TransferLeader(ctx context.Context, req *clusterpb.TransferLeaderRequest) (*clusterpb.TransferLeaderResponse, error) {
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	leaderID, err := s.transferLeader(ctx, req.GetToNodeId())
	if err != nil {
		return nil, err
	}
	if req.GetToNodeId() != "" {
		s.tellChosen(ctx, req.GetToNodeId())
	}
	if req.GetReason() != "" {
		_ = s.forwarder.Linearizable(ctx) // waits for the new leader; without one, putOnRecord says so
		s.putOnRecord(ctx, &fsmpb.Command{Reason: req.GetReason(), Body: &fsmpb.Command_LeaderTransfer{LeaderTransfer: &fsmpb.NodeDeed{Id: leaderID}}})
	}
	return &clusterpb.TransferLeaderResponse{}, nil
}

// Remove removes a node for good.
func (s *AdminService) Remove(ctx context.Context, req *clusterpb.RemoveRequest) (*clusterpb.RemoveResponse, error) {
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	plan, err := s.planRevocation(req.GetNodeId(), req.GetKeepCertificate())
	if err == nil && plan.revokes {
		err = awaitNextSecond(ctx)
	}
	if err != nil {
		return nil, err
	}
	resp, err := s.removeMember(ctx, &clusterpb.RemoveMemberRequest{
		NodeId: req.GetNodeId(), Actor: CallerActor(ctx), Reason: req.GetReason(),
		KeepCertificate: req.GetKeepCertificate(),
	})
	if err != nil {
		return nil, err
	}
	if req.GetNodeId() != s.nodeID { // a removed node hears no more from the leader
		noteMemberChange(ctx)
	}
	return &clusterpb.RemoveResponse{Unnotified: resp.GetUnnotified(), Revoked: plan.revokes}, nil
}

// RecordDrill tells this node how a drill with a recovery file has ended.
func (s *AdminService) RecordDrill(_ context.Context, req *clusterpb.RecordDrillRequest) (*clusterpb.RecordDrillResponse, error) {
	if s.drilled == nil {
		return nil, Refuse(registry.CodeParameterPolicy, "", "", "this node has no backup.destination")
	}
	if err := s.drilled(req); err != nil {
		return nil, Refuse(registry.CodeParameterPolicy, "", "", err.Error())
	}
	return &clusterpb.RecordDrillResponse{}, nil
}

// Backup sends a checkpoint of this node's state.
func (s *AdminService) Backup(_ *clusterpb.BackupRequest, stream grpc.ServerStreamingServer[clusterpb.CheckpointChunk]) error {
	return s.sendCheckpoint(stream.Context(), stream)
}

// CheckReason refuses a reason that is too long for the history.
func CheckReason(reason string) error {
	if len(reason) > maxReasonBytes {
		return Refuse(registry.CodeParameterRange, "reason", "", "a reason has at most 1024 bytes")
	}
	return nil
}
