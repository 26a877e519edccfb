package nodecmd

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/tomlfile"
	"cadastre/node"
)

const setupRecordFile = node.SetupRecordFile

// setupRecord records what the last applied node file asked for. The node reads it as an
// offsite.Applied, for its backups.
type setupRecord struct {
	// Written is when the workstation wrote that file, from the registry.toml whose text is Registry.
	Written  time.Time `json:"written"`
	Registry string    `json:"registry,omitempty"`
	// Data and User are the flags of the first run.
	Data string `json:"data"`
	User string `json:"user,omitempty"`
	// Settings are in TOML, by key. Files are the hashes of the attachments, by name.
	Settings map[string]string `json:"settings"`
	Files    map[string]string `json:"files"`
	// NeedsRestart lists the keys whose new values are not in force as long as the node's boot
	// epoch is still BootEpoch.
	NeedsRestart []string `json:"needs_restart,omitempty"`
	BootEpoch    uint64   `json:"boot_epoch,omitempty"`
}

// written returns when the workstation wrote the file.
func (f *nodeFile) written() time.Time {
	if f.isFounding() {
		return f.Expires.Add(-foundingLifetime)
	}
	return f.Expires.Add(-nodeFileLifetime)
}

// recordOf returns the record of s.file.
func (s *setup) recordOf(settings tomlfile.Settings) *setupRecord {
	record := &setupRecord{
		Written: s.file.written(), Registry: s.file.Registry, Data: s.data,
		Settings: formatSettings(settings), Files: map[string]string{},
	}
	if s.owner != nil {
		record.User = s.owner.Username
	}
	for name, content := range s.file.Attachments {
		record.Files[name] = contentHash(content)
	}
	return record
}

// formatSettings returns the value of each setting as TOML text. It leaves out gossip.seeds,
// because a member finds the other nodes without seeds.
func formatSettings(settings tomlfile.Settings) map[string]string {
	texts := map[string]string{}
	for key, value := range settings {
		texts[key] = tomlfile.Format(value)
	}
	delete(texts, "gossip.seeds")
	return texts
}

func contentHash(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

// readRecord reads the setup record. It returns an empty record for a node that was set up by flags
// or by an earlier release.
func (s *setup) readRecord() (*setupRecord, error) {
	record := &setupRecord{Files: map[string]string{}}
	content, err := os.ReadFile(s.path(setupRecordFile))
	if errors.Is(err, fs.ErrNotExist) {
		return record, nil
	}
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(content, record) != nil || record.Files == nil {
		return nil, fmt.Errorf("%s is damaged: delete it, and run the same command again", s.path(setupRecordFile))
	}
	return record, nil
}

// writeRecord writes the setup record. Other users may not read it, because a password can be
// guessed from its hash. The node's user may read it but not change it, since root acts on it.
func (s *setup) writeRecord(record *setupRecord) error {
	content, err := json.MarshalIndent(record, "", "  ")
	if err != nil {
		return err
	}
	content = append(content, '\n')
	if s.owner == nil {
		return durable.WriteFile(s.path(setupRecordFile), content, 0o600)
	}
	group, err := strconv.Atoi(s.owner.Gid)
	if err != nil {
		return fmt.Errorf("user %s: %w", s.owner.Username, err)
	}
	return replaceFile(s.path(setupRecordFile), content, 0o640, func(path string) error { return os.Chown(path, -1, group) })
}
