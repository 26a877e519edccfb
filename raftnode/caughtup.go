package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// caughtUpInterval is how often a starting node looks whether its log is applied.
const caughtUpInterval = 20 * time.Millisecond

// CaughtUp waits until the state has everything that it had before the node was opened, as far as
// the log can tell. The log holds every entry that was ever applied, but also entries of which only
// a leader knows whether they are committed. CaughtUp does not wait for entries that a leader cuts
// off.
func (n *Node) CaughtUp(ctx context.Context) error {
	ticker := time.NewTicker(caughtUpInterval)
	defer ticker.Stop()
	for {
		left, err := n.leftToApply()
		if err != nil || left == 0 {
			return err
		}
		select {
		case <-ctx.Done():
			return unavailable(fmt.Sprintf("%d entries of the log are not applied yet", left), context.Cause(ctx))
		case <-ticker.C:
		}
	}
}

// leftToApply counts the entries that the log held when the node was opened and that are not yet in
// the state.
func (n *Node) leftToApply() (uint64, error) {
	last, err := n.log.LastIndex()
	if err != nil {
		return 0, fmt.Errorf("read the log's last index: %w", err)
	}
	applied := n.applied.get()
	goal, err := n.log.visibleUpTo(min(last, n.openedUpTo), applied)
	if errors.Is(err, raft.ErrLogNotFound) { // the log was cut after its bounds were read
		return 1, nil
	}
	return goal - applied, err
}
