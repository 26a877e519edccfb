package webhook

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/internal/pause"
	"cadastre/outbox"
	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// pageEvents is how many changes a worker reads at a time.
	pageEvents = 256
	// giveUpAfter is how long a webhook may fail before it is switched off: a long weekend and a day
	// or two to repair it. That time begins anew when sending is resumed after a hold or a restore.
	giveUpAfter = 5 * 24 * time.Hour
	// quietSaveInterval is how often a cursor is saved if it has only moved past events that are
	// not for this webhook.
	quietSaveInterval = time.Minute
)

// worker delivers to one revision of a webhook.
type worker struct {
	*dispatcher
	hook      *registry.Webhook
	transport *http.Transport
	stop      context.CancelFunc
	done      chan struct{}
	woken     chan struct{}
	testAsked atomic.Uint64
	// queue has the events that were read and not yet delivered, and readTo is the place after them.
	queue  []events.Event
	readTo registry.EventPlace

	// progressMu guards the rest, which only the worker's goroutine and save touch.
	progressMu sync.Mutex
	progress   registry.WebhookProgress
	isOff      bool
	tested     uint64
	unsaved    []*fsmpb.WebhookAttempt
	savedAfter registry.EventPlace
	savedAt    time.Time
}

// start begins a worker once the one that it replaces, if any, has ended.
func (d *dispatcher) start(ctx context.Context, all *sync.WaitGroup, hook *registry.Webhook, former *worker) *worker {
	w := &worker{
		dispatcher: d, hook: hook, transport: d.cfg.newTransport(), done: make(chan struct{}), woken: make(chan struct{}, 1),
		readTo: hook.After, progress: hook.WebhookProgress, isOff: hook.IsOff, savedAfter: hook.After, savedAt: time.Now(),
	}
	ctx, w.stop = context.WithCancel(ctx)
	all.Go(func() {
		defer close(w.done)
		defer w.transport.CloseIdleConnections()
		if former != nil {
			<-former.done
		}
		for ctx.Err() == nil {
			if isBusy, err := w.step(ctx); err != nil {
				_ = pause.For(ctx, time.Minute) // a fault of the program, which was logged
			} else if !isBusy {
				select {
				case <-ctx.Done():
				case <-w.woken:
				}
			}
		}
	})
	return w
}

func (w *worker) wake(testAsked uint64) {
	w.testAsked.Store(testAsked)
	select {
	case w.woken <- struct{}{}:
	default:
	}
}

// step does the next thing, and reports false if there is nothing to do now.
func (w *worker) step(ctx context.Context) (isBusy bool, err error) {
	defer w.guard.Catch(&err, "part", registry.WebhooksJob)
	switch asked := w.testAsked.Load(); {
	case asked > w.tested:
		return w.test(ctx, asked), nil
	case w.isOff || time.Now().Before(w.progress.RetryAt):
		return false, nil
	case len(w.queue) > 0:
		w.deliver(ctx)
		return true, nil
	case w.readTo.Index > w.lastChange.Load():
		return false, nil
	default:
		return w.read(ctx), nil
	}
}

// read fills the queue, and reports false if the state cannot be read now.
func (w *worker) read(ctx context.Context) bool {
	var page *events.Page
	err := w.Store.View(func(tx *store.ReadTx) (err error) {
		query := events.Query{After: w.readTo, Audience: events.AudienceOfWebhook(w.hook), Types: w.hook.Types, Limit: pageEvents, MaxRead: pageEvents}
		page, err = events.Read(tx, query)
		return err
	})
	if err != nil {
		return false
	}
	w.queue = slices.DeleteFunc(page.Events, func(e events.Event) bool { return e.IsImport })
	w.readTo = page.Next
	if len(w.queue) == 0 {
		w.progressMu.Lock()
		w.progress.After = w.readTo
		w.progressMu.Unlock()
	}
	w.takeTurns(ctx, 1+page.Read/changesPerTurn)
	return true
}

