package cluster

import (
	"context"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/store"
)

// readmissionPause is the time between two questions about a node that knocks again and again.
const readmissionPause = time.Second

// Readmission finds out whether a node whose removal the local state knows has come back since.
// If it leads by now, only its own messages could tell this node, which would refuse them.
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
	// memberAt is the index of a state that has the node as a member; 0: none has.
	memberAt uint64
}

// isBack reports whether a state that is newer than the local one has the node as a member. Once
// the local state is as new, it counts again.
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

// ask returns the index of the newest state among the others, if it has the node as a member.
func (r *Readmission) ask(others []string, nodeID string) (memberAt uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), memberRecheckTimeout)
	defer cancel()
	answers := make([]*clusterpb.StatusResponse, len(others))
	var asking sync.WaitGroup
	for i, id := range others {
		asking.Go(func() { answers[i], _ = r.Peers.statusAbout(ctx, id, nodeID) }) // silence says nothing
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
