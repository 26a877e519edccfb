package cluster

import (
	"context"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/store"
)

// readmissionPause is the least time between two queries about a node that keeps trying to connect.
const readmissionPause = time.Second

// Readmission finds out whether a node that the local state lists as removed has rejoined since. It
// asks the other nodes, because if the rejoined node is the leader by now, this node could learn of
// its return only from the leader's own messages, which it refuses.
type Readmission struct {
	NodeID string
	Store  *store.Store
	Peers  *Peers

	mu    sync.Mutex
	known map[string]readmitted
}

// readmitted holds the other nodes' answer about a node.
type readmitted struct {
	queriedAt time.Time
	// memberAt is the index of a state that has the node as a member, or 0 if none is known.
	memberAt uint64
}

// isBack reports whether a state that is newer than the local one has the node as a member. Once
// the local state has caught up with that state, the local state decides again.
func (r *Readmission) isBack(nodeID string) (bool, error) {
	var (
		applied uint64
		others  []string
	)
	err := r.Store.View(func(tx *store.ReadTx) error {
		applied, _ = tx.Applied()
		for _, n := range tx.Nodes() {
			if n.ID != r.NodeID {
				others = append(others, n.ID)
			}
		}
		return nil
	})
	if err != nil {
		return false, err
	}
	r.mu.Lock()
	last := r.known[nodeID]
	if last.memberAt > applied || time.Since(last.queriedAt) < readmissionPause {
		r.mu.Unlock()
		return last.memberAt > applied, nil
	}
	if r.known == nil {
		r.known = map[string]readmitted{} // at most one for each removal that the state keeps
	}
	r.known[nodeID] = readmitted{queriedAt: time.Now()}
	r.mu.Unlock()
	memberAt := r.ask(others, nodeID)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.known[nodeID] = readmitted{queriedAt: time.Now(), memberAt: memberAt}
	return memberAt > applied, nil
}

// ask returns the applied index of the newest state among the other nodes, if that state has the
// node as a member. Otherwise it returns 0.
func (r *Readmission) ask(others []string, nodeID string) (memberAt uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), memberRecheckTimeout)
	defer cancel()
	answers := make([]*clusterpb.StatusResponse, len(others))
	var asking sync.WaitGroup
	for i, id := range others {
		// A node that does not answer is ignored.
		asking.Go(func() { answers[i], _ = r.Peers.statusAbout(ctx, id, nodeID) })
	}
	asking.Wait()
	var newest *clusterpb.StatusResponse
	for _, answer := range answers {
		if answer.GetAppliedIndex() > newest.GetAppliedIndex() {
			newest = answer
		}
	}
	if !newest.GetAboutNodeIsMember() {
		return 0
	}
	return newest.GetAppliedIndex()
}
