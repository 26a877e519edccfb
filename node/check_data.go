package node

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"cadastre/cluster"
	"cadastre/raftnode"
	"cadastre/store"
)

// stateAttempts is how many times Check tries to open the state of a running node, which keeps
// replacing its files.
const stateAttempts = 3

// checkData looks at the data directory, and reports whether the start would go on to open the state.
func (c *Checked) checkData(cfg *Config) bool {
	unlock, err := lockDataDir(cfg)
	if err == nil {
		unlock()
	} else if _, errRead := os.ReadDir(cfg.DataDir); errRead != nil {
		c.fail(err)
		return false
	}
	c.Running = err != nil
	for _, dir := range []string{cfg.storeDir(), cfg.raftDir()} {
		c.fail(checkFileRights(dir))
	}
	err = refuseDataDir(cfg)
	c.fail(err)
	return err == nil
}

// checkFileRights returns an error for the first file below dir that the node could not use, such
// as a file left by a command that ran as root. When it runs as root, it checks the rights of the
// directory's owner, because the node created the directory.
func checkFileRights(dir string) error {
	var top unix.Stat_t
	isForOwner := os.Geteuid() == 0 && unix.Stat(dir, &top) == nil && top.Uid != 0
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		needed := uint32(unix.R_OK | unix.W_OK)
		if filepath.Ext(path) == ".sst" { // tables are never changed
			needed = unix.R_OK
		}
		var file unix.Stat_t
		if err = cmp.Or(err, unix.Access(path, needed), unix.Stat(path, &file)); err == nil && isForOwner && rightsOf(&top, &file)&needed != needed {
			err = fs.ErrPermission
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) { // a running node deletes files
			return nil
		}
		return fmt.Errorf("key %q: cannot write to %s: %w; give all of the directory to the node's user", "data_dir", path, err)
	})
}

// rightsOf returns the three permission bits of a file that apply to the owner of a directory.
func rightsOf(dir, file *unix.Stat_t) uint32 {
	shift := 0
	switch {
	case file.Uid == dir.Uid:
		shift = 6
	case file.Gid == dir.Gid:
		shift = 3
	}
	return uint32(fs.FileMode(file.Mode).Perm()>>shift) & 0o7
}

// checkState runs the checks that the node's start does on the state, without writing to it. The
// Raft log is checked only if the node is not running, because a running node has it locked.
func (c *Checked) checkState(n *node) {
	var err error
	for range stateAttempts {
		if n.store, err = openStoreWith(store.OpenReadOnly, n.cfg); err != nil {
			continue
		}
		_, errTrust := cluster.ApplyTrust(n.store, n.creds, 0)
		if err = cmp.Or(n.checkCluster(), errTrust); err == nil && !c.Running {
			err = cmp.Or(n.requireState(), raftnode.CheckLog(n.cfg.raftDir(), n.store))
		}
		if err = errors.Join(err, n.store.Close()); err == nil || !c.Running {
			break
		}
	}
	switch {
	case c.Running && errors.Is(err, fs.ErrNotExist):
		c.note("the running node replaces its files too fast for its state to be checked; try again: %v", err)
	case err != nil:
		c.fail(err)
	case !n.creds.IsTrusted():
		c.note("key %q: the certificate is from none of the CAs that the cluster trusts, so nobody can connect: issue a new one with `cadastre ca node`", "tls.cert")
	}
}
