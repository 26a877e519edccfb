package scale

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/internal/pause"
)

const (
	// namesPerDailyChange is the number of names for each name that changes on a day. With a
	// renewal and a few updates a year, one name in a hundred changes each day.
	namesPerDailyChange = 100
	maxBackupTime       = 2 * time.Hour
)

// measureBackups has the node save an incremental backup before and after a day's changes. The node
// must be stopped when it is called.
func (n *node) measureBackups(ctx context.Context) (err error) {
	dir := filepath.Join(n.home, "backups")
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.stop(), os.RemoveAll(dir)) }()

	first, err := n.backUp(ctx, dir)
	if err != nil {
		return err
	}
	saved, err := filepath.Glob(filepath.Join(dir, "*.backup"))
	if err != nil || len(saved) != 1 {
		return errors.Join(err, fmt.Errorf("%s has %d backups, want one", dir, len(saved)))
	}
	whole := diskBytes(saved[0])
	n.say("a start and the first backup", "%.1f MB written; %s", float64(whole)/(1<<20), first)

	changes := n.names / namesPerDailyChange
	if err := errors.Join(n.createNames(ctx, changes), n.awaitPublished(ctx), n.stop()); err != nil {
		return err
	}
	// A renamed backup does not count as today's, but the next one builds on it.
	yesterday := filepath.Join(dir, "cadastre-"+n.Info.Nodes[0].ID+"-"+time.Now().UTC().AddDate(0, 0, -1).Format("20060102T150405Z")+".backup")
	if err := os.Rename(saved[0], yesterday); err != nil {
		return err
	}
	second, err := n.backUp(ctx, dir)
	if err != nil {
		return err
	}
	if saved, err = filepath.Glob(filepath.Join(dir, "*.backup")); err != nil || len(saved) != 2 {
		return errors.Join(err, fmt.Errorf("%s has %d backups, want two", dir, len(saved)))
	}
	written, err := newBytes(saved[1], yesterday) // the names sort by time
	if err != nil {
		return err
	}
	n.say(fmt.Sprintf("a start and the backup after %d creates", changes), "%.1f MB written; %s", float64(written)/(1<<20), second)
	return nil
}

// newBytes adds up the sizes of the files of a backup that are not hard links to files of the
// backup before.
func newBytes(backup, before string) (total int64, err error) {
	entries, err := os.ReadDir(backup)
	if err != nil {
		return 0, err
	}
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil {
			return 0, err
		}
		if old, err := os.Stat(filepath.Join(before, entry.Name())); err != nil || !os.SameFile(info, old) {
			total += info.Size()
		}
	}
	return total, nil
}

// backUp starts the node, which then makes up for the backup that it has missed, and waits for that
// backup.
func (n *node) backUp(ctx context.Context, dir string) (cost, error) {
	ctx, cancel := context.WithTimeout(ctx, maxBackupTime)
	defer cancel()
	start := func() error { return n.startWith(fmt.Sprintf("[backup]\nfolder = %q\nincremental = true\n", dir)) }
	return n.watch(ctx, start, func() error {
		for !n.hasLogged("backup saved and read back") {
			if n.hasLogged("no backup could be saved") {
				return fmt.Errorf("the backup failed: see %s", n.Info.Nodes[0].Log)
			}
			if err := pause.For(ctx, 200*time.Millisecond); err != nil {
				return err
			}
		}
		return nil
	})
}

// createNames registers count names that sort among the existing ones.
func (n *node) createNames(ctx context.Context, count int) error {
	if err := n.awaitPublished(ctx); err != nil {
		return err
	}
	callers, err := n.connect(ctx)
	defer closeAll(callers)
	if err != nil {
		return err
	}
	var group errgroup.Group
	for first, c := range callers {
		group.Go(func() (err error) {
			for i := first; i < count && err == nil; i += len(callers) {
				err = c.create(ctx)
			}
			return err
		})
	}
	return group.Wait()
}