// attempt sends an event, adds the attempt to the delivery log, and calls note with the answer. It
// records nothing if the worker was stopped before an answer came.
func (w *worker) attempt(ctx context.Context, event *events.Event, note func(answer)) {
	start := time.Now()
	a := w.cfg.post(ctx, w.transport, w.hook, event)
	if a.status == 0 && ctx.Err() != nil {
		return
	}
	w.progressMu.Lock()
	defer w.progressMu.Unlock()
	w.progress.Attempts++
	w.unsaved = append(w.unsaved[max(0, len(w.unsaved)+1-registry.WebhookLogLength):], &fsmpb.WebhookAttempt{
		Number: w.progress.Attempts, AtMs: start.UnixMilli(), EventId: event.ID, EventType: event.Type,
		Status: uint32(a.status), Problem: uint32(a.problem), Milliseconds: uint32(time.Since(start).Milliseconds()),
	})
	note(a)
}

// deliver makes one attempt at the first event of the queue.
func (w *worker) deliver(ctx context.Context) {
	w.takeTurns(ctx, 1)
	var resumedAt time.Time
	if err := w.Store.View(func(tx *store.ReadTx) error { resumedAt = tx.Outbox().ResumedAt; return nil }); err != nil {
		resumedAt = time.Now() // in doubt, the webhook stays on
	}
	w.attempt(ctx, &w.queue[0], func(a answer) {
		p := &w.progress
		now := time.Now()
		if a.problem == 0 {
			*p = registry.WebhookProgress{After: w.queue[0].Place, Attempts: p.Attempts}
			if w.queue = w.queue[1:]; len(w.queue) == 0 {
				p.After = w.readTo
			}
			return
		}
		if p.Failures++; p.Failures == 1 {
			p.FailingSince = now
		}
		p.Problem, p.RetryAt = a.problem, now.Add(max(outbox.RetryAfter(p.Failures), a.retryAfter))
		w.isOff = a.problem == registry.WebhookGone || (now.Sub(p.FailingSince) > giveUpAfter && now.Sub(resumedAt) > giveUpAfter)
		if p.Failures == 1 || w.isOff {
			w.Log.Warn("webhook fails", "registrar", string(w.hook.Registrar), "name",
				w.hook.Name, "problem", a.problem.String(), "status", a.status, "switched_off", w.isOff)
		}
	})
}

// test sends the test event that was ordered at the log index asked. If the event arrives, a
// failing webhook is tried again at once. test reports false if the state cannot be read now.
func (w *worker) test(ctx context.Context, asked uint64) bool {
	var event events.Event
	err := w.Store.View(func(tx *store.ReadTx) error {
		event = events.Test(tx, w.hook, asked)
		return nil
	})
	if err != nil {
		return false
	}
	w.attempt(ctx, &event, func(a answer) {
		w.tested = asked
		if a.problem == 0 {
			w.progress.RetryAt = time.Time{}
		}
	})
	return true
}

// report is progress on its way into the state; saved is called when it is there.
type report struct {
	message *fsmpb.WebhookProgress_Report
	saved   func()
}

// report returns nil if there is nothing worth saving.
func (w *worker) report() *report {
	w.progressMu.Lock()
	defer w.progressMu.Unlock()
	p := w.progress
	if len(w.unsaved) == 0 && (p.After == w.savedAfter || time.Since(w.savedAt) < quietSaveInterval) {
		return nil
	}
	message := &fsmpb.WebhookProgress_Report{
		Name: w.hook.Name, Registrar: string(w.hook.Registrar), Revision: mail.EventPlaceToProto(w.hook.Revision), After: mail.EventPlaceToProto(p.After),
		Failures: p.Failures, Problem: uint32(p.Problem), FailingSinceMs: unixMilli(p.FailingSince), RetryAtMs: unixMilli(p.RetryAt),
		Off: w.isOff, Tested: w.tested, Attempts: slices.Clone(w.unsaved),
	}
	return &report{message: message, saved: func() {
		w.progressMu.Lock()
		defer w.progressMu.Unlock()
		w.savedAfter = p.After
		w.savedAt = time.Now()
		w.unsaved = slices.DeleteFunc(w.unsaved, func(a *fsmpb.WebhookAttempt) bool { return a.GetNumber() <= p.Attempts })
	}}
}

// unixMilli is t.UnixMilli, except that the zero time gives 0.
func unixMilli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
