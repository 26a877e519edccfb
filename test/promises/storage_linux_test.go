package promises

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"cadastre/backup/offsite"
	"cadastre/node"
)

// A keptBackup is a way back to one moment.
type keptBackup struct {
	// catchUp runs after the last work, and restore loses all nodes and brings them back.
	catchUp func()
	restore func() error
}

// backUpByHand saves a file, and keeps the list of erasures and the first node's keys.
func (s *story) backUpByHand(dir string) keptBackup {
	file := filepath.Join(dir, "registry.backup")
	s.mustOperate("backup", "--out", file)
	_, err := s.run("backup", "verify", file)
	s.hold(backupIsWhole, err == nil, "the backup", "%v", err)
	return keptBackup{
		catchUp: func() { s.mustOperate("contact", "erasures", "--save", dir) },
		restore: func() error { return s.cluster.Restore(s.t.Context(), file) },
	}
}

// backUpToStorage has the nodes send their backups to dir until they are lost, and keeps only the recovery file.
func (s *story) backUpToStorage(dir string) keptBackup {
	file, err := offsite.NewRecoveryFile(s.path("ca"))
	s.require(err)
	file.Storage.Destination = dir
	file.Registry = fmt.Sprintf("[tld]\nname = 'example'\n[node.backup]\ndestination = %q\n", dir)
	// Setup has not made these nodes. With this record, the drill takes all their settings for edits by hand.
	record, err := json.Marshal(offsite.Applied{Registry: file.Registry})
	s.require(err)
	kept := s.path(offsite.RecoveryFileName)
	s.require(file.Write(kept))
	sending := fmt.Sprintf("[backup]\ndestination = %q\nrecipient = %q\ninterval = '1s'\n", dir, file.Recipient())
	for _, n := range s.cluster.Info().Nodes {
		usual, err := os.ReadFile(n.Config)
		s.require(err)
		s.require(os.WriteFile(n.Config, []byte(string(usual)+sending), 0o600))
		s.require(os.WriteFile(filepath.Join(filepath.Dir(n.Config), node.SetupRecordFile), record, 0o600))
		s.require(s.cluster.Upgrade(n.ID, s.program)) // which restarts it
		s.awaitNodes()
		s.require(os.WriteFile(n.Config, usual, 0o600))
	}
	s.awaitCopy()
	moment := time.Now().UTC().Format(time.RFC3339Nano)
	_, err = s.operate("backup", "verify", "--recover", kept)
	s.hold(backupIsWhole, err == nil, "the drill", "%v", err)
	return keptBackup{
		catchUp: s.awaitCopy,
		restore: func() error { return s.cluster.RestoreFromStorage(s.t.Context(), kept, moment) },
	}
}

// awaitCopy waits until the status shows a copy with all that has been confirmed.
func (s *story) awaitCopy() {
	index, _, err := s.cluster.EqualHashes(s.t.Context(), longestPause)
	s.require(err)
	s.holdSoon(backupIsWhole, "the storage", func() error {
		out, exit := s.operate("status", "--json")
		var status struct {
			Offsite struct {
				AppliedIndex uint64 `json:"applied_index"`
			}
		}
		if err := json.Unmarshal([]byte(out), &status); err != nil {
			return errors.Join(exit, err)
		}
		if status.Offsite.AppliedIndex < index {
			return fmt.Errorf("its newest copy has index %d of %d", status.Offsite.AppliedIndex, index)
		}
		return nil
	})
}
