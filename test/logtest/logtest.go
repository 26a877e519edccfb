// Package logtest gives tests a state machine without Raft, to which they send commands in JSON.
// `make upgrade-data` keeps what they send, and later releases replay it.
package logtest

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
)

// Registry is a state machine with its store and its clock.
type Registry struct {
	T     testing.TB
	Store *store.Store
	// Now is the leader's time, which a test may set. While it is zero, the machine's clock counts.
	Now time.Time

	machine   *fsm.Machine
	made      atomic.Uint64
	mu        sync.Mutex
	ahead     time.Duration
	kept      *keptlog.History // nil unless the log is recorded
	keptBytes int
}

type settings struct {
	level   uint32
	now     time.Time
	dir     string
	isEmpty bool
}

// Option changes how a registry begins.
type Option func(*settings)

// Level chooses a feature level other than the latest. With level 0, an Empty registry starts
// without any log entry.
func Level(level uint32) Option { return func(s *settings) { s.level = level } }

// At stops the clock at the instant, until the test moves it.
func At(now time.Time) Option { return func(s *settings) { s.now = now } }

// Empty leaves out the cluster, the TLDs and the registrars.
func Empty() Option { return func(s *settings) { s.isEmpty = true } }

// InDir keeps the store in a directory, which may already have a state.
func InDir(dir string) Option { return func(s *settings) { s.dir = dir } }

// Check fails the test at once if err is not nil.
func Check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// New returns a registry with the TLDs example and other, and the registrars reg-a, reg-b and reg-c.
func New(t testing.TB, options ...Option) *Registry {
	t.Helper()
	s := settings{level: registry.MaxFeatureLevel, dir: store.InMemory}
	for _, option := range options {
		option(&s)
	}
	r := open(t, s.dir)
	t.Cleanup(func() { _ = r.Store.Close() })
	r.Now = s.now
	r.startRecording()
	if !s.isEmpty {
		r.fill(s.level)
	} else if s.level > 0 {
		r.Do("operator", "feature_level_raise", `"level": %d`, s.level)
	}
	return r
}

func open(t testing.TB, dir string) *Registry {
	t.Helper()
	st, err := store.Open(dir)
	Check(t, err)
	return &Registry{T: t, Store: st, machine: fsm.New(st)}
}

func (r *Registry) fill(level uint32) {
	r.Must(fmt.Sprintf(`system cluster_init {"cluster_id": "test-cluster", "clock_mode": 1, "first_node": {"id": "n1"}, "feature_level": %d}`, level))
	for _, tld := range []string{"example", "other"} {
		r.Must(fmt.Sprintf(`staff tld_put {"name": %q, "roid": "T%s", "policy": {"no_sacrificial_domain": true, "roid_suffix": "EX", "currency": "EUR",
			"min_period_years": 1, "max_period_years": 10, "auto_renew": true, "add_grace_days": 5, "redemption_days": 30, "pending_delete_days": 5,
			"max_name_servers": 13, "max_contacts": 4, "apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test",
			"soa_refresh_seconds": 1, "soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}}`,
			tld, strings.ToUpper(tld)))
	}
	for _, id := range []string{"a", "b", "c"} {
		r.Must(fmt.Sprintf(`staff registrar_create {"id": "reg-%s", "roid": "R%s", "currency": "EUR", "tlds": ["example", "other"]}`, id, strings.ToUpper(id)))
	}
}

func (r *Registry) apply(commands ...*fsmpb.Command) ([]*fsmpb.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.Now
	if now.IsZero() {
		now = time.Now().Add(r.ahead)
	}
	envelope := &fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: now.UnixMilli(), Commands: commands}
	data, err := proto.Marshal(envelope)
	if err != nil {
		return nil, err
	}
	var entry fsm.Entry
	err = r.Store.View(func(tx *store.ReadTx) error {
		index, term := tx.Applied()
		entry = fsm.Entry{Index: index + 1, Term: max(1, term), Data: data}
		return nil
	})
	if err != nil {
		return nil, err
	}
	results, _ := r.machine.Apply([]fsm.Entry{entry})
	r.record(entry)
	return results[0], nil
}

// Apply applies the commands as one entry. They may be refused.
func (r *Registry) Apply(commands ...*fsmpb.Command) []*fsmpb.Result {
	r.T.Helper()
	results, err := r.apply(commands...)
	Check(r.T, err)
	return results
}

// MustApply is Apply for commands that have to succeed. It returns the result of the last.
func (r *Registry) MustApply(commands ...*fsmpb.Command) (last *fsmpb.Result) {
	r.T.Helper()
	for i, result := range r.Apply(commands...) {
		if err := fsm.ResultError(result); err != nil {
			r.T.Fatalf("%s: %v", core.Verb(commands[i]), err)
		}
		last = result
	}
	return last
}

// Index returns the index of the last log entry that was applied.
func (r *Registry) Index() (index uint64) {
	r.View(func(tx *store.ReadTx) { index, _ = tx.Applied() })
	return index
}

// Pass advances the clock by d, and applies three ticks, which do what falls due.
func (r *Registry) Pass(d time.Duration) {
	r.T.Helper()
	r.mu.Lock()
	if r.Now.IsZero() {
		r.ahead += d
	} else {
		r.Now = r.Now.Add(d)
	}
	r.mu.Unlock()
	for range 3 {
		r.Must("system tick {}")
	}
}

// View reads the state.
func (r *Registry) View(fn func(*store.ReadTx)) {
	r.T.Helper()
	r.Read(func(tx *store.ReadTx) error {
		fn(tx)
		return nil
	})
}

// Read is View for a function whose error ends the test.
func (r *Registry) Read(fn func(*store.ReadTx) error) {
	r.T.Helper()
	Check(r.T, r.Store.View(fn))
}

// Propose applies a command as a cluster would.
func (r *Registry) Propose(ctx context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	results, err := r.apply(c)
	if err != nil {
		return nil, err
	}
	return results[0], nil
}

// Linearizable has nothing to wait for.
func (r *Registry) Linearizable(ctx context.Context) error { return ctx.Err() }
