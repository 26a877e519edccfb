package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cluster/seed"
)

// linkAttempts is how often a link is tried, since a busy node may miss one time limit.
const linkAttempts = 2

// Self connects a command to the node on the same machine. It uses that node's certificate, because
// nodes keep no certificates of staff.
type Self struct {
	ClusterID string

	creds *identity.Credentials
	conn  *grpc.ClientConn
	peer  clusterpb.PeerClient
}

// DialSelf prepares calls to the node of the credentials.
func DialSelf(creds *identity.Credentials, address string) (*Self, error) {
	conn, err := Dial(creds, creds.Identity().Name, address)
	if err != nil {
		return nil, err
	}
	return &Self{ClusterID: creds.ClusterID(), creds: creds, conn: conn, peer: clusterpb.NewPeerClient(conn)}, nil
}

// Close closes the connection.
func (s *Self) Close() {
	_ = s.conn.Close() // nothing depends on it any more
}

// Status returns what the node says of itself.
func (s *Self) Status(ctx context.Context) (*clusterpb.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, DialTimeout+reachTimeout)
	defer cancel()
	return s.peer.Status(ctx, &clusterpb.StatusRequest{})
}

// StateHash returns the node's state hash at an index, or its newest hash if index is 0. The hash
// is empty if the node has forgotten it.
func (s *Self) StateHash(ctx context.Context, index uint64) (*clusterpb.StateHashResponse, error) {
	if index == 0 {
		status, err := s.Status(ctx)
		return &clusterpb.StateHashResponse{Index: status.GetAppliedIndex(), Hash: status.GetStateHash()}, err
	}
	answer, err := s.peer.SeedHash(ctx, &clusterpb.SeedHashRequest{Index: index})
	return &clusterpb.StateHashResponse{Index: index, Hash: answer.GetHash()}, err
}

// CopyState puts a state of at least that index into the folder seed.StateFolder below dir.
func (s *Self) CopyState(ctx context.Context, dir string, index uint64) error {
	id := s.creds.Identity().Name
	cfg := seed.Config{NodeID: id, ClusterID: s.ClusterID, Dir: dir, MinIndex: index, Log: slog.New(slog.DiscardHandler)}
	_, err := seed.New(cfg, func(context.Context) ([]*seed.Source, error) {
		return []*seed.Source{{NodeID: id, Client: s.peer}}, nil
	}).Pull(ctx)
	return err
}

// LinkProblem is a connection between two nodes that cannot be made.
type LinkProblem struct {
	Text string
	// IsBlocked is set if both nodes run, and cannot work together without the connection.
	IsBlocked bool
}

// CheckLinks tries to connect to the ports of all other members, and has those members try this
// node's ports.
func (s *Self) CheckLinks(ctx context.Context) ([]LinkProblem, error) {
	own, err := s.Status(ctx)
	if err != nil {
		return nil, err
	}
	members, err := s.peer.SeedSources(ctx, &clusterpb.SeedSourcesRequest{})
	if err != nil {
		return nil, err
	}
	problems := make([][]LinkProblem, len(members.GetSources()))
	var trying sync.WaitGroup
	for i, other := range members.GetSources() {
		if other.GetNodeId() == own.GetNodeId() {
			continue
		}
		trying.Go(func() {
			for range linkAttempts {
				problems[i] = s.checkLink(ctx, own, other)
				if len(problems[i]) == 0 {
					return
				}
			}
		})
	}
	trying.Wait()
	return slices.Concat(problems...), nil
}

func (s *Self) checkLink(ctx context.Context, own *clusterpb.StatusResponse, other *clusterpb.SeedSource) []LinkProblem {
	ctx, cancel := context.WithTimeout(ctx, 2*(DialTimeout+reachTimeout))
	defer cancel()
	var problems []LinkProblem
	note := func(from, to string, err error, isBlocked bool) {
		if err != nil {
			text := fmt.Sprintf("%s cannot connect to %s: %v", from, to, err)
			problems = append(problems, LinkProblem{Text: text, IsBlocked: isBlocked})
		}
	}
	here := own.GetNodeId()
	there := other.GetNodeId()
	conn, err := Dial(s.creds, there, other.GetGrpcAddress())
	if err != nil {
		note(here, there, err, false)
		return problems
	}
	defer func() { _ = conn.Close() }() // nothing depends on it any more
	peer := clusterpb.NewPeerClient(conn)
	status, err := peer.Status(ctx, &clusterpb.StatusRequest{})
	if err != nil { // it may just be down
		note(here, there+" at "+other.GetGrpcAddress(), clusterpb.ErrorFromStatus(err), false)
		return problems
	}
	note(here, there, TryPort(ctx, status.GetRaftAddress()), !status.GetFailed())
	note(here, there, TryPort(ctx, status.GetGossipAddress()), false)
	back, err := peer.Reach(ctx, &clusterpb.ReachRequest{
		RaftAddress: own.GetRaftAddress(), GrpcAddress: own.GetGrpcAddress(), GossipAddress: own.GetGossipAddress(),
	})
	note(here, there, err, false)
	if back.GetProblem() != "" {
		note(there, here, errors.New(back.GetProblem()), !status.GetFailed())
	}
	if back.GetGossipProblem() != "" {
		note(there, here, errors.New(back.GetGossipProblem()), false)
	}
	return problems
}

// TryPort opens and closes a TCP connection. It accepts the empty address, which stands for a
// service that is off.
func TryPort(ctx context.Context, address string) error {
	if address == "" {
		return nil
	}
	conn, err := (&net.Dialer{Timeout: tcpTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}
