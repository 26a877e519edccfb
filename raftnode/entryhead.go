package raftnode

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

const (
	// largeEntryBytes is from where on the data of a command is read only when it is needed:
	// maxAppendEntries smaller ones are no more than a message holds.
	largeEntryBytes = 4 << 10
	// headMark in the extensions of an entry says that its data is still in the log.
	headMark = "the data is in the log"
)

// raftLog is the log as raft reads it. raft takes maxAppendEntries at a time, to send or to apply
// them, whatever they weigh: entries of a zone that is being signed are 200 MB then. So it gets the
// heads of large commands only, and whoever needs their data completes as many as memory and the
// line bear.
type raftLog struct{ *logStore }

// GetLog reads the entry at index, or its head, or returns raft.ErrLogNotFound.
func (l raftLog) GetLog(index uint64, out *raft.Log) error {
	if l.cache.get(index, out) {
		if out.Type == raft.LogCommand && len(out.Data) >= largeEntryBytes {
			out.Data = nil
			out.Extensions = []byte(headMark)
		}
		return nil
	}
	if l.entries.ReadHead(index, largeEntryBytes, out) {
		out.Extensions = []byte(headMark)
		return nil
	}
	err := l.logStore.GetLog(index, out)
	if errors.Is(err, raft.ErrLogNotFound) && l.installed.is(index, out) {
		return nil
	}
	return err
}

// installedEntry is the place of the latest checkpoint that a leader had this node install. The log
// begins behind it, and the leader goes on by asking whether the entry there is of the same term.
// raft knows that only until the first entries have come: a leader that misses the answer to those
// would ask again, be refused, and send the same checkpoint for ever.
type installedEntry struct{ at atomic.Pointer[position] }

func (e *installedEntry) record(at position) { e.at.Store(&at) }

// is reports whether the entry at index is known from a checkpoint, and gives its term. raft sends
// it to nobody, for it knows no entry before it; index 1 has none before it.
func (e *installedEntry) is(index uint64, out *raft.Log) bool {
	at := e.at.Load()
	if at == nil || at.index != index || index <= 1 {
		return false
	}
	*out = raft.Log{Index: index, Term: at.term, Type: raft.LogNoop}
	return true
}

// complete returns the entry with its data.
func (l *logStore) complete(entry *raft.Log) (*raft.Log, error) {
	if len(entry.Data) > 0 || string(entry.Extensions) != headMark {
		return entry, nil
	}
	whole := &raft.Log{}
	if err := l.GetLog(entry.Index, whole); err != nil {
		return nil, fmt.Errorf("read the data of log entry %d: %w", entry.Index, err)
	}
	if whole.Term != entry.Term {
		return nil, fmt.Errorf("log entry %d of term %d was replaced by one of term %d", entry.Index, entry.Term, whole.Term)
	}
	return whole, nil
}
