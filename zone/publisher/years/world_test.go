package years_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/dnsedge"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxEvents is how many of the last events a failure tells.
const maxEvents = 60

// entryTime is how long one entry of the log takes.
const entryTime = 50 * time.Millisecond

// flushEvery is after how many entries the state goes to the disk, as it does on nodes with more to
// write.
const flushEvery = 300

// world is one run: a cluster with its zones, their parents, and all caches.
type world struct {
	t      testing.TB
	seed   uint64
	random *rand.Rand
	at     time.Time // the leader's clock
	step   int
	events []string

	state   *store.Store
	machine *fsm.Machine
	index   uint64

	vault   *vault
	leader  *leader
	zones   []*zone
	count   int // makes names and ids unlike
	planned []planned
	// recovers is set if signatures may have ended while there was no leader.
	recovers bool

	// after is called after each step, unless it is nil; news tells a name server that runs beside
	// of publications.
	after func()
	news  chan struct{}

	responder *dnsedge.Responder
	hashes    map[string]string // of names
}

func newWorld(t testing.TB, seed uint64) *world {
	return newWorldAt(t, seed, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
}

func newWorldAt(t testing.TB, seed uint64, start time.Time) *world {
	state, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = state.Close() })
	w := &world{t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 7583)), at: start, state: state, machine: fsm.New(state), hashes: make(map[string]string), news: make(chan struct{}, 1)}
	if w.responder, err = dnsedge.NewResponder(dnsedge.Identity{}, nil); err != nil {
		t.Fatal(err)
	}
	w.vault = newVault(w)
	w.mustDo(&fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}})
	for _, name := range []registry.DomainName{"example", "test"} {
		w.zones = append(w.zones, newZone(w, name))
	}
	w.elect()
	w.registrars()
	return w
}

// note remembers an event for the case of a failure.
func (w *world) note(format string, args ...any) {
	w.events = append(w.events, fmt.Sprintf("%s step %d: ", w.at.Format("2006-01-02 15:04:05"), w.step)+fmt.Sprintf(format, args...))
	if len(w.events) > 2*maxEvents {
		w.events = append(w.events[:0], w.events[len(w.events)-maxEvents:]...)
	}
}

// fail ends the run with what led to it.
func (w *world) fail(format string, args ...any) {
	w.t.Helper()
	last := w.events[max(0, len(w.events)-maxEvents):]
	w.t.Fatalf("seed %d, step %d, %s: %s\nthe last events:\n%s", w.seed, w.step, w.at.Format(time.RFC3339), fmt.Sprintf(format, args...), strings.Join(last, "\n"))
}

// apply puts a command into the log and applies it.
func (w *world) apply(c *fsmpb.Command) *fsmpb.Result {
	w.at = w.at.Add(entryTime)
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: w.at.UnixMilli(), Commands: []*fsmpb.Command{c}})
	if err != nil {
		w.fail("encode %v: %v", c, err)
	}
	w.index++
	if w.index%flushEvery == 0 {
		if err := w.state.Flush(); err != nil {
			w.fail("flush: %v", err)
		}
	}
	results, _ := w.machine.Apply([]fsm.Entry{{Index: w.index, Term: 1, Data: data}})
	if p := c.GetZonePublish(); p != nil && fsm.ResultError(results[0][0]) == nil && len(p.GetChanges()) > 0 {
		w.zone(p.GetTld()).published(p)
	}
	return results[0][0]
}

// do has an operator, unless the command says who, do something and returns why it is refused.
func (w *world) do(c *fsmpb.Command) error {
	if c.Actor == nil {
		c.Actor, c.Reason = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}, "a simulation"
	}
	return fsm.ResultError(w.apply(c))
}

func (w *world) mustDo(c *fsmpb.Command) {
	w.t.Helper()
	if err := w.do(c); err != nil {
		w.fail("%v: %v", c, err)
	}
}

// view reads the state.
func (w *world) view(fn func(tx *store.ReadTx)) {
	w.t.Helper()
	if err := w.state.View(func(tx *store.ReadTx) error { fn(tx); return nil }); err != nil {
		w.fail("read the state: %v", err)
	}
}

func (w *world) zone(name string) *zone {
	for _, z := range w.zones {
		if string(z.name) == name {
			return z
		}
	}
	w.fail("there is no zone %s", name)
	return nil
}

// ticksTogether is how many ticks come before a leader looks at what they made.
const ticksTogether = 20

// tick lets the state machine do what time has made due and reports whether there is more.
func (w *world) tick() (more bool) {
	for range ticksTogether {
		result := w.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		if err := fsm.ResultError(result); err != nil {
			w.fail("a tick is refused: %v", err)
		}
		if !result.GetMoreDue() {
			return false
		}
	}
	return true
}

// chance is true once in so many times.
func (w *world) chance(in int) bool { return w.random.IntN(in) == 0 }

// pick returns one of a list, which must not be empty.
func pick[T any](w *world, list []T) T { return list[w.random.IntN(len(list))] }

// background is for the calls of a leader, which never wait here.
func background() context.Context { return context.Background() }
