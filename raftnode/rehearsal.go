package raftnode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// Rehearsal applies commands to a copy of a state without Raft, to learn what they would do.
// The copy is thrown away afterwards: no log holds what was applied to it.
type Rehearsal struct {
	store   *store.Store
	machine *fsm.Machine
}

// NewRehearsal returns a rehearsal on the copy.
func NewRehearsal(scratch *store.Store) *Rehearsal {
	return &Rehearsal{store: scratch, machine: fsm.New(scratch)}
}

// CatchUp applies the entries of the log in dir that MakeSoleVoter would have committed. It only
// reads the log. No node may be open on dir.
func (r *Rehearsal) CatchUp(dir string) (err error) {
	path := (&Config{Dir: dir}).logPath()
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil // a node that has joined and never ran
	}
	at, err := readPosition(r.store)
	if err != nil {
		return err
	}
	log, err := openForReading(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	if log.skips, err = readSkips(dir); err != nil {
		return err
	}
	first, last, err := log.bounds()
	if err != nil || last <= at.index {
		return err
	}
	for index := max(first, at.index); index <= last; index++ {
		var entry raft.Log
		if err := log.GetLog(index, &entry); err != nil {
			return fmt.Errorf("read log entry %d: %w", index, err)
		}
		switch {
		case index == at.index && entry.Term != at.term:
			return nil // the state has overtaken this log, and reconcile will drop it
		case index == at.index || entry.Type != raft.LogCommand:
			continue
		}
		if _, err := r.apply(fsm.Entry{Index: index, Term: entry.Term, Data: entry.Data}); err != nil {
			return err
		}
	}
	return nil
}

// Apply applies the command as the next entry, stamped with the given time.
func (r *Rehearsal) Apply(command *fsmpb.Command, now time.Time) (*fsmpb.Result, error) {
	at, err := readPosition(r.store)
	if err != nil {
		return nil, err
	}
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: now.UnixMilli(), Commands: []*fsmpb.Command{command}})
	if err != nil {
		return nil, err
	}
	results, err := r.apply(fsm.Entry{Index: at.index + 1, Term: at.term, Data: data})
	if err != nil {
		return nil, err
	}
	return results[0], nil
}

func (r *Rehearsal) apply(entry fsm.Entry) (results []*fsmpb.Result, err error) {
	err = recovered(func() {
		byEntry, _ := r.machine.Apply([]fsm.Entry{entry})
		results = byEntry[0]
	})
	return results, err
}
