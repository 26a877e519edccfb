package probe

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"cadastre/internal/pause"
)

// The limits hold for any one second, and for each node.
const (
	// DefaultQueriesPerSecond is enough to test more than a million domains a week.
	DefaultQueriesPerSecond = 100
	// MinQueriesPerSecond lets the test of a small delegation end within a few seconds.
	MinQueriesPerSecond = 10
	// ServerQueriesPerSecond bounds the queries to one address. It is far below what makes a name
	// server limit its responses.
	ServerQueriesPerSecond = 40
	// NetworkQueriesPerSecond bounds the queries to one network: an IPv4 /24 or an IPv6 /48.
	NetworkQueriesPerSecond = 80
)

const (
	// silencesBeforeBackOff is how many queries in a row an address must leave unanswered before
	// routine tests stop asking it for a while.
	silencesBeforeBackOff = 3
	// minBackOff and maxBackOff bound how long routine tests do not ask a silent address. The time
	// doubles with each further silence.
	minBackOff = 30 * time.Second
	maxBackOff = 30 * time.Minute
	// maxSilentServers bounds the addresses whose silence is remembered. Others are simply asked.
	maxSilentServers = 1 << 15
	// sweepGap is how often the limits that no longer hold any query back are deleted. The number
	// of limits is thus bounded by the number of queries in that time.
	sweepGap = 10 * time.Second
)

// networkOf returns the smallest network that is routed on its own.
func networkOf(addr netip.Addr) netip.Prefix {
	bits := 48
	if addr.Is4() {
		bits = 24
	}
	network, _ := addr.Prefix(bits) // the length fits the address
	return network
}

// allowance is the state of one limit. A quarter of the limit may be used at once and the rest is
// spread over the second, so that no second has more than the limit.
type allowance struct {
	// busyUntil is when the queries so far would have ended at the steady rate.
	busyUntil time.Time
	// nextTurn is when the next background query may be sent.
	nextTurn time.Time
	// first is held by the query that is next in line. A channel serves those that wait in their order.
	first chan struct{}
}

func newAllowance() *allowance { return &allowance{first: make(chan struct{}, 1)} }

// limit is one of the limits that a query is subject to.
type limit struct {
	*allowance
	perSecond int
}

func (l limit) gap() time.Duration { return time.Second / time.Duration(l.perSecond-l.perSecond/4) }

// wait returns for how long the limit holds back the next query.
func (l limit) wait(now time.Time) time.Duration {
	return max(l.busyUntil.Sub(now), 0) - time.Duration(l.perSecond/4-1)*l.gap()
}

// silence is what is remembered of an address that does not answer.
type silence struct {
	count int
	until time.Time
}

// endpoint is an address with one of the transports.
type endpoint struct {
	addr    netip.Addr
	network string
}

// limiter decides when a query may be sent.
type limiter struct {
	perSecond int

	mu   sync.Mutex
	node *allowance
	// notifiedTurn is when the next query that follows a notification may go.
	notifiedTurn time.Time
	// targets has the addresses, as prefixes of full length, and their networks.
	targets map[netip.Prefix]*allowance
	silent  map[endpoint]silence
	sweptAt time.Time
}

func newLimiter(perSecond int) *limiter {
	return &limiter{perSecond: perSecond, node: newAllowance(), targets: map[netip.Prefix]*allowance{}, silent: map[endpoint]silence{}}
}

// limitsOf returns the limits for an address, the narrowest first. The zero address stands for the
// resolver, which is subject to the node's limit only.
func (l *limiter) limitsOf(addr netip.Addr) []limit {
	node := limit{l.node, l.perSecond}
	if !addr.IsValid() {
		return []limit{node}
	}
	of := func(target netip.Prefix) *allowance {
		if l.targets[target] == nil {
			l.targets[target] = newAllowance()
		}
		return l.targets[target]
	}
	return []limit{{of(netip.PrefixFrom(addr, addr.BitLen())), ServerQueriesPerSecond}, {of(networkOf(addr)), NetworkQueriesPerSecond}, node}
}

// awaitTurn spreads background queries evenly over half of each limit, in the order in which they
// come. Background queries thus queue up here, in a queue that urgent queries bypass.
func (l *limiter) awaitTurn(ctx context.Context, addr netip.Addr) error {
	for i, isLast := 0, false; !isLast; i++ {
		l.mu.Lock()
		now := time.Now()
		all := l.limitsOf(addr)
		wait := max(all[i].nextTurn.Sub(now), 0)
		all[i].nextTurn = now.Add(wait + 2*time.Second/time.Duration(all[i].perSecond))
		isLast = i == len(all)-1
		l.mu.Unlock()
		if wait > 0 {
			if err := pause.For(ctx, wait); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitNotifiedTurn spreads the queries that follow notifications over a fifth of the node's limit.
// Anybody can send a notification, and that must not keep the tests for which registrars' commands
// wait from ending in time.
func (l *limiter) awaitNotifiedTurn(ctx context.Context) error {
	l.mu.Lock()
	now := time.Now()
	wait := max(l.notifiedTurn.Sub(now), 0)
	l.notifiedTurn = now.Add(wait + 5*time.Second/time.Duration(l.perSecond))
	l.mu.Unlock()
	return pause.For(ctx, wait)
}

// await returns when all limits allow a query to the address, and counts it. The queries to one
// address go in the order in which they came, so that later ones cannot use up the time of a test.
func (l *limiter) await(ctx context.Context, addr netip.Addr) error {
	l.mu.Lock()
	first := l.limitsOf(addr)[0].first
	l.mu.Unlock()
	select {
	case first <- struct{}{}:
		defer func() { <-first }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for ctx.Err() == nil {
		wait := l.take(addr, time.Now())
		if wait == 0 {
			return nil
		}
		_ = pause.For(ctx, wait) // the loop looks at ctx
	}
	return ctx.Err()
}

// take counts a query and returns 0 if all limits allow it now, and otherwise how long to wait.
func (l *limiter) take(addr netip.Addr, now time.Time) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sweep(now)
	all := l.limitsOf(addr)
	for _, one := range all {
		wait = max(wait, one.wait(now))
	}
	if wait > 0 {
		return wait
	}
	for _, one := range all {
		one.busyUntil = now.Add(max(one.busyUntil.Sub(now), 0) + one.gap())
	}
	return 0
}

func (l *limiter) sweep(now time.Time) {
	if now.Sub(l.sweptAt) < sweepGap {
		return
	}
	l.sweptAt = now
	for target, a := range l.targets {
		if a.busyUntil.Before(now) && a.nextTurn.Before(now) {
			delete(l.targets, target)
		}
	}
	for at, s := range l.silent {
		if now.Sub(s.until) > maxBackOff {
			delete(l.silent, at)
		}
	}
}

// isBackingOff reports whether routine queries currently leave the endpoint alone.
func (l *limiter) isBackingOff(at endpoint, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return now.Before(l.silent[at].until)
}

// note records whether a query was answered.
func (l *limiter) note(at endpoint, isAnswered bool, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s, isKnown := l.silent[at]
	switch {
	case isAnswered:
		delete(l.silent, at)
	case !isKnown && len(l.silent) >= maxSilentServers, now.Before(s.until):
	default:
		s.count = s.count + 1
		s.until = now
		if s.count >= silencesBeforeBackOff {
			s.until = now.Add(min(minBackOff<<min(s.count-silencesBeforeBackOff, 10), maxBackOff))
		}
		l.silent[at] = s
	}
}
