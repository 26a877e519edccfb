// Package turns lets the voters of a cluster do heavy local work one at a time, so that the others
// commit at their usual speed.
//
// It uses Lamport's bakery algorithm. A node shows a claim in its status, draws a ticket that is
// higher than all tickets that it sees, and begins when no claim is ahead of its own. Claims are
// only in the memory of their node, so they need neither a leader nor the log, and they end with
// the process. Getting the work done matters more than the order: a node stops waiting for a voter
// that does not answer, and for work that does not end.
//
// Start with turns.go.
package turns

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"cadastre/internal/pause"
)

const (
	// pollInterval is how often a node that waits asks the others.
	pollInterval = time.Second
	// silenceTimeout is how long a voter that does not answer is waited for. It covers several calls
	// over the longest link.
	silenceTimeout = 15 * time.Second
	// restTime keeps other nodes waiting after the work, while this one writes out its buffers and
	// catches up with the log.
	restTime = 3 * time.Second
	// maxTurn is the time after which work that hangs, as on a dead network mount, stops holding up
	// other work. Seven such turns fit into the two days that a scrub has.
	maxTurn = 6 * time.Hour
	// firstAllowance is how long the work of DoGivingWay may run on its first attempt before it has
	// to give way.
	firstAllowance = time.Hour
)

var errGaveWay = errors.New("other work has been waiting for its turn")

// Claim is work that waits for its turn or has it.
type Claim struct {
	Node, Work string
	// Ticket orders the claims. It is 0 while it is being drawn, which makes all others wait.
	Ticket   uint64
	HasBegun bool
}

func (c Claim) isAheadOf(other Claim) bool {
	return c.HasBegun || cmp.Or(cmp.Compare(c.Ticket, other.Ticket), cmp.Compare(c.Node, other.Node)) < 0
}

// Queue holds the claims of one node. There is one claim for each call of Do in progress.
type Queue struct {
	Node string
	// Ask returns the claims of the other voters, and the ids of those that do not answer.
	Ask func(ctx context.Context) (claims []Claim, silent []string, err error)
	Log *slog.Logger

	mu     sync.Mutex
	claims []*Claim
	// finished is the claim of the last work that ended. It is still shown to other nodes until
	// restEnd.
	finished Claim
	restEnd  time.Time
}

// Claims returns the claims that this node shows to the others.
func (q *Queue) Claims() []Claim {
	q.mu.Lock()
	defer q.mu.Unlock()
	claims := q.claimsBeside(nil)
	if time.Now().Before(q.restEnd) {
		claims = append(claims, q.finished)
	}
	return claims
}

// Do waits for a turn and returns the result of fn, which must not ask for another turn. If ctx ends
// first, Do returns its cause.
func (q *Queue) Do(ctx context.Context, work string, fn func(context.Context) error) error {
	own := &Claim{Node: q.Node, Work: work}
	q.locked(func() { q.claims = append(q.claims, own) })
	defer q.withdraw(own)
	asked := time.Now()
	if err := q.await(ctx, own); err != nil {
		return err
	}
	began := time.Now()
	q.Log.Info("heavy work begins", "work", work, "waited", began.Sub(asked).Round(time.Second))
	defer time.AfterFunc(maxTurn, func() {
		q.withdraw(own)
		q.Log.Warn("heavy work takes too long, so other work no longer waits for it", "work", work, "after", maxTurn)
	}).Stop()
	err := fn(ctx)
	q.Log.Info("heavy work has ended", "work", work, "took", time.Since(began).Round(time.Millisecond))
	return err
}

