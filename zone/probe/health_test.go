package probe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// scanWorld is the real state machine without Raft, and nodes with a network each.
type scanWorld struct {
	*logtest.Registry
	dirs    map[string]string
	nets    map[string]*fakeNetwork
	through map[string]time.Time

	mu      sync.Mutex
	probers map[string]*Prober
	reports int
}

const scanTLD = `"operator", "tld_put": {"name": "example", "roid": "T1", "policy": {"roid_suffix": "EX", "currency": "EUR", "min_period_years": 1, "max_period_years": 10,
	"max_name_servers": 13, "allow_private_addresses": true, "apex_servers": [{"name": "ns.test"}], "soa_mname": "ns.test", "soa_rname": "mail.test", "soa_refresh_seconds": 1,
	"soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 1, "automation": {"checks": %v}}}`

func newScanWorld(t *testing.T, domains int, nodes ...string) *scanWorld {
	start := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	w := &scanWorld{
		Registry: logtest.New(t, logtest.Empty(), logtest.Level(0), logtest.At(start)),
		dirs:     map[string]string{}, nets: map[string]*fakeNetwork{}, probers: map[string]*Prober{}, through: map[string]time.Time{},
	}
	w.must(`"system", "cluster_init": {"cluster_id": "test-cluster", "clock_mode": 1, "first_node": {"id": "n1"}, "feature_level": %d}`, registry.MaxFeatureLevel)
	w.must(scanTLD, true)
	w.must(`"operator", "registrar_create": {"id": "registrar", "roid": "R1", "currency": "EUR", "tlds": ["example"]}`)
	w.must(`"registrar", "host_create": {"name": "a.test", "roid": "H1"}`)
	w.must(`"registrar", "host_create": {"name": "b.test", "roid": "H2"}`)
	for i := range domains {
		w.must(`"registrar", "domain_create": {"name": "d%d.example", "roid": "D", "name_servers": ["a.test", "b.test"]}`, i)
	}
	for _, node := range nodes {
		w.dirs[node], w.nets[node] = t.TempDir(), &fakeNetwork{answer: allHealthy}
		w.start(node)
	}
	w.pass(0)
	return w
}

// must applies a command that is given as its actor and the rest of its JSON.
func (w *scanWorld) must(format string, args ...any) {
	w.T.Helper()
	actor, text, _ := strings.Cut(fmt.Sprintf(format, args...), ", ")
	command, err := logtest.Parse(strings.Trim(actor, `"`), text)
	logtest.Check(w.T, err)
	if result, err := w.Propose(w.T.Context(), command); err != nil || fsm.ResultError(result) != nil {
		w.T.Fatal(text, result, err)
	}
}

func (w *scanWorld) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if command.GetDelegationReport() != nil {
		w.reports++
	}
	return w.Apply(command)[0], nil
}

func (w *scanWorld) Live(context.Context) []string { return slices.Sorted(maps.Keys(w.probers)) }

func (w *scanWorld) TestOn(ctx context.Context, node string, d *registry.Delegation, urgency registry.Urgency) (*registry.DelegationTest, error) {
	if w.probers[node] == nil {
		return nil, errors.New("the node is down")
	}
	return w.probers[node].Test(ctx, d, urgency)
}

// start has a node begin with nothing but its files.
func (w *scanWorld) start(node string) {
	log := slog.New(slog.NewTextHandler(w.T.Output(), nil))
	p := New(Options{NodeID: node, Client: w.nets[node].client(0), State: w.Store, Proposer: w, Peers: w, Dir: w.dirs[node], Log: log, Panics: panics.New(log)})
	w.probers[node], w.through[node] = p, p.resume()
}

// pass moves the registry's clock, and has the nodes do what is due.
func (w *scanWorld) pass(d time.Duration) {
	<-time.After(2 * liveCacheTime)
	w.Now = w.Now.Add(d)
	w.must(`"system", "tick": {}`)
	for _, node := range w.Live(w.T.Context()) {
		w.through[node] = w.probers[node].catchUp(w.T.Context(), w.through[node])
	}
}

func (w *scanWorld) passDays(days int) {
	for range days {
		w.pass(day)
	}
}

func (w *scanWorld) answer(answer func(fakeQuery) []byte) {
	for _, n := range w.nets {
		n.set(answer)
	}
}

// state returns the records, and how many messages the registrar has got.
func (w *scanWorld) state() (failing []*registry.FailingDelegation, messages uint64) {
	_ = w.Store.View(func(tx *store.ReadTx) error {
		tx.EachFailing("", "", "", func(f *registry.FailingDelegation) bool { failing = append(failing, f); return true })
		messages = tx.PollQueue("registrar").Count
		return nil
	})
	return failing, messages
}

func (w *scanWorld) want(when string, records int, messages uint64) {
	w.T.Helper()
	if failing, got := w.state(); len(failing) != records || got != messages {
		w.T.Fatalf("%s: %d records and %d messages, want %d and %d", when, len(failing), got, records, messages)
	}
}

// tested returns how often a node has tested each domain since the last call.
func (w *scanWorld) tested(node string) map[string]int {
	counts := map[string]int{}
	for _, q := range w.nets[node].take() {
		if q.addr == serverA() && q.Question[0].Qtype == dns.TypeNS {
			counts[q.Question[0].Name]++
		}
	}
	return counts
}

// untilSuspect passes days until a node has met the first failure.
func (w *scanWorld) untilSuspect() {
	for range 7 {
		w.pass(day)
		for _, p := range w.probers {
			if p.Stats().Suspects > 0 {
				return
			}
		}
	}
	w.T.Fatal("no test failed within a week")
}

