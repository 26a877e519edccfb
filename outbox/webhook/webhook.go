// Package webhook delivers the feed of events to the webhooks of staff and registrars, signed by
// the Standard Webhooks specification.
//
// Each webhook has a goroutine and a connection of its own, which send one event after the other.
// Their cursors and delivery logs go into the state once a second, all in one command.
//
// Start with webhook.go.
package webhook

import (
	"context"
	"crypto/x509"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/internal/panics"
	"cadastre/internal/pause"
	"cadastre/outbox"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// lookInterval is how often the state is asked for new events and changed webhooks.
	lookInterval = 100 * time.Millisecond
	// saveInterval is how often progress is saved. It bounds what is delivered again after the
	// sending node dies.
	saveInterval = time.Second
	// saveTimeout is longer than an election.
	saveTimeout = 10 * time.Second

	// The registry is in a "rush" while it writes more than rushRows rows a second, which is a few
	// hundred registrations. All webhooks together then get rushTurns turns a second, and catch up
	// afterwards. A turn is one request, or reading changesPerTurn changes.
	rushRows, rushTurns, changesPerTurn = 4000, 100, 32
	// rushLasts is how long a rush is taken to last after it was last seen. It bridges the gaps
	// within a rush.
	rushLasts = time.Second
)

// Config is what a node's configuration says about webhooks.
type Config struct {
	// Allowed are networks that webhooks may reach although they are not public.
	Allowed []netip.Prefix
	// Roots are the CAs of receivers; nil for those of the system.
	Roots *x509.CertPool
	Key   Key
	// LookUp and Dial stand in for those of package net, if they are set.
	LookUp func(ctx context.Context, network, host string) ([]netip.Addr, error)
	Dial   func(ctx context.Context, network, address string) (net.Conn, error)
}

// Wanted reports whether any webhook has to be served.
func Wanted(tx *store.ReadTx) bool { return len(served(tx)) > 0 }

// served returns the webhooks that get events or a test.
func served(tx *store.ReadTx) []*registry.Webhook {
	return slices.DeleteFunc(tx.Webhooks(), func(w *registry.Webhook) bool {
		if w.IsOff && w.TestAsked == 0 {
			return true
		}
		if w.Registrar == "" {
			return false
		}
		owner, found := tx.Registrar(w.Registrar)
		return !found || owner.IsShutOut()
	})
}

// Job returns the job of the outbox that sends all webhooks.
func Job(sender *outbox.Sender, cfg Config, guard *panics.Guard) outbox.Job {
	return outbox.Job{Name: registry.WebhooksJob, Wanted: Wanted, Run: func(ctx context.Context, turn *outbox.Turn) {
		d := &dispatcher{
			Sender: sender, cfg: &cfg, guard: guard, turn: turn, workers: map[hookKey]*worker{},
			turns: rate.NewLimiter(rushTurns, rushTurns/4),
		}
		d.run(ctx)
	}}
}

type hookKey struct {
	owner registry.RegistrarID
	name  string
}

// dispatcher keeps a worker running for each webhook while this node has the lease.
type dispatcher struct {
	*outbox.Sender
	cfg   *Config
	guard *panics.Guard
	turn  *outbox.Turn

	mu      sync.Mutex // for workers
	workers map[hookKey]*worker
	// lastChange is the latest entry that may have events.
	lastChange atomic.Uint64
	isRush     atomic.Bool
	turns      *rate.Limiter
}

func (d *dispatcher) run(ctx context.Context) {
	var all sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		all.Wait()
		d.save(context.WithoutCancel(ctx), outbox.StopTimeout)
	}()
	all.Go(func() {
		for pause.For(ctx, saveInterval) == nil {
			d.save(ctx, saveTimeout)
		}
	})
	written := d.Store.Work().Written
	lookedAt := time.Now()
	var rushAt time.Time
	for {
		d.look(ctx, &all)
		if pause.For(ctx, lookInterval) != nil {
			return
		}
		rows := d.Store.Work().Written
		now := time.Now()
		if float64(rows)-float64(written) > rushRows*now.Sub(lookedAt).Seconds() {
			rushAt = now
		}
		written = rows
		lookedAt = now
		d.isRush.Store(now.Sub(rushAt) < rushLasts)
	}
}

// look starts, replaces and stops workers as the state says, and wakes the others.
func (d *dispatcher) look(ctx context.Context, all *sync.WaitGroup) {
	var hooks []*registry.Webhook
	err := d.Store.View(func(tx *store.ReadTx) error {
		hooks = served(tx)
		d.lastChange.Store(tx.LastChange())
		return nil
	})
	if err != nil { // the state is being replaced
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	next := make(map[hookKey]*worker, len(hooks))
	for _, hook := range hooks {
		key := hookKey{hook.Registrar, hook.Name}
		w := d.workers[key]
		if w == nil || w.hook.Revision != hook.Revision {
			w = d.start(ctx, all, hook, w)
		}
		w.wake(hook.TestAsked)
		next[key] = w
	}
	for key, w := range d.workers {
		if next[key] != w {
			w.stop()
		}
	}
	d.workers = next
}

// takeTurns waits for the given number of turns from the rate limiter, if the registry is in a
// rush.
func (d *dispatcher) takeTurns(ctx context.Context, turns int) {
	for ; turns > 0 && d.isRush.Load() && ctx.Err() == nil; turns-- {
		_ = d.turns.Wait(ctx) // it fails only when ctx ends
	}
}

// save puts the progress of all workers into the state. What fails is saved the next time.
func (d *dispatcher) save(ctx context.Context, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var reports []*report
	d.mu.Lock()
	for _, w := range d.workers {
		if r := w.report(); r != nil {
			reports = append(reports, r)
		}
	}
	d.mu.Unlock()
	lease := d.turn.Lease()
	for part := range slices.Chunk(reports, mail.MaxWebhookReports) {
		progress := &fsmpb.WebhookProgress{Node: lease.GetNode(), Attempt: lease.GetAttempt()}
		for _, r := range part {
			progress.Reports = append(progress.Reports, r.message)
		}
		if _, err := d.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_WebhookProgress{WebhookProgress: progress}}); err != nil {
			d.Log.Debug("progress of webhooks not saved", "error", err)
			return
		}
		for _, r := range part {
			r.saved()
		}
	}
}
