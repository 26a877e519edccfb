package node

import (
	"context"
	"errors"
	"fmt"
	"io"

	"cadastre/backup"
	"cadastre/raftnode"
	"cadastre/store"
)

// Held describes the data of a stopped node.
type Held struct {
	// State is the result of reading every row, and Log the Raft log's own summary.
	State *backup.VerifiedState
	Log   raftnode.LocalState
}

// openStopped opens the data of a node that does not run.
func openStopped(open storeOpener, cfg *Config, log io.Writer) (*node, error) {
	logger, err := newLogger(&cfg.Log, log)
	if err != nil {
		return nil, err
	}
	n := &node{cfg: cfg, logger: logger, fatal: make(chan error, 1)}
	if err := n.loadIdentity(); err != nil {
		return nil, err
	}
	return n, n.openStateWith(open)
}

// Inspect verifies the data of a stopped node. It writes no file, because it may run as root, and
// the node could not use a file that root owns.
func Inspect(cfg *Config, log io.Writer) (*Held, error) {
	unlock, err := lockDataDir(cfg)
	if err != nil {
		return nil, err
	}
	defer unlock()
	n, err := openStopped(store.OpenReadOnly, cfg, log)
	if err != nil {
		return nil, err
	}
	stored, err := n.inspect()
	if err = errors.Join(err, n.store.Close()); err != nil {
		return nil, err
	}
	return stored, nil
}

func (n *node) inspect() (stored *Held, err error) {
	stored = &Held{}
	if stored.State, err = backup.VerifyOpenState(n.store); err != nil {
		return nil, err
	}
	stored.Log, err = raftnode.InspectLocal(n.cfg.raftDir(), n.store)
	return stored, err
}

// BeyondState is the number of log entries that are not in the state.
func (h *Held) BeyondState() uint64 {
	return h.Log.LastLogIndex - min(h.Log.LastLogIndex, h.State.AppliedIndex)
}

// recoverReason is what the audit log says about the commands of a recovery.
const recoverReason = "the cluster was recovered after the loss of its majority"

// Recover makes a stopped node the only member of its cluster. It returns a description of the
// node's data afterwards, and a report of the changes.
func Recover(ctx context.Context, cfg *Config, log io.Writer) (stored *Held, report *RecoveryReport, err error) {
	n, err := openStopped(store.OpenSized, cfg, log)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, n.store.Close()) }()
	if stored, err = n.inspect(); err != nil {
		return nil, nil, err
	}
	committed := stored.BeyondState()
	if err := n.prepareSpace(); err != nil {
		return nil, nil, err
	}
	if n.erasures, err = readErasureLists(n.creds.ClusterID(), "", cfg.Backup.Folder); err != nil {
		return nil, nil, fmt.Errorf("%w (nothing was changed)", err)
	}
	if err := n.rehearseRecovery(ctx); err != nil {
		return nil, nil, fmt.Errorf("%w (nothing was changed)", err)
	}
	if report, err = n.becomeSoleMember(ctx, recoverReason, cfg); err != nil {
		return nil, nil, err
	}
	report.Committed = committed
	stored, err = n.inspect() // read from the disk again
	return stored, report, err
}
