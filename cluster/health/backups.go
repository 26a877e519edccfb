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

// unusableBackups has the finding for each of these reasons.
var unusableBackups = map[string]struct{ alert, text, advice string }{
	BackupDamaged: {
		"CadastreBackupDamaged", "has damaged files among its backups",
		"check the disk, and delete them or replace them with copies that pass cadastre backup verify; the node's log names each",
	},
	BackupFuture: {
		"CadastreBackupFromFuture", "has backups that are dated in the future",
		"check the node's clock; if it is right, delete them or move them away",
	},
	BackupForeign: {
		"CadastreBackupOfOtherCluster", "has backups of another cluster in its backup directory",
		"move them away, and give each cluster its own backup.folder",
	},
}

func (r *Reading) backupFindings(now time.Time, on findingAdder) {
	r.offsiteFindings(now, on)
	saves := r.Offsite() != nil
	for _, m := range r.Members.GetMembers() {
		if m.GetBackup() == nil {
			continue
		}
		saves = true
		lastBackupFindings(now, m.GetId(), m.GetBackup(), on)
		for _, files := range m.GetBackup().GetUnusable() {
			if finding, isKnown := unusableBackups[files.GetReason()]; isKnown {
				text := fmt.Sprintf("%s (%d in all): %s", finding.text, files.GetCount(), files.GetExample())
				on(TopicBackup, "BackupUnusable", finding.alert, files.GetReason())(Soon, m.GetId(), text, finding.advice)
			}
		}
	}
	if !saves && r.isEveryNodeReachable() {
		on(TopicBackup, "NoBackups", "")(Note, "backups", "no node saves daily backups", backupDirAdvice)
	}
}

func lastBackupFindings(now time.Time, node string, state *clusterpb.BackupState, on findingAdder) {
	savedAt, stateAt := time.UnixMilli(state.GetLastAtMs()).UTC(), time.UnixMilli(state.GetStateAtMs()).UTC()
	saved := "saved its last backup at " + savedAt.Format(time.RFC3339)
	switch add := on(TopicBackup, "BackupMissing", "CadastreBackupMissing"); {
	case state.GetProblem() != "":
		add(Soon, node, "cannot save its daily backup: "+state.GetProblem(), "")
	case state.GetLastAtMs() != 0 && now.Sub(savedAt).Abs() > BackupWarning:
		add(Soon, node, saved, "look at its log and its clock")
	}
	if state.GetStateAtMs() != 0 && savedAt.Sub(stateAt).Abs() > StaleBackup {
		on(TopicBackup, "BackupStale", "CadastreBackupStale")(Soon, node, saved+", but the data in it is of "+stateAt.Format(time.RFC3339),
			"check that the node reaches the leader and that its clock is right; meanwhile run cadastre backup against the leader")
	}
}
