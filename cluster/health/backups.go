package health

import (
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
)

// StaleBackup is how much older than its file the state in a backup may be. A node that hears a
// leader gets an entry every five seconds.
const StaleBackup = time.Hour

// The reasons why a node cannot rely on a file in its directory of backups.
const (
	BackupDamaged = "damaged"
	BackupFuture  = "future"
	BackupForeign = "foreign"
)

// unusableBackups has the finding for each reason why a backup is unusable.
var unusableBackups = map[string]struct{ alert, text, advice string }{
	BackupDamaged: {
		alert:  "CadastreBackupDamaged",
		text:   "has damaged files among its backups",
		advice: "check the disk, and delete them or replace them with copies that pass cadastre backup verify; the node's log names each",
	},
	BackupFuture: {
		alert:  "CadastreBackupFromFuture",
		text:   "has backups that are dated in the future",
		advice: "check the node's clock; if it is right, delete them or move them away",
	},
	BackupForeign: {
		alert:  "CadastreBackupOfOtherCluster",
		text:   "has backups of another cluster in its backup directory",
		advice: "move them away, and give each cluster its own backup.folder",
	},
}

// backupFindings reports the problems with off-site and daily backups, and a cluster that saves neither.
func (r *Reading) backupFindings(now time.Time, list *findingList) {
	r.offsiteFindings(now, list)
	saves := r.Offsite() != nil
	for _, m := range r.Members.GetMembers() {
		if m.GetBackup() == nil {
			continue
		}
		saves = true
		lastBackupFindings(now, m.GetId(), m.GetBackup(), list)
		for _, files := range m.GetBackup().GetUnusable() {
			finding, isKnown := unusableBackups[files.GetReason()]
			if !isKnown {
				continue
			}
			list.add(draft{
				topic: TopicBackup, kind: "BackupUnusable", detail: []string{files.GetReason()}, alert: finding.alert,
				urgency: Soon, about: m.GetId(),
				text:    fmt.Sprintf("%s (%d in all): %s", finding.text, files.GetCount(), files.GetExample()),
				command: finding.advice,
			})
		}
	}
	if !saves && r.isEveryNodeReachable() {
		list.add(draft{
			topic: TopicBackup, kind: "NoBackups",
			urgency: Note, about: "backups",
			text:    "no node saves daily backups",
			command: backupDirAdvice,
		})
	}
}

// lastBackupFindings reports a node whose last daily backup failed, is overdue, or holds old data.
func lastBackupFindings(now time.Time, node string, state *clusterpb.BackupState, list *findingList) {
	savedAt := time.UnixMilli(state.GetLastAtMs()).UTC()
	stateAt := time.UnixMilli(state.GetStateAtMs()).UTC()
	saved := "saved its last backup at " + savedAt.Format(time.RFC3339)
	missing := draft{topic: TopicBackup, kind: "BackupMissing", alert: "CadastreBackupMissing", urgency: Soon, about: node}
	switch {
	case state.GetProblem() != "":
		missing.text = "cannot save its daily backup: " + state.GetProblem()
		list.add(missing)
	case state.GetLastAtMs() != 0 && now.Sub(savedAt).Abs() > BackupWarning:
		missing.text = saved
		missing.command = "look at its log and its clock"
		list.add(missing)
	}
	if state.GetStateAtMs() != 0 && savedAt.Sub(stateAt).Abs() > StaleBackup {
		list.add(draft{
			topic: TopicBackup, kind: "BackupStale", alert: "CadastreBackupStale",
			urgency: Soon, about: node,
			text:    saved + ", but the data in it is of " + stateAt.Format(time.RFC3339),
			command: "check that the node reaches the leader and that its clock is right; meanwhile run cadastre backup against the leader",
		})
	}
}
