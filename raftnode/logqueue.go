package raftnode

import (
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// raft sends entries to the followers only when StoreLogs has returned, so the leader's sync and
// theirs would follow one another. A leader therefore queues its commands for the disk and returns
// at once.
//
// raft then counts the leader's disk too early, and its commit index may name an entry that a power
// cut would take from a majority. Three rules keep that from having any effect:
//
//  1. The leader applies an entry, and so acknowledges it, only when its own disk has it
//     (stateAdapter.applyFirst).
//  2. No commit index that leaves the node is beyond its own disk (logStore.onDisk).
//  3. Every other write to the log or to raft's variables waits until the queue is empty. raft
//     stores a later term before it votes in it or answers its leader, so no other leader ever
//     counts an entry that is only queued here. Changes of the configuration are never queued.

const (
	// Queued entries are read from the cache, so the queue must hold only a fraction of what the
	// cache holds.
	maxQueuedEntries    = cacheEntries / 4
	maxQueuedEntryBytes = minCacheBytes / 2
)

// logQueue holds the entries that raft believes to be stored and that are not on the disk yet.
type logQueue struct {
	mu sync.Mutex
	// write makes entries durable.
	write   func([]*raft.Log) error
	entries []*raft.Log // oldest first; a goroutine writes them for as long as there are any
	bytes   int
	err     error         // the error of a failed write, whose entries stay in the queue for ever
	written chan struct{} // closed when the present write ends; nil if nobody waits
}

func entryBytes(entries []*raft.Log) (total int) {
	for _, entry := range entries {
		total += len(entry.Data)
	}
	return total
}

// hasRoom reports whether the entries may be queued.
func (q *logQueue) hasRoom(entries []*raft.Log) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.err == nil && len(q.entries)+len(entries) <= maxQueuedEntries && q.bytes+entryBytes(entries) <= maxQueuedEntryBytes
}

// add queues entries that follow the last one of the log.
func (q *logQueue) add(entries []*raft.Log) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.entries) == 0 {
		go q.run() // flush waits for this goroutine's writes
	}
	q.entries = append(q.entries, entries...)
	q.bytes += entryBytes(entries)
}

// run writes until the queue is empty. All entries that are added during one write go into the next
// write together.
func (q *logQueue) run() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.entries) > 0 && q.err == nil {
		batch := slices.Clip(q.entries)
		write := q.write
		q.mu.Unlock()
		err := write(batch)
		q.mu.Lock()
		q.err = err
		if err == nil {
			q.bytes -= entryBytes(batch)
			q.entries = slices.Delete(q.entries, 0, len(batch))
		}
		if q.written != nil {
			close(q.written)
			q.written = nil
		}
	}
}

// bounds returns the first and last index in the queue, zeros if it is empty.
func (q *logQueue) bounds() (first, last uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.entries) == 0 {
		return 0, 0
	}
	return q.entries[0].Index, q.entries[len(q.entries)-1].Index
}

// await waits until no entry up to index is queued any more. If a write has failed, it returns the
// error.
func (q *logQueue) await(index uint64) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.entries) > 0 && q.entries[0].Index <= index {
		if q.err != nil {
			return q.err
		}
		if q.written == nil {
			q.written = make(chan struct{})
		}
		written := q.written
		q.mu.Unlock()
		<-written
		q.mu.Lock()
	}
	return nil
}

// flush returns when all that is queued now is on the disk.
func (q *logQueue) flush() error {
	_, last := q.bounds()
	return q.await(last)
}

// onDisk returns index, or the last index on this node's disk if the entry at index is only queued.
func (l *logStore) onDisk(index uint64) uint64 {
	if first, _ := l.queue.bounds(); first > 0 {
		return min(index, first-1)
	}
	return index
}

// mayQueue reports whether the entries that raft stores may reach the disk later, which is so only
// for the commands of a leader. raft calls StoreLogs from the same goroutine that ends its
// leadership, so if the node leads, the entries are its own.
func (l *logStore) mayQueue(entries []*raft.Log) bool {
	isOther := func(entry *raft.Log) bool { return entry.Type != raft.LogCommand }
	return len(entries) > 0 && l.leads != nil && l.leads() && !slices.ContainsFunc(entries, isOther) && l.queue.hasRoom(entries)
}
