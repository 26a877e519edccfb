package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"cadastre/backup/offsite"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
	"cadastre/zone/keystore"
)

// fetchedDirName is the directory in the data directory that holds a fetched copy until it is
// restored.
const fetchedDirName = "fetched"

// RestoreCopy is like Restore, for a copy in the backup storage, with its DNSSEC keys and erasures.
// The given commands are applied after those of the restore.
func RestoreCopy(ctx context.Context, cfg *Config, plan *offsite.Plan, log io.Writer, commands ...*fsmpb.Command,
) (report *RecoveryReport, err error) {
	if err := clearForRestore(cfg); err != nil {
		return nil, err
	}
	dir := filepath.Join(cfg.DataDir, fetchedDirName)
	if err := errors.Join(os.RemoveAll(dir), makeDataDir(dir)); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys, err := keystore.Open(cfg.KeysDir(), cfg.sealFile())
	if err != nil {
		return nil, err
	}
	for _, key := range plan.Keys {
		if len(key.Private) == 0 {
			continue // the report names it, unless the HSM has it
		}
		if err := keys.Put(key.ZoneKey(), key.Private); err != nil {
			return nil, err
		}
	}
	fetched, err := plan.Fetch(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("fetch the copy: %w", err)
	}
	terms := restoreTerms{loginsFrom: cmp.Or(plan.LoginsFrom, time.Now()), commands: commands}
	if plan.GoesBack {
		terms.readLostTime = func(ctx context.Context, restored *store.Store) (lostTime, error) {
			return readLostTime(ctx, plan, dir, restored, store.SizesFor(cfg.memoryBytes()/2))
		}
	}
	if _, report, err = restore(ctx, cfg, fetched, "", log, terms); err != nil {
		return nil, err
	}
	// The fetched list is about to be deleted, so name its source.
	report.ErasureLists[0] = plan.Storage.Destination
	return report, nil
}
