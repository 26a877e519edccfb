package courier_test

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/courier"
	"cadastre/escrow/icann"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/test/size"
)

// world is a state machine with a clock of its own, the couriers of two nodes and an agent. It
// begins on a Thursday.
type world struct {
	*logtest.Registry
	*agent
	n1, n2 *courier.Courier

	applying sync.Mutex
}

func newWorld(t *testing.T) *world {
	start := logtest.At(time.Date(2026, 1, 1, 9, 0, 0, 0, time.UTC))
	dir := logtest.InDir(size.Of(store.InMemory, t.TempDir()))
	w := &world{agent: newAgent(t), Registry: logtest.New(t, logtest.Empty(), start, dir)}
	w.n1 = w.courier("n1")
	w.n2 = w.courier("n2")
	check(w.policy("example", w.recipient))
	check(w.do(&fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: "reg-a", Roid: "R1", Name: "A", Email: "a@example.com", Currency: "EUR", IanaId: 8, Tlds: []string{"example"}, PasswordHash: "$argon2id$secret",
	}}}))
	w.create("one.example")
	return w
}

func (w *world) courier(node string) *courier.Courier {
	return &courier.Courier{
		NodeID: node, Cluster: w, SSHKeyFile: w.key("ssh"), ICANN: &icann.Client{URL: w.icann.URL, PasswordDir: w.keys},
		Log: slog.New(slog.NewTextHandler(w.t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
		Packer: courier.Packer{
			Store: w.Store, Dir: w.t.TempDir(), PGPKeyFile: w.key("registry.asc"), Services: escrow.Services{Objects: []string{"urn:ietf:params:xml:ns:domain-1.0"}},
			FreeBytes: func() (uint64, error) { return 1 << 30, w.event("disk") },
		},
	}
}

func (w *world) apply(c *fsmpb.Command, later time.Duration) *fsmpb.Result {
	w.applying.Lock()
	defer w.applying.Unlock()
	w.Now = w.Now.Add(later)
	return w.Apply(c)[0]
}

func (w *world) Propose(ctx context.Context, c *fsmpb.Command) (result *fsmpb.Result, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	err = w.around(c.GetEscrowStep().GetKind().String(), func() error { result = w.apply(c, 0); return nil })
	return result, err
}

// do sends a command of an operator.
func (w *world) do(c *fsmpb.Command) error {
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}
	return fsm.ResultError(w.apply(c, 0))
}

func (w *world) send(c *fsmpb.EscrowSend) error {
	c.Tld = "example"
	if c.GetDayMs() == 0 {
		c.DayMs = w.today().UnixMilli()
	}
	return w.do(&fsmpb.Command{Body: &fsmpb.Command_EscrowSend{EscrowSend: c}})
}

func (w *world) policy(tld string, recipients ...registry.EscrowRecipient) error {
	return w.do(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: tld, Roid: fmt.Sprint("T", w.Index()), Policy: core.PolicyToProto(&registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", MinPeriodYears: 1, MaxPeriodYears: 10, ApexServers: []registry.ApexServer{{Name: "ns.provider.com"}},
		SOAMName: "ns.provider.com", SOARName: "h.provider.com", SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1,
		ApexTTLSeconds: 1, DelegationTTLSeconds: 3600, Escrow: recipients,
	})}}})
}

func (w *world) create(name string) {
	check(fsm.ResultError(w.apply(&fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: "reg-a"},
		Body:  &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{Name: name, Roid: fmt.Sprint("X", w.Index()), PeriodYears: 5}},
	}, 0)))
}

// pass lets time pass and the leader tick.
func (w *world) pass(d time.Duration) {
	tick := &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}
	for w.apply(tick, d).GetMoreDue() {
		d = 0
	}
}

func (w *world) clock() time.Time {
	w.applying.Lock()
	defer w.applying.Unlock()
	return w.Now
}

func (w *world) today() time.Time { return policy.Midnight(w.clock()) }

// midnight begins the next day and returns its date.
func (w *world) midnight() string {
	w.pass(w.today().AddDate(0, 0, 1).Sub(w.clock()))
	return w.today().Format(time.DateOnly)
}

// openDeposits returns the open deposits of all TLDs.
func (w *world) openDeposits() (open []*registry.Deposit) {
	check(w.Store.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			open = append(open, tx.OpenDeposits(tld.Name)...)
		}
		return nil
	}))
	return open
}

// finish has a node send, minute by minute, until nothing is open.
func (w *world) finish(c *courier.Courier) {
	w.t.Helper()
	for range len(w.openDeposits()) + 3 {
		w.pass(time.Minute)
		c.SendNext(w.t.Context())
	}
	for _, d := range w.openDeposits() {
		w.t.Errorf("still open: %+v", d)
	}
}
