package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"sync"
	"syscall"
	"time"

	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// recoverTimeout is within which a cluster must work again after every fault is over.
	recoverTimeout = 2 * time.Minute
	// endTimeout is within which a node with a broken disk must have ended.
	endTimeout = 90 * time.Second
	// powerCutEvery is in how many rounds every node loses power at once, on average.
	powerCutEvery = 12
	// slowFaultEvery is the same for each of the slow faults, which together get about half of the time.
	slowFaultEvery = 60
	// minHistoryPace leaves most of the processor to the creates.
	minHistoryPace = 30 * time.Millisecond
)

// Soak mixes all faults at random for the duration, under load, and reports to out. The seed
// decides which faults come, in which order and for how long.
type Soak struct {
	Cluster  *Cluster
	Duration time.Duration
	Seed     uint64
	Out      io.Writer
	// Faults limits the soak to some of FaultNames. Each of them comes once in this order, whatever the
	// duration, and then at random. If it is empty, all come at random.
	Faults []string
	// Pace is the pause between two commands of a session.
	Pace time.Duration
	// UpgradeTo is a program that replaces that of one node after the other; "": none.
	UpgradeTo string

	registrar *load.Registrar
	random    *rand.Rand
	counts    map[string]int
	hurt      map[string]bool // nodes that the present round has chosen
	slowest   time.Duration   // from the end of the faults to a working cluster
	waves     int             // how many were imported
}

// fault begins and returns what ends it, which is called after a while.
type fault struct {
	name  string
	begin func(ctx context.Context, id string) (end func(ctx context.Context) error, err error)
	hold  time.Duration // the longest time that it lasts
	// rank orders the ends: what needs a working majority to end comes after the rest, and
	// there is one such fault in a round, because two could take the majority's data away.
	rank int
}

func (s *Soak) faults() []fault {
	c := s.Cluster
	heal := func(context.Context) error { return c.Heal() }
	return []fault{
		{"kill", s.kill, 2 * time.Second, 0},
		{"power cut", s.cutPower, 2 * time.Second, 0},
		{"power cut before a sync", s.cutPowerBeforeSync, 2 * time.Second, 0},
		{"handover away from", s.handOver, time.Second, 0},
		{"pause", s.stop, 6 * time.Second, 0},
		{"cut off from voters", func(_ context.Context, id string) (func(context.Context) error, error) {
			return heal, c.CutBoth(id, c.Others(id, false)...)
		}, 5 * time.Second, 0},
		{"cut off from all", func(_ context.Context, id string) (func(context.Context) error, error) {
			return heal, c.CutBoth(id, c.Others(id, true)...)
		}, 5 * time.Second, 0},
		{"deaf", func(_ context.Context, id string) (func(context.Context) error, error) {
			return heal, s.eachOther(id, func(other string) error { return c.Cut(other, id) })
		}, 5 * time.Second, 0},
		{"mute", func(_ context.Context, id string) (func(context.Context) error, error) {
			return heal, s.eachOther(id, func(other string) error { return c.Cut(id, other) })
		}, 5 * time.Second, 0},
		{"flapping link", s.flap, time.Second, 0},
		{"disk hangs for a moment", s.freezeBriefly, 4 * time.Second, 0},
		{"disk hangs", s.freezeUntilNoticed, time.Second, 1},
		{"disk fails", s.breakDisk, time.Second, 1},
	}
}

func (s *Soak) eachOther(id string, do func(other string) error) error {
	var errs []error
	for _, other := range s.Cluster.Others(id, true) {
		errs = append(errs, do(other))
	}
	return errors.Join(errs...)
}

// Run does the soak; an error is a broken promise or a cluster that is stuck.
func (s *Soak) Run(ctx context.Context) error {
	if err := s.CheckFaults(); err != nil {
		return err
	}
	s.random, s.counts = rand.New(rand.NewPCG(s.Seed, 3)), make(map[string]int)
	if err := load.MakeHost(ctx, s.Cluster.Info()); err != nil {
		return err
	}
	s.registrar = load.NewRegistrar(s.Cluster.Info())
	s.registrar.Host = load.HostName
	s.registrar.Pace = s.Pace
	s.registrar.LongestOutage = maxSyncDelay + slowAfterSync
	history, stopHistory := recordHistory(s.registrar, s.Cluster.Info(), max(s.Pace, minHistoryPace))
	working, stop := context.WithCancel(context.WithoutCancel(ctx))
	var workers sync.WaitGroup
	for i, n := range s.Cluster.Info().Nodes {
		workers.Go(func() { s.registrar.Create(working, "soak-"+n.ID, i) })
	}
	for i := range 2 {
		workers.Go(func() { s.registrar.Read(working, s.Seed+uint64(i)) })
	}
	err := s.rounds(ctx)
	stop()
	stopHistory()
	workers.Wait()
	if err != nil {
		return err
	}
	checked, err := history.check(s.Cluster.Info().Nodes)
	if err != nil {
		return err
	}
	v, err := s.Cluster.Verify(ctx, s.registrar, recoverTimeout)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(s.Out, `faults: %s
%d acknowledged registrations are on all %d nodes; %d charges, one for each registration, the account exact
state hash %s on every node at index %d
%d attempts without an answer, each settled by asking again elsewhere: %d of them had been done
%d linearizable reads, none stale; longest wait for a definite answer %s; longest recovery %s
%s
`, s.summary(), v.Acknowledged, len(s.Cluster.Info().Nodes), v.Charged, v.StateHash, v.AppliedIndex,
		s.registrar.Unknown.Load(), s.registrar.DoneInSilence.Load(), s.registrar.Reads.Load(),
		s.registrar.Slowest().Round(time.Millisecond), s.slowest.Round(time.Millisecond), checked)
	return err
}

