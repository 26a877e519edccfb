package faults

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/cluster/health"
	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

var (
	cutSeed  = flag.Uint64("cut-seed", 1, "the first seed of TestCutsOfFive")
	cutSeeds = flag.Uint64("cut-seeds", 30, "how many random cuts TestCutsOfFive plays")
)

const (
	// longestPause is what the third promise allows.
	longestPause = 2 * time.Minute
	// minSteadyFor is longer than a session waits for an answer.
	minSteadyFor = 10 * time.Second
	// cutPace keeps the load low enough for several clusters at once.
	cutPace = 500 * time.Millisecond
)

// TestStoryClosedPorts plays one cut for each way out of it. TestCutsOfThree has all of them.
func TestStoryClosedPorts(t *testing.T) {
	t.Parallel()
	t.Run("nobody can call the leader", func(t *testing.T) {
		t.Parallel()
		trial := beginTrial(t, Config{Layout: Layout{Voters: 3}, Signed: true, MoreSettings: "[leader]\nstay = true\n"})
		trial.close(cutOf("aL,bL", allPorts()...))
		trial.awaitFindings("L", "CutOff/cluster", "are cut off from the leader "+trial.ids["L"]+"; 1 of 3 voters")
		trial.awaitChanges(2)
		trial.awaitFindings("L", "NoLeader/cluster", "it is cut off from", "cannot connect to its admin port", "cannot connect to its Raft port")
		trial.awaitFindings("a", "VoterMissing/cluster", "runs, but", "cannot connect to its admin port")
		trial.end()
	})
	t.Run("the leader can call no admin port", func(t *testing.T) {
		t.Parallel()
		playCut(t, Config{Layout: Layout{Voters: 3}}, cutOf("La,Lb", AdminPort), 2)
	})
	t.Run("one link is down", func(t *testing.T) {
		t.Parallel()
		playCut(t, Config{Layout: Layout{Voters: 3}, MoreSettings: "[leader]\nmove_after = \"5s\"\n"}, cutOf("La,aL", allPorts()...), 3)
	})
}

// TestCutsOfThree plays every cut that leaves two of three voters in contact, with the default settings.
// With one link down, all three must take changes.
func TestCutsOfThree(t *testing.T) {
	t.Parallel()
	for _, k := range slices.Concat(cutsOfThree(allPorts()...), cutsOfThree(AdminPort), cutsOfThree(RaftPort)) {
		t.Run(k.String(), func(t *testing.T) {
			t.Parallel()
			needed := 2
			for _, between := range roles(3) {
				if contactsOf(k, between, roles(3)) == 2 && k.canCall("L", between, RaftPort) {
					needed = 3
				}
			}
			playCut(t, Config{Layout: Layout{Voters: 3}}, k, needed)
		})
	}
}

// TestCutsOfFive plays cuts among five voters, and kills the leader that they have found.
func TestCutsOfFive(t *testing.T) {
	t.Parallel()
	cuts := map[string]cut{
		"the leader keeps one follower":         cutOf("Lb,Lc,Ld,bL,cL,dL", allPorts()...),
		"only one follower can call the leader": cutOf("bL,cL,dL", allPorts()...),
		"only the links of one follower work":   cutOf("Lb,Lc,Ld,bL,cL,dL,bc,cb,bd,db,cd,dc", allPorts()...),
	}
	for i := range *cutSeeds {
		cuts[fmt.Sprint("seed ", *cutSeed+i)] = randomCutOfFive(*cutSeed + i)
	}
	for name, k := range cuts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			trial := beginTrial(t, Config{Layout: Layout{Voters: 5}})
			trial.close(k)
			leader := trial.awaitChanges(3)
			rest := slices.DeleteFunc(roles(5), func(role string) bool { return role == leader })
			if k.leavesInContact(3, rest) {
				trial.kill(leader)
				trial.awaitChanges(3)
				must(t, trial.c.StartNode(trial.ids[leader]))
			}
			trial.end()
		})
	}
}

