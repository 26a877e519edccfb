// Package logtest gives tests a state machine without Raft, to which they send commands in JSON.
package logtest

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
)

// Registry has the TLDs example and other, and the registrars reg-a, reg-b and reg-c.
type Registry struct {
	Store *store.Store

	t       testing.TB
	machine *fsm.Machine
	made    atomic.Uint64
	mu      sync.Mutex
	index   uint64
	ahead   time.Duration
	kept    keptlog.History
}

// New returns a registry whose clock is that of the machine, until Pass moves it.
func New(t testing.TB) *Registry {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	r := &Registry{Store: st, t: t, machine: fsm.New(st), kept: keptlog.History{Name: t.Name()}}
	if dir := keptlog.Dir(); dir != "" {
		t.Cleanup(func() {
			if err := r.kept.Append(dir); err != nil {
				t.Error(err)
			}
		})
	}
	r.Must(fmt.Sprintf(`system cluster_init {"cluster_id": "test-cluster", "clock_mode": 1, "first_node": {"id": "n1"}, "feature_level": %d}`, registry.MaxFeatureLevel))
	for _, tld := range []string{"example", "other"} {
		r.Must(fmt.Sprintf(`staff tld_put {"name": %q, "roid": "T%s", "policy": {"no_sacrificial_domain": true, "roid_suffix": "EX", "currency": "EUR",
			"min_period_years": 1, "max_period_years": 10, "auto_renew": true, "add_grace_days": 5, "redemption_days": 30, "pending_delete_days": 5,
			"max_name_servers": 13, "max_contacts": 4, "apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test",
			"soa_refresh_seconds": 1, "soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}}`, tld, strings.ToUpper(tld)))
	}
	for _, id := range []string{"a", "b", "c"} {
		r.Must(fmt.Sprintf(`staff registrar_create {"id": "reg-%s", "roid": "R%s", "currency": "EUR", "tlds": ["example", "other"]}`, id, strings.ToUpper(id)))
	}
	return r
}

// Command reads "ACTOR VERB JSON". The actor is staff, system, offline, a registrar, or
// REGISTRAR/PERSON, where PERSON may be an agent such as staff:ann.
func (r *Registry) Command(line string) *fsmpb.Command {
	r.t.Helper()
	words, c := strings.SplitN(line, " ", 3), &fsmpb.Command{}
	if err := protojson.Unmarshal(fmt.Appendf(nil, `{%q: %s}`, words[1], words[2]), c); err != nil {
		r.t.Fatalf("%s: %v", line, err)
	}
	roid := fmt.Sprint("X", r.made.Add(1)) // which the node that takes a command would choose
	if create := c.GetDomainCreate(); create != nil {
		create.Roid = roid
	} else if create := c.GetContactCreate(); create != nil {
		create.Roid = roid
	} else if erase := c.GetContactErase(); erase != nil { // staff confirm the suggestion
		r.View(func(tx *store.ReadTx) {
			if plan, err := person.SuggestErasure(tx, erase, nil); err == nil {
				c.Body = &fsmpb.Command_ContactErase{ContactErase: plan.Command}
			}
		})
	}
	id, user, _ := strings.Cut(words[0], "/")
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: id, Person: user}
	if agent := registry.ParseAgent(user); !agent.IsZero() {
		c.Actor.Person, c.Actor.Staff, c.Actor.Contact = "", agent.Staff, string(agent.Contact)
	}
	switch id {
	case "staff":
		c.Actor.Kind, c.Reason = fsmpb.ActorKind_ACTOR_KIND_OPERATOR, "a test"
	case "system":
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_SYSTEM
	case "offline":
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_OFFLINE
	}
	return c
}

func (r *Registry) apply(commands ...*fsmpb.Command) ([]*fsmpb.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: time.Now().Add(r.ahead).UnixMilli(), Commands: commands})
	if err != nil {
		return nil, err
	}
	r.index++
	results, _ := r.machine.Apply([]fsm.Entry{{Index: r.index, Term: 1, Data: data}})
	if keptlog.Dir() != "" {
		r.View(func(tx *store.ReadTx) {
			r.kept.Entries = append(r.kept.Entries, keptlog.Entry{Index: r.index, Data: data, Hash: tx.StateHash()[:keptlog.HashBytes]})
		})
	}
	return results[0], nil
}

// Try applies the commands as one entry, and returns the first refusal.
func (r *Registry) Try(lines ...string) error {
	r.t.Helper()
	var commands []*fsmpb.Command
	for _, line := range lines {
		commands = append(commands, r.Command(line))
	}
	results, err := r.apply(commands...)
	for i, result := range results {
		if err := fsm.ResultError(result); err != nil {
			return fmt.Errorf("%s: %w", lines[i], err)
		}
	}
	return err
}

// Must is Try for commands that have to succeed.
func (r *Registry) Must(lines ...string) {
	r.t.Helper()
	if err := r.Try(lines...); err != nil {
		r.t.Fatal(err)
	}
}

// Pass moves the clock, and does what falls due.
func (r *Registry) Pass(d time.Duration) {
	r.t.Helper()
	r.mu.Lock()
	r.ahead += d
	r.mu.Unlock()
	for range 3 {
		r.Must("system tick {}")
	}
}

// View reads the state.
func (r *Registry) View(fn func(*store.ReadTx)) {
	r.t.Helper()
	if err := r.Store.View(func(tx *store.ReadTx) error { fn(tx); return nil }); err != nil {
		r.t.Fatal(err)
	}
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
