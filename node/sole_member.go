package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/keystore"
)

const (
	// soleMemberTimeout bounds applying what the log holds beyond the state, an election of
	// one, and a commit for each node.
	soleMemberTimeout = 10 * time.Minute
	// minOfflineFreeBytes must be free before this begins: room for the few entries that it
	// adds, and for what the log and the state each allocate at once.
	minOfflineFreeBytes = 64 << 20
	// offlineLowWaterMB stands for the node's own mark while it runs alone: that one keeps
	// room against the load of registrars, of which there is none here.
	offlineLowWaterMB = 1
)

// becomeSoleMember makes this node, which does not run, the only voter and the only member of its
// cluster. The Raft configuration changes by an entry that it adds to its own log; the table of
// nodes changes by ordinary commands, committed in this process, so that the state is still what
// its log gives. May be repeated if it was interrupted. prepareSpace comes first. keysOf is the
// configuration that names the private keys.
func (n *node) becomeSoleMember(ctx context.Context, reason string, keysOf *Config) (*RecoveryReport, error) {
	if err := raftnode.MakeSoleVoter(n.cfg.raftDir(), n.store, n.cfg.NodeID, n.cfg.advertisedRaft()); err != nil {
		return nil, err
	}
	n.isTakingOver = true
	alone := func(context.Context, string, uint64) error { return errors.New("there is no other voter") }
	if err := n.openRaft(alone); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	running, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		done <- n.raft.Run(running)
		cancel() // a node that ended by itself will never lead
	}()
	report, err := n.takeOver(ctx, reason, keysOf)
	stop()
	if err = errors.Join(err, <-done); err != nil {
		return nil, err
	}
	if err := n.beginLogLife(time.Now()); err != nil {
		return nil, err
	}
	return report, n.store.Flush()
}

// takeOver sends the commands of becomeSoleMember. Signing zones again takes as long as they are
// large, so it is outside the time limit.
func (n *node) takeOver(ctx context.Context, reason string, keysOf *Config) (*RecoveryReport, error) {
	limited, cancel := context.WithTimeout(ctx, soleMemberTimeout)
	defer cancel()
	if err := n.waitAllApplied(limited); err != nil {
		return nil, err
	}
	t := n.newTakeover(reason, n.store, n.raft.Propose)
	stateAt, err := t.stateTime()
	if err != nil {
		return nil, err
	}
	var running []uint64
	if err := n.store.View(func(tx *store.ReadTx) error { running = tx.RunningPlans(); return nil }); err != nil {
		return nil, err
	}
	report, err := t.run(limited)
	if err != nil {
		return report, err
	}
	for _, command := range n.restoreTerms.commands {
		if err := t.commit(limited, command); err != nil {
			return report, err
		}
	}
	report.StoppedPlans = running
	adopter := &keyAdopter{takeover: t, logger: n.logger, stateAt: stateAt, report: report}
	files, err := keystore.Open(keysOf.KeysDir(), keysOf.sealFile())
	var token *keystore.Token
	if err == nil {
		token, err = n.openToken(keysOf)
	}
	if err != nil {
		adopter.problem("No private key can be read: %v.", err)
		return report, adopter.listMissing(func(*registry.ZoneKey) bool { return keysOf.Keys.PKCS11.Module == "" }) // an HSM may still have them
	}
	if token != nil {
		defer func() { _ = token.Close() }() // nothing was written to it
	}
	adopter.keys = keystore.NewKeys(files, token)
	return report, adopter.run(ctx)
}

// prepareSpace refuses a file system that is almost full before anything is written, and
// sets aside the low-water mark: a node that is recovered for want of space is below it.
func (n *node) prepareSpace() error {
	free, err := raftnode.FreeBytes(n.cfg.DataDir)
	if err != nil {
		return err
	}
	if free < minOfflineFreeBytes {
		return fmt.Errorf("the file system of %s has %d MiB free and %d are needed: free some space, or move the data directory to a larger file system, and run this again",
			n.cfg.DataDir, free>>20, minOfflineFreeBytes>>20)
	}
	cfg := *n.cfg
	cfg.Disk.LowWaterMB = offlineLowWaterMB
	n.cfg = &cfg
	return nil
}

// members returns the nodes of the state.
func members(st *store.Store) (nodes []registry.Node, err error) {
	err = st.View(func(tx *store.ReadTx) error {
		nodes = tx.Nodes()
		return nil
	})
	return nodes, err
}

// waitAllApplied waits until this node leads and has applied its whole log.
func (n *node) waitAllApplied(ctx context.Context) error {
	if err := waitLeading(ctx, n); err != nil {
		return err
	}
	index, err := n.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return n.raft.WaitApplied(ctx, index)
}

func (n *node) featureLevel() (level uint32, err error) {
	err = n.store.View(func(tx *store.ReadTx) error {
		level = tx.FeatureLevel()
		return nil
	})
	return level, err
}
