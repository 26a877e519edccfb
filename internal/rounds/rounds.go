// Package rounds lets concurrent callers share the answer to one question, such as the request for
// a Raft read index. The question is always asked after each of the callers has arrived.
package rounds

import (
	"context"
	"errors"
	"sync"

	"cadastre/internal/pace"
)

// maxRunning bounds the rounds under way. With rounds starting as often as package pace allows,
// this covers a round trip of 600 ms. With longer round trips, more callers share each round.
const maxRunning = 256

// ErrStopped is the result of rounds that were not started before Run ended.
var ErrStopped = errors.New("no more rounds are started")

// Round is one question on behalf of many callers.
type Round struct {
	done    chan struct{}
	callers int // guarded by the queue's mu until the round starts
	answer  uint64
	err     error
}

// Done is closed when the round has its result.
func (r *Round) Done() <-chan struct{} { return r.done }

// Result may be called once Done is closed.
func (r *Round) Result() (uint64, error) { return r.answer, r.err }

func (r *Round) finish(answer uint64, err error) {
	r.answer = answer
	r.err = err
	close(r.done)
}

// Queue gathers callers into rounds. A caller only ever joins a round that has not started, because
// a running round may have got its answer before the caller arrived. The caller does not wait for
// the running rounds either: its round starts beside them, as soon as package pace allows.
type Queue struct {
	wake chan struct{} // a round waits

	mu        sync.Mutex
	next      *Round // not started yet; nil if nobody waits
	isStopped bool
}

// New returns a queue that starts no rounds before Run.
func New() *Queue {
	return &Queue{wake: make(chan struct{}, 1)}
}

// Join returns a round that starts after this call.
func (q *Queue) Join() *Round {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next != nil {
		q.next.callers++
		return q.next
	}
	r := &Round{done: make(chan struct{}), callers: 1}
	if q.isStopped {
		r.finish(0, ErrStopped)
		return r
	}
	q.next = r
	// This never blocks: Run received the previous signal before it took the previous round.
	q.wake <- struct{}{}
	return r
}

// Run starts rounds until ctx ends, and returns when all have ended. ask must honour ctx.
func (q *Queue) Run(ctx context.Context, ask func(context.Context) (uint64, error)) {
	var asking sync.WaitGroup
	defer asking.Wait()
	defer q.stop()
	running := make(chan struct{}, maxRunning) // a token for each round under way
	var pacer pace.Pacer
	for {
		select {
		case <-ctx.Done():
			return
		case <-q.wake:
		}
		pacer.Wait(ctx.Done())
		select {
		case <-ctx.Done():
			return
		case running <- struct{}{}:
		}
		r := q.take()
		pacer.Begin(r.callers)
		asking.Go(func() {
			answer, err := ask(ctx)
			<-running
			pacer.End()
			r.finish(answer, err)
		})
	}
}

// take closes the waiting round to further callers.
func (q *Queue) take() *Round {
	q.mu.Lock()
	defer q.mu.Unlock()
	r := q.next
	q.next = nil
	return r
}

func (q *Queue) stop() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.isStopped = true
	if q.next != nil {
		q.next.finish(0, ErrStopped)
		q.next = nil
	}
}
