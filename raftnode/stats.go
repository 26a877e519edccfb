package raftnode

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/internal/buckets"
)

// nodeStats is what a node counts while it runs.
type nodeStats struct {
	Histograms
	snapshots     atomic.Uint64
	installsSent  atomic.Uint64
	comparedIndex atomic.Uint64
}

func newNodeStats() *nodeStats { return &nodeStats{Histograms: NewHistograms()} }

// Histograms are the distributions that a node measures. Their help texts describe them.
type Histograms struct {
	CommitSeconds, ApplySeconds, AppendSeconds prometheus.Histogram
	CommandsPerEntry, EntriesPerApply          prometheus.Histogram
}

// NewHistograms returns empty histograms.
func NewHistograms() Histograms {
	histogram := func(name string, bounds []float64, help string) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: bounds})
	}
	return Histograms{
		CommitSeconds: histogram("cadastre_raft_commit_seconds", buckets.Seconds(),
			"On the leader: time from handing an entry to Raft until it is committed and applied."),
		ApplySeconds: histogram("cadastre_raft_apply_seconds", buckets.Seconds(),
			"Time of applying a batch of committed entries to the state."),
		AppendSeconds: histogram("cadastre_raft_append_seconds", buckets.Seconds(),
			"Time of making entries durable in the log."),
		CommandsPerEntry: histogram("cadastre_raft_entry_commands", buckets.Counts(),
			"Commands that the leader has packed into an entry."),
		EntriesPerApply: histogram("cadastre_raft_apply_entries", buckets.Counts(),
			"Entries applied in one transaction."),
	}
}

// All returns the histograms as a list.
func (h Histograms) All() []prometheus.Histogram {
	return []prometheus.Histogram{h.CommitSeconds, h.ApplySeconds, h.AppendSeconds, h.CommandsPerEntry, h.EntriesPerApply}
}

// Stats is what a node has counted since it was started.
type Stats struct {
	Histograms
	// Snapshots counts flushes of the state that let the log be truncated, InstallsSent
	// whole states that went to a peer that was behind the log.
	Snapshots, InstallsSent uint64
	// HashComparedIndex is the latest index at which this node's state hash was found equal to
	// the leader's, 0 if none was since the start.
	HashComparedIndex uint64
}

// Stats returns what was counted so far.
func (n *Node) Stats() Stats {
	s := n.stats
	return Stats{
		Histograms: s.Histograms,
		Snapshots:  s.snapshots.Load(), InstallsSent: s.installsSent.Load(),
		HashComparedIndex: s.comparedIndex.Load(),
	}
}
