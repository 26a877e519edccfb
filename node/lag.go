package node

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/pause"
)

const (
	// lagInterval is how often a node asks the leader for its applied index. Raft does not tell a
	// follower about entries that have not been sent to it yet.
	lagInterval = 2 * time.Second
	// maxLag is how long a node that was up to date may take to apply what the leader has.
	maxLag = 30 * time.Second
	// minLag takes the place of maxLag for a node that has only just heard from the leader, and so
	// does not know how old its data is.
	minLag = 3 * time.Second
	// lagTimeout is long because a node that is behind is often short of processor time or bandwidth.
	lagTimeout = 15 * time.Second
)

// leaderProgress holds samples of the leader's applied index from the last maxLag, oldest first.
type leaderProgress struct {
	mu      sync.Mutex
	samples []appliedAt
}

type appliedAt struct {
	index uint64
	at    time.Time
}

func (p *leaderProgress) note(index uint64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forget(now)
	p.samples = append(p.samples, appliedAt{index, now})
}

func (p *leaderProgress) forget(now time.Time) {
	p.samples = slices.DeleteFunc(p.samples, func(s appliedAt) bool { return now.Sub(s.at) > maxLag })
}

// missing returns how many entries the node lacks if it is far behind the leader, and otherwise 0.
// Without a leader no node counts as behind, so that this check cannot lead resolvers away from all
// nodes.
func (p *leaderProgress) missing(applied uint64, now time.Time) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forget(now)
	if len(p.samples) == 0 || applied >= p.samples[0].index || now.Sub(p.samples[0].at) < minLag {
		return 0
	}
	return max(p.samples[0].index, p.samples[len(p.samples)-1].index) - applied
}

// watchLeaderProgress keeps n.leaderProgress up to date until ctx ends.
func (n *node) watchLeaderProgress(ctx context.Context) error {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = lagInterval {
		for _, status := range n.askLeader(ctx) {
			if status.GetIsLeader() {
				n.leaderProgress.note(status.GetAppliedIndex(), time.Now())
			}
		}
	}
	return nil
}

// askLeader returns the status of the leader, or nil if this node leads. If the node does not know
// who leads, as when it has left Raft, it returns the statuses of all other members that answer.
func (n *node) askLeader(ctx context.Context) []*clusterpb.StatusResponse {
	id, _ := n.raft.Leader()
	if id == n.cfg.NodeID {
		return nil
	}
	if id != "" {
		ctx, cancel := context.WithTimeout(ctx, lagTimeout)
		defer cancel()
		if status, err := n.peers.Status(ctx, id); err == nil && status.GetIsLeader() {
			return []*clusterpb.StatusResponse{status}
		}
	}
	return n.askMembers(ctx)
}

// farBehind returns the reason for /dnsz of a node that is far behind the leader.
func (n *node) farBehind(now time.Time) []string {
	if missing := n.leaderProgress.missing(n.raft.AppliedIndex(), now); missing > 0 {
		return []string{fmt.Sprintf("the node is far behind the leader: %d entries are not applied yet", missing)}
	}
	return nil
}
