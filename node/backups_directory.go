package node

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cadastre/backup"
	"cadastre/cluster/health"
)

// The directory of backups belongs to the operator, and other nodes and clusters may write there too.
// So a file counts as this node's daily backup, and is ever removed, only if its manifest says so.

const (
	backupSuffix = ".backup"
	backupStamp  = "20060102T150405Z"
	// backupClockSlack is how far the clock may be set back before the last backup is in the future.
	backupClockSlack = 5 * time.Minute
)

// backupFile is a backup whose manifest could be read.
type backupFile struct {
	*backup.Info
	path      string
	isDamaged bool
}

// isStale reports whether the node was far behind when it saved the backup.
func (f *backupFile) isStale() bool {
	return !f.StateAt.IsZero() && f.TakenAt.Sub(f.StateAt) > health.StaleBackup
}

// backupListing is what a node finds in its directory of backups.
type backupListing struct {
	// own are the node's daily backups, oldest first, without those that are dated in the future.
	own []backupFile
	// renamed are the node's daily backups that have been given other names. Renaming a backup
	// makes it the operator's.
	renamed []backupFile
	// unusable has, for each reason, descriptions of the files that cannot be relied on. Status
	// reports them as findings.
	unusable map[string][]string
}

func (l *backupListing) report(reason, format string, args ...any) {
	l.unusable[reason] = append(l.unusable[reason], fmt.Sprintf(format, args...))
}

// newestBackup returns the newest of the backups that are not known to be damaged, or nil.
func newestBackup(files []backupFile) (newest *backupFile) {
	for i, f := range files {
		if !f.isDamaged && (newest == nil || f.TakenAt.After(newest.TakenAt)) {
			newest = &files[i]
		}
	}
	return newest
}

func (b *backups) prefix() string { return "cadastre-" + b.nodeID + "-" }

func (b *backups) pathAt(at time.Time) string {
	return filepath.Join(b.cfg.Folder, b.prefix()+at.UTC().Format(backupStamp)+backupSuffix)
}

// hasDailyName reports whether the path is named like a daily backup of this node, plus the ending.
func (b *backups) hasDailyName(path, ending string) bool {
	stamp, hasPrefix := strings.CutPrefix(filepath.Base(path), b.prefix())
	stamp, hasSuffix := strings.CutSuffix(stamp, backupSuffix+ending)
	_, err := time.Parse(backupStamp, stamp)
	return hasPrefix && hasSuffix && err == nil
}

// isOwn reports whether this node saved the backup, and under the name that it has now. The caller
// has checked the cluster id.
func (b *backups) isOwn(f backupFile) bool {
	// Up to release 0.3.0 a manifest has neither the node nor the time of the state. Only daily backups
	// were dated to a whole second then.
	isOldDaily := f.Node == "" && f.StateAt.IsZero() && f.TakenAt.Nanosecond() == 0
	return (f.Node == b.nodeID || isOldDaily) && f.path == b.pathAt(f.TakenAt)
}

// list reads the manifests in the directory, and changes nothing.
func (b *backups) list() (*backupListing, error) {
	entries, err := os.ReadDir(b.cfg.Folder)
	if err != nil {
		return nil, fmt.Errorf(`look into the directory of backups (key "backup.folder"): %w`, err)
	}
	found := &backupListing{unusable: map[string][]string{}}
	for _, entry := range entries {
		switch path := filepath.Join(b.cfg.Folder, entry.Name()); {
		case !entry.IsDir() && !entry.Type().IsRegular(): // a node makes no symbolic links
		case strings.HasSuffix(path, backupSuffix):
			b.classify(path, found)
		case b.hasDailyName(path, ".partial") || b.hasDailyName(path, ".partial.state"):
			found.report(health.BackupDamaged, "%s seems to be left from an interrupted backup of an earlier release", path)
		}
	}
	_, err = backup.ReadErasureList(backup.ErasureListPath(b.cfg.Folder, b.clusterID), b.clusterID)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) { // saveErasures reports the latter
		found.report(health.BackupDamaged, "%v", err)
	}
	slices.SortFunc(found.own, func(a, b backupFile) int { return a.TakenAt.Compare(b.TakenAt) })
	return found, nil
}

// classify adds a file to the listing, unless it is none of this node's business.
func (b *backups) classify(path string, to *backupListing) {
	info, err := backup.ReadInfo(path)
	switch f := (backupFile{Info: info, path: path}); {
	case err != nil:
		if b.hasDailyName(path, "") && !backup.IsRemoved(path) {
			to.report(health.BackupDamaged, "%v", err)
		}
	case f.ClusterID != b.clusterID:
		to.report(health.BackupForeign, "%s is of cluster %s", path, f.ClusterID)
	case !b.isOwn(f):
		if f.Node == b.nodeID {
			to.renamed = append(to.renamed, f)
		}
	case f.TakenAt.Sub(b.now()) > backupClockSlack: // it is kept, because it may be today's clock that is wrong
		to.report(health.BackupFuture, "%s is dated %s", path, f.TakenAt.Format(time.RFC3339))
	default:
		damage := b.damage[filepath.Base(path)]
		if err := backup.CheckSizes(path, info); err != nil {
			damage = err.Error()
		}
		if f.isDamaged = damage != ""; f.isDamaged {
			to.report(health.BackupDamaged, "%s: %s", path, damage)
		}
		to.own = append(to.own, f)
	}
}

// removeOld removes the node's backups beyond the number to keep, but never the newest whole one. It
// reports whether it has removed any.
func (b *backups) removeOld(own []backupFile) (removed bool, err error) {
	newest := newestBackup(own)
	for _, old := range own[:max(0, len(own)-cmp.Or(b.cfg.Keep, defaultKeptBackups))] {
		if newest != nil && old.path == newest.path {
			continue
		}
		if failed := backup.Remove(old.path, old.Info); failed != nil {
			err = cmp.Or(err, fmt.Errorf("remove an old backup: %w", failed))
			continue
		}
		removed = true
		b.log.Info("old backup removed", "file", old.path)
	}
	return removed, err
}
