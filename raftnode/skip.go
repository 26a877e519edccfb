package raftnode

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"cadastre/fsm"
	"cadastre/internal/durable"
)

const (
	// skipsFile is the file beside the log that lists the entries that an operator has told the
	// node to skip.
	skipsFile = "skipped-entries.json"
	// maxSkips limits the entries in skipsFile. It is far above the number of outages that one log
	// can span.
	maxSkips = 1000
)

// Skip names an entry of the log that every node passes over, because applying it panics.
type Skip struct {
	Index uint64 `json:"index"`
	// Digest is the fsm.EntryDigest of the entry's data. An entry at Index with another digest is
	// applied as usual.
	Digest string `json:"digest"`
}

// AddSkip makes the node whose log is in dir skip the entry from its next start on, even if the
// entry has not arrived yet. Calling it again for the same entry does nothing. No node may be open
// on dir.
func AddSkip(dir string, skip Skip) error {
	skips, err := readSkips(dir)
	if err != nil || slices.Contains(skips, skip) {
		return err
	}
	if len(skips) >= maxSkips {
		return fmt.Errorf("%s has %d entries already, the most that a node skips", filepath.Join(dir, skipsFile), maxSkips)
	}
	data, err := json.MarshalIndent(append(skips, skip), "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, skipsFile), append(data, '\n'), 0o600)
}

func readSkips(dir string) (skips []Skip, err error) {
	path := filepath.Join(dir, skipsFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &skips)
	}
	if err != nil {
		return nil, fmt.Errorf("read which entries are skipped from %s: %w", path, err)
	}
	return skips, nil
}

// passOver replaces the data of an entry that is to be skipped with fsm.SkippedEntry, which is
// applied in its place. Followers get the entry in that form too, whether or not they were told to
// skip it.
func (l *logStore) passOver(entry *raft.Log) {
	if len(l.skips) == 0 || entry.Type != raft.LogCommand {
		return
	}
	for _, skip := range l.skips {
		if skip.Index == entry.Index && skip.Digest == fsm.EntryDigest(entry.Data) {
			entry.Data = fsm.SkippedEntry(entry.Data)
		}
	}
}

// ReadCommands returns the data of an entry of the log in dir. found is false if the log does not
// have the entry. No node may be open on dir.
func ReadCommands(dir string, index uint64) (data []byte, found bool, err error) {
	path := (&Config{Dir: dir}).logPath()
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, false, nil // a node that has joined and never ran
	}
	log, err := openForReading(path)
	if err != nil {
		return nil, false, err
	}
	var entry raft.Log
	err = log.entries.Read(index, &entry)
	if errors.Is(err, raft.ErrLogNotFound) {
		return nil, false, log.Close()
	}
	if err = errors.Join(err, log.Close()); err != nil {
		return nil, false, err
	}
	if entry.Type != raft.LogCommand {
		return nil, false, fmt.Errorf("entry %d of the log holds no commands: only one that does can be skipped", index)
	}
	return entry.Data, true, nil
}
