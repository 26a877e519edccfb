package simulation_test

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
	"cadastre/zone/dnssec"
	"cadastre/zone/publisher"
)

const (
	// entriesOfStep is how many places in the log each step has. A step keeps them when others are
	// left out, and with them the identifiers of what it makes.
	entriesOfStep = 10_000
	// maxTicks is far more than so few names need at one instant.
	maxTicks = 300
	// root is the operator who keeps all rights, so that a world never comes to a standstill.
	root = "root"
	day  = 24 * time.Hour
)

// step is one line of a script: the clock moves to a time, with a tick wherever something falls
// due, and a command is sent.
type step struct {
	number int
	at     time.Time
	// settles has ticks do all that is left to them before the command, even if no time passes.
	settles bool
	// command is nil where the zones are published.
	command *fsmpb.Command
	// proposed is, of a command that names a proposal, the entry of the log that made it. Its
	// number changes when steps are left out.
	proposed uint64
	// bound, in the first step, lowers the bounds on the work of one command or tick.
	bound int
}

// world is a state machine, and the invariants that watch it.
type world struct {
	store   *store.Store
	machine *fsm.Machine
	now     time.Time // of the leader
	index   uint64
	is      *state
	books   *books
	// hash is that of the state at hashedAt, by the leader's time.
	hash     []byte
	hashedAt time.Time
	lastRow  uint64
	lastSeen map[registry.RegistrarID]uint64 // of its messages
	proposed []uint64                        // the entry that made each proposal, from number 1 on
	ended    outcomes
	// checksAlways has the whole state checked after every command.
	checksAlways bool
	// watch, if it is set, sees every command with its answer.
	watch func(*event)
	kept  *keptlog.History
	jobs  dayJobs
	log   []fsm.Entry
	// startedBy is, during the step of a plan, the result of its start.
	startedBy *fsmpb.Result
	// isUnwatched is set where the books lack the past, so that they judge nothing.
	isUnwatched bool
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newWorld() *world {
	st := must(store.Open(store.InMemory))
	return &world{
		store: st, machine: fsm.New(st), now: beginning(), is: &state{}, books: newBooks(),
		lastSeen: map[registry.RegistrarID]uint64{}, ended: outcomes{},
	}
}

func beginning() time.Time { return time.Date(2024, 2, 1, 12, 0, 0, 0, time.UTC) }

// replay applies entries of another world's log, in batches as a follower does. In one long batch,
// each scan would look through all that was written before it.
func (w *world) replay(log []fsm.Entry) {
	const entriesOfBatch = 32
	for batch := range slices.Chunk(log, entriesOfBatch) {
		w.machine.Apply(batch)
	}
}

func (w *world) close() { must(0, w.store.Close()) }

func (w *world) view(fn func(tx *store.ReadTx)) {
	must(0, w.store.View(func(tx *store.ReadTx) error { fn(tx); return nil }))
}

func (w *world) hasLevel(level uint32) (has bool) {
	w.view(func(tx *store.ReadTx) { has = tx.FeatureLevel() >= level })
	return has
}

// prepare does what comes before the command of the step.
func (w *world) prepare(s *step) {
	w.index, w.books.step = max(w.index, uint64(s.number)*entriesOfStep), s.number
	if s.bound != 0 {
		w.machine.MaxBound = s.bound
	}
	if s.at.After(w.now) && s.number%outageEvery == 0 {
		w.passOutage(s.at)
	}
	if s.at.After(w.now) {
		w.passDays(s.at)
	} else if s.settles {
		w.settle()
	}
	w.index = max(w.index, uint64(s.number+1)*entriesOfStep-entriesOfStep/10)
}

// play sends the command of a step that was prepared, and returns its answer if it has one.
func (w *world) play(s *step) *fsmpb.Result {
	if s.command == nil {
		w.publish()
		return nil
	}
	c := s.command
	if d := w.is.domain(registry.DomainName(createOf(c).GetName())); d != nil && !isLiving(d) && w.hasLevel(registry.LevelDrops) {
		w.settle() // or the create would purge the name, and the books take each command for one action
	}
	if s.proposed != 0 {
		c = withProposal(c, uint64(slices.Index(w.proposed, s.proposed)+1))
	}
	if w.startsPlan(c) {
		return w.planAlone(c)
	}
	if len(w.books.persons) > 0 && s.number%4 != 0 && w.isErasure(c) { // the other erasures meet further commands
		return w.eraseAlone(c)
	}
	return w.send(c)
}

// pass lets time pass. It stops wherever something falls due, as it does in a cluster, where ticks
// follow each other within seconds.
func (w *world) pass(target time.Time) {
	for isSettled := false; w.now.Before(target); isSettled = true {
		next, isManual := target, false
		w.view(func(tx *store.ReadTx) {
			isManual = tx.ClockMode() == registry.ClockManual
			if due := tx.NextDue(target); len(due) > 0 && due[0].At.After(w.now) {
				next = due[0].At
			} else if len(due) > 0 || (!isSettled && fsm.Rules().HasWork(tx)) { // what the last command left to ticks
				next = w.now
			}
			if hold, isHeld := tx.PeriodHold(); isHeld && isManual && hold.Until.After(w.now) && hold.Until.Before(next) {
				next = hold.Until
			}
			if at, _, found := tx.NextRelock(next); found && at.After(w.now) {
				next = at
			}
		})
		w.now = next
		if isManual {
			w.send(command(operator(root), &fsmpb.ClockSet{TimeMs: next.UnixMilli()}, "clock_set"))
		}
		if !w.settle() {
			w.now = target
		}
	}
}

// settle sends ticks until nothing is left to them, and reports whether it came to that. Each
// month that is closed gets its own share of ticks, since years of them can be due at once.
func (w *world) settle() bool {
	var closed registry.Month
	for left := maxTicks; left > 0; left-- {
		if left == maxTicks {
			w.view(func(tx *store.ReadTx) {
				if job, fails := fsm.Rules().TryTick(tx, tx.LeaderNow()); fails {
					w.books.fail(ticks, "tick", "the job %q fails in a trial", job)
				}
			})
		}
		result := w.send(&fsmpb.Command{Actor: cluster(), Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		if !succeeded(result) {
			w.books.fail(ticks, "tick", "a tick is refused: %v", result.GetErrors())
			return false
		}
		isDue, before := false, closed
		if w.view(func(tx *store.ReadTx) { isDue, closed = hasOwnWork(tx), tx.Books().Closed }); !isDue {
			w.books.atRest(w.is)
			return true
		}
		if before != 0 && closed > before && !closed.End().After(w.now) {
			left = maxTicks
		}
	}
	w.view(func(tx *store.ReadTx) {
		w.books.fail(ticks, "tick", "work is due for ever: %v", fsm.Rules().PendingWork(tx))
	})
	return false
}

// hasOwnWork reports whether ticks have work that does not wait for the publisher, as a change of
// parking does after each of its steps.
func hasOwnWork(tx *store.ReadTx) bool {
	if _, isParking := tx.FirstTask(store.TaskParking); !isParking {
		return fsm.Rules().HasWork(tx)
	}
	return slices.ContainsFunc(fsm.Rules().PendingWork(tx), func(work core.Work) bool { return work.Job != "parking" })
}

func succeeded(result *fsmpb.Result) bool { return registry.Code(result.GetCode()).IsSuccess() }

// send has the command applied and holds what came of it against the invariants.
func (w *world) send(c *fsmpb.Command) *fsmpb.Result {
	e := &event{command: c, verb: core.Verb(c), was: w.is, is: w.is, bound: w.machine.MaxBound}
	if number := proposalOf(c); number != 0 {
		w.view(func(tx *store.ReadTx) { e.proposal = orNil(tx.Proposal(number)) })
	}
	if w.index%8 == 0 { // as the leader does after a skipped entry
		w.view(func(tx *store.ReadTx) {
			if _, fails := fsm.Rules().Try(tx, c, w.now); fails {
				w.books.fail(refusals, e.verb, "it fails in a trial")
			}
		})
	}
	data := must(proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: w.now.UnixMilli(), Commands: []*fsmpb.Command{c}}))
	w.index++
	w.log = append(w.log, fsm.Entry{Index: w.index, Term: 1, Data: data})
	results, _ := w.machine.Apply(w.log[len(w.log)-1:])
	if e.result = results[0][0]; w.isUnwatched {
		return e.result
	}
	if !succeeded(e.result) {
		w.books.refused(e)
	}
	w.ended.count(e.verb, e.result)
	w.view(func(tx *store.ReadTx) {
		hash := tx.StateHash()
		if succeeded(e.result) {
			w.observe(tx, e)
			w.books.judge(e)
		} else if w.hashedAt.Equal(w.now) && !slices.Equal(hash, w.hash) {
			w.books.fail(refusals, e.verb, "it was refused and has changed the state")
		}
		w.hash, w.hashedAt = hash, w.now
	})
	if w.watch != nil {
		w.watch(e)
	}
	if w.kept != nil {
		w.kept.Entries = append(w.kept.Entries, keptlog.Entry{Index: w.index, Data: data, Hash: w.hash[:keptlog.HashBytes]})
	}
	if w.checksAlways && succeeded(e.result) {
		w.checkObjects()
	}
	return e.result
}

// publish has the real publisher bring the zones up to date.
func (w *world) publish() {
	if err := publisher.New(w, w.store, w, slog.New(slog.DiscardHandler)).Settle(context.Background()); err != nil {
		w.books.fail(zones, "", "the zones cannot be published: %v", err)
	}
}

// Propose is how the publisher sends its commands.
func (w *world) Propose(_ context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	return w.send(c), nil
}

// Keys leaves every zone without signatures; zone/publisher/years simulates those.
func (*world) Keys(*store.ReadTx, *registry.TLD) (*dnssec.KeySet, error) { return nil, nil }

// survive turns a panic of the state machine, which would end every node, into a breach.
func (w *world) survive(run func()) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *core.Halt:
			w.books.fail(halts, "", "%v\n%s", reason, reason.Stack)
		case *store.Fault:
			w.books.fail(halts, "", "%v", reason)
		default:
			panic(reason)
		}
	}()
	run()
}