func (s *Soak) summary() string {
	var parts []string
	for name, n := range s.counts {
		parts = append(parts, fmt.Sprintf("%s %d", name, n))
	}
	sort.Strings(parts)
	return strings.Join(parts, ", ")
}

func (s *Soak) rounds(ctx context.Context) error {
	began, nodes, upgraded := time.Now(), s.Cluster.Info().Nodes, 0
	for round := 1; round <= len(s.Faults) || time.Since(began) < s.Duration || s.UpgradeTo != "" && upgraded < len(nodes); round++ {
		// Each mix of programs gets the same share of the time, and at least one round.
		if s.UpgradeTo != "" && upgraded < len(nodes) && time.Since(began) >= s.Duration*time.Duration(upgraded)/time.Duration(len(nodes)) {
			if err := s.upgrade(ctx, nodes[upgraded].ID); err != nil {
				return fmt.Errorf("upgrade %s: %w", nodes[upgraded].ID, err)
			}
			upgraded++
		}
		if err := s.round(ctx, round); err != nil {
			return fmt.Errorf("round %d: %w", round, err)
		}
		if err := s.registrar.Violations(); err != nil {
			return fmt.Errorf("round %d: %w", round, err)
		}
	}
	return nil
}

func (s *Soak) upgrade(ctx context.Context, id string) error {
	if err := s.Cluster.Upgrade(id, s.UpgradeTo); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(s.Out, "%s is upgraded\n", id) // only a report
	_, err := s.recovered(ctx)
	return err
}

// round injects one fault, half of the time a second one on another node beside it, ends them
// and waits until the cluster works.
func (s *Soak) round(ctx context.Context, round int) error {
	s.hurt = make(map[string]bool)
	var names []string
	var err error
	if sole, mixed := s.choose(round); sole != nil {
		names = []string{sole.name}
		s.counts[sole.name]++
		err = sole.play(ctx)
	} else {
		names, err = s.mix(ctx, mixed)
	}
	if err != nil {
		return fmt.Errorf("%q: %w", names, err)
	}
	took, err := s.recovered(ctx)
	if err != nil {
		return fmt.Errorf("after %q: %w\n%s", names, err, s.Cluster.Logs())
	}
	_, _ = fmt.Fprintf(s.Out, "round %3d: %s; works %s after the end; %d registrations\n",
		round, strings.Join(names, " + "), took.Round(10*time.Millisecond), s.registrar.Count()) // only a report
	return ctx.Err()
}

// mix begins one fault or two and ends them.
func (s *Soak) mix(ctx context.Context, list []fault) (names []string, err error) {
	var ends [2][]func(context.Context) error
	for range 1 + s.random.IntN(2) {
		if list = slices.DeleteFunc(list, func(f fault) bool { return f.rank > 0 && ends[f.rank] != nil }); len(list) == 0 {
			break
		}
		id, f := s.victim(ctx), list[s.random.IntN(len(list))]
		names = append(names, f.name+" "+id)
		s.counts[f.name]++
		end, err := f.begin(ctx, id)
		if err != nil {
			return names, err
		}
		ends[f.rank] = append(ends[f.rank], end)
		_ = pause.For(ctx, time.Duration(s.random.Int64N(int64(f.hold)))) // the caller looks at ctx
	}
	for _, end := range append(ends[0], ends[1]...) {
		if err := end(ctx); err != nil {
			return names, err
		}
	}
	return names, nil
}

// cutAllPower cuts the power of every node at once and starts them again.
func (s *Soak) cutAllPower() error {
	all := s.Cluster.Others("", true)
	errs := []error{s.Cluster.CutPower(all...)}
	for _, id := range all {
		errs = append(errs, s.Cluster.StartNode(id))
	}
	return errors.Join(errs...)
}

func (s *Soak) cutPower(_ context.Context, id string) (func(context.Context) error, error) {
	return func(context.Context) error { return s.Cluster.StartNode(id) }, s.Cluster.CutPower(id)
}

