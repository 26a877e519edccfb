package segments

import (
	"time"

	"github.com/hashicorp/raft"
)

// ReadHead reads an entry without its data into out, if the entry is a command of at least size
// bytes. It returns false for any other entry, and for one that cannot be read.
func (l *Log) ReadHead(index uint64, size int64, out *raft.Log) (ok bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	at, ok := l.holding(index)
	if !ok {
		return false
	}
	s := l.segments[at]
	from, to := s.place(index)
	if to-from < recordHead+size {
		return false
	}
	content := make([]byte, recordHead)
	if _, err := s.file.ReadAt(content, from); err != nil {
		return false
	}
	h, ok := parseHead(content)
	if !ok || h.index != index || raft.LogType(h.kind) != raft.LogCommand {
		return false
	}
	*out = raft.Log{Index: index, Term: h.term, Type: raft.LogCommand}
	if h.appendedAt != 0 {
		out.AppendedAt = time.Unix(0, h.appendedAt)
	}
	return true
}
