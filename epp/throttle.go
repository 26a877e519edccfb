package epp

import (
	"sync"
	"time"
)

const (
	// throttleFailures is how many wrong passwords within throttleWindow close the door: a
	// registrar's own mistakes stay below it, guessing passwords does not.
	throttleFailures = 20
	throttleWindow   = 5 * time.Minute
	// throttleEntries bounds the memory; the entry that gives way is an arbitrary one.
	throttleEntries = 10_000
	// throttleTrust is for how long a place from which somebody logged in is not taken for that of a stranger.
	throttleTrust = 24 * time.Hour
)

// throttle counts wrong passwords by who showed them: a certificate at an address. The same password again is no new guess.
// It never counts by what somebody else can claim, such as the name of a registrar, so that nobody can lock another out.
type throttle struct {
	mu      sync.Mutex
	guesses map[string]*guesses  // guarded by mu
	trusted map[string]time.Time // until when, guarded by mu
}

type guesses struct {
	since time.Time
	shown map[passwordDigest]bool // at most throttleFailures
}

func newThrottle() *throttle {
	return &throttle{guesses: map[string]*guesses{}, trusted: map[string]time.Time{}}
}

// door is what a login is counted by.
type door struct {
	// place is one certificate at one address.
	place string
	// certificate is counted from all addresses together, "" where it opens nothing: who has it could otherwise
	// guess from many. A place that is trusted stays open.
	certificate string
}

// closed says whether too many passwords were wrong.
func (t *throttle) closed(now time.Time, d door) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.isFull(now, d.place) || !now.Before(t.trusted[d.place]) && t.isFull(now, d.certificate)
}

func (t *throttle) isFull(now time.Time, key string) bool {
	g := t.guesses[key]
	return g != nil && len(g.shown) >= throttleFailures && now.Sub(g.since) < throttleWindow
}

// failed notes a wrong password.
func (t *throttle) failed(now time.Time, d door, shown passwordDigest) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.count(now, d.place, shown)
	if d.certificate != "" && !now.Before(t.trusted[d.place]) {
		t.count(now, d.certificate, shown)
	}
}

func (t *throttle) count(now time.Time, key string, shown passwordDigest) {
	g := t.guesses[key]
	if g == nil && len(t.guesses) >= throttleEntries {
		evict(t.guesses, throttleEntries, func(g *guesses) bool { return now.Sub(g.since) >= throttleWindow })
	}
	if g == nil || now.Sub(g.since) >= throttleWindow {
		g = &guesses{since: now, shown: map[passwordDigest]bool{}}
		t.guesses[key] = g
	}
	if len(g.shown) < throttleFailures {
		g.shown[shown] = true
	}
}

// succeeded notes that somebody logged in there.
func (t *throttle) succeeded(now time.Time, d door) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, known := t.trusted[d.place]; !known && len(t.trusted) >= throttleEntries {
		evict(t.trusted, throttleEntries, func(until time.Time) bool { return !now.Before(until) })
	}
	t.trusted[d.place] = now.Add(throttleTrust)
}
