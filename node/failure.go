package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/internal/pause"
)

// A node whose storage has failed, or that cannot apply an entry, needs a restart. But the cause may
// be one that all nodes share, and may keep them from starting. So the node leaves Raft, goes on
// answering DNS from memory, and exits only when another node is there to answer.

const (
	// A failed node asks the other nodes for their status every reliefInterval, and exits after
	// reliefLooks good answers in a row. That is long enough for a shared cause to reach the
	// others.
	reliefInterval = time.Second
	reliefLooks    = 4
)

// failure returns why this node needs a restart, or nil.
func (n *node) failure() error {
	if err := n.failedWith.Load(); err != nil {
		return *err
	}
	return nil
}

// answersDNS reports whether the node has zones in memory and will go on serving them.
func (n *node) answersDNS() bool {
	return n.dns != nil && !n.isExiting.Load() && !n.fenced.Load() && n.dns.HasZones()
}

// keepDNS keeps a failed node answering DNS, and returns when the node should exit. It cancels the
// stages in others without waiting for them, because whatever touches the storage may hang.
func (n *node) keepDNS(ctx context.Context, cause error, dnsEnded <-chan error, others ...*stage) {
	if n.dns == nil || n.fenced.Load() {
		return
	}
	for _, s := range others {
		s.cancel()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		n.raft.Fail(n.failure())
		n.logger.Error("the node has left Raft and needs a restart; it answers DNS from memory until another node can stand in", "error", cause)
		n.exits.record(cause) // it may be killed before it exits
		n.awaitRelief(ctx, cause)
	}()
	select {
	case <-ctx.Done():
	case _ = <-dnsEnded: // the first failure is the reason for the exit
	}
}

// awaitRelief returns when the TLD's DNS can do without this node.
func (n *node) awaitRelief(ctx context.Context, cause error) {
	_, isEntry := errors.AsType[*core.Halt](cause)
	if !isEntry && n.dns.IsLoading() {
		return // the zones may never come from a storage that has failed
	}
	select {
	case <-ctx.Done():
		return
	case <-n.dns.Loaded():
	}
	for looks := 0; looks < reliefLooks && n.answersDNS() && pause.For(ctx, reliefInterval) == nil; {
		others := n.askMembers(ctx)
		if clusterGoesOn(n.cfg.NodeID, others) || (!isEntry && mayRestartFirst(n.cfg.NodeID, n.isDrained.Load(), others) && n.diskWorks()) {
			looks++
		} else {
			looks = 0
		}
	}
}

// clusterGoesOn reports whether the others have a leader and answer DNS, so that the failure is this
// node's alone.
func clusterGoesOn(self string, others []*clusterpb.StatusResponse) bool {
	return slices.ContainsFunc(others, func(s *clusterpb.StatusResponse) bool {
		return !s.GetNoDns() && !s.GetFailed() && s.GetLeaderId() != "" && s.GetLeaderId() != self
	})
}

// mayRestartFirst reports whether another node will answer DNS during a restart of this one. If all
// nodes have failed, they restart in the order of their ids, and the last one stays until another
// is back. Nobody relies on a drained node, so it need not wait for its turn.
func mayRestartFirst(self string, isDrained bool, others []*clusterpb.StatusResponse) bool {
	answers := func(s *clusterpb.StatusResponse) bool {
		return !s.GetNoDns() && (!s.GetFailed() || isDrained || s.GetNodeId() > self)
	}
	return slices.ContainsFunc(others, answers)
}

// diskWorks reports whether the disk has room and takes a write in time, so that a start can succeed.
func (n *node) diskWorks() bool {
	began := time.Now()
	if !n.raft.HasRoom() {
		return false
	}
	path := filepath.Join(n.cfg.DataDir, "write-test")
	err := errors.Join(writeNote(path, "This file tests the disk, and can be deleted.\n"), os.Remove(path))
	return err == nil && time.Since(began) < reliefInterval
}

// askMembers returns the statuses of the other members that answer.
func (n *node) askMembers(ctx context.Context) []*clusterpb.StatusResponse {
	servers, _ := n.raft.Servers() // none before raft has started
	var ids []string
	for _, s := range servers {
		if s.ID != n.cfg.NodeID {
			ids = append(ids, s.ID)
		}
	}
	return n.peers.Statuses(ctx, ids)
}
