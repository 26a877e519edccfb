package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"cadastre/backup"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// erasureListInterval is how soon a new erasure is written to the list beside the backups.
	// erasureListRefresh is how soon that list is written again if it was lost.
	erasureListInterval, erasureListRefresh = time.Second, 10 * time.Minute
	// maxOfflineErasing bounds how long repeated erasures delay a restore. The node does the rest
	// once it runs.
	maxOfflineErasing = time.Minute
)

// keepErasureList keeps the list of erasures in the directory of backups up to date.
func (n *node) keepErasureList(ctx context.Context) error {
	var listed uint64
	var next time.Time // of the next attempt, even without a new erasure
	for pause.For(ctx, erasureListInterval) == nil {
		var erasures []registry.Erasure
		isDue := false
		err := n.store.View(func(tx *store.ReadTx) error {
			if count := tx.CountErasures(); count != listed || time.Now().After(next) {
				erasures = tx.Erasures()
				listed = count
				isDue = true
			}
			return nil
		})
		if err != nil || !isDue {
			continue
		}
		next = time.Now().Add(erasureListRefresh)
		if err := n.backups.saveErasures(erasures); err != nil {
			n.logger.Error("the list of erasures could not be saved beside the backups", "error", err, "again_in", backupDirRetry)
			next = time.Now().Add(backupDirRetry)
		}
	}
	return nil
}

// saveErasures adds erasures to the list beside the backups. If that fails or hangs, the node's
// status shows it.
func (b *backups) saveErasures(erasures []registry.Erasure) error {
	b.mu.Lock()
	b.listBegan = b.now()
	b.mu.Unlock()
	_, err := backup.SaveErasureList(b.cfg.Folder, b.clusterID, erasures)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.listBegan = time.Time{}
	b.listError = ""
	if err != nil {
		b.listError = err.Error() + "; until that is mended, a restore may bring erased data back"
	}
	return err
}

// erasureLists holds the erasures that a restored state must have, and the files from which they
// were read.
type erasureLists struct {
	erasures []registry.Erasure
	files    []string
}

// readErasureLists reads lists of erasures: the file named, which must exist unless named is empty,
// and the list in each of dirs that has one.
func readErasureLists(clusterID, named string, dirs ...string) (lists erasureLists, err error) {
	paths := []string{named}
	for _, dir := range dirs {
		if dir != "" {
			paths = append(paths, backup.ErasureListPath(dir, clusterID))
		}
	}
	seen := map[string]bool{"": true}
	for _, path := range paths {
		if seen[path] {
			continue
		}
		seen[path] = true
		erasures, err := backup.ReadErasureList(path, clusterID)
		if errors.Is(err, fs.ErrNotExist) && path != named {
			continue
		}
		if err != nil {
			return lists, err
		}
		lists.erasures = append(lists.erasures, erasures...)
		lists.files = append(lists.files, path)
	}
	return lists, nil
}

// repeatErasures repeats the listed erasures that the restored state lacks, and adds them to the
// report.
func (t *takeover) repeatErasures(ctx context.Context, report *RecoveryReport) (err error) {
	var missing []registry.Erasure
	err = t.store.View(func(tx *store.ReadTx) error {
		missing = backup.MissingErasures(tx.Erasures(), t.erasures.erasures)
		for _, e := range missing {
			if e.Kind == registry.ErasureOfContact && tx.SubjectOf(&e) == nil && !slices.Contains(report.UnknownErased, string(e.ROID)) {
				report.UnknownErased = append(report.UnknownErased, string(e.ROID))
			}
		}
		return nil
	})
	repeat := func(e *fsmpb.Erasure) error {
		return t.commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_ErasureRepeat{ErasureRepeat: &fsmpb.ErasureRepeat{Erasure: e}}})
	}
	for i := 0; err == nil && i < len(missing); i++ {
		if err = repeat(privacy.ErasureToProto(&missing[i])); err != nil {
			err = fmt.Errorf("repeat the erasure of %s: %w", missing[i].About(), err)
		}
	}
	isErasing := len(missing) > 0
	for began := time.Now(); err == nil && isErasing && time.Since(began) < maxOfflineErasing; {
		err = errors.Join(repeat(nil), t.store.View(func(tx *store.ReadTx) error {
			isErasing = tx.IsErasing()
			return nil
		}))
	}
	report.ErasureLists = t.erasures.files
	report.RepeatedErasures = len(missing)
	return err
}
