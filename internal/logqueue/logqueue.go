// Package logqueue keeps a program from waiting for whoever reads its log.
package logqueue

import (
	"bytes"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxWaitingBytes holds about 20,000 lines.
	maxWaitingBytes = 4 << 20
	// closeTimeout is how long an exit waits for the last lines.
	closeTimeout = 2 * time.Second
)

// Queue passes lines on in their order. It drops those that do not fit or cannot be written.
type Queue struct {
	out     io.Writer
	dropped atomic.Uint64
	done    chan struct{}

	mu sync.Mutex
	// changed is signalled for each line, and by Close.
	changed *sync.Cond
	lines   [][]byte
	// waitingBytes includes the line that is being written.
	waitingBytes int
	isClosed     bool
}

// New returns a queue that writes to out until it is closed.
func New(out io.Writer) *Queue {
	q := &Queue{out: out, done: make(chan struct{})}
	q.changed = sync.NewCond(&q.mu)
	go q.run()
	return q
}

// Write takes one line. It neither waits nor fails.
func (q *Queue) Write(line []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isClosed || q.waitingBytes+len(line) > maxWaitingBytes {
		q.dropped.Add(1)
		return len(line), nil
	}
	q.lines = append(q.lines, bytes.Clone(line))
	q.waitingBytes += len(line)
	q.changed.Signal()
	return len(line), nil
}

// Dropped returns how many lines were lost. A nil queue has lost none.
func (q *Queue) Dropped() uint64 {
	if q == nil {
		return 0
	}
	return q.dropped.Load()
}

// Close waits until all lines are written, for closeTimeout at most.
func (q *Queue) Close() {
	q.mu.Lock()
	q.isClosed = true
	q.changed.Signal()
	q.mu.Unlock()
	select {
	case <-q.done:
	case <-time.After(closeTimeout):
	}
}

func (q *Queue) run() {
	defer close(q.done)
	for {
		line, ok := q.next()
		if !ok {
			return
		}
		if _, err := q.out.Write(line); err != nil {
			q.dropped.Add(1)
		}
		q.mu.Lock()
		q.waitingBytes -= len(line)
		q.mu.Unlock()
	}
}

// next waits for a line. It returns false once the queue is closed and empty.
func (q *Queue) next() (line []byte, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.lines) == 0 && !q.isClosed {
		q.changed.Wait()
	}
	if len(q.lines) == 0 {
		return nil, false
	}
	line = q.lines[0]
	q.lines[0] = nil
	q.lines = q.lines[1:]
	return line, true
}
