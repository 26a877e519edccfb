package raftnode

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"cadastre/fsm"
	"cadastre/raftnode/segments"
)

// openAttempts is how often OpenLogReader tries to open a log that seems damaged. The running node
// may have been writing to the part that was read.
const openAttempts = 3

// LogReader reads the log of a node that may be running. It changes nothing, and has the entries
// that were there when it was opened, whether they are committed or not.
type LogReader struct {
	// First and Last are zero if the log is empty.
	First, Last uint64
	log         *logStore
}

// OpenLogReader opens the log in dir.
func OpenLogReader(dir string) (r *LogReader, err error) {
	log := &logStore{path: (&Config{Dir: dir}).logPath()}
	if log.skips, err = readSkips(dir); err != nil {
		return nil, err
	}
	for range openAttempts {
		if log.entries, err = segments.Open(segmentDir(log.path), true); err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	r = &LogReader{log: log}
	if r.First, r.Last, err = log.bounds(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// Entry returns an entry as the state machine gets it. isApplied is false for Raft's internal
// entries, which the state machine never gets.
func (r *LogReader) Entry(index uint64) (entry fsm.Entry, isApplied bool, err error) {
	var stored raft.Log
	if err := r.log.entries.Read(index, &stored); err != nil {
		return entry, false, fmt.Errorf("read log entry %d: %w", index, err)
	}
	r.log.passOver(&stored)
	entry = fsm.Entry{Index: index, Term: stored.Term, Data: stored.Data}
	if stored.Type == raft.LogConfiguration {
		entry.Data, entry.Configuration = nil, stored.Data
	}
	return entry, stored.Type == raft.LogCommand || stored.Type == raft.LogConfiguration, nil
}

// Close closes the files.
func (r *LogReader) Close() error { return r.log.entries.Close() }
