package retention

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

// Names in the directory that is kept between runs.
const (
	clusterDir = "cluster"     // the cluster that runs; its configuration names this path
	emptyDir   = "empty"       // a copy of the cluster from before the fill
	stateDir   = "filled"      // the store with the contacts
	recordFile = "filled.json" // written last
)

// kept describes a filled state, from which every run starts afresh.
type kept struct {
	Contacts  int      `json:"contacts"`
	BasePort  int      `json:"base_port"`
	StoreDirs []string `json:"store_dirs"`

	bin, dir string
}

func (k *kept) path(name string) string { return filepath.Join(k.dir, name) }

func (k *kept) config() devcluster.Config {
	return devcluster.Config{Binary: k.bin, Dir: k.path(clusterDir), BasePort: k.BasePort, Args: []string{"--clock", "manual"}}
}

// openKept returns the filled state in the directory. It fills the directory first, unless an
// earlier run has.
func openKept(ctx context.Context, bin, dir string, contacts int) (*kept, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	k := &kept{bin: bin, dir: dir, Contacts: contacts}
	text, err := os.ReadFile(k.path(recordFile))
	if errors.Is(err, fs.ErrNotExist) {
		return k, k.fill(ctx)
	}
	if err == nil {
		err = json.Unmarshal(text, k)
	}
	if err == nil && k.Contacts != contacts {
		err = fmt.Errorf("%s has %d contacts, not %d: name another directory", dir, k.Contacts, contacts)
	}
	return k, err
}

func (k *kept) fill(ctx context.Context) (err error) {
	if entries, _ := os.ReadDir(k.dir); len(entries) > 0 { // a missing directory is made
		return fmt.Errorf("%s is not empty and has no finished fill: remove it, or name another directory", k.dir)
	}
	began := time.Now()
	if k.BasePort, err = devcluster.FreeBasePort(); err != nil {
		return err
	}
	c, err := devcluster.Start(ctx, k.config())
	if err != nil {
		return err
	}
	info, err := c.Info()
	if err == nil {
		err = errors.Join(load.MakeHost(ctx, info), load.EqualHashes(ctx, c, len(info.Nodes)))
	}
	if err = errors.Join(err, c.Stop()); err != nil {
		return err
	}
	k.StoreDirs = bulk.StoreDirs(info)
	if err := errors.Join(copyDir(ctx, k.path(clusterDir), k.path(emptyDir)), bulk.Share(k.StoreDirs[0], k.path(stateDir))); err != nil {
		return err
	}
	if err := bulk.FillContacts(ctx, k.path(stateDir), k.Contacts); err != nil {
		return err
	}
	fmt.Printf("made %d contacts in %.0f s\n", k.Contacts, time.Since(began).Seconds())
	text, err := json.Marshal(k)
	if err != nil {
		return err
	}
	return os.WriteFile(k.path(recordFile), text, 0o600)
}

// start gives every node a fresh copy of the filled state, replacing whatever an earlier run has
// left, and starts the nodes.
func (k *kept) start(ctx context.Context) (*devcluster.Cluster, error) {
	if err := os.RemoveAll(k.path(clusterDir)); err != nil {
		return nil, err
	}
	if err := copyDir(ctx, k.path(emptyDir), k.path(clusterDir)); err != nil {
		return nil, err
	}
	if err := bulk.Share(k.path(stateDir), k.StoreDirs...); err != nil {
		return nil, err
	}
	return devcluster.Start(ctx, k.config())
}

// copyDir copies a directory with cp, because os.CopyFS does not keep the modes of private keys.
func copyDir(ctx context.Context, from, to string) error {
	if out, err := exec.CommandContext(ctx, "cp", "-Rp", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s: %w: %s", from, err, out)
	}
	return nil
}
