package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// StatusTimeout is the time that a node has to answer, beside that for the link (Peers.Timeout).
	// `cluster members` should not hang on a dead one.
	StatusTimeout = 2 * time.Second
)

// Members lists the nodes of the state and of the Raft configuration, with what gossip and
// the nodes themselves say, and what the registry is still working on. It needs no leader.
func (s *AdminService) Members(ctx context.Context, req *clusterpb.MembersRequest) (*clusterpb.MembersResponse, error) {
	leaderID, _ := s.raft.Leader()
	out := &clusterpb.MembersResponse{ClusterId: s.creds.ClusterID(), AnsweredBy: s.nodeID, LeaderId: leaderID}
	var err error
	if out.Members, err = s.KnownMembers(leaderID); err != nil {
		return nil, err
	}
	if out.PendingWork, err = s.pendingWork(); err != nil {
		return nil, err
	}
	told := askEach(out.Members, func(m *clusterpb.Member) *clusterpb.StatusResponse { // nil: no answer
		if m.Id != s.nodeID && req.GetLocal() {
			return nil
		}
		return s.QueryMember(ctx, m)
	})
	var leader *clusterpb.StatusResponse
	for i, m := range out.Members {
		if m.IsLeader {
			leader = told[i]
		}
	}
	noteSilent(out, leader.GetRaftSilent())
	noteClones(out, leader.GetRefusedClones())
	noteAddresses(out, told)
	noteClosedPorts(out, told)
	return out, nil
}

func (s *Server) pendingWork() (all []*clusterpb.PendingWork, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		for _, w := range fsm.Rules().PendingWork(tx) {
			all = append(all, &clusterpb.PendingWork{Job: w.Job, Title: w.Title})
		}
		return nil
	})
	return all, err
}

// noteAddresses says which members tell others a wrong address.
func noteAddresses(out *clusterpb.MembersResponse, told []*clusterpb.StatusResponse) {
	for i, m := range out.Members {
		if told[i] == nil || m.Problem != "" {
			continue
		}
		raft, grpc := told[i].GetRaftAddress(), told[i].GetGrpcAddress()
		switch {
		case raft != "" && m.RaftAddress != "" && raft != m.RaftAddress:
			m.Problem = fmt.Sprintf("it wants to be reached at %s by Raft, where the leader does not find it: check raft.advertise", raft)
		case grpc != "" && m.GrpcAddress != "" && grpc != m.GrpcAddress:
			m.Problem = fmt.Sprintf("it wants to be reached at %s, where the leader does not find it: check grpc.advertise", grpc)
		}
	}
}

// noteSilent marks the members that the leader does not hear by Raft, and says so of those that
// seem well otherwise.
func noteSilent(out *clusterpb.MembersResponse, silent []string) {
	for _, m := range out.Members {
		if !slices.Contains(silent, m.Id) {
			continue
		}
		m.RaftSilent = true
		if m.Problem == "" {
			m.Problem = fmt.Sprintf("%s hears nothing of it by Raft at %s: check raft.listen, raft.advertise and firewalls", out.LeaderId, m.RaftAddress)
		}
	}
}

// noteClones says of which members there are copies.
func noteClones(out *clusterpb.MembersResponse, clones []*clusterpb.RefusedClone) {
	for _, clone := range clones {
		for _, m := range out.Members {
			if m.Id == clone.GetNodeId() && m.Problem == "" {
				m.Problem = fmt.Sprintf("a copy of it at %s, with the same certificate, asked for its place: stop the copy", clone.GetGrpcAddress())
			}
		}
	}
}

// KnownMembers joins the three sources by node id, in the order of the ids.
func (s *Server) KnownMembers(leaderID string) ([]*clusterpb.Member, error) {
	byID := map[string]*clusterpb.Member{}
	member := func(id string) *clusterpb.Member {
		if byID[id] == nil {
			byID[id] = &clusterpb.Member{Id: id, IsLeader: id == leaderID}
		}
		return byID[id]
	}
	var nodes []registry.Node
	err := s.store.View(func(tx *store.ReadTx) error {
		nodes = tx.Nodes()
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, n := range nodes {
		m := member(n.ID)
		m.Role, m.RaftAddress, m.GrpcAddress, m.JoinedAtMs = uint32(n.Role), n.RaftAddress, n.GRPCAddress, UnixMilli(n.JoinedAt)
	}
	servers, err := s.raft.Servers()
	if err != nil {
		return nil, fmt.Errorf("read the raft configuration: %w", err)
	}
	for _, sv := range servers {
		m := member(sv.ID)
		m.InRaft, m.Votes, m.RaftAddress = true, votes(sv), sv.Address
	}
	for _, h := range s.hints() {
		if m := byID[h.NodeID]; m != nil { // gossip alone makes nobody a member
			m.Gossip, m.EppAddress, m.DnsAddress = h.State, h.EPPAddress, h.DNSAddress
		}
	}
	var list []*clusterpb.Member
	for _, m := range byID {
		list = append(list, m)
	}
	slices.SortFunc(list, func(a, b *clusterpb.Member) int { return strings.Compare(a.Id, b.Id) })
	return list, nil
}

// QueryMember fills in what the node itself says, and returns all of it; nil if it does not answer.
func (s *Server) QueryMember(ctx context.Context, m *clusterpb.Member) *clusterpb.StatusResponse {
	ctx, cancel := s.peers.withTimeout(ctx, StatusTimeout, m.Id)
	defer cancel()
	status, err := s.statusWithHealth(ctx, m.Id)
	if err != nil {
		m.Problem = err.Error()
		return nil
	}
	m.Reachable, m.AppliedIndex, m.StateHash = true, status.AppliedIndex, status.StateHash
	m.Version, m.ClockMs, m.DiskLow, m.DiskFreeBytes = status.GetVersion(), status.GetClockMs(), status.GetDiskLow(), status.GetDiskFreeBytes()
	m.DiskLowWaterBytes, m.LogRoomBytes = status.GetDiskLowWaterBytes(), status.GetLogRoomBytes()
	m.DiskBytes, m.EppSessions = status.GetDiskBytes(), status.GetEppSessions()
	m.AppendMicroseconds, m.OldClients = status.GetAppendMicroseconds(), status.GetOldClients()
	m.SendsDeposits, m.Health, m.Location = status.GetSendsDeposits(), status.GetHealth(), status.GetLocation()
	m.Certificates, m.Backup, m.Unready = status.GetCertificates(), status.GetBackup(), status.GetUnready()
	m.Offsite = status.GetOffsite()
	m.RaftSilent = hasLeftRaft(status)
	if len(m.Unready) > 0 {
		m.Problem = strings.Join(m.Unready, "; ")
	}
	return status
}
