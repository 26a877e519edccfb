package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"cadastre/internal/durable"
)

// RebuildStep is the stage that a rebuild has reached. Each step is noted once what it stands for
// is done and durable, so that a rebuild that was cut off goes on behind it.
type RebuildStep string

const (
	// RebuildPlanned: nothing was changed yet, or the removal was begun.
	RebuildPlanned RebuildStep = "planned"
	// RebuildRemoved: the node is no member any more.
	RebuildRemoved RebuildStep = "removed"
	// RebuildInvited: there is a token with which it can join again.
	RebuildInvited RebuildStep = "invited"
	// RebuildAside: the damaged data is out of the way.
	RebuildAside RebuildStep = "set aside"
	// RebuildFetched: a new state is in its place, not yet read back.
	RebuildFetched RebuildStep = "fetched"
	// RebuildVerified: the new state is sound; what was set aside may go.
	RebuildVerified RebuildStep = "verified"
)

// RebuildJournal is the progress of a rebuild, kept in the data directory. It holds a join token,
// so that it is readable to its owner only.
type RebuildJournal struct {
	Node string      `json:"node"`
	Role string      `json:"role"`
	Step RebuildStep `json:"step"`
	// Aside is the directory within the data directory for what is damaged.
	Aside string `json:"aside"`
	Token string `json:"token,omitempty"`
}

func (c *Config) rebuildFile() string { return filepath.Join(c.DataDir, "REBUILD") }

// ReadRebuild returns the journal of a rebuild under way, nil if there is none.
func ReadRebuild(cfg *Config) (*RebuildJournal, error) {
	content, err := os.ReadFile(cfg.rebuildFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	j := &RebuildJournal{}
	if err == nil {
		err = json.Unmarshal(content, j)
	}
	if err == nil && (j.Node != cfg.NodeID || j.Aside == "" || filepath.Base(j.Aside) != j.Aside) {
		err = fmt.Errorf("it is not of node %s", cfg.NodeID)
	}
	if err != nil {
		return nil, fmt.Errorf("read the journal of a rebuild, %s: %w: to begin again, delete it; what was set aside is in a directory damaged-… beside it",
			cfg.rebuildFile(), err)
	}
	return j, nil
}

// Write replaces the journal so that after a crash either the old or the new one is there.
func (j *RebuildJournal) Write(cfg *Config) error {
	content, err := json.Marshal(j)
	if err != nil {
		return err
	}
	if err := durable.WriteFile(cfg.rebuildFile(), content, 0o600); err != nil {
		return fmt.Errorf("note how far the rebuild is: %w", err)
	}
	return nil
}

// refuseRebuilding returns an error if the data directory is in the midst of a rebuild. One that
// was planned and changed nothing yet is in nobody's way.
func refuseRebuilding(cfg *Config) error {
	j, err := ReadRebuild(cfg)
	if err != nil || j == nil || j.Step == RebuildPlanned {
		return err
	}
	return &StayDownError{fmt.Errorf("node %s is being rebuilt (%s): finish it with `cadastre node rebuild`, which goes on where it was", cfg.NodeID, j.Step)}
}
