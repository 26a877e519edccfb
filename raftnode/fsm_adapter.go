package raftnode

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// position is a place in the log.
type position struct{ index, term uint64 }

// readPosition returns where the state stands.
func readPosition(st *store.Store) (position, error) {
	var p position
	err := st.View(func(tx *store.ReadTx) error {
		p.index, p.term = tx.Applied()
		return nil
	})
	if err != nil {
		return p, fmt.Errorf("read the applied index: %w", err)
	}
	return p, nil
}

// errStateFaulted answers entries that could not be applied because the state failed.
var errStateFaulted = errors.New("the state machine has stopped")

// stateAdapter is what raft applies to. raft calls it from one goroutine; checkpoints are
// taken beside that, so that mu keeps the state still while one is made.
type stateAdapter struct {
	store    *store.Store
	machine  StateMachine
	dog      *watchdog
	applied  *appliedIndex
	signals  *subscribers
	installs *snapshotStore
	log      *logStore
	stopping <-chan struct{}
	stats    *nodeStats
	// stamped is called after a command of the term was applied.
	stamped func(term uint64, stamp time.Time)

	mu sync.Mutex
}

// Apply applies a single entry.
func (a *stateAdapter) Apply(entry *raft.Log) any { return a.ApplyBatch([]*raft.Log{entry})[0] }

// ApplyBatch applies commands and configuration changes, in transactions of bounded size.
// Each response is a []*fsmpb.Result or an error; unwrapResults reads it.
func (a *stateAdapter) ApplyBatch(batch []*raft.Log) []any {
	responses := make([]any, 0, len(batch))
	for len(responses) < len(batch) {
		results, err := a.applyFirst(batch[len(responses):])
		if err != nil {
			// The node has failed or stops. Nothing may be applied after that, so the
			// goroutine that applies rests here until the node is taken down.
			<-a.stopping
			for len(responses) < len(batch) {
				responses = append(responses, errStateFaulted)
			}
			return responses
		}
		for _, r := range results {
			responses = append(responses, r)
		}
	}
	return responses
}

const (
	// appliedAtOnceBytes is the data of the entries that are read into memory together, unless a single
	// one has more.
	appliedAtOnceBytes = 16 << 20
	// The size of an entry says nothing of its work: a tick of a few bytes may renew hundreds of names.
	// So a transaction ends with the entry at which it reaches one of these bounds.
	maxTransactionTime  = 250 * time.Millisecond
	maxTransactionBytes = 16 << 20
)

// applyFirst applies the first of the entries and returns their results.
func (a *stateAdapter) applyFirst(batch []*raft.Log) ([][]*fsmpb.Result, error) {
	entries := make([]fsm.Entry, 0, len(batch))
	size := 0
	for _, l := range batch {
		whole, err := a.log.complete(l)
		if err != nil {
			a.dog.fail(err)
			return nil, err
		}
		if size += len(whole.Data); len(entries) > 0 && size > appliedAtOnceBytes {
			break
		}
		entry := fsm.Entry{Index: l.Index, Term: l.Term, Data: whole.Data}
		if l.Type == raft.LogConfiguration {
			entry.Data, entry.Configuration = nil, whole.Data
		}
		entries = append(entries, entry)
	}
	last := batch[len(entries)-1]
	if err := a.log.queue.await(last.Index); err != nil { // rule 1 in logqueue.go
		return nil, err
	}
	all := make([][]*fsmpb.Result, 0, len(entries))
	for len(all) < len(entries) {
		results, effects, err := a.apply(entries[len(all):])
		if err != nil {
			return nil, err
		}
		all = append(all, results...)
		last = batch[len(all)-1]
		if last.Type == raft.LogCommand {
			a.stamped(last.Term, effects.LeaderNow)
		}
		a.applied.advance(last.Index)
		a.signals.notify(effects)
	}
	return all, nil
}

// rowsTouched grows while entries are applied.
func (a *stateAdapter) rowsTouched() uint64 {
	work := a.store.Work()
	return work.Read + work.Written
}

