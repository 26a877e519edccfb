package raftnode

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// An append or a vote may take logWriteHeartbeats heartbeat timeouts, and at least
	// minLogWriteBound. A leader with a slower disk blocks the cluster, because it goes on sending
	// heartbeats (raft#503).
	logWriteHeartbeats = 4
	minLogWriteBound   = 4 * time.Second
	// stateWriteBound is how long applying entries may go without reading or writing a row. It is
	// also the time for a flush of the state and for a truncation of the log, which move much data.
	stateWriteBound = 60 * time.Second
	// installBound is the same for putting a checkpoint in place, which waits until the
	// longest reader of the old state has finished.
	installBound = 10 * time.Minute
)

// watchdog reports storage calls that are slow, and makes the first one that fails final. Whatever
// the disk did with a failed write is unknown, so nothing may be built on it.
type watchdog struct {
	fatal func(error)
	// stalled is called when a call exceeds its bound, and the function that it returns when the call
	// has ended. Neither may block. It is nil where no raft runs.
	stalled   func(reason string) (ended func())
	heartbeat time.Duration

	failOnce sync.Once
	failed   atomic.Pointer[error]
}

// guardLog is guard for an append or a vote.
func (w *watchdog) guardLog(what string, fn func() error) error {
	return w.guard(what, max(minLogWriteBound, logWriteHeartbeats*w.heartbeat), fn)
}

// guard runs fn. If fn fails, the node fails, and every later call is refused.
func (w *watchdog) guard(what string, bound time.Duration, fn func() error) error {
	return w.guardProgress(what, bound, noProgress, fn)
}

func noProgress() uint64 { return 0 }

// guardProgress is guard for work of any length: the bound begins again whenever progress returns
// another number.
func (w *watchdog) guardProgress(what string, bound time.Duration, progress func() uint64, fn func() error) error {
	if err := w.err(); err != nil {
		return err
	}
	defer w.watch(what, bound, progress)()
	if err := fn(); err != nil {
		w.fail(fmt.Errorf("%s: %w", what, err))
	}
	return w.err()
}

// watch reports a stall if neither progress comes nor done is called within the bound.
func (w *watchdog) watch(what string, bound time.Duration, progress func() uint64) (done func()) {
	if w.stalled == nil {
		return func() {}
	}
	return startCountdown(bound, progress, func() func() {
		return w.stalled(fmt.Sprintf("%s: an attempt to %s made no progress for %s", diskHangs, what, bound))
	}).stop
}

// fail returns when the first failure has been reported, also to those who bring a later one.
func (w *watchdog) fail(err error) {
	w.failOnce.Do(func() {
		w.failed.Store(&err)
		w.fatal(err)
	})
}

// err returns the node's failure, or nil.
func (w *watchdog) err() error {
	if p := w.failed.Load(); p != nil {
		return *p
	}
	return nil
}

// countdownSlices is in how many steps a bound is waited for. A process or machine that is
// paused finds one step over when it goes on, however long the pause was, and has the others
// left to finish what the disk did meanwhile.
const countdownSlices = 10

// countdown calls a function after a bound of time in which the process ran and made no progress.
type countdown struct {
	slice    time.Duration
	progress func() uint64
	expire   func() (ended func())

	// mu guards what follows.
	mu    sync.Mutex
	left  int
	seen  uint64
	ended func()      // what expire has returned; stop calls it
	timer *time.Timer // nil once stopped
}

func startCountdown(bound time.Duration, progress func() uint64, expire func() (ended func())) *countdown {
	c := &countdown{slice: bound / countdownSlices, progress: progress, expire: expire, left: countdownSlices, seen: progress()}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timer = time.AfterFunc(c.slice, c.step)
	return c
}

func (c *countdown) step() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer == nil {
		return
	}
	c.left--
	if now := c.progress(); now != c.seen {
		c.seen, c.left = now, countdownSlices
	}
	if c.left > 0 {
		c.timer.Reset(c.slice)
		return
	}
	c.ended = c.expire()
}

func (c *countdown) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timer.Stop()
	c.timer = nil
	if c.ended != nil {
		c.ended()
	}
}
