package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/registry"
)

// storageDescs describes the numbers about the disk, the log and what is turned away.
type storageDescs struct {
	free, used, lowWater, isLow, refused                *prometheus.Desc
	logFirst, logEntryBytes, logFileBytes, logOldestAge *prometheus.Desc
	level, levelSupported, scrubOverdue, erasureAge     *prometheus.Desc
	outgrown                                            *prometheus.Desc
}

func newStorageDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *storageDescs {
	return &storageDescs{
		free:          desc("disk_free_bytes", "Free space on the file system of the data directory."),
		used:          desc("disk_used_ratio", "Part of the file system of the data directory that is in use, from 0 to 1."),
		lowWater:      desc("disk_low_water_bytes", "Free space below which this node accepts no changes as leader."),
		isLow:         desc("disk_low", "1 while this node accepts no changes because its disk is nearly full, else 0."),
		refused:       desc("proposals_refused_total", "Commands that this node refused as leader before they entered the log.", "reason"),
		logFirst:      desc("raft_first_log_index", "First index in this node's log."),
		logEntryBytes: desc("raft_log_entry_bytes", "Total size of the entries in the log."),
		logFileBytes:  desc("raft_log_file_bytes", "Size of the log's file, which never shrinks."),
		logOldestAge:  desc("raft_log_oldest_entry_seconds", "Age of the oldest entry in the log."),
		scrubOverdue:  desc("scrub_overdue", "1 while this node's files may still hold personal data that was erased more than a week ago, else 0."),
		erasureAge:    desc("erasure_oldest_seconds", "Time since staff ordered the oldest erasure that has not ended, or 0 if all have."),
		outgrown:      desc("search_outgrown", "1 if the contacts, or the last year's changes, do not fit into their share of memory_mb and are searched slowly, else 0.", "what"),

		level:          desc("feature_level", "Feature level of the cluster, according to this node."),
		levelSupported: desc("feature_level_supported", "Highest feature level that this node's binary supports."),
	}
}

func (d *storageDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauge := func(desc *prometheus.Desc, v float64) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, v)
	}
	disk := n.raft.Disk()
	gauge(d.free, float64(disk.FreeBytes))
	gauge(d.used, float64(disk.UsedPercent)/100)
	gauge(d.lowWater, float64(disk.LowWaterBytes))
	gauge(d.isLow, boolValue(disk.IsLow))
	for reason, count := range n.raft.Refusals() {
		out <- prometheus.MustNewConstMetric(d.refused, prometheus.CounterValue, float64(count), string(reason))
	}
	outgrown := n.store.FindOutgrown()
	gauges(out)(d.outgrown, boolValue(outgrown.Contacts), "contacts")
	gauges(out)(d.outgrown, boolValue(outgrown.Changes), "changes")
	gauge(d.levelSupported, float64(registry.MaxFeatureLevel))
	if level, err := n.featureLevel(); err == nil {
		gauge(d.level, float64(level))
	}
	log, err := n.raft.Log()
	if err != nil {
		return // it is starting or stopping
	}
	gauge(d.scrubOverdue, boolValue(n.isScrubOverdue()))
	gauge(d.erasureAge, n.erasureAge().Seconds())
	gauge(d.logFirst, float64(log.FirstIndex))
	gauge(d.logEntryBytes, float64(log.EntryBytes))
	gauge(d.logFileBytes, float64(log.FileBytes))
	if !log.OldestAt.IsZero() {
		gauge(d.logOldestAge, time.Since(log.OldestAt).Seconds())
	}
}
