package node

import (
	"context"
	"errors"
	"time"

	"cadastre/internal/pause"
	"cadastre/raftnode"
	"cadastre/store"
)

const (
	// scrubCheckInterval is how often a node checks whether a scrub is due, which removes erased
	// data from its files. It is also the least time that peers get to read the log before it is
	// cut.
	scrubCheckInterval = 2 * time.Second
	// scrubRetry is the wait after a scrub that failed.
	scrubRetry = 10 * time.Minute
	// scrubLogRetry keeps a node from taking one turn at heavy work after another while a joining
	// node prevents the log from being cut.
	scrubLogRetry = 20 * time.Second
)

// scrubStore removes erased data from the files of the database, whenever that is due.
func (n *node) scrubStore(ctx context.Context) error {
	for wait := scrubCheckInterval; pause.For(ctx, wait) == nil; {
		wait = scrubCheckInterval
		if n.raft.Disk().IsLow {
			continue // merges need room; if this lasts, the scrub is reported as overdue
		}
		need, _, err := n.scrubNeeds()
		if err == nil && need.IsDue {
			err = n.inTurn(ctx, "scrub of the database", n.scrubStoreNow)
		}
		if err != nil && !errors.Is(err, context.Canceled) {
			n.logger.Warn("erased data could not be removed from the files of the database", "error", err, "again_in", scrubRetry)
			wait = scrubRetry
		}
	}
	return nil
}

func (n *node) scrubStoreNow(ctx context.Context) error {
	began := time.Now()
	isDone, err := n.store.Scrub(ctx, func() (uint64, error) { return n.spareBytes(n.cfg.storeDir()) })
	if isDone {
		n.logger.Info("erased data has left the files of the database", "took", time.Since(began).Round(time.Millisecond))
	}
	return err
}

// spareBytes measures the free space of the directory that is above the node's low-water mark.
func (n *node) spareBytes(dir string) (uint64, error) {
	free, err := raftnode.FreeBytes(dir)
	return free - min(free, n.raft.Disk().LowWaterBytes), err
}

// scrubLog removes the entries that brought erased data from the files of the log.
func (n *node) scrubLog(ctx context.Context) error {
	var sealed uint64 // the files up to this entry were complete at the last look
	for wait := scrubCheckInterval; pause.For(ctx, wait) == nil; {
		wait = scrubCheckInterval
		_, need, err := n.scrubNeeds()
		switch {
		case err != nil || need.Through == 0:
		case need.IsDue && need.Through == sealed:
			err = n.inTurn(ctx, "scrub of the log", func(context.Context) error { return n.raft.ScrubLog(need.Through) })
			if n.raft.OldestStoredEntry() <= need.Through {
				wait = scrubLogRetry
			}
		case n.raft.SealLog(need.Through):
			sealed = need.Through
		}
		if err != nil && ctx.Err() == nil {
			n.logger.Warn("erased data could not be removed from the log yet", "error", err)
		}
	}
	return nil
}

// scrubNeeds returns whether the files of the database, and those of the log, need a scrub.
func (n *node) scrubNeeds() (database, log store.ScrubNeed, err error) {
	err = n.store.View(func(tx *store.ReadTx) error {
		database = tx.ScrubNeed(tx.Scrubbed())
		if oldest := n.raft.OldestStoredEntry(); oldest > 0 {
			log = tx.ScrubNeed(oldest - 1)
		}
		return nil
	})
	return database, log, err
}

// erasureAge returns for how long the oldest erasure has been under way.
func (n *node) erasureAge() (age time.Duration) {
	_ = n.store.View(func(tx *store.ReadTx) error { // a store that cannot be read has its own finding
		if since := tx.ErasingSince(); !since.IsZero() {
			age = tx.Now().Sub(since)
		}
		return nil
	})
	return age
}

// isScrubOverdue reports whether data may still be in this node's files that should have left them.
func (n *node) isScrubOverdue() bool {
	database, log, err := n.scrubNeeds()
	return err == nil && (database.IsOverdue || log.IsOverdue)
}
