// Package outbox decides which node sends webhooks and mail, and whether anything is sent.
//
// Nothing is sent while the log is applied. A job reads what is owed from the state, on the one node
// that has the job's lease, and reports its progress through the log. If that node dies, another
// takes the lease and repeats what was not reported, so everything is sent at least once. The lease
// works as the one for escrow deposits does. While the outbox is held, as it is after a restore,
// nobody gets a lease.
//
// Start with outbox.go.
package outbox

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// pollInterval is how often the state is asked whether to begin or to stop.
	pollInterval = 250 * time.Millisecond
	// renewInterval is short enough for a lease to survive a few lost renewals.
	renewInterval = policy.EscrowLease / 4
	// StopTimeout bounds a command that a node sends while it stops.
	StopTimeout = time.Second
)

// Cluster gives any node access to the replicated log.
type Cluster interface {
	Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error)
	// Linearizable returns when the node's state has all that was committed.
	Linearizable(ctx context.Context) error
}

// Job is work that one node of the cluster does at a time.
type Job struct {
	// Name distinguishes the job's lease from the leases of other jobs.
	Name string
	// Wanted reports whether the job has anything to do; nil means always. While it reports false,
	// the node takes no lease, so nothing is written to the log.
	Wanted func(*store.ReadTx) bool
	// Run does the work until ctx ends, which happens before another node can take over. When Run
	// starts, the state has all the progress that earlier nodes have reported.
	Run func(ctx context.Context, turn *Turn)
}

// Turn is the time for which a node has a lease.
type Turn struct {
	job, node string
	attempt   uint64
}

// Lease returns the lease for use in commands, so that the commands of a node that has lost it are
// refused.
func (t *Turn) Lease() *fsmpb.OutboxLease {
	return &fsmpb.OutboxLease{Job: t.job, Node: t.node, Attempt: t.attempt}
}

// Sender runs jobs on one node.
type Sender struct {
	NodeID  string
	Store   *store.Store
	Cluster Cluster
	Log     *slog.Logger
}

// ErrRefused wraps the refusal of a command, as opposed to a failure to get an answer.
var ErrRefused = errors.New("refused")

// Commit commits a command of the outbox and returns its index.
func (s *Sender) Commit(ctx context.Context, command *fsmpb.Command) (uint64, error) {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "outbox"}
	result, err := s.Cluster.Propose(ctx, command)
	if err != nil {
		return 0, err
	}
	if err := fsm.ResultError(result); err != nil {
		return 0, errors.Join(ErrRefused, err)
	}
	return result.GetIndex(), nil
}

func (s *Sender) commitLease(ctx context.Context, timeout time.Duration, lease *fsmpb.OutboxLease) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return s.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_OutboxLease{OutboxLease: lease}})
}

// Run runs the job whenever this node gets its lease, until ctx ends.
func (s *Sender) Run(ctx context.Context, job Job) {
	for pause.For(ctx, pollInterval) == nil {
		if !s.maySend(job) {
			continue
		}
		turn := &Turn{job: job.Name, node: s.NodeID}
		asked := time.Now()
		var err error
		if turn.attempt, err = s.commitLease(ctx, renewInterval, turn.Lease()); err == nil {
			err = s.Cluster.Linearizable(ctx)
		}
		if err != nil {
			s.Log.Debug("sending left to another node", "job", job.Name, "error", err)
			continue
		}
		s.runTurn(ctx, job, turn, asked)
	}
}

// maySend reports whether this node's state lets it run the job.
func (s *Sender) maySend(job Job) (may bool) {
	_ = s.Store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		may = tx.FeatureLevel() >= registry.LevelEvents && !tx.Outbox().IsHeld() &&
			!tx.OutboxLease(job.Name).Bars(s.NodeID, tx.LeaderNow()) && (job.Wanted == nil || job.Wanted(tx))
		return nil
	})
	return may
}

// runTurn runs the job, and renews its lease, for as long as the node keeps the lease. asked is the
// time at which the lease was requested.
func (s *Sender) runTurn(ctx context.Context, job Job, turn *Turn, asked time.Time) {
	s.Log.Info("this node sends", "job", job.Name)
	defer s.Log.Info("this node sends no more", "job", job.Name)
	defer func() { // spares the next node the wait; if it fails, the lease runs out
		lease := turn.Lease()
		lease.Release = true
		_, _ = s.commitLease(context.WithoutCancel(ctx), StopTimeout, lease)
	}()
	var keeping sync.WaitGroup
	defer keeping.Wait()
	running, stop := context.WithCancel(ctx)
	defer stop()
	// A node that is cut off learns of no successor, so it stops by its own clock.
	runsOut := time.AfterFunc(time.Until(asked.Add(policy.EscrowLease)), stop)
	defer runsOut.Stop()
	keeping.Go(func() {
		for pause.For(running, renewInterval) == nil {
			asked := time.Now()
			if _, err := s.commitLease(running, renewInterval, turn.Lease()); err == nil {
				runsOut.Reset(time.Until(asked.Add(policy.EscrowLease)))
			} else if errors.Is(err, ErrRefused) {
				stop()
			}
		}
	})
	keeping.Go(func() {
		defer stop()
		for pause.For(running, pollInterval) == nil {
			if !s.maySend(job) {
				return
			}
		}
	})
	job.Run(running, turn)
}

// RetryAfter returns how long to wait after the given number of failures in a row.
func RetryAfter(failures uint32) time.Duration {
	waits := [...]time.Duration{time.Second, 5 * time.Second, 30 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour}
	return waits[min(max(failures, 1), uint32(len(waits)))-1]
}
