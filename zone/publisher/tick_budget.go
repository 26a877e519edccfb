package publisher

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
)

// Entries are applied one after the other, so a registrar's command waits for the tick before it.
// While registrars send changes, all jobs of a tick therefore share one budget for each entry. The
// leader spreads a tick over as many entries as that needs, and rests between them. The budget grows
// to the time that a commit takes anyway, so that distant voters cost no further round trips.

const (
	// registrarsQuietAfter is how long after a registrar's last change ticks go at full speed again.
	registrarsQuietAfter = time.Second
	// minTickBudget is several times what an entry costs by itself, so that dividing a tick adds little work.
	minTickBudget = 8 * time.Millisecond
	// restPerWork makes the leader leave the log to others for three times as long as a tick's jobs
	// have run. The time for hashing and storing the jobs' rows is not measured, and can be as long
	// as the jobs' own. With this rest, most commands meet no tick.
	restPerWork = 3
	// maxTickRest keeps one stalled entry from delaying what falls due after it.
	maxTickRest = tickCheckInterval
)

// TickMeter measures how long a node takes to apply ticks, and when it last applied a registrar's
// command. The zero value is ready for use.
type TickMeter struct {
	began time.Time // of the tick that is being applied; only the state machine's goroutine uses it
	// worked is the total time spent applying ticks so far.
	worked atomic.Int64
	// lastRegistrar is when a registrar's command was last applied, in Unix nanoseconds.
	lastRegistrar atomic.Int64
}

// Watch adds the meter to the machine's hooks. It must be called before the machine applies
// anything.
func (m *TickMeter) Watch(machine *fsm.Machine) {
	before := machine.Before
	after := machine.After
	machine.Before = func(command *fsmpb.Command) {
		if command.GetTick() != nil {
			m.began = time.Now()
		} else if command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
			m.lastRegistrar.Store(time.Now().UnixNano())
		}
		if before != nil {
			before(command)
		}
	}
	machine.After = func(command *fsmpb.Command, at time.Time) {
		if command.GetTick() != nil {
			m.worked.Add(int64(time.Since(m.began)))
		}
		if after != nil {
			after(command, at)
		}
	}
}

func (m *TickMeter) hasRegistrars() bool {
	return time.Since(time.Unix(0, m.lastRegistrar.Load())).Abs() < registrarsQuietAfter // the clock may have been set back
}

// proposeYielding proposes a tick in as many parts as the previous tick would have needed to stay
// within the budget, and rests after each part. more reports whether work is left.
func (t *Ticker) proposeYielding(ctx context.Context, tick *fsmpb.Tick) (more bool, err error) {
	parts := max(1, t.parts)
	works := make([]time.Duration, parts)
	budget := proposeTimeout
	for part := range parts {
		if parts > 1 {
			tick.Part = part
			tick.Parts = parts
		}
		began := time.Now()
		workedBefore := t.meter.worked.Load()
		isLeft, err := t.proposeTick(ctx, tick)
		if err != nil {
			return false, err
		}
		work := time.Duration(t.meter.worked.Load() - workedBefore)
		commit := time.Since(began) - work
		if err := pause.For(ctx, min(restPerWork*work, maxTickRest)); err != nil {
			return false, err
		}
		more = more || isLeft
		works[part] = work
		budget = min(budget, commit)
		tick = &fsmpb.Tick{} // only the first part carries a hash
	}
	if t.level >= registry.LevelTickParts {
		t.parts = partsWithin(max(budget, minTickBudget), works)
	}
	return more, nil
}

// partsWithin returns how many parts keep a tick within the budget. works has the times that the
// parts of the last tick took. It goes by their median, and at most doubles the number of parts,
// because more parts do not shorten the step of a job that cannot be divided.
func partsWithin(budget time.Duration, works []time.Duration) uint32 {
	slices.Sort(works)
	whole := works[(len(works)-1)/2] * time.Duration(len(works))
	return uint32(min(1+int(whole/budget), 2*len(works), core.MaxTickParts))
}
