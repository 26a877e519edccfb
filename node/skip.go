package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/raftnode"
	"cadastre/store"
)

// EntryToSkip is an entry of the log that a stopped node was asked to pass over.
type EntryToSkip struct {
	// Digest is the hash by which operators identify the entry.
	Digest string
	// Commands are the commands in the entry. The list is empty if they cannot be decoded.
	Commands []*fsmpb.Command
	// IsSkipped is set if the node skips the entry. WasSkipped is set if it had already skipped it
	// before this request.
	IsSkipped, WasSkipped bool
}

// SkipEntry has a stopped node pass over an entry of its log. Without a digest it changes nothing
// and returns what the entry holds.
func SkipEntry(cfg *Config, skip raftnode.Skip) (*EntryToSkip, error) {
	if _, err := os.Stat(cfg.storeDir()); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("the data directory %s holds no state", cfg.DataDir)
	}
	unlock, err := lockDataDir(cfg)
	if err != nil {
		return nil, fmt.Errorf("stop the node first: %w", err)
	}
	defer unlock()
	wasSkipped, err := requireNotApplied(cfg, skip.Index)
	if err != nil || wasSkipped {
		return &EntryToSkip{Digest: skip.Digest, IsSkipped: wasSkipped, WasSkipped: wasSkipped}, err
	}
	data, found, err := raftnode.ReadCommands(cfg.raftDir(), skip.Index)
	if err != nil {
		return nil, err
	}
	digest := fsm.EntryDigest(data)
	envelope := &fsmpb.Envelope{}
	if proto.Unmarshal(data, envelope) != nil {
		envelope = &fsmpb.Envelope{} // That the entry cannot be decoded may be why it stops nodes.
	}
	entry := &EntryToSkip{Digest: digest, Commands: envelope.GetCommands()}
	switch {
	case skip.Digest == "" && !found:
		return nil, fmt.Errorf("the log of node %s does not have entry %d: take its digest from a node that crashed on it", cfg.NodeID, skip.Index)
	case skip.Digest == "":
		return entry, nil
	case found && skip.Digest != digest:
		return nil, fmt.Errorf("entry %d in the log of node %s has the digest %s, not %s: see what it holds by leaving out --digest",
			skip.Index, cfg.NodeID, digest, skip.Digest)
	}
	entry.Digest = skip.Digest
	entry.IsSkipped = true
	return entry, raftnode.AddSkip(cfg.raftDir(), skip)
}

// requireNotApplied refuses if the effects of the entry are in the node's state.
func requireNotApplied(cfg *Config, index uint64) (isSkipped bool, err error) {
	st, err := openStoreWith(store.OpenReadOnly, cfg)
	if err != nil {
		return false, err
	}
	var applied uint64
	err = st.View(func(tx *store.ReadTx) error {
		applied, _ = tx.Applied()
		isSkipped = tx.Skipped(index) != ""
		return nil
	})
	if err = errors.Join(err, st.Close()); err == nil && applied >= index && !isSkipped {
		err = fmt.Errorf("node %s has applied entry %d, and its state holds the effects. If most nodes have, do not skip it anywhere: run their program on the others. If not, rebuild this node once the others have skipped the entry and run: `cadastre node rebuild`",
			cfg.NodeID, index)
	}
	return isSkipped, err
}
