package raftnode

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// OldestStoredEntry returns the first entry that the files of the log still hold, 0 if they hold
// none. It may be older than the log's first index.
func (n *Node) OldestStoredEntry() uint64 { return n.log.entries.OldestStored() }

// SealLog ends the file that holds the entry at index, so that later entries go into a new file,
// which ScrubLog will leave alone. It reports whether the new file has begun.
func (n *Node) SealLog(index uint64) bool {
	_, found := n.log.entries.Seal(index)
	return found
}

// ScrubLog deletes the files with the entries up to the index, once they are sealed and no joining
// node holds the log. A node that still needs them gets a checkpoint instead.
func (n *Node) ScrubLog(index uint64) error {
	r, err := n.running()
	if err != nil {
		return err
	}
	next, isSealed := n.log.entries.Seal(index)
	last, err := n.log.LastIndex()
	if err != nil || !isSealed || last < next {
		return err
	}
	n.cutMu.Lock()
	defer n.cutMu.Unlock()
	defer n.setTrailing(r, n.retained())
	if isHeld := n.setTrailing(r, min(last-next+1, n.retained())); isHeld {
		return nil
	}
	if err := r.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return fmt.Errorf("cut the log: %w", err)
	}
	return nil
}
