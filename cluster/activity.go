package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// activityInterval is how often the leader fetches the counts of queries and commands.
	activityInterval = 5 * time.Second
	// gatherTimeout bounds the fetching. A node that takes longer keeps its counts for the next
	// time.
	gatherTimeout = 3 * time.Second
	// maxActivityBatches bounds the batches that are fetched from one node at a time. Each batch
	// takes one tick.
	maxActivityBatches = 16
)

// CarryActivity regularly fetches the counts of queries and commands from all nodes, and writes
// them into the state with ticks, until ctx is done. The leader runs it.
func (s *Server) CarryActivity(ctx context.Context) {
	for pause.For(ctx, activityInterval) == nil {
		if _, err := s.gatherActivityAsLeader(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn("could not gather the counts of queries and commands, trying again", "error", err)
		}
	}
}

// GatherActivity has the leader gather counts now, and returns the nodes that did not give theirs.
func (s *Server) GatherActivity(ctx context.Context) (silent []string, err error) {
	err = s.forwarder.onLeader(ctx, 2*s.TimeoutForAll(gatherTimeout), func(ctx context.Context, leaderID string) (err error) {
		if leaderID == s.nodeID {
			silent, err = s.gatherActivityAsLeader(ctx)
			return err
		}
		client, err := s.peers.Client(ctx, leaderID)
		if err != nil {
			return err
		}
		resp, err := client.GatherActivity(ctx, &clusterpb.GatherActivityRequest{})
		silent = resp.GetSilentNodes()
		return clusterpb.ErrorFromStatus(err)
	})
	return silent, err
}

// GatherActivity serves the call with which a node that is about to make a report asks the leader
// to gather the counts.
func (s *peerService) GatherActivity(ctx context.Context, _ *clusterpb.GatherActivityRequest) (*clusterpb.GatherActivityResponse, error) {
	if err := s.requireLeader(ctx); err != nil {
		return nil, err
	}
	silent, err := s.gatherActivityAsLeader(ctx)
	return &clusterpb.GatherActivityResponse{SilentNodes: silent}, err
}

func (s *Server) gatherActivityAsLeader(ctx context.Context) (silent []string, err error) {
	var nodes []registry.Node
	err = s.store.View(func(tx *store.ReadTx) error {
		if tx.FeatureLevel() >= registry.LevelReports { // until then each node keeps its counts
			nodes = tx.Nodes()
		}
		return nil
	})
	ctx, cancel := context.WithTimeout(ctx, s.TimeoutForAll(gatherTimeout))
	defer cancel()
	silent = make([]string, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() {
			if err := s.carryActivityOf(ctx, node.ID); err != nil {
				s.log.Debug("a node keeps its counts for now", "peer", node.ID, "error", err)
				silent[i] = node.ID
			}
		})
	}
	asking.Wait()
	return slices.DeleteFunc(silent, func(id string) bool { return id == "" }), err
}

func (s *Server) carryActivityOf(ctx context.Context, nodeID string) (err error) {
	defer s.panics.Catch(&err, "peer", nodeID)
	for range maxActivityBatches {
		resp, err := s.askCounts(ctx, nodeID)
		if err != nil || resp.GetBatch() == nil {
			return err
		}
		tick := activityTick(nodeID, resp.GetBatch())
		if err := fsm.Lookup(tick).Validate(); err != nil {
			return err
		}
		result, err := s.raft.Propose(ctx, tick)
		if err != nil {
			return err
		}
		if err := fsm.ResultError(result); err != nil || !resp.GetHasMore() {
			return err
		}
	}
	return Refuse(registry.CodeOverloaded, "node", nodeID, "it has more counts than are taken at a time")
}

// activityTick returns the tick that carries a node's batch. It copies only the known fields and
// sets the node id itself, so that a node can report only for itself and brings no unknown fields
// into the log.
func activityTick(nodeID string, offered *fsmpb.ActivityBatch) *fsmpb.Command {
	batch := &fsmpb.ActivityBatch{NodeId: nodeID, Number: offered.GetNumber()}
	for _, c := range offered.GetCounts() {
		batch.Counts = append(batch.Counts, &fsmpb.ActivityCount{
			MonthMs: c.GetMonthMs(), Tld: c.GetTld(), Activity: c.GetActivity(), Registrar: c.GetRegistrar(), Count: c.GetCount(),
		})
	}
	for _, u := range offered.GetUptimes() {
		batch.Uptimes = append(batch.Uptimes, &fsmpb.Uptime{Service: u.GetService(), FromMs: u.GetFromMs(), ToMs: u.GetToMs()})
	}
	return &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"},
		Body:  &fsmpb.Command_Tick{Tick: &fsmpb.Tick{Activity: batch}},
	}
}

func (s *Server) askCounts(ctx context.Context, nodeID string) (*clusterpb.ActivityResponse, error) {
	if nodeID == s.nodeID {
		return s.localCounts(ctx)
	}
	client, err := s.peers.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	return client.Activity(ctx, &clusterpb.ActivityRequest{})
}

// Activity returns this node's next batch of counts. The call does not remove the batch: the node
// drops a batch only when the state shows that it has arrived.
func (s *peerService) Activity(ctx context.Context, _ *clusterpb.ActivityRequest) (*clusterpb.ActivityResponse, error) {
	return s.localCounts(ctx)
}

func (s *Server) localCounts(ctx context.Context) (*clusterpb.ActivityResponse, error) {
	out := &clusterpb.ActivityResponse{}
	if s.meter == nil || s.meter.IsEmpty() {
		return out, nil
	}
	var taken uint64
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		taken = tx.LastActivityBatch(s.nodeID)
		return nil
	})
	if err != nil {
		return nil, err
	}
	out.Batch, out.HasMore, err = s.meter.Batch(taken)
	return out, err
}