func TestEachDomainIsTestedOnceAWeekByOneNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const domains = 60
		w := newScanWorld(t, domains, "n1", "n2", "n3")
		once := func(when string) {
			t.Helper()
			all := map[string]int{}
			for node := range w.probers {
				own := w.tested(node)
				if len(own) < domains/6 {
					t.Errorf("%s: %s tested only %d domains", when, node, len(own))
				}
				for name, count := range own {
					all[name] += count
				}
			}
			if counts := slices.Sorted(maps.Values(all)); len(counts) != domains || counts[domains-1] != 1 {
				t.Errorf("%s: the tests by domain are %v", when, all)
			}
		}
		for _, step := range []time.Duration{time.Minute, 11 * time.Minute, 3 * day, 17*time.Hour + 48*time.Minute, 3*day + 6*time.Hour} {
			w.start("n2")
			w.pass(step)
		}
		once("in uneven steps, with restarts")
		delete(w.probers, "n3")
		w.pass(5 * week)
		once("without n3, after five weeks of standstill")
		if w.reports > 0 {
			t.Errorf("healthy domains caused %d commands", w.reports)
		}
	})
}

func TestLifeOfAFailingDelegation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newScanWorld(t, 1, "n1", "n2")
		lame := except(serverB(), refusing)
		w.answer(lame)
		w.untilSuspect()
		w.passDays(2)
		w.answer(allHealthy)
		w.passDays(1)
		w.want("after an outage of two days", 0, 0)

		w.answer(lame)
		w.untilSuspect()
		first := w.Now
		w.passDays(2)
		w.want("after two days", 0, 0)
		w.start("n1")
		w.start("n2")
		w.passDays(1)
		w.want("after three days and a restart", 1, 1)
		if failing, _ := w.state(); !failing[0].Since.Equal(first) || len(failing[0].Nodes) != 2 || registry.FaultCodes(failing[0].Findings) != "not_authoritative" {
			t.Errorf("the record is %+v, want one since %s", failing[0], first)
		}
		if w.passDays(30); w.reports != 1 {
			t.Errorf("%d commands for a failure that does not change", w.reports)
		}
		w.passDays(1)
		w.want("a month later", 1, 2)

		w.answer(allHealthy)
		w.passDays(1)
		w.want("after the repair", 0, 2)
		w.answer(lame)
		w.passDays(10)
		w.want("failing again within the month", 1, 2)
		w.must(scanTLD, false)
		w.passDays(1)
		w.want("with the tests switched off", 0, 2)
		w.passDays(20)
		if _, hasWork, _ := w.probers["n1"].look(); hasWork {
			t.Error("the state still has something from the tests a month after the last message")
		}
	})
}

func TestAFailureNeedsASecondNodeIfThereIsOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newScanWorld(t, 4, "n1", "n2")
		w.nets["n1"].set(except(serverB(), silent))
		w.passDays(11)
		w.want("while only n1 cannot reach the server", 0, 0)
		w.nets["n2"].set(func(fakeQuery) []byte { return nil })
		w.passDays(11)
		w.want("while n2 cannot test", 0, 0)
		delete(w.probers, "n2")
		w.passDays(11)
		w.want("with n1 alone", 4, 4)
	})
}

func TestRequestsAreServedAtOnceAndBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newScanWorld(t, 1, "n1")
		w.answer(except(serverB(), refusing))
		w.passDays(10)
		w.want("before the repair", 1, 1)
		w.answer(allHealthy)
		p := w.probers["n1"]
		for i := range maxRequests + 1 {
			if hasRoom := p.Request(registry.DomainName(fmt.Sprintf("d%d.example", i))); hasRoom != (i < maxRequests) || !p.Request("d0.example") {
				t.Fatalf("request %d: room: %v", i, hasRoom)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		p.Run(ctx)
		w.want("after the request", 0, 1)
	})
}

// The default rate has room for 75 queries a second, and a test of these domains takes ten.
func TestAFloodOfCommandsStillGetsResults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const seconds = 20
		p := newScanWorld(t, 0, "n1").probers["n1"]
		var sessions sync.WaitGroup
		var complete atomic.Int32
		for range 200 {
			sessions.Go(func() {
				for start := time.Now(); time.Since(start) < seconds*time.Second; {
					ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
					test, err := p.Test(ctx, delegationTo("shop.example", "a.test", "b.test"), registry.Urgent)
					if cancel(); err != nil || len(test.Failures()) > 0 {
						t.Errorf("%v, %v", test, err)
					} else if test.IsComplete() {
						complete.Add(1)
					}
				}
			})
		}
		synctest.Wait()
		for range 5 {
			d := delegationTo("other.example", "a.test", "b.test")
			d.AskedBy = "other"
			ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
			test, err := p.Test(ctx, d, registry.Urgent)
			if cancel(); err != nil || !test.IsComplete() {
				t.Errorf("the flood keeps another registrar from its test: %v, %v", test, err)
			}
		}
		sessions.Wait()
		if got := complete.Load(); got < 5*seconds {
			t.Errorf("%d tests were completed in %d seconds, want at least 5 of the 7.5 a second for which there is room", got, seconds)
		}
	})
}

func TestOneRegistrarDoesNotFillTheRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newScanWorld(t, maxRequestsOfRegistrar+1, "n1").probers["n1"]
		for i := range maxRequestsOfRegistrar + 1 {
			if hasRoom := p.Request(registry.DomainName(fmt.Sprintf("d%d.example", i))); hasRoom != (i < maxRequestsOfRegistrar) {
				t.Fatalf("request %d: room: %v", i, hasRoom)
			}
		}
		if !p.Request("other.example") {
			t.Error("there is no room for a name that is not this registrar's")
		}
	})
}
