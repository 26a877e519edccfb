package raftnode

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"cadastre/internal/rounds"
)

const (
	// maxReadWaiters bounds callers who wait for a round; beyond it the leader cannot be
	// keeping up.
	maxReadWaiters = 65536
	// readTimeout applies to callers who bring no deadline.
	readTimeout = 5 * time.Second
)

// errLeadershipNotConfirmed is returned when a majority of the voters does not confirm the
// leader's term.
var errLeadershipNotConfirmed = errors.New("a majority of the voters did not confirm the leader")

// ReadIndex returns an index such that a state which has applied it contains everything
// acknowledged before the call, on any node. Only the leader answers; others return
// *registry.NotLeaderError. All errors mean that nothing was done.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) {
	ctx, cancel := withDefaultTimeout(ctx, readTimeout)
	defer cancel()
	if err := n.awaitOpenTerm(ctx); err != nil {
		return 0, err
	}
	defer n.readers.Add(-1)
	if n.readers.Add(1) > maxReadWaiters {
		return 0, unavailable("too many reads are waiting", nil)
	}
	round := n.reads.Join()
	select {
	case <-round.Done():
		index, err := round.Result()
		if errors.Is(err, rounds.ErrStopped) {
			err = unavailable("the node is stopping", ErrNotRunning)
		}
		return index, err
	case <-n.stopping:
		return 0, unavailable("the node is stopping", ErrNotRunning)
	case <-ctx.Done():
		return 0, unavailable("the leader was not confirmed in time", context.Cause(ctx))
	}
}

// ReadIndexFor is ReadIndex for another node, which read its own term after its reads had begun.
// The caller's id must be that of its certificate.
//
// If that term is the one that this node leads, and the two are a majority of the voters, nobody
// else is asked. The argument of readRound needs only that each voter of a majority had this term at
// some time after the read began, and that the index was taken after it began; their order does not
// matter. In all other cases there is a round: for a replica, and with more than three voters.
func (n *Node) ReadIndexFor(ctx context.Context, callerID string, callerTerm uint64) (uint64, error) {
	r, err := n.takingPart()
	if err != nil {
		return 0, err
	}
	current, _ := n.leadership.get()
	if current.number == 0 || current.number != callerTerm || !areMajority(votersOf(r), n.cfg.NodeID, callerID) {
		return n.ReadIndex(ctx)
	}
	index, err := n.committedIndex(r, current)
	if err != nil {
		return 0, err
	}
	return index, n.requireTerm(r, current)
}

// areMajority reports whether the nodes are a majority of the voters.
func areMajority(voters []raft.Server, ids ...string) bool {
	count := 0
	for _, s := range voters {
		if slices.Contains(ids, string(s.ID)) {
			count++
		}
	}
	return count > len(voters)/2
}

// Term returns this node's current term, or 0 if it does not run.
func (n *Node) Term() uint64 {
	r, err := n.takingPart()
	if err != nil {
		return 0
	}
	return r.CurrentTerm()
}

// awaitOpenTerm waits while this node is leader but has not opened its term.
func (n *Node) awaitOpenTerm(ctx context.Context) error {
	for {
		r, err := n.takingPart()
		if err != nil {
			return err
		}
		current, changed := n.leadership.get()
		if current.number != 0 {
			return nil
		}
		if r.State() != raft.Leader {
			return n.notLeader()
		}
		retry := time.NewTimer(n.cfg.Timeouts.Heartbeat) // the state may change without the term ever opening
		select {
		case <-changed:
		case <-retry.C:
		case <-ctx.Done():
			retry.Stop()
			return unavailable("the leader is not ready yet", context.Cause(ctx))
		case <-n.stopping:
		}
		retry.Stop()
	}
}

// runReads runs rounds until the node stops. They overlap, and each stands on its own.
func (n *Node) runReads(r *raft.Raft) {
	var asked sync.WaitGroup
	defer asked.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	asked.Go(func() {
		<-n.stopping
		cancel()
	})
	n.reads.Run(ctx, func(ctx context.Context) (uint64, error) { return n.readRound(ctx, r, &asked) })
}

