package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/backup"
	"cadastre/cluster/seed"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/tempdir"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
)

// rehearsalDirName is the directory in the data directory where a recovery is tried first. Its
// files are mostly hard links to those of the state.
const rehearsalDirName = "rehearsal"

// rehearseRecovery tries a recovery on a scratch copy. It finds what would stop the recovery
// halfway, before the log or the state is changed.
func (n *node) rehearseRecovery(ctx context.Context) (err error) {
	listener, err := net.Listen("tcp", n.cfg.Raft.Listen)
	if err != nil {
		return portError("raft", "raft.listen", n.cfg.Raft.Listen, err)
	}
	dir := filepath.Join(n.cfg.DataDir, rehearsalDirName)
	if err := errors.Join(listener.Close(), os.RemoveAll(dir), makeDataDir(dir)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := n.store.Checkpoint(filepath.Join(dir, seed.StateFolder)); err != nil {
		return err
	}
	scratch, err := store.Open(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, scratch.Close()) }()
	rehearsal := raftnode.NewRehearsal(scratch)
	if err := rehearsal.CatchUp(n.cfg.raftDir()); err != nil {
		return err
	}
	_, err = n.newTakeover(recoverReason, scratch, proposeTo(rehearsal)).run(ctx)
	return err
}

func proposeTo(rehearsal *raftnode.Rehearsal) proposeFunc {
	return func(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		return rehearsal.Apply(command, time.Now())
	}
}

// VerifiedBackup is a backup whose checksums and state hash are right.
type VerifiedBackup struct {
	*backup.Info
	// RestoreTried reports whether the steps of a restore were tried, and succeeded.
	RestoreTried    bool   `json:"restore_tried"`
	NotTriedBecause string `json:"not_tried_because,omitempty"`
}

// VerifyBackup checks a backup in a temporary directory below tempDir and tries the steps of a
// restore on it. A backup that would not restore is an error.
func VerifyBackup(ctx context.Context, path, tempDir string) (*VerifiedBackup, error) {
	return verifyBackup(ctx, path, tempDir, raftnode.FreeBytes)
}

func verifyBackup(ctx context.Context, path, tempDir string, freeBytes func(string) (uint64, error)) (_ *VerifiedBackup, err error) {
	const advice = "free some space, or name another directory with --temp-dir"
	info, err := backup.ReadInfo(path)
	if err != nil {
		return nil, err
	}
	dir, remove, err := tempdir.Make(tempDir, "cadastre-verify-")
	if err != nil {
		return nil, fmt.Errorf("make a temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	free, err := freeBytes(dir)
	if err != nil {
		return nil, err
	}
	if free < uint64(info.UnpackedBytes()) {
		return nil, fmt.Errorf("%s was not checked: unpacking it takes %d MiB, and %s has %d MiB free: %s",
			path, info.UnpackedBytes()>>20+1, tempDir, free>>20, advice)
	}
	stateDir := filepath.Join(dir, "backup")
	if info, err = backup.Unpack(path, stateDir); err != nil {
		return nil, err
	}
	if free, err = freeBytes(dir); err != nil {
		return nil, err
	}
	if free < minOfflineFreeBytes {
		return &VerifiedBackup{Info: info, NotTriedBecause: fmt.Sprintf("they need %d MiB beside the state, and %s has %d MiB left: %s",
			minOfflineFreeBytes>>20, tempDir, free>>20, advice)}, nil
	}
	if err := rehearseRestore(ctx, stateDir, erasureLists{}); err != nil {
		return nil, fmt.Errorf("%s is whole, but this program could not restore it: %w", path, err)
	}
	return &VerifiedBackup{Info: info, RestoreTried: true}, nil
}

// rehearseRestore tries a restore on the unpacked state. It picks the case with the most steps: the
// node is not in the state, and the certificate authorities have to be stored again.
func rehearseRestore(ctx context.Context, stateDir string, erasures erasureLists) (err error) {
	scratch, err := store.Open(stateDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, scratch.Close()) }()
	t := &takeover{
		store: scratch, propose: proposeTo(raftnode.NewRehearsal(scratch)), reason: restoreReason,
		fittingTrust: func(trusted [][]byte) [][]byte { return trusted }, caFile: "the backup", erasures: erasures,
		terms: restoreTerms{loginsFrom: time.Now()},
	}
	nodes, err := members(scratch)
	if err != nil {
		return err
	}
	for i := 1; t.self.ID == "" || slices.ContainsFunc(nodes, func(m registry.Node) bool { return m.ID == t.self.ID }); i++ {
		t.self = registry.Node{ID: fmt.Sprint("restored-", i), RaftAddress: "restored.invalid:1", GRPCAddress: "restored.invalid:2"}
	}
	_, err = t.run(ctx)
	return err
}
