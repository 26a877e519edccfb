package raftnode

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

const (
	// largeEntryBytes is the size from which the data of a command is read only when it is needed.
	// maxAppendEntries smaller entries fit into one message.
	largeEntryBytes = 4 << 10
	// headMark in the extensions of an entry marks it as a head: an entry without its data, which
	// is still in the log.
	headMark = "the data is in the log"
)

// raftLog is the log as raft reads it. raft reads maxAppendEntries entries at a time, to send or to
// apply them, whatever their size. While a zone is being signed, that many entries take 200 MB. So
// raft gets only the heads of large commands, without their data. Code that needs the data calls
// logStore.complete for as many entries as memory and the network can bear.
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

// installedEntry is the log position of the latest checkpoint that a leader had this node install.
// The log begins after that position, and the leader goes on by asking whether the entry there has
// the same term. raft knows the answer only until the first entries have arrived. Without
// installedEntry, a leader that misses the reply to those entries would ask again, be refused, and
// send the same checkpoint for ever.
type installedEntry struct{ at atomic.Pointer[position] }

func (e *installedEntry) record(at position) { e.at.Store(&at) }

// is reports whether the entry at index is the installed checkpoint's, and if so fills out with a
// no-op entry of its term. raft never sends this placeholder to a peer, because it knows no entry
// before it. Index 1 is excluded, because sending it needs no entry before it.
func (e *installedEntry) is(index uint64, out *raft.Log) bool {
	at := e.at.Load()
	if at == nil || at.index != index || index <= 1 {
		return false
	}
	*out = raft.Log{Index: index, Term: at.term, Type: raft.LogNoop}
	return true
}

// complete returns the entry with its data, which it reads from the log if the entry is only a
// head.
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