// TestCutsOfUnsteadyLinks has one link of the leader, or both, flap or lose packets. Two voters must
// take changes for longer than a whole flap lasts.
func TestCutsOfUnsteadyLinks(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]unsteadyFault{
		"one link flaps every 20 s":   {others: "a", percent: 100, flapsEvery: 20 * time.Second},
		"the leader flaps every 5 s":  {others: "ab", percent: 100, flapsEvery: 5 * time.Second},
		"one link loses 30 percent":   {others: "a", percent: 30},
		"one link loses 70 percent":   {others: "a", percent: 70},
		"the leader loses 30 percent": {others: "ab", percent: 30},
		"the leader loses 70 percent": {others: "ab", percent: 70},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			trial := beginTrial(t, Config{Layout: Layout{Voters: 3}})
			trial.steadyFor = 45 * time.Second
			stop := trial.unsettle(fault)
			defer stop()
			trial.awaitChanges(2)
			stop()
			trial.end()
		})
	}
}

// unsteadyFault loses packets between the first leader and the voters of some roles.
type unsteadyFault struct {
	others  string
	percent int
	// flapsEvery is how long the fault lasts, and then how long it pauses. If it is 0, it never pauses.
	flapsEvery time.Duration
}

// unsettle begins the fault, and returns the function that stops its flapping.
func (p *cutTrial) unsettle(fault unsteadyFault) (stop func()) {
	var others []string
	for _, role := range fault.others {
		others = append(others, p.ids[string(role)])
	}
	lose := func() error { return p.c.LosePackets(fault.percent, p.ids["L"], others...) }
	repair := func() error { return p.c.ClosePorts() }
	p.t.Logf("fault %+v among %v", fault, p.ids)
	p.faultAt = time.Now()
	must(p.t, lose())
	ctx, cancel := context.WithCancel(p.t.Context())
	var flapping sync.WaitGroup
	flapping.Go(func() {
		for i := 0; fault.flapsEvery > 0 && pause.For(ctx, fault.flapsEvery) == nil; i++ {
			if err := []func() error{repair, lose}[i%2](); err != nil {
				p.t.Error(err)
			}
		}
	})
	return func() {
		cancel()
		flapping.Wait()
	}
}

func playCut(t *testing.T, cfg Config, k cut, needed int) {
	trial := beginTrial(t, cfg)
	trial.close(k)
	trial.awaitChanges(needed)
	trial.end()
}

// contactsOf counts the voters that could use the leader.
func contactsOf(k cut, leader string, voters []string) (count int) {
	for _, other := range voters {
		if other != leader && k.canLead(leader, other) {
			count++
		}
	}
	return count
}

// cutTrial is a cluster in which a registrar works while calls between the nodes fail.
type cutTrial struct {
	t         *testing.T
	c         *Cluster
	registrar *load.Registrar
	history   *history
	stop      func()
	// ids has the node of each role.
	ids map[string]string
	cut cut
	// faultAt is when the latest fault began.
	faultAt time.Time
	// steadyFor is how long a node must take changes without a failure.
	steadyFor time.Duration
}

func beginTrial(t *testing.T, cfg Config) *cutTrial {
	if err := requireTools("nft"); err != nil {
		t.Skipf("SKIPPED: %v", err)
	}
	c := startCluster(t, cfg)
	trial := &cutTrial{t: t, c: c, registrar: load.NewRegistrar(c.Info()), ids: map[string]string{}, steadyFor: minSteadyFor}
	trial.registrar.Pace = cutPace
	var stopHistory func()
	trial.history, stopHistory = recordHistory(trial.registrar, c.Info(), cutPace)
	ctx, cancel := context.WithCancel(context.Background())
	var creating sync.WaitGroup
	creating.Go(func() { trial.registrar.Create(ctx, "cut", 0) })
	trial.stop = sync.OnceFunc(func() {
		cancel()
		stopHistory()
		creating.Wait()
	})
	t.Cleanup(trial.stop)
	writesThrough(t, trial.history, c.Others("", false)...)
	leader, err := c.Leader(t.Context(), settleTimeout, "")
	must(t, err)
	for i, id := range append([]string{leader}, c.Others(leader, false)...) {
		trial.ids[roles(cfg.Voters)[i]] = id
	}
	return trial
}

func (p *cutTrial) close(k cut) {
	var calls []ClosedCall
	for call, ports := range k {
		calls = append(calls, ClosedCall{From: p.ids[call[:1]], To: p.ids[call[1:]], Ports: ports})
	}
	p.t.Logf("cut %v among %v", k, p.ids)
	p.cut = k
	p.faultAt = time.Now()
	must(p.t, p.c.ClosePorts(calls...))
}