// DoGivingWay is Do for work that is not urgent and may be very slow. If other work waits after fn
// has used its allowance, fn is cancelled and called again in a later turn, with twice the allowance.
func (q *Queue) DoGivingWay(ctx context.Context, work string, fn func(context.Context) error) error {
	for allowance := firstAllowance; ; allowance = min(2*allowance, maxTurn) {
		gaveWay := false
		err := q.Do(ctx, work, func(ctx context.Context) error {
			var watching sync.WaitGroup
			defer watching.Wait()
			ctx, cancel := context.WithCancelCause(ctx)
			defer cancel(nil)
			watching.Go(func() {
				for wait := allowance; pause.For(ctx, wait) == nil; wait = pollInterval {
					if q.hasOtherWork(ctx, work) {
						cancel(errGaveWay)
					}
				}
			})
			err := fn(ctx)
			gaveWay = err != nil && errors.Is(context.Cause(ctx), errGaveWay)
			return err
		})
		if !gaveWay {
			return err
		}
		q.Log.Info("heavy work gave way to other work and will begin again", "work", work)
	}
}

// hasOtherWork reports whether any node has a claim for another kind of work.
func (q *Queue) hasOtherWork(ctx context.Context, work string) bool {
	claims, _, _ := q.Ask(ctx) // An error is ignored, because the caller asks again.
	return slices.ContainsFunc(append(claims, q.Claims()...), func(c Claim) bool { return c.Work != work })
}

// await draws a ticket and returns when the claim has its turn.
func (q *Queue) await(ctx context.Context, own *Claim) error {
	silentSince := map[string]time.Time{}
	remote, err := q.askAll(ctx, own.Work, silentSince)
	if err != nil {
		return err
	}
	q.locked(func() {
		for _, c := range append(remote, q.claimsBeside(own)...) {
			own.Ticket = max(own.Ticket, c.Ticket)
		}
		own.Ticket++
	})
	var logged Claim
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = pollInterval {
		if remote, err = q.askAll(ctx, own.Work, silentSince); err != nil {
			return err
		}
		var ahead []Claim
		q.locked(func() {
			ahead = slices.DeleteFunc(append(remote, q.claimsBeside(own)...), func(c Claim) bool { return !c.isAheadOf(*own) })
			own.HasBegun = len(ahead) == 0
		})
		if len(ahead) == 0 {
			return nil
		}
		if i := slices.IndexFunc(ahead, func(c Claim) bool { return c.HasBegun }); i >= 0 && ahead[i] != logged {
			logged = ahead[i]
			q.Log.Info("heavy work waits for its turn", "work", own.Work, "busy_node", logged.Node, "busy_with", logged.Work)
		}
	}
	return context.Cause(ctx)
}

// askAll returns the claims of the other voters once each has answered or has been silent for
// silenceTimeout. It keeps silentSince up to date.
func (q *Queue) askAll(ctx context.Context, work string, silentSince map[string]time.Time) ([]Claim, error) {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = pollInterval {
		claims, silent, err := q.Ask(ctx)
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			return nil, err
		}
		maps.DeleteFunc(silentSince, func(id string, _ time.Time) bool { return !slices.Contains(silent, id) })
		for _, id := range silent {
			if silentSince[id].IsZero() {
				silentSince[id] = time.Now()
				q.Log.Info("heavy work waits for a voter that does not answer", "work", work, "voter", id, "at_most", silenceTimeout)
			}
		}
		if !slices.ContainsFunc(silent, func(id string) bool { return time.Since(silentSince[id]) < silenceTimeout }) {
			return claims, nil
		}
	}
	return nil, context.Cause(ctx)
}

func (q *Queue) withdraw(own *Claim) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.claims = slices.DeleteFunc(q.claims, func(c *Claim) bool { return c == own })
	if own.HasBegun {
		q.finished, q.restEnd = *own, time.Now().Add(restTime)
	}
}

// claimsBeside returns copies of this node's other claims. The caller holds mu.
func (q *Queue) claimsBeside(own *Claim) (claims []Claim) {
	for _, c := range q.claims {
		if c != own {
			claims = append(claims, *c)
		}
	}
	return claims
}

func (q *Queue) locked(fn func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	fn()
}
