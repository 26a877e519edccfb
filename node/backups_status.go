package node

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
)

// recordListing keeps what status shows of the directory, and logs each unusable file once.
func (b *backups) recordListing(found *backupListing) {
	b.mu.Lock()
	known := b.unusable
	b.last = newestBackup(found.own)
	b.unusable = found.unusable
	b.mu.Unlock()
	for reason, files := range found.unusable {
		for _, file := range files {
			if !slices.Contains(known[reason], file) {
				b.log.Warn("a file among the backups cannot be relied on", "reason", reason, "problem", file)
			}
		}
	}
}

func (b *backups) recordResult(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastError = ""
	if err != nil {
		b.lastError = err.Error()
		b.log.Error("no backup could be saved", "error", err, "again_within", backupRetry)
	}
}

// state returns the status of the backups, or nil if none are configured.
func (b *backups) state() *clusterpb.BackupState {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	out := &clusterpb.BackupState{Problem: cmp.Or(b.lastError, b.listError), NextAtMs: b.dueAt(b.now()).AddDate(0, 0, 1).UnixMilli()}
	if !b.listBegan.IsZero() && b.now().Sub(b.listBegan) > backupDirTimeout {
		out.Problem = fmt.Sprintf("%s has not answered for more than %s: check its disk or mount", b.cfg.Folder, backupDirTimeout)
	}
	if b.last != nil {
		out.LastAtMs = b.last.TakenAt.UnixMilli()
		out.File = b.last.path
		out.Bytes = uint64(b.last.ArchiveBytes)
		if !b.last.StateAt.IsZero() {
			out.StateAtMs = b.last.StateAt.UnixMilli()
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(b.unusable)) {
		files := b.unusable[reason]
		out.Unusable = append(out.Unusable, &clusterpb.UnusableBackups{Reason: reason, Count: uint32(len(files)), Example: files[len(files)-1]})
	}
	return out
}

// backupDescs describes the metrics about daily backups. Only nodes that make backups export them.
type backupDescs struct {
	last, state, failed, unusable *prometheus.Desc
	offsite                       offsiteDescs
}

func newBackupDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *backupDescs {
	return &backupDescs{
		last:   desc("backup_last_seconds", "Unix time at which this node saved its last daily backup, or 0 if it has none."),
		state:  desc("backup_state_seconds", "Unix time of the data in this node's last daily backup, or 0 if that is not known."),
		failed: desc("backup_failed", "1 while the daily backup that is due cannot be saved, else 0."),
		unusable: desc("backup_unusable_files",
			"Files in the backup directory that are damaged, dated in the future, or foreign (of another cluster).", "reason"),
		offsite: newOffsiteDescs(desc),
	}
}

func (d *backupDescs) collect(out chan<- prometheus.Metric, n *node) {
	d.offsite.collect(out, n.offsite.state())
	state := n.backups.state()
	if state == nil {
		return
	}
	gauge := gauges(out)
	gauge(d.last, float64(state.GetLastAtMs()/1000))
	gauge(d.state, float64(state.GetStateAtMs()/1000))
	gauge(d.failed, boolValue(state.GetProblem() != ""))
	counts := map[string]uint32{health.BackupDamaged: 0, health.BackupFuture: 0, health.BackupForeign: 0}
	for _, files := range state.GetUnusable() {
		counts[files.GetReason()] = files.GetCount()
	}
	for reason, count := range counts {
		gauge(d.unusable, float64(count), reason)
	}
}
