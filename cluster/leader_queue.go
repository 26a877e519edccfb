package cluster

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/pace"
	"cadastre/registry"
)

const (
	// maxLeaderCalls bounds the calls to the leader that are under way at once: as many as the
	// pacer lets go in a round trip of 600 ms.
	maxLeaderCalls = 256
	// maxForwardedCommands and maxForwardedBytes bound one call well below what a message
	// may hold.
	maxForwardedCommands = 512
	maxForwardedBytes    = MaxMessageBytes / 2
	// maxWaitingCommands bounds what waits for a call; at thousands of commands a second it
	// is a second or two, past which a refusal serves the client better.
	maxWaitingCommands = 8192
)

// outcomeOf is what became of one command.
type outcomeOf struct {
	result *fsmpb.Result
	err    error
}

// forwarded is a command on its way to the leader.
type forwarded struct {
	command   *fsmpb.Command
	leaderID  string
	bytes     int
	done      chan struct{}
	outcomeOf // set before done is closed
}

// leaderQueue gathers the commands that go to the leader together.
type leaderQueue struct {
	wake  chan struct{} // something waits; capacity 1
	pacer pace.Pacer

	mu      sync.Mutex
	waiting []*forwarded
	closed  bool
}

// carry has the command carried to the leader and waits for what became of it. As long as
// it was not sent its error says that nothing was done.
func (ps *leaderQueue) carry(ctx context.Context, leaderID string, command *fsmpb.Command) (*fsmpb.Result, error) {
	p := &forwarded{command: command, leaderID: leaderID, bytes: proto.Size(command), done: make(chan struct{})}
	if err := ps.add(p); err != nil {
		return nil, err
	}
	select {
	case <-p.done:
		return p.result, p.err
	case <-ctx.Done():
	}
	if ps.remove(p) {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Reason: "the command could not be sent to the leader in time", Err: context.Cause(ctx)}
	}
	return nil, context.Cause(ctx)
}

func (ps *leaderQueue) add(p *forwarded) error {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.closed {
		return errStopping()
	}
	if len(ps.waiting) >= maxWaitingCommands {
		return &registry.Error{Code: registry.CodeOverloaded, Reason: "too many commands are waiting; nothing was done, try again later"}
	}
	ps.waiting = append(ps.waiting, p)
	ps.signal()
	return nil
}

func (ps *leaderQueue) signal() {
	select {
	case ps.wake <- struct{}{}:
	default: // one signal stands for all
	}
}

// remove takes p back if it was not sent yet.
func (ps *leaderQueue) remove(p *forwarded) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	i := slices.Index(ps.waiting, p)
	if i < 0 {
		return false
	}
	ps.waiting = slices.Delete(ps.waiting, i, i+1)
	return true
}

// take returns the commands of the next call, all for the same leader; none if none wait.
func (ps *leaderQueue) take() []*forwarded {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	n, size := 0, 0
	for n < min(len(ps.waiting), maxForwardedCommands) {
		p := ps.waiting[n]
		if n > 0 && (size+p.bytes > maxForwardedBytes || p.leaderID != ps.waiting[0].leaderID) {
			break
		}
		size += p.bytes
		n++
	}
	batch := slices.Clone(ps.waiting[:n])
	ps.waiting = slices.Delete(ps.waiting, 0, n)
	if len(ps.waiting) > 0 {
		ps.signal()
	}
	return batch
}

// work makes calls until ctx ends and returns when all have ended. A call does not wait for the
// answers to those before it longer than the pacer says. send returns an outcome for each command.
func (ps *leaderQueue) work(ctx context.Context, send func(ctx context.Context, leaderID string, commands []*fsmpb.Command) []outcomeOf) {
	var calls errgroup.Group
	calls.SetLimit(maxLeaderCalls)
	defer func() { _ = calls.Wait() }() // errors go to the callers
	for {
		select {
		case <-ctx.Done():
			return
		case <-ps.wake:
		}
		ps.pacer.Wait(ctx.Done())
		batch := ps.take()
		if len(batch) == 0 {
			continue
		}
		commands := make([]*fsmpb.Command, len(batch))
		for i, p := range batch {
			commands[i] = p.command
		}
		ps.pacer.Begin(len(batch))
		calls.Go(func() error {
			defer ps.pacer.End()
			for i, outcome := range send(ctx, batch[0].leaderID, commands) {
				batch[i].outcomeOf = outcome
				close(batch[i].done)
			}
			return nil
		})
	}
}

// close fails what waits and all that comes later. It runs when work has returned.
func (ps *leaderQueue) close() {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.closed = true
	for _, p := range ps.waiting {
		p.err = errStopping()
		close(p.done)
	}
	ps.waiting = nil
}

// allFailed gives every one of the commands the same error.
func allFailed(commands []*fsmpb.Command, err error) []outcomeOf {
	outcomes := make([]outcomeOf, len(commands))
	for i := range outcomes {
		outcomes[i].err = err
	}
	return outcomes
}
