package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/backup"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/durable"
	"cadastre/store"
)

// restoringDirName is the directory in the data directory in which a restored node is made. What an
// interrupted restore left there is removed by the next.
const restoringDirName = "restoring"

// restoreReason is what the audit log says about the commands of a restore.
const restoreReason = "the cluster was restored from a backup"

// Restore creates a node from the backup at from. It builds the node in a subdirectory of the data
// directory, and moves it into place when it is complete. The state is moved last, and nothing
// starts without a state, so a half-made node can never meet what is left of the old cluster.
//
// erasureList may name a list of erasures, in addition to the lists beside the backup and in the
// directory of backups.
func Restore(ctx context.Context, cfg *Config, from, erasureList string, log io.Writer) (*backup.Info, *RecoveryReport, error) {
	return restore(ctx, cfg, from, erasureList, log, restoreTerms{loginsFrom: time.Now()})
}

// restoreTerms is what a restore does beyond a recovery.
type restoreTerms struct {
	// loginsFrom is the time before which logins of staff are held.
	loginsFrom time.Time
	// readLostTime is set if the restore goes back on purpose. It is called with the restored state, and lost is its result.
	readLostTime func(context.Context, *store.Store) (lostTime, error)
	lost         lostTime
	// commands are applied after those of the restore.
	commands []*fsmpb.Command
}

func restore(ctx context.Context, cfg *Config, from, erasureList string, log io.Writer, terms restoreTerms,
) (info *backup.Info, report *RecoveryReport, err error) {
	logger, err := newLogger(&cfg.Log, log)
	if err != nil {
		return nil, nil, err
	}
	making := *cfg
	making.DataDir = filepath.Join(cfg.DataDir, restoringDirName)
	n := &node{cfg: &making, logger: logger, fatal: make(chan error, 1), restoreTerms: terms}
	if err := n.loadIdentity(); err != nil {
		return nil, nil, err
	}
	info, err = backup.ReadInfo(from)
	if err != nil {
		return nil, nil, err
	}
	if info.ClusterID != n.creds.ClusterID() {
		return nil, nil, fmt.Errorf("%s is a backup of cluster %s, but this node's certificate is of cluster %s: use certificates of the CA that the backup's cluster had",
			from, info.ClusterID, n.creds.ClusterID())
	}
	if n.erasures, err = readErasureLists(info.ClusterID, erasureList, backup.Beside(from), cfg.Backup.Folder); err != nil {
		return nil, nil, err
	}
	if err := clearForRestore(cfg); err != nil {
		return nil, nil, err
	}
	if err := makeDataDir(making.DataDir); err != nil {
		return nil, nil, err
	}
	info, err = backup.Unpack(from, making.storeDir())
	if err == nil {
		report, err = n.restoreAlone(ctx, cfg)
	}
	if err != nil {
		return nil, nil, errors.Join(err, os.RemoveAll(making.DataDir))
	}
	return info, report, putInPlace(cfg, &making)
}

// restoreAlone turns the unpacked state into the state of a single-node cluster that will run with
// cfg.
func (n *node) restoreAlone(ctx context.Context, cfg *Config) (report *RecoveryReport, err error) {
	if err := n.prepareSpace(); err != nil {
		return nil, err
	}
	if n.store, err = openStore(n.cfg); err != nil {
		return nil, err
	}
	if terms := &n.restoreTerms; terms.readLostTime != nil {
		terms.lost, err = terms.readLostTime(ctx, n.store)
	}
	if err == nil {
		report, err = n.becomeSoleMember(ctx, restoreReason, cfg)
	}
	return report, errors.Join(err, n.store.Close())
}

// clearForRestore refuses a data directory that is in use. It removes the remains of an interrupted
// restore: the directory restoringDirName, and a Raft log that was already moved into place without
// a state.
func clearForRestore(cfg *Config) error {
	entries, err := os.ReadDir(cfg.DataDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var names []string
	for _, e := range entries {
		// The zone keys and the fetched backup may be here already. The root of a file system has
		// lost+found.
		if e.Name() != filepath.Base(cfg.KeysDir()) && e.Name() != fetchedDirName && e.Name() != "lost+found" {
			names = append(names, e.Name())
		}
	}
	remains := []string{restoringDirName}
	if slices.Contains(names, restoringDirName) {
		remains = append(remains, filepath.Base(cfg.raftDir()))
	}
	for _, name := range names {
		if !slices.Contains(remains, name) {
			return fmt.Errorf("the data directory %s is in use: it holds %q; a restored node starts with an empty data directory", cfg.DataDir, name)
		}
	}
	for _, name := range remains {
		if err := os.RemoveAll(filepath.Join(cfg.DataDir, name)); err != nil {
			return fmt.Errorf("remove what an interrupted restore left: %w", err)
		}
	}
	return nil
}

// putInPlace moves the finished node into its data directory.
func putInPlace(cfg, making *Config) error {
	for _, move := range [][2]string{{making.raftDir(), cfg.raftDir()}, {making.storeDir(), cfg.storeDir()}} {
		if err := os.Rename(move[0], move[1]); err != nil {
			return fmt.Errorf("put the restored node in place: %w", err)
		}
		if err := durable.SyncDir(cfg.DataDir); err != nil {
			return fmt.Errorf("put the restored node in place: %w", err)
		}
	}
	return os.RemoveAll(making.DataDir)
}
