package raftnode

import (
	"log/slog"
	"sync"
	"time"
)

const (
	// maxClockStep is how far the machine's clock may be from what is expected of it and still be
	// followed: more than time servers correct at a time, and far less than any period that a
	// registration, a transfer or a signature depends on.
	maxClockStep = 30 * time.Second
	// maxUnconfirmedLeap is how far registry time moves on weak evidence: enough for a cluster that
	// was without power over a weekend, and less than a pending transfer or deletion lasts. Beyond
	// it an operator decides.
	maxUnconfirmedLeap = 3 * 24 * time.Hour
	// slowdown is how much slower than real time stamps go while they are ahead of it, as a divisor
	// of what is taken off: registry time never goes back, and must not stand still either.
	slowdown = 2
)

// leaderClock stamps entries. Registry time follows the stamps and never goes back, so that a
// clock that is set years ahead by mistake would let every registration expire. A step of
// the clock beyond maxClockStep is therefore not followed: stamps go on at the pace of a
// clock that nobody sets, until the machine's is right again, the clocks of a majority of the
// voters say otherwise, or an operator does.
type leaderClock struct {
	// now is the machine's clock, elapsed one that cannot be set and does not stop.
	now     func() time.Time
	elapsed func() time.Duration
	logger  *slog.Logger

	mu     sync.Mutex
	base   time.Time // what the time was at baseAt; zero before the first stamp
	baseAt time.Duration
	// excess is by how much the stamps are ahead of that time.
	excess time.Duration
	// isSure says that the time is that of a leader which was followed, or of a majority's clocks.
	isSure bool
	// followed is the latest stamp of a leader that this node followed, and stampedAt when it was
	// applied, 0 if none was.
	followed  time.Time
	stampedAt time.Duration

	isWrong bool          // as it was last reported
	refused time.Duration // the latest leap that was refused, as it was last reported

	term   uint64        // the term in which commands may be stamped
	opened chan struct{} // closed when that changes
}

func newLeaderClock(now func() time.Time, logger *slog.Logger) *leaderClock {
	started := time.Now()
	return &leaderClock{
		now: now, elapsed: func() time.Duration { return sinceBoot(started) }, logger: logger,
		opened: make(chan struct{}),
	}
}

// stamp returns the time for an entry.
func (c *leaderClock) stamp() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	wall, at := c.now().Round(0), c.elapsed()
	if c.base.IsZero() {
		c.base, c.baseAt, c.isSure = wall, at, true
	}
	return c.follow(wall, at).Add(c.excess)
}

// follow takes the machine's clock for the time unless it has stepped.
func (c *leaderClock) follow(wall time.Time, at time.Duration) time.Time {
	passed := at - c.baseAt
	expected := c.base.Add(passed)
	c.excess = max(0, c.excess-passed/slowdown)
	step := wall.Sub(expected)
	if step.Abs() <= maxClockStep {
		expected, step = wall, 0
	}
	c.base, c.baseAt = expected, at
	if isWrong := step != 0; c.isSure && isWrong != c.isWrong { // else settle says what is known
		c.isWrong = isWrong
		c.report(step)
	}
	return expected
}

func (c *leaderClock) report(step time.Duration) {
	if step == 0 {
		c.logger.Warn("the machine's clock is right again: entries are stamped by it")
		return
	}
	c.logger.Error("the machine's clock is wrong and not followed: correct it, or run `cadastre clock confirm` if the cluster's time is what is wrong",
		"ahead_seconds", step.Seconds())
}

// noteStamp is called when a stamp of the leader that this node follows is applied.
func (c *leaderClock) noteStamp(stamp time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.followed = stamp
	c.stampedAt = max(1, c.elapsed())
}

// sinceStamp returns the age of the latest stamp; ok is false if none was ever noted. A node that was
// cut off may have caught up with stamps that are days newer than the one it noted.
func (c *leaderClock) sinceStamp(latest time.Time) (age time.Duration, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.followed.Add(c.elapsed() - c.stampedAt)
	return max(0, now.Sub(latest)), c.stampedAt != 0
}

// begin is called before this node leads, with the latest stamp of the leader before it and
// how long ago that was: a clock that was wrong already when the node started shows in the
// difference.
func (c *leaderClock) begin(agreed time.Time, since time.Duration) {
	c.restart(agreed.Add(since), true)
}

// beginUnsure is called instead if nobody knows how long ago the latest stamp was.
func (c *leaderClock) beginUnsure(latest time.Time) { c.restart(latest, false) }

func (c *leaderClock) restart(base time.Time, isSure bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := c.elapsed()
	c.base, c.baseAt, c.excess, c.isSure = base, at, 0, isSure
	if wall := c.now().Round(0); wall.Sub(base).Abs() <= maxClockStep {
		c.base = wall
		c.isSure = true // a clock that is wrong by less does no harm
	}
}

// isInDoubt says whether the clocks of the others must tell the time.
func (c *leaderClock) isInDoubt() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.isSure || c.isWrong || c.step() != 0
}

// step returns by how much the machine's clock is ahead of the time, 0 while it would be followed.
func (c *leaderClock) step() time.Duration {
	if c.base.IsZero() {
		return 0
	}
	step := c.now().Round(0).Sub(c.base.Add(c.elapsed() - c.baseAt))
	if step.Abs() <= maxClockStep {
		return 0
	}
	return step
}

// ahead returns by how much the machine's clock is ahead of the time, 0 while it would be
// followed or before the first stamp.
func (c *leaderClock) ahead() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.step()
}

// ClockStep returns by how much this machine's clock is ahead of the time that the cluster
// goes by, as far as this node has led since it was started; 0 while it is right.
func (n *Node) ClockStep() time.Duration { return n.clock.ahead() }