func (p *cutTrial) kill(role string) {
	p.t.Logf("%s is killed", role)
	p.faultAt = time.Now()
	must(p.t, p.c.Kill(p.ids[role]))
}

// awaitChanges waits until so many voters take changes steadily, under a leader that is in contact with
// a majority. It returns the role of that leader.
func (p *cutTrial) awaitChanges(needed int) (leader string) {
	p.t.Helper()
	running := slices.DeleteFunc(roles(len(p.ids)), func(role string) bool { return p.c.IsDown(p.ids[role]) })
	var steady []string
	timeout := time.Until(p.faultAt.Add(longestPause + p.steadyFor))
	must(p.t, eventually(p.t.Context(), timeout, "changes", func(ctx context.Context) error {
		steady = slices.DeleteFunc(slices.Clone(running), func(role string) bool { return !p.history.isSteady(p.ids[role], p.faultAt, p.steadyFor) })
		if len(steady) < needed {
			return fmt.Errorf("they go only through %v", steady)
		}
		id, err := p.c.Leader(ctx, settleTimeout, "")
		if err != nil {
			return err
		}
		leader = running[slices.IndexFunc(running, func(role string) bool { return p.ids[role] == id })]
		if contacts := contactsOf(p.cut, leader, running); 1+contacts <= len(p.ids)/2 {
			load.Pause(ctx, time.Second) // reading the metrics costs the nodes much
			return fmt.Errorf("%s leads, and is in contact with %d others", leader, contacts)
		}
		return nil
	}))
	p.t.Logf("%s after the fault, %s leads, and changes have gone through %v for %s", time.Since(p.faultAt).Round(time.Second), leader, steady, p.steadyFor)
	return leader
}

// isSteady reports whether writes through the node that were sent after an instant have been done for
// steadyFor, with none since then that lacks an answer.
func (h *history) isSteady(node string, after time.Time, steadyFor time.Duration) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	var first, last time.Time
	for _, o := range h.operations {
		switch {
		case o.node != node || o.verb == verbRead || o.sent.Before(after):
		case o.outcome == outcomeUnknown:
			first = time.Time{}
		case o.outcome == outcomeDone && first.IsZero():
			first = o.answered
		case o.outcome == outcomeDone:
			last = o.answered
		}
	}
	return !first.IsZero() && last.Sub(first) >= steadyFor
}

// awaitFindings waits until the status of a node has a critical finding with the key, and all the texts.
// No status on the way may call a key missing, or point to the recovery of a lost quorum.
func (p *cutTrial) awaitFindings(role, key string, texts ...string) {
	p.t.Helper()
	must(p.t, eventually(p.t.Context(), settleTimeout, "the finding "+key, func(ctx context.Context) error {
		result, err := devcluster.Run(ctx, p.c.cfg.Binary, "status", "--json", "--dev", p.c.cfg.Dir, "--node", p.ids[role])
		if err != nil {
			return err
		}
		if strings.Contains(result.Stdout, "ZoneKeys/") || strings.Contains(result.Stdout, "Lost quorum") {
			p.t.Errorf("the status of %s misleads: %s", role, result.Stdout)
		}
		var status struct {
			ToDo []health.Finding `json:"to_do"`
		}
		if err := json.Unmarshal([]byte(result.Stdout), &status); err != nil {
			return fmt.Errorf("%w: %s", err, result.Stderr)
		}
		hasKey := slices.ContainsFunc(status.ToDo, func(f health.Finding) bool { return f.Key == key && f.Urgency == health.Now })
		lacksText := slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(result.Stdout, text) })
		if !hasKey || lacksText {
			load.Pause(ctx, time.Second)
			return fmt.Errorf("it has %+v", status.ToDo)
		}
		return nil
	}))
}

// end mends the cut. Every node must then take changes by itself, the history must be linearizable, and
// nothing that was acknowledged may be lost.
func (p *cutTrial) end() {
	p.t.Helper()
	must(p.t, p.c.ClosePorts())
	writesThrough(p.t, p.history, p.c.Others("", false)...)
	p.stop()
	summary, err := p.history.check(p.c.Info().Nodes)
	must(p.t, err)
	p.t.Log(summary)
	verify(p.t, p.c, p.registrar)
}