// apply applies the first of the entries in one transaction. A node that stops begins no further
// one: its backlog may be hours of work, and stays in the log.
func (a *stateAdapter) apply(entries []fsm.Entry) (results [][]*fsmpb.Result, effects core.Effects, err error) {
	select {
	case <-a.stopping:
		return nil, effects, ErrNotRunning
	default:
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	began := time.Now()
	isEnough := func(bytes int) bool { return bytes >= maxTransactionBytes || time.Since(began) >= maxTransactionTime }
	err = a.dog.guardProgress("apply committed entries", stateWriteBound, a.rowsTouched, func() error {
		return recovered(func() { results, effects = a.machine.ApplyUntil(entries, isEnough) })
	})
	a.stats.ApplySeconds.Observe(time.Since(began).Seconds())
	a.stats.EntriesPerApply.Observe(float64(len(results)))
	if effects.HashComparedIndex > 0 {
		a.stats.comparedIndex.Store(effects.HashComparedIndex)
	}
	if err == nil && (len(results) == 0 || len(results) > len(entries)) {
		err = fmt.Errorf("the state machine answered %d of %d entries", len(results), len(entries))
		a.dog.fail(err)
	}
	return results, effects, err
}

// recovered runs fn and returns what it panicked with as an error. A panic of a state
// machine is its refusal to go on; the caller ends the node, so nothing is hidden.
func recovered(fn func()) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case runtime.Error:
			err = fmt.Errorf("%w\n%s", r, debug.Stack())
		case *core.Halt:
			if r.Digest != "" {
				r.Stack = debug.Stack()
			}
			err = r
		case error:
			err = r
		default:
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	fn()
	return nil
}

// unwrapResults is the one place that knows what ApplyBatch puts into raft's untyped
// responses. An entry that brought no results for count commands is an error.
func unwrapResults(response any, count int) ([]*fsmpb.Result, error) {
	switch r := response.(type) {
	case []*fsmpb.Result:
		if len(r) == count {
			return r, nil
		}
		return nil, fmt.Errorf("%d results for %d commands", len(r), count)
	case error:
		return nil, r
	default:
		return nil, fmt.Errorf("no results but a %T", response)
	}
}

// Snapshot captures nothing: the state is on disk. What raft calls a snapshot is made in
// Persist.
func (a *stateAdapter) Snapshot() (raft.FSMSnapshot, error) { return virtualSnapshot{adapter: a}, nil }

// Restore puts the state of a received checkpoint in place. The reader only carries the
// name of the install, see installReader.
func (a *stateAdapter) Restore(source io.ReadCloser) error {
	name, err := io.ReadAll(io.LimitReader(source, maxFileNameOctets))
	if err != nil {
		return fmt.Errorf("read the install's name: %w", err)
	}
	install, ok := a.installs.take(string(name))
	if !ok {
		return fmt.Errorf("there is no received checkpoint %q", name)
	}
	a.log.installed.record(install.at)
	if install.dir == "" {
		return nil // the state is already there
	}
	// From here on a failure leaves raft and the state in disagreement: it is final.
	err = a.dog.guard("install the received checkpoint", installBound, func() error { return a.install(install) })
	if err != nil {
		<-a.stopping
		return err
	}
	a.installs.noteRestored()
	if at, err := readPosition(a.store); err == nil {
		a.applied.advance(at.index)
	}
	a.signals.notify(core.Effects{Published: true, Dirty: true})
	return nil
}

func (a *stateAdapter) install(in install) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.store.Restore(in.dir); err != nil {
		return err
	}
	at, err := readPosition(a.store)
	if err != nil {
		return err
	}
	if in.fetched {
		a.installs.fetcher.done()
	}
	if at != in.at && (!in.fetched || at.index < in.at.index || at.term < in.at.term) {
		return fmt.Errorf("the checkpoint was announced for index %d of term %d but holds index %d of term %d",
			in.at.index, in.at.term, at.index, at.term)
	}
	conflict, err := a.log.reconcile(at)
	if err != nil {
		return err
	}
	if conflict {
		return fmt.Errorf("the log had an uncommitted entry of another term at index %d, where a checkpoint was installed; it is removed, start the node again", at.index)
	}
	return nil
}