// cutPowerBeforeSync lets the node's writes hang for a moment first, so that it loses entries that
// the others may already have.
func (s *Soak) cutPowerBeforeSync(ctx context.Context, id string) (func(context.Context) error, error) {
	const longestHang = 600 * time.Millisecond
	if err := s.Cluster.Freeze(id); err != nil {
		return nil, err
	}
	_ = pause.For(ctx, time.Duration(s.random.Int64N(int64(longestHang)))) // the caller looks at ctx
	return s.cutPower(ctx, id)
}

// handOver asks for another voter to lead. The round's other fault may make that fail.
func (s *Soak) handOver(ctx context.Context, id string) (func(context.Context) error, error) {
	const patience = 5 * time.Second
	voters := s.Cluster.Others(id, false)
	asking, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_ = s.Cluster.Lead(asking, voters[s.random.IntN(len(voters))])
	return func(context.Context) error { return nil }, nil
}

// flap cuts and mends the links of a node several times.
func (s *Soak) flap(ctx context.Context, id string) (func(context.Context) error, error) {
	const flaps, half = 8, 150 * time.Millisecond
	for range flaps {
		if err := s.Cluster.CutBoth(id, s.Cluster.Others(id, true)...); err != nil {
			return nil, err
		}
		_ = pause.For(ctx, half) // the caller looks at ctx
		if err := s.Cluster.Heal(); err != nil {
			return nil, err
		}
		_ = pause.For(ctx, half) // the caller looks at ctx
	}
	return func(context.Context) error { return nil }, nil
}

// victim chooses a node that the round has not chosen yet, often the leader.
func (s *Soak) victim(ctx context.Context) string {
	nodes := s.Cluster.Info().Nodes
	if s.random.IntN(3) == 0 {
		id, err := s.Cluster.Leader(ctx, time.Second, "")
		if err == nil && !s.hurt[id] {
			s.hurt[id] = true
			return id
		}
	}
	for {
		id := nodes[s.random.IntN(len(nodes))].ID
		if !s.hurt[id] {
			s.hurt[id] = true
			return id
		}
	}
}

// recovered waits until every node is ready and registrations go on.
func (s *Soak) recovered(ctx context.Context) (time.Duration, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, recoverTimeout)
	defer cancel()
	for _, n := range s.Cluster.Info().Nodes {
		if s.Cluster.IsDown(n.ID) {
			return 0, fmt.Errorf("node %s has stopped unexpectedly", n.ID)
		}
		if err := s.Cluster.WaitReady(ctx, n.ID); err != nil {
			return 0, err
		}
	}
	// A rebuilt node joins without a vote: without it the next fault could take the majority.
	if err := s.Cluster.WaitVotes(ctx); err != nil {
		return 0, err
	}
	want := s.registrar.Count() + 20
	err := eventually(ctx, recoverTimeout, "registrations go on", func(context.Context) error {
		if s.registrar.Count() < want {
			return errors.New("too few")
		}
		return nil
	})
	took := time.Since(began)
	s.slowest = max(s.slowest, took)
	return took, err
}

func (s *Soak) kill(_ context.Context, id string) (func(context.Context) error, error) {
	return func(context.Context) error { return s.Cluster.StartNode(id) }, s.Cluster.Kill(id)
}

func (s *Soak) stop(_ context.Context, id string) (func(context.Context) error, error) {
	return func(context.Context) error { return s.Cluster.Signal(id, syscall.SIGCONT) }, s.Cluster.Signal(id, syscall.SIGSTOP)
}

func (s *Soak) freezeBriefly(_ context.Context, id string) (func(context.Context) error, error) {
	return func(context.Context) error { return s.Cluster.Thaw(id) }, s.Cluster.Freeze(id)
}

// freezeUntilNoticed lets a disk hang until the node's watchdog has noticed. The node must then
// rejoin by itself.
func (s *Soak) freezeUntilNoticed(_ context.Context, id string) (func(context.Context) error, error) {
	const hangs = "the disk hangs"
	before := strings.Count(s.Cluster.PresentLog(id), hangs)
	err := s.Cluster.Freeze(id)
	return func(ctx context.Context) error {
		noticed := eventually(ctx, endTimeout, "the watchdog of "+id, func(context.Context) error {
			if strings.Count(s.Cluster.PresentLog(id), hangs) == before {
				return errors.New("the log says nothing of the disk")
			}
			return nil
		})
		return errors.Join(noticed, s.Cluster.Thaw(id))
	}, err
}

// breakDisk makes writes fail; the node must end, and is rebuilt from the others.
func (s *Soak) breakDisk(_ context.Context, id string) (func(context.Context) error, error) {
	err := s.Cluster.BreakDisk(id)
	return func(ctx context.Context) error {
		if err := s.Cluster.AwaitEnd(id, endTimeout); err != nil {
			return err
		}
		leader, err := s.Cluster.Leader(ctx, recoverTimeout, id)
		if err != nil {
			return err
		}
		return s.Cluster.Rebuild(ctx, id, leader)
	}, err
}
