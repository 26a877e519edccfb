package node

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// raftDescs describes the numbers about the work of replication.
type raftDescs struct {
	snapshots, installsSent                 *prometheus.Desc
	lag, hashMatch, hashCompared, clockStep *prometheus.Desc
	failed, stalled, stalls                 *prometheus.Desc
	eppCommands, machineClock               *prometheus.Desc
}

func newRaftDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *raftDescs {
	return &raftDescs{
		snapshots:    desc("raft_snapshots_total", "Flushes of the database that allowed the log to be truncated."),
		installsSent: desc("raft_installs_sent_total", "Copies of the database sent to nodes that had fallen behind the log."),
		lag:          desc("applied_lag_entries", "Entries that are known to be committed and are not applied yet."),
		hashMatch:    desc("state_hash_match", "0 once this node's state hash was found to differ from the leader's, else 1."),
		hashCompared: desc("state_hash_compared_index", "Latest index at which this node's state hash was found equal to the leader's, since it was started."),
		clockStep:    desc("clock_step_seconds", "Seconds by which this leader's clock is ahead of registry time while it is being ignored, else 0."),
		machineClock: desc("clock_machine_seconds", "Unix time by the clock of this node's machine."),
		failed:       desc("node_failed", "1 once this node has left Raft after a failure and needs a restart, else 0."),
		stalled:      desc("disk_stalled", "1 while this node is out of Raft because its disk hangs or is too slow, else 0."),
		stalls:       desc("disk_stalls_total", "Times that this node left Raft because its disk hung or was too slow."),
		eppCommands:  desc("epp_commands_total", "EPP commands answered.", "verb", "code"),
	}
}

func (d *raftDescs) collect(out chan<- prometheus.Metric, n *node) {
	counter := func(desc *prometheus.Desc, v uint64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(v), labels...)
	}
	gauge := func(desc *prometheus.Desc, v float64) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, v)
	}
	stats := n.raft.Stats()
	for _, h := range stats.All() {
		out <- h
	}
	counter(d.snapshots, stats.Snapshots)
	counter(d.installsSent, stats.InstallsSent)
	stall, stalls := n.raft.Stall()
	gauge(d.stalled, boolValue(stall != ""))
	counter(d.stalls, stalls)
	gauge(d.failed, boolValue(n.failure() != nil))
	gauge(d.hashMatch, boolValue(!n.fenced.Load()))
	gauge(d.clockStep, n.raft.ClockStep().Seconds())
	gauge(d.machineClock, float64(time.Now().Unix()))
	gauge(d.hashCompared, float64(stats.HashComparedIndex))
	if status, err := n.raft.Status(); err == nil {
		// raft's own entries are committed and never reach the state.
		gauge(d.lag, float64(max(status.CommitIndex, status.AppliedIndex)-status.AppliedIndex))
	}
	if n.epp == nil {
		return
	}
	for _, c := range n.epp.Stats().Commands {
		for code, answers := range c.Results {
			counter(d.eppCommands, answers, string(c.Verb), strconv.Itoa(code))
		}
		out <- c.Seconds
	}
}