// readRound takes the commit index, then has a majority of the voters confirm the term.
//
// Why that suffices: suppose another leader was elected in a later term before the round
// began. A majority of the voters had voted in that term, and each had stored the later
// term, on disk and in the number that CurrentTerm reads, before its vote left; so none of
// them confirms ours afterwards. Any two majorities share a voter, hence no majority
// confirms. The number only grows, so reading it beside raft's main thread can at worst
// see a term that is newer than what that thread is working on, which is a refusal too
// many, never one too few. A voter that restarts reads it from disk before it answers.
//
// The voters may be changing meanwhile. The first leader after this one holds all that this one has
// committed, so it was elected under this one's latest committed configuration or the one after it.
// The latest configuration here is one of those two as well, and they differ by one voter at most,
// so that their majorities share a voter too. No clock is involved.
func (n *Node) readRound(ctx context.Context, r *raft.Raft, asked *sync.WaitGroup) (uint64, error) {
	current, _ := n.leadership.get()
	if current.number == 0 {
		return 0, n.notLeader()
	}
	index, err := n.committedIndex(r, current)
	if err != nil {
		return 0, err
	}
	if err := n.confirmTerm(ctx, r, current.number, asked); err != nil {
		return 0, err
	}
	return index, n.requireTerm(r, current)
}

// committedIndex returns an index that covers all that is committed, and that states get to see.
func (n *Node) committedIndex(r *raft.Raft, current term) (uint64, error) {
	index, err := n.log.visibleUpTo(n.log.onDisk(r.CommitIndex()), current.openedAt)
	if errors.Is(err, raft.ErrLogNotFound) { // truncated by now, so it is in the state
		return n.applied.get(), nil
	}
	if err != nil {
		return 0, unavailable("the log cannot be read", err)
	}
	return index, nil
}

// requireTerm is this node's own confirmation. It comes last, so that the index and the voters that
// were read before it are those of the term.
func (n *Node) requireTerm(r *raft.Raft, current term) error {
	if r.State() != raft.Leader || r.CurrentTerm() != current.number {
		return n.notLeader()
	}
	return nil
}

// confirmTerm asks the other voters until a majority, this node included if it votes,
// confirms that term is current and that this node leads it.
func (n *Node) confirmTerm(ctx context.Context, r *raft.Raft, term uint64, asked *sync.WaitGroup) error {
	all := votersOf(r)
	voters, needed := len(all), len(all)/2+1
	others := slices.DeleteFunc(all, n.isSelf)
	confirmed := voters - len(others)
	if confirmed >= needed {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Timeouts.Election)
	defer cancel() // also ends questions whose answers are no longer needed
	answers := make(chan error, len(others))
	for _, s := range others {
		asked.Add(1)
		go func() {
			defer asked.Done()
			answers <- n.cfg.ConfirmTerm(ctx, string(s.ID), term)
		}()
	}
	var refusals []error
	for confirmed < needed && len(refusals) <= voters-needed {
		select {
		case err := <-answers:
			if err != nil {
				refusals = append(refusals, err)
				continue
			}
			confirmed++
		case <-n.stopping:
			return unavailable("the node is stopping", ErrNotRunning)
		}
	}
	if confirmed < needed {
		return unavailable("the leader is not confirmed", errors.Join(append(refusals, errLeadershipNotConfirmed)...))
	}
	return nil
}

// AnswerConfirmTerm answers another node's ConfirmTerm: it returns nil if this node's
// current term is term and it takes leaderID for the leader of it.
func (n *Node) AnswerConfirmTerm(leaderID string, term uint64) error {
	r, err := n.takingPart()
	if err != nil {
		return err
	}
	_, following := r.LeaderWithID()
	// The term is read last: if it is still the one asked about, whom this node followed
	// in it cannot have been replaced by a leader of a later one in between.
	if current := r.CurrentTerm(); current != term {
		return unavailable(fmt.Sprintf("node %s is in term %d, not in term %d", n.cfg.NodeID, current, term), nil)
	}
	if string(following) != leaderID {
		return unavailable(fmt.Sprintf("node %s follows %q in term %d, not %q", n.cfg.NodeID, following, term, leaderID), nil)
	}
	return nil
}

// WaitApplied returns once this node's state contains everything up to index, which must
// be one that ReadIndex or a command's result gave. If ctx ends first the error matches
// registry.CodeUnavailable.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	ctx, cancel := withDefaultTimeout(ctx, readTimeout)
	defer cancel()
	if err := n.applied.wait(ctx, index); err != nil {
		return unavailable(fmt.Sprintf("index %d was not applied in time: this node is behind, or its disk hangs; ask another node", index), err)
	}
	return nil
}

// AppliedIndex returns the highest index applied to this node's state.
func (n *Node) AppliedIndex() uint64 { return n.applied.get() }
